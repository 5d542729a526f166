package spec

// This file has the three variables of an election: currentTerm, the role and votedFor.

// currentTerm holds the terms that a server may be in.
type currentTerm struct {
	Range
	isUnread bool // it has started, and no line has shown the term that it read back
}

// restart lets the term fall back to the one that is proven to be on disk. isNew means that nothing was known of the server.
func (t *currentTerm) restart(stored Bound, isNew bool) {
	t.Lo = stored
	t.upTo(stored.N, stored.By) // a faulty line may have shown less than is proven
	if isNew {
		t.Hi.N = Any
	}
	t.awaitReadBack()
}

// awaitReadBack makes the next term that a line shows the one from the disk, and endReadBack takes that line.
func (t *currentTerm) awaitReadBack() { t.isUnread = true }
func (t *currentTerm) endReadBack()   { t.isUnread = false }

// allowNext widens the term by one election.
func (t *currentTerm) allowNext() {
	if !t.open() {
		t.Hi.N++
	}
}

// Roles is a set of roles, one bit for each.
type Roles uint8

const everyRole Roles = 1<<Follower | 1<<PreCandidate | 1<<Candidate | 1<<Leader

func only(r Role) Roles          { return 1 << (r & 7) } // the mask saves a check for overflow
func (rs Roles) has(r Role) bool { return rs&only(r) != 0 }

// role holds the roles that a server may have.
type role struct {
	possible Roles
	shown    Role // the one that a line has shown last
	by       Mark // that line
}

// is reports whether the server has a role. It holds if a line has shown that one last, though the server may have stepped down since.
func (r *role) is(wanted Role) Truth {
	switch {
	case !r.possible.has(wanted):
		return Fails
	case r.shown == wanted || r.possible == only(wanted):
		return Holds
	}
	return Unknown
}

// isNot reports whether the server has another role. It is Unknown if it may have left this one without a line.
func (r *role) isNot(other Role) Truth {
	return Is(!r.possible.has(other)).unless(r.possible != only(other))
}

// become takes the role that a step gives the server.
func (r *role) become(next Role, by Mark) { *r = role{only(next), next, by} }

// confirm takes the role that a line shows. The first line that showed it stays the evidence.
func (r *role) confirm(shown Role, by Mark) {
	if r.shown == shown && r.possible.has(shown) {
		by = r.by
	}
	r.become(shown, by)
}

// infer takes the role from a message, if no line has shown one in this term.
func (r *role) infer(sender Role, by Mark) {
	if r.shown == UnknownRole && r.possible.has(sender) {
		r.shown, r.by = sender, by
	}
}

// allow adds roles that the server may have taken without a line, and allowOnly rules out all others.
func (r *role) allow(more Roles)      { r.possible |= more }
func (r *role) allowOnly(these Roles) { r.possible = these }

// leaveOpen notes that no line has shown which of some roles the server has.
func (r *role) leaveOpen(among Roles) { r.possible, r.shown = among, UnknownRole }

// Votes holds the possible values of votedFor in the current term. {Nil, 2} means that the server has not voted, or
// has voted for 2.
type Votes struct {
	Any bool // it may have voted for anybody
	Of  Set  // otherwise the candidates; [Nil] means no vote
	By  Mark
}

func votedFor(id ID, by Mark) Votes { return Votes{Of: SetOf(id), By: by} }

func (v *Votes) may(id ID) bool { return v.Any || v.Of.Has(id) }

// one returns the vote if only one is possible.
func (v *Votes) one() (id ID, known bool) {
	if v.Any {
		return Nil, false
	}
	return v.Of.one()
}

// is reports whether id is the only possible vote. It is a shortcut, and false for an id of 64 or more.
func (v *Votes) is(id ID) bool { return !v.Any && v.Of == Set{low: 1 << id} }

// isFreeFor reports whether the server may still grant a candidate its vote. A request can be repeated, so it may do so again.
func (v *Votes) isFreeFor(candidate ID) bool { return v.may(Nil) || v.may(candidate) }

// cast makes a candidate the only possible vote. Nil is no vote.
func (v *Votes) cast(candidate ID, by Mark) { *v = votedFor(candidate, by) }

// allow adds a possible vote, and allowAny all of them.
func (v *Votes) allow(candidate ID) { v.Of.Add(candidate) }
func (v *Votes) allowAny()          { v.Any = true }

// forget drops all that is known of the vote.
func (v *Votes) forget(by Mark) { *v = Votes{Any: true, By: by} }

// keepDuring undoes what a step does to a vote that the current line has settled already.
func (v *Votes) keepDuring(step func()) {
	settled := *v
	step()
	*v = settled
}
