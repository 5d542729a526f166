// Package calltext has the words in which the commands decode and replay print a call.
package calltext

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// Event returns what a line without a message says. The name is empty for a line with one.
func Event(c *spec.Call) (name, detail string) {
	switch {
	case c.Restart:
		return "Restart", ""
	case c.Crash != "":
		return "Crash", c.Crash
	case c.Stuck != "":
		return "Stuck", c.Stuck
	case c.LockedAt != "":
		return "Blocked", c.LockedAt
	case c.Unblocked:
		return "Unblocked", ""
	case c.TestResult != "":
		return "Test", c.TestResult
	case c.Applies:
		return "Applied", ""
	case c.Configures:
		return "Configuration", ""
	case c.Unfinished != "":
		return "Unfinished", c.Unfinished
	}
	return "", ""
}

// Remarks returns what a call says about m beyond its fields. m points to its request or its reply.
func Remarks(c *spec.Call, m *spec.Message) (words []string) {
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
	return words
}

// Fields returns the fields that a message shows, such as "term=2".
func Fields(m *spec.Message) (fields []string) {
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
