package systems

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
)

// A Message is one thing that a system may print.
//
// Among the messages about life, a program's first line must go to the same place as one of its goodbyes. Otherwise a log
// with only one of the two would make each orderly stop look like a crash.
type Message struct {
	Text    string   // the fixed words of the message, as the system prints them
	Or      []string // other wordings
	AnyCase bool     // some versions or languages begin it with a capital

	// Pattern is a regular expression that the line must match too, and Unless one that it must not match. Four groups
	// are special: peer is another server, took is a Go duration, voters is a configuration of hashicorp/raft, and the groups
	// called count add up to a number of writes or lines. An alarm quotes what its pattern matches.
	Pattern, Unless string

	// Differ names two groups of Pattern that must not have the same text. Mostly it is empty.
	Differ [2]string

	Rule   *spec.Rule    // of an alarm
	Kind   spec.NoteKind // of any other message
	Cause  spec.Cause
	Within time.Duration // see [spec.Note.Within]

	BeforeStart bool // see [spec.Note.BeforeStart]
	Repeats     bool // see [spec.Note.Repeats]

	// Means explains an alarm. For a note, it continues a sentence that starts with the server's name; the story words
	// some kinds itself. ${name} is a group of the pattern.
	Means string

	// Next says where to look. A trouble that has one is told as a cause, unless it is marked as a symptom: it may merely
	// follow from a fault of another server. A message that proves a fault of the server's own data may name a repair too,
	// for which a [Recovery] may have steps.
	Next    string
	Symptom bool
	Repair  spec.Repair

	// Versions are the first and the last release in whose source or recordings the message was found.
	Versions string

	// Each message has one example: a line that the real system has printed, or else one that was built from its source.
	Recorded, Built string
}

// What stands in place of versions.
const (
	anyVersion = "any"
	unverified = "not compared with a release"
)

// A GroupName finds the Raft group in a line of a system that has many.
type GroupName struct {
	Noun    string // what the system calls a group
	Pattern string // a regular expression, whose first group is the name
}

// What the alarms of several systems mean.
const (
	lostAcknowledged = "this member has lost ${entries} that it had acknowledged"
	lostCommitted    = "this member has lost ${entries} that it knows to be committed"
	lostApplied      = "this member has lost ${entries} that it has applied"
	replaced         = "the log would change at entry ${index}, and all entries up to ${committed} are committed"
	replacedAfter    = "the log would change at entry ${following}, and all entries up to ${committed} are committed"
)

// stackTrace begins a line of a stack trace that has an error. A collector may have put its time or its prefix before it.
const stackTrace = `^(?:(?:\d{4}-\S+|\w{3} +\d+ [\d:.]+) (?:\S+ \S+: )?)?(?:Caused by: )?`

// The next steps that several messages share. They all say where to look. Advice that changes something is in a
// [Recovery], and a message only names its repair.
const (
	checkSpace      = "find out what filled its disk, and how to free space. Do not delete files of its data directory"
	checkDisk       = "look at the kernel's log and at the health of the disk, and copy the data directory before you repair anything"
	checkFiles      = "check its limit of open files (LimitNOFILE, ulimit -n), and find out what holds so many"
	checkQuota      = "compare the size of its database with its quota (etcdctl endpoint status), and read etcdctl alarm list"
	checkLinks      = "look at the network between the servers, and at whether one of them stood still"
	checkOwner      = "check the owner and the mode of that file, and the user that runs the server"
	checkOthersRun  = "check whether the other nodes run: it waits for the one that was stopped last"
	relieve         = "look at its disk, its CPU, its memory and its garbage collection, and at what clients asked of it"
	syncClocks      = "check the time service (NTP, chrony) of each server"
	lostQuorum      = "look at its network, its disk and its garbage collection, and at whether the others ran"
	catchUp         = "find out why it does not catch up: its disk, its link to the leader, a snapshot that fails"
	compareReplicas = "compare the last sequence of that stream on all its replicas"
	compareVersions = "compare the versions and editions of all servers, and find out whether one was downgraded"
	otherProcess    = "another process uses its data directory: find it, and check that each server has its own"
	otherIdentity   = "its data directory belongs to another id or cluster: check the setting and the volume before you delete anything"
	missingFile     = "find out whether that path is right and its volume is mounted, and who removed the file"
)
