package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/spec"
)

// This file makes one list of the findings about states and about recorded RPCs. A second vote shows in both, and is reported once.

// fault is a finding, as far as the states and the calls can both show it.
type fault struct {
	rule     *spec.Rule
	server   spec.ID
	term     uint64
	isOpen   bool
	isOfCall bool
}

const maxFaults = 1 << 10

// detectRepeat remembers a finding, and reports whether the other kind of line has shown the same fault, with at least its certainty.
func (t *trial) detectRepeat(f *Finding, isOfCall bool) (isRepeat bool) {
	const ofVotes = ruletopic.SingleVote | ruletopic.KeptVotes
	isSame := func(known fault) bool {
		isSameRule := known.rule == f.Rule || known.rule.Topics.HasAny(ofVotes) && f.Rule.Topics.HasAny(ofVotes)
		mayBlameAnyServer := f.Rule.Invariant() && !f.Rule.Topics.HasAny(ofVotes) // as with two leaders of one term
		isSamePlace := known.term == f.Term && (known.server == f.Server || mayBlameAnyServer)
		isSecondVote := isOfCall && f.Rule == spec.OneVotePerTerm // both an earlier reply and a state may contradict it
		isNoWeaker := !known.isOpen || f.Open
		isOtherEvidence := known.isOfCall != isOfCall || isSecondVote
		isSameFault := isSameRule && isSamePlace
		return isSameFault && isNoWeaker && isOtherEvidence
	}
	if slices.ContainsFunc(t.faults, isSame) {
		return true
	}
	if now := (fault{f.Rule, f.Server, f.Term, f.Open, isOfCall}); !slices.Contains(t.faults, now) {
		t.faults = append(t.faults[max(0, len(t.faults)+1-maxFaults):], now)
	}
	return false
}

// placeCallFindings moves each finding about a call before those about later lines. Calls are judged late, since they may be
// written in any order.
func (c *Checker) placeCallFindings() {
	for i, f := range c.findings {
		if !f.isOfCall {
			continue
		}
		t := c.trials[f.Group]
		isMergedByClock := t.group.Conventions.Holds(conventions.InOrder) // the header promises one clock for several files
		isOneFile := t.hasOneOrder() && !isMergedByClock
		at := slices.IndexFunc(c.findings[:i], func(other *Finding) bool {
			isLater := other.Term > f.Term // the positions in two files cannot be compared
			if isOneFile {
				isLater = other.Ref > f.Ref
			}
			return other.Group == f.Group && isLater
		})
		if at >= 0 {
			copy(c.findings[at+1:], c.findings[at:i])
			c.findings[at] = f
			// At its new place, it may be the first finding about its server.
			f.After = slices.ContainsFunc(c.findings[:at], func(other *Finding) bool { return other.Group == f.Group && other.Server == f.Server })
		}
	}
}
