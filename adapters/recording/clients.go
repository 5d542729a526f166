package recording

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// In a whole run of actions, a state may stand beside the entry that its step creates, applies, or tells a client about.

// applies is what the lines of a server's Apply have shown since it has last started, or may have applied an entry without one.
type applies struct{ first, last uint64 }

// readEntryOfAction gives the state that entry.
func (r *stateReader) readEntryOfAction(rec *ingest.Record) {
	earlier := r.s.applies
	if earlier.last != 0 && (r.hasOnlyLabel("Apply") || r.mayApplyElsewhere()) {
		r.s.applies = applies{}
	}
	if !r.hasEntry && !r.createsEntry || !r.isAction && !r.g.hasMessages { // otherwise its label is a program's own
		return
	}
	beside := r.events.ReadBeside(rec, r.a)
	if beside == nil {
		return
	}
	switch step := spec.Kind(beside.Step); {
	case step == spec.ClientRequest:
		r.showCreated(rec, beside)
	case step == spec.Apply:
		r.showApplied(rec, beside, earlier)
	case r.role == spec.Leader, conventions.NamesActions(&r.g.Recording): // a follower's label may be about its copy
		hidden.SetBeside(r.a, beside)
	}
}

// mayApplyElsewhere reports whether the step of a line may move the state machine without an Apply.
func (r *stateReader) mayApplyElsewhere() bool {
	if r.a.Kind == spec.Restart || r.hasOnlyLabel("ChangeConfiguration") || r.a.After.Config != r.s.Config {
		return true
	}
	showsSnapshots := r.has(keySnapshotIndex) || r.has(keyLog) && !r.g.hasTails
	if showsSnapshots || r.role == spec.Leader {
		return false
	}
	step := r.stepOf(r.onlyLabel())
	return step.Topic() <= names.OfState || step == names.Snapshot || step == names.InstallSnapshot
}

// showCreated takes a leader's new entry for the last one of a log of which the state shows only the end.
func (r *stateReader) showCreated(rec *ingest.Record, beside *plain.Beside) {
	now, e, last := &r.a.After, &beside.Entries[0], r.s.created
	if r.has(keyLog) || e.Index != now.LastIndex || now.LastTerm != now.CurrentTerm || !hasCommand(*e) {
		return
	}
	if e.Term = now.LastTerm; e.Index == last.Index && e.Term == last.Term && e.Hash != last.Hash {
		r.raise("repeated ClientRequest", rec.Ref, fmt.Sprintf(`%s takes a second command at one index; if it is no new entry, or follows that one, leave out "index"`,
			r.g.NameOf(r.a.Server)))
		return
	}
	if !r.g.hasConfigs { // otherwise it may be a change of the voters
		e.Kind = spec.Command
	}
	r.s.created = *e
	hidden.SetBeside(r.a, beside)
}

// showApplied takes an Apply that follows some earlier ones.
func (r *stateReader) showApplied(rec *ingest.Record, beside *plain.Beside, earlier applies) {
	s, now, e := r.s, &r.a.After, beside.Entries[0]
	s.applies = applies{cmp.Or(earlier.first, e.Index), e.Index}
	if e.Index > now.CommitIndex && !r.g.hasMessages { // see [stateReader.doubtContradiction]
		return
	}
	r.g.appliesEach = r.g.appliesEach || e.HasHash
	isOneEntry := r.g.appliesEach && beside.Applied != spec.Any // a batch has no one command
	isNumbered := r.has(keySeq) && !r.g.counting.isOtherKind
	switch {
	case !isOneEntry, e.Index > earlier.last:
	case isNumbered && r.a.Seq == 0: // its number has not risen, so it is a copy
	case isNumbered, e.Index < earlier.first:
		beside.LeastApplied = earlier.last
	default:
		r.raise("repeated Apply", rec.Ref, fmt.Sprintf(`%s applies an entry again without a restart; if this line is a copy, number the lines with "seq"`, r.g.NameOf(r.a.Server)))
	}
	hasOtherLines := r.g.Conventions.Holds(conventions.Applies) // which the reader of events has got
	beside.Applied = spec.Any
	if isOneEntry && (s.Has&spec.HasApplied != 0 || earlier.last != 0 && !hasOtherLines) {
		beside.Applied = max(earlier.last, s.AppliedIndex, now.SnapshotIndex)
	}
	hidden.SetBeside(r.a, beside)
}
