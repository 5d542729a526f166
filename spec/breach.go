package spec

import "github.com/tracecheck/tracecheck/internal/hidden"

// This file defines a broken rule, with everything that a report needs to explain it.

// Ref is the position of a line of a trace: compact, ordered within one source,
// and opaque here, as a token.Pos is in go/token. Package ingest makes Refs and
// resolves them. The zero Ref is no position.
type Ref uint64

// Breach says that a step is not allowed, or that an invariant is broken. It is
// a value and never an error: errors are for input that cannot be read.
type Breach struct {
	Rule    *Rule
	Group   uint32
	Server  ID
	Ref     Ref    // the line that reveals it
	Message string // one sentence that stands alone, without position and rule
	Step    string // the specification's step, "HandleRequestVoteRequest(4 ← 3, term 2)"
	Before  string // the acting server before the step, "server 4: Follower  term 2  votedFor 2  log 5@1  commit 5"

	// Why lists the lines that together prove the breach, oldest first. It always ends with the line at Ref, even after a later one.
	Why []Evidence

	// Line is the text of the line at Ref, if the breach is reported after later lines were read; otherwise nil.
	Line []byte

	Fields  []Field // the values to highlight in that line
	Allowed string  // what would have been allowed here
	Help    string  // a likely cause; the only field that may guess

	// In replaces the place of Ref if the specification has read that line by itself, from another file; otherwise nil.
	In *Location

	Condition *Condition // the false condition of a user's specification; otherwise nil
	About     string     // a report merges breaches of one rule and server only if this is equal too; usually empty

	// Doubtful says that something which the trace does not show could explain the breach, and Alternative says what:
	// "the line of a truncation is missing". [Breach.Doubt] sets both.
	Doubtful    bool
	Alternative string

	// LinesMissing: a message arrived without a send, and the line of the send could have been lost unnoticed.
	LinesMissing bool

	//lint:ignore U1000 package hidden reaches it through its promoted method
	lossMark
}

type lossMark = hidden.LossMark

// Doubt marks a breach as uncertain, so that it is reported as inconclusive. The alternative is what may have happened in
// place of a fault. If it is empty, nothing else explains the breach, and it stays as it is.
func (b *Breach) Doubt(alternative string) {
	if alternative != "" {
		b.Doubtful, b.Alternative = true, alternative
	}
}

// Condition is a piece of a specification that is false where it has to be true.
type Condition struct {
	Place    string // "Lock.tla:5:18"
	Line     int
	Text     string // the line
	From, To int    // the condition within it, in bytes
	Values   string // the values of its parts, "holder[l] is bob"
}

// Location is a line outside of the trace. The zero Location says that the line is not known.
type Location struct {
	File string
	Line uint64
}

// Evidence is one of the lines that prove a breach.
type Evidence struct {
	Ref    Ref
	In     *Location // see [Breach.In]
	Server string    // who acted, by its name in the trace
	Peer   string    // the other end of the message; empty if there is none
	Sends  bool      // Server → Peer; otherwise Server ← Peer
	What   string    // "grants", "becomes candidate", "RequestVote term 2, last 5@1"
	Change string    // the variables that it changed, "votedFor none→2"
}

// Field names a piece of a trace line, so that a report can point at it.
type Field uint8

// The fields that a line may hold.
const (
	FieldAction Field = iota // the name of the event
	FieldServer
	FieldPeer
	FieldRole
	FieldTerm
	FieldVote
	FieldLastIndex
	FieldLastTerm
	FieldCommit
	FieldApplied
	FieldConfig
	FieldMessageTerm
	FieldMessageIndex // prevLogIndex, lastLogIndex, lastIncludedIndex, the acknowledged index
	FieldMessageLogTerm
	FieldMessageEntries
	FieldMessageCommit
	FieldMessageResult // granted, success, reject
	FieldEntryIndex
	FieldEntryTerm
	FieldEntryHash
	FieldSnapshotIndex
	FieldSnapshotTerm
	FieldLeaderMatch // matchIndex of the peer
	NumFields
)
