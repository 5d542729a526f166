package recording

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// A state that has only the end of its log shows neither what its step has written, nor where that begins. The action beside it does.

// writeHabits is how the lines of a group show their writes.
type writeHabits struct {
	precede     bool // the state on one has lacked its entries
	omitEntries bool // one has had a single entry, and has left a gap before it
}

// followsLastState reports whether the previous state of the server is from right before the write on this line.
func (r *stateReader) followsLastState() bool {
	return !r.g.writes.precede && !r.g.precedeSteps && !r.g.logsEarly && r.s.Has&spec.HasLastIndex != 0 && !r.s.isOutdated
}

// indexOfRequest returns the entry that a leader's ClientRequest has made, if only its state can show that. Otherwise it returns 0.
// Without earlier events, nothing rules out that each line precedes its entry, and that the first one shows a no-op.
func (r *stateReader) indexOfRequest() uint64 {
	end := r.a.After.LastIndex
	r.g.writes.precede = r.g.writes.precede || end == r.s.LastIndex
	if end != r.s.LastIndex+1 || !r.g.followsEvents || !r.followsLastState() {
		return 0
	}
	return end
}

// showWritten gives a state the entries of its Append, if they end its log.
func (r *stateReader) showWritten(rec *ingest.Record, beside *plain.Beside) {
	now, habits, entries := &r.a.After, &r.g.writes, beside.Entries
	last := &entries[len(entries)-1]
	habits.precede = habits.precede || last.Index > now.LastIndex
	if last.Term = cmp.Or(last.Term, now.LastTerm); last.Index != now.LastIndex || last.Term != now.LastTerm {
		return
	}
	habits.omitEntries = habits.omitEntries || !beside.IsBatch && last.Index > r.s.LastIndex+1
	showsFirst := beside.IsBatch || !habits.omitEntries && hasCommand(*last) // a bare index is as often the end of a batch
	beside.IsWholeStep = showsFirst && r.role == spec.Follower && r.followsLastState()
	r.compareSent(rec, entries)
	hidden.SetBeside(r.a, beside)
}
