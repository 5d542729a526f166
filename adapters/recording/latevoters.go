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
	if !r.g.hasConfigs || now.Config == 0 || r.g.Profile.ConfigOnApply || !r.g.WholeRun || !r.namesAction() {
		return false
	}
	keepsVoters := now.Config == r.s.Config
	if !keepsVoters && len(conventions.OpenDoubts(&r.g.Recording)) > 0 && r.a.Kind != spec.Restart {
		conventions.Settle(&r.g.Recording, r.aboutLoadedVoters())
	}
	switch last := r.lastChange(); {
	case r.role != spec.Follower:
		return false
	case r.a.Kind != spec.Restart:
		return keepsVoters && (r.hasOnlyLabel("Truncate") || r.hasOnlyLabel("AdvanceCommitIndex") || r.hasYetToApply(last.Index))
	case last.Config == 0, isSameVoters(r.g.Group, now.Config, last.Config):
		return false
	}
	r.raise(r.aboutLoadedVoters(), line, r.g.NameOf(r.a.Server)+" restarts with other voters than its log has, and no later line corrects them")
	return true
}

// hasYetToApply reports whether the applied entries have lines, and those of the server end before an index.
func (r *stateReader) hasYetToApply(index uint64) bool {
	hasApplied := func(s *server) bool { return s.applies.last > 0 }
	return max(r.s.applies.last, r.a.After.AppliedIndex) < index && slices.ContainsFunc(r.g.servers, hasApplied)
}

// lastChange returns the last entry with voters in the log on the line, or a zero one.
func (r *stateReader) lastChange() spec.Entry {
	for _, e := range slices.Backward(r.s.log.entries) {
		if isChange(e) {
			return e
		}
	}
	return spec.Entry{}
}

func (r *stateReader) aboutLoadedVoters() string {
	return "voters loaded by " + r.g.NameOf(r.a.Server)
}
