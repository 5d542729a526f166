package recording

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A state may name a change of the voters, and its log need not say which entry that is. This file keeps such entries apart from commands.

// followNamedChange takes the name of an action beside a state, if that is a step in a change of the voters.
func (r *stateReader) followNamedChange() {
	switch {
	case r.hasOnlyLabel("ChangeConfiguration"):
		r.g.noteVoterChange()
		if r.role == spec.Leader {
			r.g.beforeChange = cmp.Or(r.s.Config, r.g.Voters)
		}
	case r.g.hasConfigs && r.hasOnlyLabel("Apply") && r.precedesVoters(): // ApplyConfiguration may have a line of its own
		r.a.After.AppliedIndex--
		r.a.HasHash = false
	}
}

// placeVoters finds out whether "config" is a variable of the servers. If only the steps of a change have it, it is their argument, as in
// the native format. The states then hide their voters.
func (r *stateReader) placeVoters() {
	g := r.g
	g.noteOwnVoters(r.line)
	switch {
	case g.hasOwnVoters:
	case r.has(keyConfig):
		isUnapplied := g.Profile.ConfigOnApply && r.hasOnlyLabel("ChangeConfiguration") && r.hasOtherVoters(g, r.text(keyConfig))
		if r.mistakes.Reset(); g.hidesVoters || isUnapplied && !g.hasConfigs {
			r.line = r.without(keyConfig.bit())
		}
	case r.s.filled.has(keyConfig):
		r.s.filled, g.hasConfigs = r.s.filled&^keyConfig.bit(), false
		g.noteVoterChange()
	}
}

// stepsOfChange are the actions that may have the voters of an entry.
var stepsOfChange = []string{"ChangeConfiguration", "Append", "Apply", "ApplyConfiguration"}

func (g *group) noteOwnVoters(l *line) {
	g.hasOwnVoters = g.hasOwnVoters || l.has(keyConfig) && !slices.Contains(stepsOfChange, l.onlyLabel())
}

// hasNewVoters reports whether a state has other voters than the last one of its server, and no entry of its log has those.
func (r *stateReader) hasNewVoters() bool {
	now := &r.a.After
	setsVoters := func(e spec.Entry) bool { return e.Config == now.Config }
	return r.has(keyConfig) && now.Config != cmp.Or(r.s.Config, r.g.Voters) && !slices.ContainsFunc(r.s.log.entries, setsVoters)
}

// appendsChange reports whether a leader's log grows on a line that changes the voters.
func (r *stateReader) appendsChange() bool {
	now := &r.a.After
	if now.Role != spec.Leader || now.LastIndex <= r.s.LastIndex {
		return false
	}
	mayLeaveJoint := r.g.namedChanges > 0 && len(r.g.hiddenChanges) > 0 && !r.hasOnlyLabel("ClientRequest") // no client asks for that entry
	isCommand := r.hasOnlyLabel("ClientRequest") && slices.ContainsFunc(r.s.log.entries, isChange)          // that log would show a change
	return r.hasOnlyLabel("ChangeConfiguration") || mayLeaveJoint || r.hasNewVoters() && !isCommand
}

func isChange(e spec.Entry) bool { return e.Config != 0 }

// hidesChange reports whether a line may apply a change of the voters, and its log does not say which entry that is.
func (r *stateReader) hidesChange() bool {
	isOnlyNamed := r.hasOnlyLabel("ChangeConfiguration") && !slices.ContainsFunc(r.s.log.entries, isChange)
	return (isOnlyNamed || r.hasNewVoters()) && !r.appendsChange()
}

// followHiddenChange takes such a line. If the entry of that change has most likely had a line too, no skip may pass.
func (r *stateReader) followHiddenChange() {
	switch s := r.s; {
	case s.usedChanges < r.g.namedChanges && !r.g.precedeSteps: // it is a named one, whose line has shown its entry
		s.usedChanges++
	case r.g.namedChanges > 0, r.hasOnlyLabel("Apply"):
		s.applies.changeUpTo = r.a.After.CommitIndex
	default:
		r.allowUnshownApplies()
	}
}

// requestsChange reports whether the new voters beside a ClientRequest come from its own entry.
func (r *stateReader) requestsChange() bool {
	mayBeOfEarlierEntry := r.g.Profile.ConfigOnApply || r.s.Config == r.g.beforeChange
	return r.hasNewVoters() && !mayBeOfEarlierEntry
}

// mostHiddenChanges is how many are remembered. Any earlier entry may then be one.
const mostHiddenChanges = 64

// noteHiddenChanges takes the new entries on a line that appends a change. They need not have "config".
func (r *stateReader) noteHiddenChanges() {
	if r.hasOnlyLabel("ChangeConfiguration") {
		r.g.namedChanges++
	}
	entries := r.a.Entries
	if !r.has(keyLog) { // a request may yet show that entry with a command
		entries = []spec.Entry{{Index: r.a.After.LastIndex, Term: r.a.After.LastTerm}}
	}
	for _, e := range entries {
		if known := r.g.hiddenChanges; e.Index > r.s.LastIndex && e.Config == 0 {
			r.g.hiddenChanges = append(known[max(0, len(known)+1-mostHiddenChanges):], spec.Entry{Index: e.Index, Term: e.Term})
		}
	}
}

// unmarkHiddenChanges keeps a state from calling such an entry a command, which every server would have to apply.
func (r *stateReader) unmarkHiddenChanges() {
	for i, e := range r.a.Entries {
		if e.Kind == spec.Command && r.g.mayBeChange(e) {
			r.a.Entries[i].Kind = spec.UnknownEntry
		}
	}
}

// mayBeChange reports whether an entry may be one of those. Its term may be unknown.
func (g *group) mayBeChange(e spec.Entry) bool {
	known := g.hiddenChanges
	mayBeForgotten := len(known) == mostHiddenChanges && e.Index < known[0].Index
	isSame := func(change spec.Entry) bool {
		return change.Index == e.Index && cmp.Or(e.Term, change.Term) == change.Term
	}
	return mayBeForgotten || slices.ContainsFunc(known, isSame)
}

// precedesVoters reports whether a state has just applied a committed change, and still has the voters from before that.
func (r *stateReader) precedesVoters() bool {
	now := &r.a.After
	isNew := now.AppliedIndex > r.s.AppliedIndex && now.AppliedIndex <= now.CommitIndex
	setsOwnVoters := func(e spec.Entry) bool {
		isInForce := e.Index == now.AppliedIndex || e.Index > now.AppliedIndex && !r.g.Profile.ConfigOnApply
		return isInForce && e.Config == now.Config
	}
	if !r.has(keyLog) { // then only the line of its ChangeConfiguration has shown that entry
		return isNew && r.g.mayBeChange(spec.Entry{Index: now.AppliedIndex}) && r.g.Profile.ConfigOnApply && now.Config == r.s.Config
	}
	return isNew && r.s.log.at(now.AppliedIndex).Config != 0 && !slices.ContainsFunc(r.s.log.entries, setsOwnVoters)
}
