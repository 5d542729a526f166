package spec

// This file notices that a whole cluster was restored from a backup. A server that starts with such a disk is called renewed.
//
// A restore from a snapshot begins a new generation of a cluster under the old names, and so does the only server if it starts
// empty. Terms begin again, so the rules must compare within each generation. But one restored server among others that run on
// has only an old copy of its disk. So the old generation must have ended:
//
//   - every server that has acted in it has been renewed, or
//   - a renewed server wins an election, and no other one has taken a step since the last renewal.
//
// Until then, the steps of a renewed server claim nothing, except for such a win.

// renewal is what [Groups.Follow] knows of the servers that may be beginning a new generation.
type renewal struct {
	acted   Set  // the servers that have taken a step in this generation
	renewed Set  // the servers that have since started with a restored disk
	runsOn  bool // a server of this generation has taken a step since the last renewal
}

// renews reports whether a line is about a server that is being renewed. Only a group past term 1 can begin its terms again.
func (l *life) renews(a *Action) bool {
	return a.Lifetime == Renews && l.term > 1 || l.renewal.renewed.Has(a.Server)
}

// renew takes such a line, and returns the group to which it belongs.
func (gs *Groups) renew(g *Group, a *Action) *Group {
	r := &g.life.renewal
	if a.Lifetime == Renews {
		r.renewed.Add(a.Server)
		r.runsOn = false
	}
	notRenewed := r.acted
	for _, id := range r.renewed.Members() {
		notRenewed.Remove(id)
	}
	wins := a.Kind == BecomeLeader
	term, _ := shownTerm(a)
	switch {
	case notRenewed.Len() == 0, wins && !r.runsOn: // the old generation has ended, in one of the two ways above
		g = gs.succeed(g)
	case r.runsOn && (wins || term > g.life.term): // it is compared with the old generation after all
		r.renewed.Remove(a.Server)
	default: // it is too early to tell
		a.claimNothing()
		return g
	}
	g.life.noteStep(a)
	return g
}

// noteStep notes a step of a server that belongs to this generation.
func (r *renewal) noteStep(a *Action) {
	if _, shown := shownTerm(a); shown {
		r.acted.Add(a.Server)
		r.runsOn = true
	}
}

// claimNothing leaves only the note of an action.
func (a *Action) claimNothing() {
	*a = Action{Kind: Observe, Lifetime: a.Lifetime, Group: a.Group, Server: a.Server, Ref: a.Ref, Note: a.Note}
}
