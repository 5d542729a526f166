package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file lists the classic bugs (see bugs.go) that a pass does not rule out, because the recording lacks what would show them.

// Unseen says which of the classic bugs a recording could not have shown, even if they had acted. It follows from the results of
// the rules. A bug that the test has never provoked is another gap; see [Situation].
type Unseen struct {
	Bugs []Bug // in the order of [Bugs]
	// IsFixed says that the user cannot change what is recorded, as in a hunt. There is then no next step.
	IsFixed bool

	way      way // how the run was recorded
	shown    evidence
	keys     []string // that the states have, so that no advice asks for them
	voters   string   // the --voters flag to advise, or "" if the voters are known
	hasCalls bool     // RPCs are recorded too
	hasGaps  bool     // --whole-run must not be advised
	//lint:ignore U1000 package hidden reaches it through its promoted method
	aloneMark
}

type aloneMark = hidden.AloneMark

// unseen returns the bugs for which the steps of the user's own recording lack a value, or each rule was left undecided at some step.
// It returns nil for the log of a system that the user only operates.
func unseen(coverage []Coverage, groups []*trial, hasRows bool) *Unseen {
	var u *Unseen
	for _, t := range groups {
		if !t.isOwnRecording() {
			continue
		}
		if u == nil {
			u = &Unseen{way: t.way(hasRows), voters: t.votersFlag()}
		}
		u.shown |= t.evidence()
		u.keys = append(u.keys, t.keysOfStates()...)
		u.hasCalls = u.hasCalls || t.hasCalls()
		u.hasGaps = u.hasGaps || t.cannotBeWhole()
	}
	if u == nil {
		return nil
	}
	for _, b := range Bugs() {
		catches := func(c Coverage) bool { return slices.Contains(b.Rules, c.Rule) && c.wouldCatch() }
		if !u.shown.has(b.needs) || !slices.ContainsFunc(coverage, catches) {
			u.Bugs = append(u.Bugs, b)
		}
	}
	return u
}

// IDs returns the ids of the bugs. It returns nil only for a nil Unseen.
func (u *Unseen) IDs() []string {
	if u == nil {
		return nil
	}
	ids := []string{}
	for _, b := range u.Bugs {
		ids = append(ids, b.ID)
	}
	return ids
}

// And returns the bugs that neither of two recordings could have shown. Either may be nil, and then does not count.
func (u *Unseen) And(other *Unseen) *Unseen {
	switch {
	case u == nil:
		return other
	case other == nil:
		return u
	case u.way == viaCalls && other.way != viaCalls: // the advice is about the way that can show more
		return other.And(u)
	}
	both, theirs := *u, other.IDs()
	both.hasCalls = u.hasCalls || other.hasCalls || other.way == viaCalls
	both.Bugs = slices.DeleteFunc(slices.Clone(u.Bugs), func(b Bug) bool { return !slices.Contains(theirs, b.ID) })
	return &both
}

// RuleOutWholeRun says that the trace would break a rule as a whole run, so that [Unseen.Next] does not advise to declare it one.
func (u *Unseen) RuleOutWholeRun() {
	if u != nil {
		u.hasGaps = true
	}
}
