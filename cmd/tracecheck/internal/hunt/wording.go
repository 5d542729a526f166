package hunt

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

// This file describes a message for the story of a replay (story.go), as in "AppendEntries (term 2, entry 5, after 4@1)". 4@1 is entry 4,
// written in term 1.

func (m *message) noun() string {
	switch {
	case m.isRejection():
		return "rejection"
	case m.is(ack, heartbeatAck, installed):
		return "acknowledgement"
	case m.is(replicate) && m.entries == 0:
		return "heartbeat"
	}
	return cmp.Or(nouns[m.kind], strconv.Quote(m.name.Kind))
}

var nouns = map[spec.MessageType]string{
	ask: "vote request", vote: "vote", preAsk: "pre-vote request", preVote: "pre-vote", replicate: "AppendEntries", snapshot: "snapshot",
}

// details returns the values that a message has, as in " (term 2, entry 5, after 4@1, commit 3)". It is empty if there are none.
func (m *message) details() string {
	var values []string
	add := func(isShown bool, format string, args ...any) {
		if isShown {
			values = append(values, fmt.Sprintf(format, args...))
		}
	}
	hasPosition := m.has&spec.MsgLogIndex != 0 && m.has&spec.MsgLogTerm != 0
	add(m.has&spec.MsgTerm != 0, "term %d", m.term)
	switch {
	case m.is(ask, preAsk, snapshot):
		add(hasPosition, "last entry %d@%d", m.index, m.indexTerm)
	case m.is(replicate):
		add(m.entries == 1, "entry %d", m.end())
		add(m.entries > 1, "entries %d-%d", m.index+1, m.end())
		add(hasPosition && m.index > 0, "after %d@%d", m.index, m.indexTerm)
	case m.agrees && m.match > 0:
		add(true, "up to %d", m.match)
	case m.is(ack) && m.has&spec.MsgLogIndex != 0:
		add(m.index > 0, "last index %d", m.index)
	case m.is(ack):
		values = append(values, ownNumbers(gjson.Parse(m.body))...)
	}
	showsZero := m.has&spec.MsgCommit != 0 && m.is(replicate) && m.index > 0 // a leader with a log, which takes none of it for committed
	add(m.commit > 0 || showsZero, "commit %d", m.commit)
	if m.is(snapshot, installed) {
		values = append(values, m.snapshotValues(gjson.Parse(m.body))...)
	}
	if values == nil {
		return ""
	}
	return " (" + strings.Join(values, ", ") + ")"
}

// plainKey matches the keys of a reply that hold no position in the log, or that a story shows anyway.
var plainKey = regexp.MustCompile(`(?i)term$|id$|reply|commit|^(type|kind|from|to|src|dest|sender|success|version)$`)

// ownNumbers returns the numbers of a reply in which the adapter has found no index, under their own names. The leader may take
// any of them for one.
func ownNumbers(object gjson.Result) (values []string) {
	for key, v := range object.ForEach {
		switch {
		case v.IsObject():
			values = append(values, ownNumbers(v)...)
		case v.Num > 0 && !plainKey.MatchString(key.Str):
			values = append(values, key.Str+" "+v.Raw)
		}
	}
	return values
}

// No rule reads these keys of a snapshot, so the adapter does not find them. A story shows them under their own names.
var (
	pieceKey  = regexp.MustCompile(`(?i)offset|chunk|piece|done|^(is_?)?(last|final|finished|complete|eof)$|bytes_?written`)
	commitKey = regexp.MustCompile(`(?i)^(leader_?)?commit(ted)?_?(index|idx)?$`)
)

// snapshotValues returns which piece of a snapshot an object holds, and the commit index that comes with it.
func (m *message) snapshotValues(object gjson.Result) (values []string) {
	for key, v := range object.ForEach {
		isScalar := v.Type == gjson.Number || v.IsBool()
		switch {
		case v.IsObject() && !strings.EqualFold(key.Str, "data"): // that is the application's
			values = append(values, m.snapshotValues(v)...)
		case isScalar && pieceKey.MatchString(key.Str):
			values = append(values, strings.ToLower(key.Str)+" "+v.Raw)
		case m.commit == 0 && v.Num > 0 && commitKey.MatchString(key.Str):
			values = append(values, "commit "+v.Raw)
		}
	}
	return values
}
