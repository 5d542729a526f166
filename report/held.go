package report

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/replay"
)

// Held is what data folders, backups and status output show of what the servers hold.
type Held struct {
	Alone    bool   // there are no logs beside them
	Settled  bool   // enough was compared for a pass
	Headline string // what agrees if so, and otherwise why not
	Unread   string // what could not be read, and why; usually empty

	Differences []states.Difference
}

// withoutLogs reports whether the trace has only data folders, backups or status output.
func (r *Report) withoutLogs() bool { return r.Held != nil && r.Held.Alone }

// heldOutcome returns the headline if no finding and no log has one; otherwise "".
func (r *Report) heldOutcome() string {
	switch verdict := r.Summary.Verdict; {
	case r.Held == nil:
		return ""
	case verdict == replay.DamagedInput && r.Held.Unread != "":
		return "no violation in what could be read; " + r.Held.Unread
	case r.Held.Alone && len(r.Findings) == 0:
		return r.Held.Headline
	}
	return ""
}

// unreadHeld says what could not be read, unless the headline has.
func (w *writer) unreadHeld(r *Report) {
	if r.Held != nil && r.Summary.Verdict != replay.DamagedInput {
		w.field("unread", 100, r.Held.Unread)
	}
}

// incomplete says why some input was not read to its end; it is empty if all was.
func (r *Report) incomplete() string {
	if r.Held == nil {
		return r.Incomplete
	}
	return cmp.Or(r.Incomplete, r.Held.Unread)
}

func (r *Report) differences() []differenceDocument {
	if r.Held == nil || len(r.Held.Differences) == 0 {
		return nil
	}
	return differenceDocuments(r.Held.Differences)
}
