package rpc

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// Describe writes a call as it was read: "RequestVoteRequest a → b term=2 at=5@1; RequestVoteResponse term=2 success=true".
// A field that was not found is left out.
func Describe(g *spec.Group, c *spec.Call) string {
	switch {
	case c.Restart:
		return "Restart"
	case c.Crash != "":
		return "Crash " + c.Crash
	case c.Stuck != "":
		return "Stuck " + c.Stuck
	case c.LockedAt != "":
		return "Blocked " + c.LockedAt
	case c.Unblocked:
		return "Unblocked"
	case c.TestResult != "":
		return "Test " + c.TestResult
	case c.Applies:
		return "Applied"
	case c.Configures:
		return "Configuration"
	case c.Unfinished != "":
		return "Unfinished " + c.Unfinished
	}
	var parts []string
	for _, m := range []*spec.Message{&c.Request, &c.Reply} {
		if m.Type == spec.NoMessage {
			continue
		}
		words := []string{m.Type.String()}
		if len(parts) == 0 {
			words = append(words, g.NameOf(m.From), "→", g.NameOf(m.To))
		}
		words = append(words, fieldsOf(m)...)
		if m == &c.Request && c.FromStart {
			words = append(words, "from-start")
		}
		if m == &c.Reply && c.LogEnd > 0 {
			words = append(words, fmt.Sprintf("log-ends=%d", c.LogEnd))
		}
		if c.BelowZero != 0 && m == &c.Request {
			words = append(words, fmt.Sprintf("below-zero=%d", c.BelowZero))
		}
		if c.GuessedKind && m == &c.Request {
			words = append(words, "guessed")
		}
		if c.Undelivered {
			words = append(words, "undelivered")
		}
		if c.ArrivesLate {
			words = append(words, "arrives-late")
		}
		parts = append(parts, strings.Join(words, " "))
	}
	return strings.Join(parts, "; ")
}

func fieldsOf(m *spec.Message) (fields []string) {
	position := fmt.Sprint(int64(m.LogIndex))
	if m.Has&spec.MsgLogTerm != 0 {
		position += fmt.Sprintf("@%d", m.LogTerm)
	}
	for _, f := range []struct {
		has   spec.MessageFields
		name  string
		value any
	}{
		{spec.MsgTerm, "term", m.Term},
		{spec.MsgLogIndex, "at", position},
		{spec.MsgEntries, "entries", m.Entries},
		{spec.MsgCommit, "commit", int64(m.Commit)},
		{spec.MsgSuccess, "success", m.Success},
		{spec.MsgMatch, "match", int64(m.Match)},
		{spec.MsgID, "id", m.ID},
	} {
		if m.Has&f.has != 0 {
			fields = append(fields, fmt.Sprintf("%s=%v", f.name, f.value))
		}
	}
	return fields
}
