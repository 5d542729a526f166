package spec

import (
	"cmp"
	"maps"
	"slices"
)

// This file notices that a group was deleted and another created under its name, as RabbitMQ does with queues, or that a cluster
// was wiped and built again. The new group begins with term 1, so it must not be compared with the old one.
//
// A decoder reads one log, and cannot tell to which of the two a line belongs. So it only marks the lines, and [Groups.Follow]
// decides once all logs are merged.

// Lifetime is what a line says about the existence of its group.
type Lifetime uint8

// The lifetimes. A decoder that uses one sets one on all its steps.
const (
	Everlasting Lifetime = iota // the name of a group is never used again
	Continues                   // an ordinary step of a group whose name may be used again
	Founds                      // a step of the first election of a group
	Dissolves                   // a server discards the group with its term, vote and log; this line need not be a step
	Empties                     // Server starts without data; this line is not a step
	Renews                      // Server starts with the disk of a new generation, such as a restored snapshot
	Retires                     // the member that [Action.Own] names, or else Peer, is removed, and its id never votes again; this line is not a step
)

// life is what [Groups.Follow] knows of a group.
type life struct {
	successor *Group // the next group of that name; nil for the newest
	first     *Group // the first group of that name; nil if it is this one
	number    int    // how many groups had the name before
	shared    string // the name that it shares with a group of another id; usually empty

	begun     bool   // the group has taken a step
	led       bool   // it has elected a leader
	dissolved bool   // a server has discarded it since it began
	term      uint64 // the highest term that a step has shown
	won       uint64 // the highest term in which a step has elected a leader
	mayBeWon  uint64 // the highest term that a step has shown while the lines of its winner may not have arrived yet

	// emptied are the servers that started without data after the group had a leader, and have not yet shown a term above
	// term. Each may be catching up with this group, or founding the next.
	emptied Set

	// retired are the members that were removed for good. They need not keep their data.
	retired Set

	renewal  renewal // see group_restored.go
	forcedIn uint64  // the highest term when an operator forced a new cluster; 0 if nobody has

	// A member that the others have tried in vain to reach may start for the first time long after them. It has no data
	// either, but that is no sign of a new group.
	awaited    Set // the members that somebody could not reach
	started    Set // the members that have started without data
	latecomers Set // the awaited members whose last such start was their first sign of life

	leader ID // the winner of the term won; Nil if it is not known
}

// Follow assigns a line to the group that has the name of a.Group at this point of the trace. If the line cannot belong to
// the newest one, it creates a successor, such as "orders #2". Call it for each line, in the order of the trace.
//
// It errs towards a new group: that can only hide a fault, never invent one.
func (gs *Groups) Follow(a *Action) {
	gs.followForcing(a)
	if a.Note.Kind == CannotReach && a.Server != Nil && int(a.Group) < len(gs.List) {
		gs.List[a.Group].newest().life.awaited.Add(a.Note.Peer)
	}
	if a.Lifetime == Everlasting {
		return
	}
	g := gs.List[a.Group].newest()
	if a.Lifetime == Empties {
		g.life.noteEmptyStart(a.Server)
	}
	if a.Lifetime == Retires {
		g.retire(a)
		return
	}
	a.Group = g.Index
	if g.life.retired.Has(a.Server) && a.StartsEmpty() {
		g.life.emptied.Add(a.Server)
		a.After = State{} // it is still a start, but a removed member need not have kept anything
		return
	}
	switch {
	case a.Lifetime == Dissolves:
		g.life.dissolved = g.life.begun // a group without a step needs no successor
	case a.Lifetime == Empties && (g.life.led || g.life.mayBeWon > 0):
		g.life.emptied.Add(a.Server)
	case a.Lifetime == Empties: // before the first leader, it is normal to have no data
	case g.life.renews(a): // the server was restored from a backup
		a.Group = gs.renew(g, a).Index
	case g.life.isOverAt(a):
		g = gs.succeed(g)
		a.Group = g.Index
		g.life.noteStep(a)
	case g.life.mayBeOfNext(a): // so it claims nothing about this group
		a.claimNothing()
	default:
		g.life.noteStep(a)
	}
}

// newest returns the last group that has had the name of g.
func (g *Group) newest() *Group {
	for g.life.successor != nil {
		g = g.life.successor
	}
	return g
}

// noteEmptyStart notes whether a start without data is the first one of a member that the others have waited for.
func (l *life) noteEmptyStart(id ID) {
	l.latecomers.Remove(id)
	if l.awaited.Has(id) && !l.started.Has(id) && !l.renewal.acted.Has(id) {
		l.latecomers.Add(id)
	}
	l.started.Add(id)
}

// retire notes that the member which a line names is removed for good.
func (g *Group) retire(a *Action) {
	id := a.Peer
	if h, ok := a.Own.(*Holding); ok && h.Members != nil {
		id = g.Find(h.Members.Applied.Member)
	}
	if id != Nil {
		g.life.retired.Add(id)
	}
}

// StartsEmpty reports whether a step is a start without a log.
func (a *Action) StartsEmpty() bool {
	return a.Kind == Restart && a.After.Has&HasLastIndex != 0 && a.After.LastIndex == 0
}

// shownTerm returns the highest term that a step shows.
func shownTerm(a *Action) (term uint64, shown bool) {
	shown = (a.Before.Has|a.After.Has)&HasTerm != 0 || a.Message.Has&MsgTerm != 0
	return max(a.Before.CurrentTerm, a.After.CurrentTerm, a.Message.Term), shown
}

// noteStep records a step that belongs to this group.
func (l *life) noteStep(a *Action) {
	term, shown := shownTerm(a)
	if shown && l.emptied.Has(a.Server) {
		l.emptied.Remove(a.Server)
	}
	l.begun = true
	l.renewal.noteStep(a)
	if a.Kind == BecomeLeader {
		l.led = true
		if term >= l.won {
			l.won, l.leader = term, a.Server
		}
	}
	if a.Flags&Ahead != 0 {
		l.mayBeWon = max(l.mayBeWon, term)
	}
	l.term = max(l.term, term)
}

// isOverAt reports whether a step belongs to a later group. A first election shows that even if the line about the
// deletion is missing. So does a server without data that wins an old term: only other empty servers would vote for it. But if
// it is a latecomer and the leader still has its data, nothing shows that the group has ended.
func (l *life) isOverAt(a *Action) bool {
	wins := a.Kind == BecomeLeader
	pastFirstElection := l.term > 1 || l.led && wins
	winsOldTerm := wins && l.emptied.Has(a.Server) && a.After.CurrentTerm <= max(l.won, l.mayBeWon)
	foundedAgain := a.Lifetime == Founds && pastFirstElection
	leaderHasData := l.leader != Nil && !l.emptied.Has(l.leader)
	joinsLate := l.latecomers.Has(a.Server) && leaderHasData
	isRebuilt := winsOldTerm && !joinsLate
	return l.dissolved || foundedAgain || isRebuilt
}

// mayBeOfNext reports whether a server without data shows a term that this group has already had.
func (l *life) mayBeOfNext(a *Action) bool {
	term, shown := shownTerm(a)
	showsOldTerm := shown && term <= l.term
	return showsOldTerm && l.emptied.Has(a.Server) && a.Kind != BecomeLeader
}

// succeed creates the next group of a name. It gets the same ids, because lines that were read ahead already have them.
func (gs *Groups) succeed(g *Group) *Group {
	next := *g
	next.Index = uint32(len(gs.List))
	next.life = life{first: g.original(), number: g.life.number + 1}
	next.Name = sprintf("%s #%d", cmp.Or(g.original().Name, "cluster"), next.life.number+1)
	next.names = slices.Clone(g.names)
	next.ids = maps.Clone(g.ids)
	next.configs = slices.Clone(g.configs)
	next.configIDs = maps.Clone(g.configIDs)
	gs.List = append(gs.List, &next)
	gs.byName[g.original().Name] = &next
	g.life.successor = &next
	return &next
}

// original returns the first group that has had the name of g.
func (g *Group) original() *Group {
	if g.life.first != nil {
		return g.life.first
	}
	return g
}

// catchUp copies the servers and the configurations that a successor has gained. A decoder may go on using the earlier group,
// and [Groups.Follow] moves its actions to the newest, so an id must mean the same in both.
func (g *Group) catchUp(next *Group) {
	g.names = append(g.names, next.names[min(len(g.names), len(next.names)):]...)
	g.configs = append(g.configs, next.configs[min(len(g.configs), len(next.configs)):]...)
	maps.Copy(g.ids, next.ids)
	maps.Copy(g.configIDs, next.configIDs)
}

// BaseName returns the name that the lines give to a group, without the number of a successor.
func (g *Group) BaseName() string { return cmp.Or(g.original().life.shared, g.original().Name) }

// Instance is [Groups.Get] for a system that gives a group a new id when it is created again. The first id of a name gets
// that name, and each other one a group of its own, such as "orders (id 31)".
func (gs *Groups) Instance(name, id string, profile Profile, shows Facts) *Group {
	if gs.instances == nil {
		gs.instances = make(map[string]string)
	}
	if first, known := gs.instances[name]; !known || first == id {
		gs.instances[name] = id
		return gs.Get(name, profile, shows)
	}
	g := gs.Get(name+" (id "+id+")", profile, shows)
	g.original().life.shared = name
	return g
}
