package spec

// How the comparison with Raft.tla puts a server into the machine, and finds out what has become of it.

// Exact is a server with all values that the machine holds of it.
type Exact struct {
	ID ID
	State
	Log     []Entry
	Granted Set      // the votes of a candidate
	Match   []uint64 // matchIndex of a leader, by ID - 1
	Begun   uint64   // the highest term of any server
	First   ConfigID // the voters before its first entry
}

// Know makes the machine forget everything, and then know one server exactly. It reports no breach of the rules that
// are left out.
func (m *Book) Know(v *Exact, leftOut ...*Rule) {
	r := m.Protocol.(*Machine)
	*r = Machine{Book: Book{Protocol: r, Group: m.Group, Lineage: m.Lineage, Brief: true}, reading: r.reading, leftOut: leftOut}
	l := &r.Lineage
	l.runs = l.runs[:1]
	clear(l.byTerm)
	l.cachedTerm, l.cachedRun = 0, 0

	r.ref, r.action, r.highestTerm = 1, &Action{Server: v.ID}, v.Begun
	for id := range m.Group.Servers() {
		r.server(ID(id + 1)).lines.any = true // so no term comes from a server without lines
	}
	by := Mark{r.ref, deedOf(r.action)}
	s := r.server(v.ID)
	*s = server{
		id: v.ID, lines: lines{any: true, logTerm: v.CurrentTerm}, role: role{only(v.Role), v.Role, by},
		term: currentTerm{Range: exactly(v.CurrentTerm, by)}, vote: votedFor(v.VotedFor, by),
		commit:  commitIndex{Range: exactly(v.CommitIndex, by), fall: fall{floor: v.CommitIndex}},
		applied: exactly(v.AppliedIndex, by), snapshot: snapshot{covers: exactly(v.SnapshotIndex, by)},
		voters: voters{configs: [2]ConfigID{v.Config, v.Config}, shownAt: by.Ref, index: v.LastIndex},
		tally:  tally{answers: answers{answersTerm: v.CurrentTerm, granted: v.Granted}},
	}
	var tip Tip
	for _, e := range v.Log {
		before := tip
		tip = r.recordNextEntry(tip, e.Term)
		r.watchRun(tip.Run, before)
		r.noteEntryKind(&e)
		if e.Kind == Configuration {
			r.noteConfigEntry(tip, e.Config, v.ID)
			if e.Term == v.CurrentTerm && v.Role == Leader {
				s.voters.lastChange = configEntry{tip, e.Config, by.Ref, v.ID, 0}
			}
		}
	}
	s.voters.run, s.voters.base = tip.Run, founding{config: v.First, by: by}
	s.logs.set(logEndingWith(tip), by)
	if v.Role == Leader {
		r.knowLeader(s, v, by)
	}
	// The module writes its disk in each step, so others may have seen all of it.
	d := &s.disk
	d.term = Bound{v.CurrentTerm, by}
	d.votes[0] = ballot{v.CurrentTerm, v.VotedFor, by}
	d.proof, d.proofTerm, d.proofBy = tip, v.CurrentTerm, by
	d.logs.add(logEndingWith(tip))
}

func (m *Machine) knowLeader(s *server, v *Exact, by Mark) {
	for i, match := range v.Match {
		*s.tally.matchOf(ID(i + 1)) = exactly(match, by)
	}
	s.tally.matchOf(v.ID).upTo(Any, by) // a leader holds its own log
	if m.Group.Profile.CommitMayFall && 2*s.tally.holders(v.CommitIndex).Len() <= len(v.Match) {
		s.commit.fall.lateAnswer = v.CurrentTerm // a majority had acknowledged its commit index
	}
	s.logs.allowAppendsIn(v.CurrentTerm)
	unwritten := m.Lineage.Find(v.CurrentTerm) == 0 // its own entries will follow the log as it is
	m.Lineage.Lead(v.CurrentTerm, v.ID, s.logs.of[0].Base, unwritten, by.Ref)
}

// KnowSent makes the machine know the entries of a request, as the lines of their leader have shown them.
func (m *Book) KnowSent(request *Action) {
	r := m.Protocol.(*Machine)
	t := r.recordEntry(request.Message.LogIndex, request.Message.LogTerm)
	for _, e := range request.Entries {
		t = r.recordNextEntry(t, e.Term)
	}
}

// Differs names a variable that no line shows, and of which the machine does not hold exactly the value in v. It is
// empty if there is none.
func (m *Book) Differs(v *Exact) string {
	s := m.Protocol.(*Machine).server(v.ID)
	log, one := s.logs.one()
	for _, e := range v.Log {
		at, _ := m.Lineage.At(log.Base, e.Index)
		if term, known := m.Lineage.Term(at); !one || known && term != e.Term {
			return "log"
		}
	}
	for id := ID(1); v.Role == Candidate && int(id) <= m.Group.Servers(); id++ {
		if m.Group.ConfigOf(v.Config).IsVoter(id) && s.tally.granted.Has(id) != v.Granted.Has(id) {
			return "votesGranted"
		}
	}
	for i, match := range v.Match {
		if id := ID(i + 1); id != v.ID && s.tally.matchOf(id).Hi.N != match {
			return "matchIndex"
		}
	}
	return ""
}
