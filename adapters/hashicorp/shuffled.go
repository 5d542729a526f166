package hashicorp

import (
	"bytes"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// Datadog, Elasticsearch and others sort lines by their milliseconds, and return those of one millisecond in any order.
// No time goes back then. But raft writes some lines only right after others, and so the damage shows.

// sequence is a bit for each run of lines that raft writes in one go.
type sequence uint8

const (
	campaigning sequence = 1 << iota
	winning
)

// sequenceOf returns the run that a message begins or continues, if any. A start is none: in a test, a server may become
// follower and start again within one millisecond.
func sequenceOf(message []byte) (begins, continues sequence) {
	switch string(message) {
	case "heartbeat timeout reached, starting election", "Election timeout reached, restarting election":
		return campaigning, 0
	case "entering candidate state":
		return 0, campaigning
	case "election won":
		return winning, 0
	case "entering leader state":
		return 0, winning
	}
	return 0, 0
}

// instant is what a server has written with its latest time stamp.
type instant struct {
	stamp            []byte
	begun, continued sequence
}

// shuffled reports whether a line begins a run that the same instant has already continued. It says nothing about
// whole seconds, in which a server can do a thing twice.
func (i *instant) shuffled(l *line) bool {
	begins, continues := sequenceOf(l.message)
	if begins|continues == 0 || bytes.IndexByte(l.stamp, '.') < 0 {
		return false
	}
	if !bytes.Equal(l.stamp, i.stamp) {
		*i = instant{stamp: append(i.stamp[:0], l.stamp...)}
	}
	late := begins&i.continued&^i.begun != 0
	i.begun |= begins
	i.continued |= continues
	return late
}

var shuffledLines = []adapters.Mistake{{
	Rule: quality.OldestLineFirst, About: "shuffled",
	Text: "raft wrote this line before the one above it with the same time; an export has shuffled such lines, so use the server's own file",
}}
