package spec

// An operator may force a new cluster on a server, as with etcd's --force-new-cluster. That cluster keeps the old names and terms, but
// not every committed entry, and it makes up commits of its own. So the lengths of its leaders' logs prove no fault.

// followForcing notes when a cluster is forced. That line is about a process, so it holds for all groups, also those without a line so far.
func (gs *Groups) followForcing(a *Action) {
	gs.forced = gs.forced || a.Note.Kind == Forced
	if !gs.forced || int(a.Group) >= len(gs.List) {
		return
	}
	if l := &gs.List[a.Group].newest().life; l.forcedIn == 0 {
		l.forcedIn = max(l.term, 1)
	}
}

// exemptLeadersBeforeForcing keeps the commits of the current line from binding a leader that was elected before the cluster was forced.
func (m *Machine) exemptLeadersBeforeForcing() {
	for i := range m.Facts {
		if f := &m.Facts[i]; f.Kind == Committed {
			f.Term = max(f.Term, m.Group.life.forcedIn)
		}
	}
}
