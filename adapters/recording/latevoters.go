package recording

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A follower counts no majority, so it may take the voters of its log once it has loaded or cut that, or when it applies their entry. This
// file finds the actions before that. Their states reach the machine without voters, and the next other line is judged in full.

// mayPrecedeVoters reports whether the line is such an action. It runs before the state is remembered.
func (r *stateReader) mayPrecedeVoters(line spec.Ref) bool {
	now := &r.a.After
	showsVotersOfLog := r.g.hasConfigs && now.Config != 0 && !r.g.Profile.ConfigOnApply // with that profile, the machine allows the lag
	if !showsVotersOfLog || !r.g.WholeRun || !r.namesAction() {                         // a mere state ends its step
		return false
	}
	next, hasTakenOne := r.untakenChange()
	keepsVoters := now.Config == r.s.Config
	if len(conventions.OpenDoubts(&r.g.Recording)) > 0 && (next.Config == 0 || !keepsVoters) {
		conventions.Settle(&r.g.Recording, r.aboutLoadedVoters())
	}
	switch {
	case r.role != spec.Follower:
		return false
	case r.a.Kind != spec.Restart:
		return keepsVoters && (r.hasOnlyLabel("Truncate") || r.hasOnlyLabel("AdvanceCommitIndex") || r.hasYetToApply(next.Index))
	case next.Config == 0, !hasTakenOne && now.SnapshotIndex == 0 && !isSameVoters(r.g.Group, now.Config, r.g.Voters): // they are no earlier ones
		return false
	}
	r.raise(r.aboutLoadedVoters(), line, r.g.NameOf(r.a.Server)+" restarts with other voters than its log has, and no later line corrects them")
	return true
}

// untakenChange returns the first change in the log after the last one with the voters on the line, or a zero entry. It also reports
// whether the log has those voters.
func (r *stateReader) untakenChange() (next spec.Entry, hasTakenOne bool) {
	for _, e := range slices.Backward(r.s.log.entries) {
		switch {
		case !isChange(e):
		case isSameVoters(r.g.Group, e.Config, r.a.After.Config):
			return next, true
		default:
			next = e
		}
	}
	return next, false
}

// hasYetToApply reports whether the applied entries have lines, and those of the server end before an index.
func (r *stateReader) hasYetToApply(index uint64) bool {
	hasApplied := func(s *server) bool { return s.applies.last > 0 }
	return max(r.s.applies.last, r.a.After.AppliedIndex) < index && slices.ContainsFunc(r.g.servers, hasApplied)
}

func (r *stateReader) aboutLoadedVoters() string {
	return "voters loaded by " + r.g.NameOf(r.a.Server)
}
