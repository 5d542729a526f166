package recording

import (
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
)

// A native action has its state under "after", and an event may have it there too. Only the message tells the two apart, so in a whole run
// the first line with a message decides for its input. Elsewhere the reader of events would excuse values that "after" rules out.

// isNestedEvent reports whether a line has a state under "after", and a message or a vote in the names of events.
func isNestedEvent(line gjson.Result) bool {
	if !line.Get("after").IsObject() || line.Get("message.term").Exists() {
		return false
	}
	return names.CountKeys(line, "messageterm", "mterm", "candidateid")+names.CountKeys(line.Get("message"), "messageterm", "mterm") > 0
}

// areNestedEvents reports whether such a line comes before any native message.
func areNestedEvents(head [][]byte) bool {
	for _, text := range head {
		switch line := gjson.ParseBytes(text); {
		case line.Get("message.term").Exists():
			return false
		case isNestedEvent(line):
			return true
		}
	}
	return false
}

// isWholeRun reports whether the flags or a header declare one.
func (r *reader) isWholeRun() bool { return r.in.Headers.Common.WholeRun || r.in.Groups.WholeRun }

func (r *reader) readsNestedEvents() bool { return r.hasNestedEvents && r.isWholeRun() }

// lateEvent is the outcome of such a line after native actions, as on a live input. Its state would accuse without its message, so it counts as lost.
var lateEvent = adapters.Outcome{Verdict: adapters.Unrecognised, Why: whyUnread, Mistakes: []adapters.Mistake{{
	Rule: adapters.UnknownKey, About: "late event",
	Text: `this line has the keys of an event, among native actions; pass -a json, or write its message under "message", with "term"`,
}}}
