// Package conventions has the value that says how a program logs, and the guesses that a reader makes about its lines.
//
// A trace of a program's own events leaves out many steps, and each program leaves out different ones. The user can state
// a convention in a mapping. The others are learned from the lines. The reference machine reads the value, and never asks
// which adapter made it.
package conventions

import (
	"iter"
	"strings"
)

// Convention is one thing that a program may or may not do when it logs.
type Convention uint8

// The conventions. Saved states hold their numbers, so a new one comes last.
const (
	ImpliedMessages Convention = iota
	Restarts
	FixedVoters
	InOrder
	OwnFile
	Votes
	Acks
	FollowerLogs
	Receipts
	VoteReceipts
	AckReceipts
	Requests
	CommitRequests
	Writes
	EachEntry
	Commands
	LeaderIndexes
	HiddenNoOp
	Applies
	AppliesEveryEntry
	SelfVote
	EveryMessage
	Padding
	Compaction
	LogAfterSnapshot
	Fetches
	IndexesFromZero
	EndsFromZero
	CommitsFromZero
	DummyEntry
	States
	CommitQuorum
	count
)

var table = [count]struct{ name, means string }{
	ImpliedMessages:   {"impliedMessages", "a message may arrive without a line"},
	Restarts:          {"restarts", "a restart that loses a term, a vote or an entry has a line"},
	FixedVoters:       {"fixedVoters", "the voters never change"},
	InOrder:           {"inOrder", "the lines of different servers are in the order in which they happened"},
	OwnFile:           {"ownFile", "a line without a server is from the one server whose file it is in"},
	Votes:             {"votes", "granted votes have lines"},
	Acks:              {"acks", "a leader logs the acknowledgements that it gets"},
	FollowerLogs:      {"followerLogs", "the lines show what followers store"},
	Receipts:          {"receipts", "some requests or acknowledgements have a line when they arrive"},
	VoteReceipts:      {"voteReceipts", "each vote has a line when it arrives, so only those count"},
	AckReceipts:       {"ackReceipts", "each acknowledgement has a line when it arrives, so only those count"},
	Requests:          {"requests", "each request that brings entries has a line when it arrives"},
	CommitRequests:    {"commitRequests", "each request that brings a commit index has a line when it arrives"},
	Writes:            {"writes", "each write of a follower has a line"},
	EachEntry:         {"eachEntry", "a follower logs each entry that it writes, and not only the last of a batch"},
	Commands:          {"commands", "the write of a follower shows its commands"},
	LeaderIndexes:     {"leaderIndexes", "the lines show the index of each entry that a leader appends"},
	HiddenNoOp:        {"hiddenNoOp", "a new leader appends one entry without a line"},
	Applies:           {"applies", "applied entries have lines of their own"},
	AppliesEveryEntry: {"appliesEveryEntry", "each applied entry has its own line, including the no-ops"},
	SelfVote:          {"selfVote", "a candidate votes for itself when its election begins"},
	EveryMessage:      {"everyMessage", "each message has a line at both ends, as in the native format"},
	Padding:           {"padding", "each line has every key, with 0 or false where the key does not apply"},
	Compaction:        {"compaction", "snapshots replace the first entries of a log"},
	LogAfterSnapshot:  {"logAfterSnapshot", "a log that is shown as a list begins right after the snapshot"},
	Fetches:           {"fetches", "followers fetch from the leader, as in Kafka"},
	IndexesFromZero:   {"indexesFromZero", "the first entry has index 0"},
	EndsFromZero:      {"endsFromZero", "an empty log ends at -1"},
	CommitsFromZero:   {"commitsFromZero", "the commit index is -1 until an entry is committed"},
	DummyEntry:        {"dummyEntry", "the length of a log includes a dummy entry"},
	States:            {"states", "a line with a role and a term is the state of its server after a step"},
	CommitQuorum:      {"commitQuorum", "a commit needs another number of copies than a majority"},
}

// String returns the name that a mapping or a header uses.
func (c Convention) String() string { return table[c].name }

// Means returns a sentence that is true if the convention holds.
func (c Convention) Means() string { return table[c].means }

// Named returns the convention of a name.
func Named(name string) (c Convention, ok bool) {
	for c := range count {
		if c.String() == name {
			return c, true
		}
	}
	return 0, false
}

// Names lists the names of all conventions.
func Names() (all []string) {
	for c := range count {
		all = append(all, c.String())
	}
	return all
}

// Value says of each convention that it holds, that it does not, or nothing. The zero value says nothing.
type Value struct {
	yes, no uint64 // a bit for each convention
	stated  uint64 // the user has said so, and no line can change that
	open    uint64 // it is denied only until a line shows more; see [LeavingOpen]
}

// Holds reports whether the program is known to follow c.
func (v Value) Holds(c Convention) bool { return v.yes&(1<<c) != 0 }

// Denies reports whether the program is known not to follow c.
func (v Value) Denies(c Convention) bool { return v.no&(1<<c) != 0 }

// Knows reports whether v says anything about c.
func (v Value) Knows(c Convention) bool { return (v.yes|v.no)&(1<<c) != 0 }

// States reports whether the user has settled c.
func (v Value) States(c Convention) bool { return v.stated&(1<<c) != 0 }

// Learning returns v with what a line has proved about c. What the user has stated stays.
func (v Value) Learning(c Convention, holds bool) Value {
	if v.States(c) {
		return v
	}
	v.open &^= 1 << c
	v.yes &^= 1 << c
	v.no &^= 1 << c
	if holds {
		v.yes |= 1 << c
	} else {
		v.no |= 1 << c
	}
	return v
}

// Supposing returns v with what a line suggests about c, unless c is known already.
func (v Value) Supposing(c Convention, holds bool) Value {
	if v.Knows(c) {
		return v
	}
	return v.Learning(c, holds)
}

// Stating returns v with what the user says about c.
func (v Value) Stating(c Convention, holds bool) Value {
	v = v.Learning(c, holds)
	v.stated |= 1 << c
	return v
}

// Known yields each convention about which v says something, and whether it holds.
func (v Value) Known() iter.Seq2[Convention, bool] {
	return func(yield func(Convention, bool) bool) {
		for c := range count {
			if v.Knows(c) && !yield(c, v.Holds(c)) {
				return
			}
		}
	}
}

// Beyond returns what v says and usual does not, as a mapping would state it: "{votes: true, writes: false}". It is empty
// if there is nothing.
func (v Value) Beyond(usual Value) string {
	var items []string
	for c, holds := range v.Known() {
		switch {
		case usual.Knows(c) && usual.Holds(c) == holds, IsOpen(v, c):
		case holds:
			items = append(items, c.String()+": true")
		default:
			items = append(items, c.String()+": false")
		}
	}
	if items == nil {
		return ""
	}
	return "{" + strings.Join(items, ", ") + "}"
}

// OfEvents is what is taken for true of a program's own events before any of them is read.
var OfEvents = Value{}.
	Learning(ImpliedMessages, true).
	Learning(Restarts, true).
	Learning(FixedVoters, true)
