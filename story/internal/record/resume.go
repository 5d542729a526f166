package record

import "github.com/tracecheck/tracecheck/spec"

// Resume makes a new watch go on from one that an earlier process has saved. Functions cannot be saved, so w keeps its own.
func (w *Watch) Resume(saved *Watch) {
	for _, part := range append([]*Watch{saved}, saved.others...) {
		if part != nil {
			part.Clock, part.Log, part.ClockError, part.ClockSince = w.Clock, w.Log, w.ClockError, w.ClockSince
			part.Basis, part.Untested, part.Skewed, part.EndsWithProcess = w.Basis, w.Untested, w.Skewed, w.EndsWithProcess
		}
	}
	*w = *saved
	if w.journal.present == nil {
		w.rebuild()
	}
}

// Reported is what a live watch has announced so far. It is kept here because it must be saved with the journal.
type Reported struct {
	Incidents map[ReportedIncident]bool
	Changes   uint64   // see [Watch.Changes]
	Since     spec.Ref // nothing that begins before this line is news
}

// ReportedIncident identifies an incident from one analysis to the next.
type ReportedIncident struct {
	Kind string
	From spec.Ref
}

// Reported returns what has been announced, for the caller to update.
func (w *Watch) Reported() *Reported { return &w.reported }
