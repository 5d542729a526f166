package spec

// How servers go into the machine and come back. The explorer knows the value of every
// variable. It tells the machine, replays a line or two, and reads the new values.

// member is a server with all of its variables in raft.tla.
type member struct {
	id ID

	// The machine holds these, and says what becomes of them.
	currentTerm uint64
	role        Role
	votedFor    ID
	commitIndex uint64
	log         [maxIndex + 1]written // by index; log[0] stands for the empty log

	// The machine holds these as long as they matter. raft.tla also keeps them for a server
	// that has stepped down, and counts states that differ in nothing else.
	votesGranted [maxServers + 1]bool
	matchIndex   [maxServers + 1]uint64

	// The machine does not have these, since no rule needs them.
	votesResponded [maxServers + 1]bool
	nextIndex      [maxServers + 1]uint64
}

// maxIndex is the end of the longest log in any model, and one more.
const maxIndex = 4

// written is an entry of a log. A term of 0 is no entry.
type written struct{ term, value uint64 }

// last returns the index of the last entry.
func (v *member) last() (index uint64) {
	for index < maxIndex && v.log[index+1].term != 0 {
		index++
	}
	return index
}

// shown is v as a line shows it.
func (v *member) shown() State {
	return State{
		Has:  fullState,
		Role: v.role, CurrentTerm: v.currentTerm, VotedFor: v.votedFor,
		LastIndex: v.last(), LastTerm: v.log[v.last()].term, CommitIndex: v.commitIndex,
	}
}

// forgetsLeading sets what only candidates and leaders use to its first values.
func (v *member) forgetsLeading(servers int) {
	v.votesResponded, v.votesGranted = [maxServers + 1]bool{}, [maxServers + 1]bool{}
	v.expectsLogsUpTo(0, servers)
}

// expectsLogsUpTo sets what a leader believes of the other logs before it has heard of them.
func (v *member) expectsLogsUpTo(index uint64, servers int) {
	for id := 1; id <= servers; id++ {
		v.nextIndex[id], v.matchIndex[id] = index+1, 0
	}
}

// letter is a message with the entries that it carries.
type letter struct {
	Message
	entries [2]written
}

// fieldsOf has the fields that each type of message has.
var fieldsOf = [NumMessageTypes]MessageFields{
	RequestVoteRequest:    MsgTerm | MsgLogIndex | MsgLogTerm,
	RequestVoteResponse:   MsgTerm | MsgSuccess,
	AppendEntriesRequest:  MsgTerm | MsgLogIndex | MsgLogTerm | MsgEntries | MsgLastTerm | MsgCommit,
	AppendEntriesResponse: MsgTerm | MsgSuccess | MsgMatch,
}

// play makes the machine know v exactly, and nothing else, and replays lines of it. It
// reports whether the machine finds nothing wrong with them.
func (n *turn) play(v member, lines ...Action) (s *server, ok bool) {
	m := n.m
	m.forget()
	s = n.know(&v)
	if n.msg.Type == AppendEntriesRequest {
		n.knowSent(&n.msg)
	}
	n.replay(v.id, lines)
	if ok = len(m.Breaches) == 0; !ok {
		m.Facts = m.Facts[:0] // what is refused has not happened
	}
	return s, ok
}

// replay replays lines of a server.
func (x *Explorer) replay(id ID, lines []Action) {
	for i := range lines {
		a := &lines[i]
		a.Server, a.Ref = id, Ref(2+i)
		x.m.ref, x.m.action = a.Ref, a
		x.m.Replay(a)
	}
}

// forget makes the machine forget everything: each state is part of another history.
func (m *Machine) forget() {
	l := &m.Lineage
	l.runs = l.runs[:1]
	clear(l.byTerm)
	l.cachedTerm, l.cachedRun = 0, 0
	m.servers = m.servers[:0]
	m.Lose()
	m.Facts, m.Breaches = m.Facts[:0], m.Breaches[:0]
	m.begun, m.leader, m.leaderTerm, m.stated = 0, Nil, 0, commitment{}
}

// knowSent makes the machine know the entries that a request brings, as the lines of their
// leader have shown them.
func (x *Explorer) knowSent(msg *letter) {
	t := x.m.saw(msg.LogIndex, msg.LogTerm)
	for _, e := range msg.entries[:msg.Entries] {
		t = x.m.extend(t, e.term)
	}
}

// know puts the variables of v into the machine.
func (x *Explorer) know(v *member) *server {
	by := Mark{1, deedOf(&Action{Server: v.id})}
	s := x.m.server(v.id)
	*s = server{
		id: v.id, acted: true, role: v.role, roles: only(v.role), rolesBy: by,
		term: exactly(v.currentTerm, by), vote: votedFor(v.votedFor, by), commit: exactly(v.commitIndex, by),
		applied: unbounded, snapshot: snapshot{covers: unbounded},
		configs: [2]ConfigID{x.config, x.config}, configAt: by.Ref, answers: answers{answered: v.currentTerm},
	}
	for id := 1; id <= x.Servers; id++ {
		if v.votesGranted[id] {
			s.granted.Add(ID(id))
		}
	}
	for id := range x.Servers + 1 {
		s.match = append(s.match, exactly(v.matchIndex[id], by))
	}
	s.matchOf(v.id).upTo(v.last(), by) // a leader holds its own log

	log := wholeLog(x.tip(v))
	if v.role == Leader {
		log.Led = v.currentTerm
		unwritten := x.m.Lineage.Find(v.currentTerm) == 0 // its own entries will follow the log as it is
		x.m.Lineage.Lead(v.currentTerm, v.id, log.Base, unwritten, by.Ref)
	}
	s.logs.set(log, by)
	x.knowDisk(v, s, by)
	return s
}

// knowDisk says that everything which raft.tla keeps over a restart is on the disk of s,
// and that others have seen it.
func (x *Explorer) knowDisk(v *member, s *server, by Mark) {
	d, tip := &s.disk, s.logs.of[0].Base
	d.term = Bound{v.currentTerm, by}
	d.votes[0] = ballot{v.currentTerm, v.votedFor, by}
	d.proof, d.proofTerm, d.proofBy = tip, v.currentTerm, by
	d.logs.add(wholeLog(tip))
}

// read returns the server as the machine knows it after a step. All variables must have one
// value. Only the commit index may be a range, since a server may find out unseen that more
// is committed; then the lower end is that of raft.tla.
func (n *turn) read(s *server) member {
	v := n.from
	l, one := s.logs.one()
	vote, voted := s.vote.one()
	if roles := s.roles &^ only(PreCandidate); !s.term.exact() || !voted || !one || !l.whole() || roles != only(s.role) {
		panic("a step leaves open what has become of server " + n.m.Before(s.id))
	}
	v.currentTerm, v.role, v.votedFor, v.commitIndex = s.term.Lo.N, s.role, vote, s.commit.Lo.N
	for index := uint64(1); index <= maxIndex; index++ {
		if index > l.End {
			v.log[index] = written{}
			continue
		}
		at, _ := n.m.Lineage.At(l.Base, index)
		v.log[index].term, _ = n.m.Lineage.Term(at)
	}
	return v
}

// fullState is what a line shows that has all of raft.tla's variables which a trace can have.
const fullState = HasTerm | HasRole | HasVote | HasLastIndex | HasLastTerm | HasCommit
