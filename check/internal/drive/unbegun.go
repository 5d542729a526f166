package drive

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// In a whole run of states, a follower's new term needs an election. In a topic, the record of that election may still come, so the
// machine cannot judge the follower. This file keeps the key from passing until it has come.

// begunTerms is what the states of one group have shown of its terms.
type begunTerms struct {
	shown   map[spec.ID]uint64 // by server
	highest uint64
	awaited uint64  // the first term that a follower has entered before any other server; 0 if there is none
	by      spec.ID // that follower
}

// followTerms takes each state of a whole run.
func (r *arrivals) followTerms(a *spec.Action) {
	t := r.terms[a.Group]
	if t == nil {
		if r.terms == nil {
			r.terms = map[uint32]*begunTerms{}
		}
		t = &begunTerms{shown: map[spec.ID]uint64{}, highest: 1} // a cluster may start in term 1
		r.terms[a.Group] = t
	}
	term := a.After.CurrentTerm
	was, isKnown := t.shown[a.Server]
	mayBegin := a.After.Role >= spec.Candidate || a.Kind == spec.Restart || !isKnown // a crash, or an upgrade, may have taken the line of its election
	switch {
	case mayBegin && was < t.awaited && t.awaited <= term:
		t.awaited = 0
	case !mayBegin && term > t.highest && t.awaited == 0:
		t.awaited, t.by = term, a.Server
	}
	t.shown[a.Server], t.highest = term, max(t.highest, term)
}

// unbegunTerm says which term still lacks its election, or returns "". A server without records may have begun any.
func (r *arrivals) unbegunTerm(groups *spec.Groups) string {
	for _, g := range groups.List {
		if t := r.terms[g.Index]; t != nil && t.awaited != 0 && len(t.shown) >= g.Servers() {
			return fmt.Sprintf("server %s has entered term %d, and no record shows an election in it", g.NameOf(t.by), t.awaited)
		}
	}
	return ""
}
