package adapters

import (
	"time"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// systems lists all that have a file system_NAME.go. Every log is searched for the messages of all of them, because Raft
// libraries are embedded in many programs, and because a log may have no adapter. Where two messages of one kind fit a
// line, the earlier system wins.
var systems = []*system{
	&etcdRaft, &etcd, &hashicorpRaft, &consul, &nomad, &vault, &rqlite, &kafka, &zookeeper, &nats, &mongodb, &rabbitmq, &tikv,
	&cockroachdb, &dragonboat, &nuraft, &dqlite, &redisraft, &sofajraft, &zeebe, &redpanda, &scylladb, &openraft, &patroni,
	&bbolt, &host,
}

// system is what one program or library says in its log, apart from the steps of its protocol.
type system struct {
	name     string
	library  bool     // it runs inside other programs, so its messages do not say whose log this is
	adapters []string // those that read its logs
	words    []string // in lower case; a line that has one may be worth showing to the adapters
	group    *groupName

	// The first list with a message that fits a line decides, in this order.
	alarms   []message // it says that its log, its data or its consensus is broken; a timeout or a full disk is no alarm
	life     []message // starts, stops, and what an operator does
	troubles []message // they break no rule, but often explain why a leader was lost
	deaths   []message // it ends with an error

	// errors give the next step for the error with which a process ends, or which no other message describes.
	errors []message

	// ordinary are parts of the warnings and errors that it prints in healthy starts, and when servers are killed, stopped,
	// paused or cut off. The list may be incomplete: a report then shows one message more. A line end marks the end of a message.
	ordinary []string
}

// message is one thing that a system may print.
//
// Among the messages about life, a program's first line must go to the same place as one of its goodbyes. Otherwise a log
// with only one of the two would make each orderly stop look like a crash.
type message struct {
	text    string   // the fixed words of the message, as the system prints them
	or      []string // other wordings
	anyCase bool     // some versions or languages begin it with a capital

	// pattern is a regular expression that the line must match too, and unless one that it must not match. Four groups
	// are special: peer is another server, took is a Go duration, voters is a configuration of hashicorp/raft, and the groups
	// called count add up to a number of writes or lines. An alarm quotes what its pattern matches.
	pattern, unless string

	rule   *spec.Rule    // of an alarm
	kind   spec.NoteKind // of any other message
	cause  spec.Cause
	within time.Duration // see [spec.Note.Within]

	beforeStart bool // see [spec.Note.BeforeStart]

	// means explains an alarm. For a note, it continues a sentence that starts with the server's name; the story words
	// some kinds itself. ${name} is a group of the pattern; see [match.expand].
	means string

	// next says where to look. A trouble that has one is told as a cause, unless it is marked as a symptom: it may merely
	// follow from a fault of another server. A message that proves a fault of the server's own data may name a repair too,
	// which is a key to the table of advice that changes something.
	next    string
	symptom bool
	repair  spec.Repair

	// versions are the first and the last release in whose source or recordings the message was found.
	versions string

	// Each message has one example: a line that the real system has printed, or else one that was built from its source.
	recorded, built string
}

// What stands in place of versions.
const (
	anyVersion = "any"
	unverified = "not compared with a release"
)

// groupName finds the Raft group in a line of a system that has many.
type groupName struct {
	noun    string // what the system calls a group
	pattern lazy.Regexp
}

func groupsNamed(noun, pattern string) *groupName {
	return &groupName{noun, lazy.MustCompile(pattern)}
}

// Topics returns words in lower case that name the known systems.
func Topics() (words []string) {
	for _, s := range systems {
		words = append(words, s.words...)
	}
	return words
}
