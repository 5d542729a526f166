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
	case m.is(vote, preVote, ack, heartbeatAck, installed) && !m.agrees:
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
	default:
		add(m.agrees && m.match > 0, "up to %d", m.match)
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
