package recording

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// A state that has only the end of its log shows neither what its step has written, nor where that begins. The action beside it does.

// shownWrites is what the lines of a group have shown of those.
type shownWrites struct {
	precede     bool     // the state on one has lacked its entries
	omitEntries bool     // one has had a single entry, and has left a gap before it
	requested   []uint64 // the hashes of the latest commands of clients, which need not have had their places yet
}

func (w *shownWrites) noteRequest(hash uint64) {
	const remembered = 64
	w.requested = append(w.requested[max(len(w.requested)+1-remembered, 0):], hash)
}

// showWritten gives a state the entries of its Append, if they end its log.
func (r *stateReader) showWritten(rec *ingest.Record, beside *plain.Beside) {
	now, shown, entries := &r.a.After, &r.g.writes, beside.Entries
	last := &entries[len(entries)-1]
	shown.precede = shown.precede || last.Index > now.LastIndex
	if last.Term = cmp.Or(last.Term, now.LastTerm); last.Index != now.LastIndex || last.Term != now.LastTerm {
		return
	}
	shown.omitEntries = shown.omitEntries || !beside.IsBatch && last.Index > r.s.LastIndex+1
	showsFirst := beside.IsBatch || !shown.omitEntries && hasCommand(*last) // a bare index is as often the end of a batch
	beside.IsWholeStep = showsFirst && r.role == spec.Follower && r.mustHaveShown(spec.Entry{Index: entries[0].Index - 1, Term: entries[0].Term})
	r.compareSent(rec, entries)
	for i, e := range entries {
		entries[i].Kind = spec.UnknownEntry // a no-op may have any text
		if slices.Contains(shown.requested, e.Hash) && !r.has(keyLog) && !r.g.mayBeChange(e) {
			entries[i].Kind = spec.Command
		}
	}
	hidden.SetBeside(r.a, beside)
}

// mustHaveShown reports whether the last state of the server must have had the entry that precedes a write. It need not if that state
// is from before its own step, if a snapshot may have brought the entry, or if no request of the same term has made it: a list may leave out a no-op.
func (r *stateReader) mustHaveShown(prev spec.Entry) bool {
	g, index := r.g, prev.Index
	isCurrent := !g.writes.precede && !g.precedeSteps && !g.logsEarly && !r.s.isOutdated
	mayBeLoaded := index <= r.a.After.SnapshotIndex || index <= g.highestCommit && r.mayHaveSnapshot(index)
	return isCurrent && !mayBeLoaded && g.created.Of(prev).Hash() != 0
}
