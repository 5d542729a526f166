package check

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// This file is majority.go for the other rules that only a whole run breaks. Such a fault is suspected if the trace begins with empty
// logs, and elsewhere has the kind of line that must be missing.

// excusingLines has that kind for each rule.
var excusingLines = map[*spec.Rule]conventions.Convention{
	spec.CommitCurrentTerm:  conventions.AckReceipts,
	spec.FollowerCommitTold: conventions.CommitRequests,
	spec.AppendNeedsRequest: conventions.Requests,
	spec.AckMatchesLog:      conventions.Requests,
	spec.RestartKeepsVote:   conventions.VoteReceipts,
	spec.RestartKeepsTerm:   conventions.VoteReceipts,
	spec.RestartKeepsLog:    conventions.AckReceipts,
}

// shownSteps is what the steps of a trace have shown.
type shownSteps struct {
	firstEntry uint64 // the index of the first one that a leader appends
	heartbeats bool   // a request has arrived without entries; many programs leave those out, although they bring a commit index
}

func (s *shownSteps) follow(a *spec.Action) {
	switch m := &a.Message; {
	case a.Kind == spec.ClientRequest && len(a.Entries) > 0:
		s.firstEntry = cmp.Or(s.firstEntry, a.Entries[0].Index)
	case a.Kind == spec.Receive && m.Has&spec.MsgEntries != 0 && m.Entries == 0:
		s.heartbeats = true
	}
}

// suspect takes the first finding of a group as a whole run. One that is inconclusive even there needs more than a missing line.
func (s *shownSteps) suspect(f *report.Finding, g *spec.Group) bool {
	kind, isListed := excusingLines[f.Rule]
	isOfCommit := f.Rule == spec.CommitCurrentTerm || f.Rule == spec.FollowerCommitTold
	showsKind := isListed && g.Conventions.Holds(kind) && (s.heartbeats || !isOfCommit)
	return showsKind && !f.Open && s.firstEntry == 1
}
