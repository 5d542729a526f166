package recording

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// In a whole run of actions, a state may stand beside the entry that its step creates, applies, or tells a client about.

// readEntryOfAction gives the state that entry.
func (r *stateReader) readEntryOfAction(rec *ingest.Record) {
	s, now := r.s, &r.a.After
	lastApply := s.lastApply
	mayApplyElsewhere := r.hasOnlyLabel("Apply") || r.hasOnlyLabel("ChangeConfiguration") || now.Config != s.Config
	if r.a.Kind == spec.Restart || mayApplyElsewhere {
		s.lastApply = 0
	}
	if !r.hasEntry && !r.createsEntry || !r.isAction && !r.g.hasMessages { // otherwise its label is a program's own
		return
	}
	beside := r.events.ReadBeside(rec, r.a)
	if beside == nil {
		return
	}
	switch spec.Kind(beside.Step) {
	case spec.ClientRequest:
		r.showCreated(beside)
	case spec.Apply:
		r.showApplied(rec, beside, lastApply)
	default:
		hidden.SetBeside(r.a, beside)
	}
}

// showCreated takes a leader's new entry for the last one of a log of which the state shows only the end.
func (r *stateReader) showCreated(beside *plain.Beside) {
	now, e := &r.a.After, &beside.Entries[0]
	if !r.has(keyLog) && e.Index == now.LastIndex && now.LastTerm == now.CurrentTerm && hasCommand(*e) {
		e.Term, r.s.created = now.LastTerm, e.Hash
		hidden.SetBeside(r.a, beside)
	}
}

// showApplied takes an Apply. lastApply is the index of the server's previous one, or 0 if that is not known.
func (r *stateReader) showApplied(rec *ingest.Record, beside *plain.Beside, lastApply uint64) {
	s, now, e := r.s, &r.a.After, beside.Entries[0]
	s.lastApply = e.Index
	if e.Index > now.CommitIndex && !r.g.hasMessages { // see [stateReader.doubtContradiction]
		return
	}
	r.g.appliesEach = r.g.appliesEach || e.HasHash
	isOneEntry := r.g.appliesEach // a batch has no one command
	if isOneEntry && e.Index <= lastApply {
		r.raise("repeated Apply", rec.Ref, fmt.Sprintf(`%s applies an entry again without a restart; if this line is a copy, number the lines with "seq"`, r.g.NameOf(r.a.Server)))
	}
	showsApplied := s.Has&spec.HasApplied != 0
	showsSnapshots := r.has(keySnapshotIndex) || r.has(keyLog) && !r.g.hasTails
	hasOtherLines := r.g.Conventions.Holds(conventions.Applies) // which the reader of events has got
	beside.Applied = spec.Any
	if isOneEntry && (showsApplied || lastApply != 0 && showsSnapshots && !hasOtherLines) {
		beside.Applied = max(lastApply, s.AppliedIndex, now.SnapshotIndex)
	}
	hidden.SetBeside(r.a, beside)
}
