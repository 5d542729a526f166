package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/present"
)

// LastLeaders returns those who lead at the end of an analysis: usually one, or none.
func (s *Analysis) LastLeaders() []present.Standing {
	switch {
	case s.State != nil && s.State.Leader != "":
		return []present.Standing{{Server: s.State.Leader, Stance: present.Leading, Term: s.State.Term}}
	case s.State != nil:
		return s.State.Rivals
	case s.Witness != nil && s.Witness.Stance == present.Leading:
		return []present.Standing{*s.Witness}
	}
	return nil
}

// LeadersAmong returns those who lead at the end of logs that were checked apart, and may yet be of this cluster.
func (s *Analysis) LeadersAmong(others []*Analysis) (leaders []present.Standing) {
	parts := append([]*Analysis{s}, others...)
	for _, part := range others {
		for _, leader := range part.LastLeaders() {
			if part.State != nil || !isRefuted(leader, parts) {
				leaders = append(leaders, leader)
			}
		}
	}
	return leaders
}

// isRefuted reports whether other logs suggest that a leader which only its own log shows has died without a word: nobody follows it,
// and somebody has no leader or a later one.
func isRefuted(leader present.Standing, parts []*Analysis) bool {
	follows := func(part *Analysis) bool {
		w := part.Witness
		return w != nil && w.Stance == present.Following && w.Term == leader.Term
	}
	doubts := func(part *Analysis) bool {
		seeks := part.Witness != nil && part.Witness.Stance == present.Seeking || part.State != nil && part.State.Leaderless.Known()
		return seeks || part.Leaders.LastTerm > leader.Term
	}
	return slices.ContainsFunc(parts, doubts) && !slices.ContainsFunc(parts, follows)
}
