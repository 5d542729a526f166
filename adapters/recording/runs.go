package recording

import "github.com/tracecheck/tracecheck/adapters"

// A header may repeat, since each process that appends to a file writes one. But if the terms start over after it, the file
// probably holds a second run. Its servers would seem to have lost all that they had, so the rest is not read.

var afterStartingOver = adapters.Outcome{Verdict: adapters.Ignored, Why: "follows a header after which the terms start over"}

// terms is what tells whether a server starts over.
type terms struct {
	first, highest uint64
	headers        int  // how many headers the input had at the server's last line; 0 before its first
	isAnnounced    bool // its first start had a restart line, as the start of another run would
}

// detectSecondRun takes the term of a line, and reports whether its server has gone back to its first one since a further header.
func (r *reader) detectSecondRun(s *server, term uint64) bool {
	t, headers := &s.terms, r.in.Headers.Lines
	if t.headers == 0 {
		t.first, t.isAnnounced = term, s.restartsNext
	}
	followsHeader := t.headers != 0 && t.headers < headers
	onlyRestarts := s.restartsNext && !t.isAnnounced // a second run would begin as the first did, without a restart line
	t.headers, t.highest = headers, max(t.highest, term)
	isBackAtFirst := term <= t.first && term < t.highest
	return followsHeader && !onlyRestarts && isBackAtFirst
}

// askAboutRuns stops the reading, and tells the user why.
func (r *reader) askAboutRuns() adapters.Outcome {
	r.startsOver = true
	out := afterStartingOver
	out.Mistakes = []adapters.Mistake{{
		Rule: adapters.UnknownValue, About: "runs", Word: `"term"`,
		Text: `the terms start over after a second header, so the rest was not checked; begin each run with a new file, or else write ` +
			`{"restart":"NAME"} before the first state of a server that has restarted`,
	}}
	return out
}
