package spec

// What the explorer shows to the invariants. An invariant remembers one history, and a
// search has many. So each step and each state is judged by itself.

// judgeStep judges what has become a fact by a step after which the server is v.
func (n *turn) judgeStep(v *member) string {
	facts := n.m.Facts
	if was := &n.from; was.votedFor != v.votedFor || was.currentTerm != v.currentTerm {
		facts = append(facts,
			Fact{Kind: Voted, Server: v.id, Term: was.currentTerm, Peer: was.votedFor},
			Fact{Kind: Voted, Server: v.id, Term: v.currentTerm, Peer: v.votedFor})
	}
	if n.Judge == nil || len(facts) == 0 {
		return ""
	}
	return n.Judge(&n.m.Book, facts)
}

// judge judges what a state shows. Many states show the same.
func (x *Explorer) judge(s *state) string {
	if x.Judge == nil {
		return ""
	}
	shows := x.shows(s)
	broken, done := x.judged[shows]
	if !done {
		broken = x.judgeShown(&shows)
		x.judged[shows] = broken
	}
	return broken
}

// shows returns s without anything that the invariants do not look at. Of its servers the
// logs, terms and commit indexes are left, and who leads; of its messages, who has sent
// entries in which term.
func (x *Explorer) shows(s *state) (shows state) {
	for id := 1; id <= x.Servers; id++ {
		for int(s.servers[id]) >= len(x.plain) {
			v := &x.members.at[len(x.plain)]
			plain := member{id: v.id, currentTerm: v.currentTerm, commitIndex: v.commitIndex, log: v.log}
			if v.role == Leader {
				plain.role = Leader
			}
			x.plain = append(x.plain, x.plainMembers.add(plain))
		}
		shows.servers[id] = x.plain[s.servers[id]]
	}
	for i, p := range s.bag {
		if msg := &x.letters.at[p.letter].Message; msg.Type == AppendEntriesRequest {
			shows.bag[i].letter = x.letters.add(letter{Message: Message{Type: msg.Type, From: msg.From, Term: msg.Term}})
		}
	}
	return shows
}

// judgeShown makes facts of what a state shows.
func (x *Explorer) judgeShown(s *state) string {
	x.m.forget()
	for id := ID(1); int(id) <= x.Servers; id++ {
		v := &x.plainMembers.at[s.servers[id]]
		if v.commitIndex > v.last() {
			return CommitWithinLog.Name
		}
		log := x.tip(v)
		if v.commitIndex > 0 {
			at, known := x.m.Lineage.At(log, v.commitIndex)
			x.m.AddFact(&Fact{Kind: Committed, Server: id, Term: v.currentTerm, Tip: at, Index: at.Index, Known: known})
		}
		if v.role == Leader {
			x.m.AddFact(&Fact{Kind: Elected, Server: id, Term: v.currentTerm, Tip: log, Known: true})
		}
	}
	for _, p := range s.bag {
		if msg := &x.letters.at[p.letter]; p.letter != 0 {
			x.m.AddFact(&Fact{Kind: Elected, Server: msg.From, Term: msg.Term})
		}
	}
	return x.Judge(&x.m.Book, x.m.Facts)
}

// tip returns the log of v, and makes it a fact if it contradicts another one.
func (x *Explorer) tip(v *member) (t Tip) {
	for _, e := range v.log[1 : v.last()+1] {
		t = x.m.extend(t, e.term)
	}
	return t
}
