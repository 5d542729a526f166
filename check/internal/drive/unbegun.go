package drive

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// In a whole run of states or events, each term begins with an election. In a topic, the record of that election may still come, so the
// machine cannot judge a server that enters the term, or skips it. This file keeps the key from passing until it has come.

// begunTerms is what the steps of one group have shown of its terms.
type begunTerms struct {
	shown   map[spec.ID]uint64 // by server
	highest uint64
	awaited []awaitedTerm // in ascending order
	isBlind bool          // a Timeout has not shown its term, so it may have begun any
}

// awaitedTerm has had no election so far, although a server has reached it.
type awaitedTerm struct {
	term uint64
	by   spec.ID
}

// followTerms takes the steps of a line in a whole run.
func (r *arrivals) followTerms(a *spec.Action, g *spec.Group) {
	if r.terms == nil {
		r.terms = map[uint32]*begunTerms{}
	}
	if r.terms[g.Index] == nil {
		r.terms[g.Index] = &begunTerms{shown: map[spec.ID]uint64{}, highest: max(g.Profile.BootstrapTerm, 1)} // a cluster may start in term 1
	}
	for ; a != nil; a = a.Then {
		r.terms[g.Index].follow(a)
	}
}

func (t *begunTerms) follow(a *spec.Action) {
	if a.After.Has&spec.HasTerm == 0 {
		t.isBlind = t.isBlind || a.Kind == spec.Timeout
		return
	}
	term := a.After.CurrentTerm
	was, isKnown := t.shown[a.Server]
	for ; t.highest < term && len(t.awaited) < maxEarly; t.highest++ {
		t.awaited = append(t.awaited, awaitedTerm{t.highest + 1, a.Server})
	}
	t.shown[a.Server], t.highest = term, max(t.highest, term)

	campaigns := a.Kind == spec.Timeout || a.After.Role >= spec.Candidate
	mayHideElections := a.Kind == spec.Restart || !isKnown // a crash, or an upgrade, may have taken their lines
	t.awaited = slices.DeleteFunc(t.awaited, func(w awaitedTerm) bool {
		return campaigns && w.term == term || mayHideElections && was < w.term && w.term <= term
	})
}

// unbegunTerm says which term still lacks its election, or returns "". A server without records may have begun any.
func (r *arrivals) unbegunTerm(groups *spec.Groups) string {
	for _, g := range groups.List {
		if t := r.terms[g.Index]; t != nil && len(t.awaited) > 0 && !t.isBlind && len(t.shown) >= g.Servers() {
			return fmt.Sprintf("server %s has reached term %d, and no record shows an election in it", g.NameOf(t.awaited[0].by), t.awaited[0].term)
		}
	}
	return ""
}
