package spec

// raft.tla's Next, action by action.
//
// Each step is tried as the lines that a trace would have of it. It is allowed if the
// machine finds nothing wrong with them, and what becomes of the server is read from the
// machine. Some steps are tried that no correct server takes, such as an election without
// a new term: the counts are only right if the machine refuses them.
//
// What the machine has no part in is written out here: which message a server sends next,
// and when a message leaves the bag.

// turn collects the steps that one server can take.
type turn struct {
	*Explorer
	from  member
	msg   letter // that it handles, if there is one
	steps []step
}

// stepsOn returns every step that a server can take on an occasion.
func (x *Explorer) stepsOn(on occasion) []step {
	steps, found := x.steps[on]
	if !found {
		n := turn{Explorer: x, from: x.members.at[on.member], msg: x.letters.at[on.letter]}
		x.m.forget()
		n.next()
		steps = n.steps
		x.steps[on] = steps
	}
	return steps
}

// next is raft.tla's Next for one server, by itself or with a message.
func (n *turn) next() {
	if n.msg.Type != NoMessage {
		n.receive()
		return
	}
	n.timeout()
	n.becomeLeader()
	n.clientRequest()
	n.advanceCommitIndex()
	if n.Faults {
		n.restart()
	}
	for id := ID(1); int(id) <= n.Servers; id++ {
		n.requestVote(id)
		n.appendEntries(id)
	}
}

// step adds a step after which the server is v.
func (n *turn) step(name string, v member) *step {
	n.steps = append(n.steps, step{
		name: name, after: n.members.add(v), within: v.currentTerm <= n.MaxTerm && v.last() <= n.MaxLog,
		breach: n.judgeStep(&v),
	})
	return &n.steps[len(n.steps)-1]
}

func (n *turn) timeout() {
	for _, term := range []uint64{n.from.currentTerm, n.from.currentTerm + 1} {
		s, ok := n.play(n.from, Action{Kind: Timeout, After: State{Has: HasTerm, CurrentTerm: term}})
		if !ok {
			continue
		}
		v := n.read(s)
		v.votesResponded, v.votesGranted = [maxServers + 1]bool{}, [maxServers + 1]bool{}
		if n.Profile.SelfVoteOnTimeout {
			v.votesResponded[v.id], v.votesGranted[v.id] = true, s.granted.Has(v.id)
		}
		n.step("Timeout", v)
	}
}

// restart tries what a server may read back after a crash: everything, or a shorter log,
// no vote, or an older term.
func (n *turn) restart() {
	disk := n.from.shown()
	disk.Has = HasTerm | HasVote | HasLastIndex | HasLastTerm
	n.restartWith(disk)
	if lost := disk; lost.LastIndex > 0 {
		lost.LastIndex--
		lost.LastTerm = n.from.log[lost.LastIndex].term
		n.restartWith(lost)
	}
	if lost := disk; lost.VotedFor != Nil {
		lost.VotedFor = Nil
		n.restartWith(lost)
	}
	if lost := disk; lost.CurrentTerm > 0 {
		lost.CurrentTerm--
		n.restartWith(lost)
	}
}

func (n *turn) restartWith(disk State) {
	if s, ok := n.play(n.from, Action{Kind: Restart, After: disk}); ok {
		v := n.read(s)
		v.forgetsLeading(n.Servers)
		n.step("Restart", v)
	}
}

func (n *turn) becomeLeader() {
	if n.from.role == Leader {
		return // a second line may say so, which is no step
	}
	if s, ok := n.play(n.from, Action{Kind: BecomeLeader}); ok {
		v := n.read(s)
		v.expectsLogsUpTo(v.last(), n.Servers)
		n.step("BecomeLeader", v)
	}
}

func (n *turn) clientRequest() {
	for _, term := range []uint64{n.from.currentTerm, n.from.currentTerm - 1} {
		s, ok := n.play(n.from, Action{Kind: ClientRequest, Entries: []Entry{{Index: n.from.last() + 1, Term: term}}})
		if !ok || term == 0 {
			continue
		}
		v := n.read(s)
		for value := range uint64(n.Values) {
			v.log[v.last()].value = value
			n.step("ClientRequest", v)
		}
	}
}

// advanceCommitIndex takes the highest index that the leader may find committed. What it
// has found before does not matter: in raft.tla the commit index falls if a late answer
// has lowered matchIndex.
func (n *turn) advanceCommitIndex() {
	if n.from.role != Leader {
		return
	}
	v, forgetful := n.from, n.from
	forgetful.commitIndex = 0
	for index := v.last(); index > 0; index-- {
		if s, ok := n.play(forgetful, Action{Kind: AdvanceCommitIndex, Index: index}); ok {
			v = n.read(s)
			break
		}
	}
	n.step("AdvanceCommitIndex", v)
}

// requestVote offers the candidate's own log, and a longer one.
func (n *turn) requestVote(to ID) {
	v := &n.from
	if v.votesResponded[to] {
		return
	}
	msg := Message{Type: RequestVoteRequest, To: to, Term: v.currentTerm, LogIndex: v.last(), LogTerm: v.log[v.last()].term}
	n.sends("RequestVote", letter{Message: msg})
	msg.LogIndex, msg.LogTerm = v.last()+1, v.currentTerm
	n.sends("RequestVote", letter{Message: msg})
}

// appendEntries tells of the leader's commit index, and of a higher one.
func (n *turn) appendEntries(to ID) {
	v := &n.from
	prev := v.nextIndex[to] - 1
	if to == v.id || prev > v.last() {
		return
	}
	end := min(v.last(), prev+n.Batch)
	msg := letter{Message: Message{
		Type: AppendEntriesRequest, To: to, Term: v.currentTerm, LogIndex: prev, LogTerm: v.log[prev].term,
		Entries: end - prev, Commit: min(v.commitIndex, end),
	}}
	if copy(msg.entries[:], v.log[prev+1:end+1]) > 0 {
		msg.LastTerm = v.log[end].term
	}
	n.sends("AppendEntries", msg)
	if msg.Commit < end {
		msg.Commit = end
		n.sends("AppendEntries", msg)
	}
}

// sends is a step that only sends a message.
func (n *turn) sends(name string, msg letter) {
	msg.From, msg.Has = n.from.id, fieldsOf[msg.Type]
	if _, ok := n.play(n.from, Action{Kind: Send, After: n.from.shown(), Message: msg.Message}); ok {
		n.step(name, n.from).sends = n.letters.add(msg)
	}
}

// receive is raft.tla's Receive.
func (n *turn) receive() {
	switch msg := &n.msg; {
	case msg.Term > n.from.currentTerm:
		n.updateTerm()
	case msg.Type == RequestVoteRequest:
		n.handleVoteRequest()
	case msg.Type == AppendEntriesRequest:
		n.handleAppendRequest()
	case msg.Term < n.from.currentTerm:
		n.step("DropStaleResponse", n.from).takes = true
	default:
		n.handleResponse()
	}
}

// handles tries a step that a message brings about: the line on which the message
// arrives, and the one that shows what the server makes of it.
func (n *turn) handles(then Action) (s *server, ok bool) {
	return n.play(n.from, Action{Kind: Receive, Message: n.msg.Message}, then)
}

// updateTerm leaves the message in the bag: it is handled in the new term.
func (n *turn) updateTerm() {
	after := n.from.shown()
	after.CurrentTerm, after.VotedFor, after.Role = n.msg.Term, Nil, Follower
	if s, ok := n.handles(Action{Kind: BecomeFollower, After: after}); ok {
		n.step("UpdateTerm", n.read(s))
	}
}

// answer is what the server answers to the message that it handles.
func (n *turn) answer(a Message) Message {
	a.From, a.To, a.Term, a.Has = n.from.id, n.msg.From, n.from.currentTerm, fieldsOf[a.Type]
	return a
}

// reply is raft.tla's Reply: the answer takes the place of the request.
func (n *turn) reply(name string, v member, answer Message) {
	t := n.step(name, v)
	t.takes, t.sends = true, n.letters.add(letter{Message: answer})
}

// handleVoteRequest tries to grant the vote. What the machine does not allow is refused.
func (n *turn) handleVoteRequest() {
	v, answer := n.from, n.answer(Message{Type: RequestVoteResponse, Success: true})
	s, ok := n.handles(Action{Kind: Send, Message: answer})
	if n.msg.From == v.id && n.msg.Term < v.currentTerm {
		ok = false // replay lets a candidate vote for itself without any request
	}
	if answer.Success = ok; ok {
		v = n.read(s)
	}
	n.reply("HandleRequestVoteRequest", v, answer)
}

func (n *turn) handleResponse() {
	s, ok := n.play(n.from, Action{Kind: Receive, Message: n.msg.Message})
	if !ok {
		return
	}
	v, from := n.from, n.msg.From
	switch {
	case n.msg.Type == RequestVoteResponse:
		v.votesResponded[from], v.votesGranted[from] = true, s.granted.Has(from)
	case n.msg.Success:
		v.nextIndex[from], v.matchIndex[from] = n.msg.Match+1, s.match[from].Hi.N
	default:
		v.nextIndex[from] = max(v.nextIndex[from]-1, 1)
	}
	n.step("Handle"+n.msg.Type.String(), v).takes = true
}

// handleAppendRequest is HandleAppendEntriesRequest. In raft.tla it takes several steps:
// a candidate returns to follower, conflicting entries go one by one, the new entry comes,
// and only then is the request answered.
func (n *turn) handleAppendRequest() {
	switch {
	case n.msg.Term < n.from.currentTerm:
		n.reject()
	case n.from.role == Leader: // of the same term: there is no such state
	case n.alreadyDone() || n.returnToFollower() || n.conflict() || n.noConflict():
	default:
		n.reject()
	}
}

func (n *turn) returnToFollower() bool {
	after := n.from.shown()
	after.Role = Follower
	s, ok := n.handles(Action{Kind: BecomeFollower, After: after})
	if ok = ok && n.from.role == Candidate; ok {
		n.step("ReturnToFollower", n.read(s))
	}
	return ok
}

func (n *turn) reject() {
	n.reply("RejectAppendEntriesRequest", n.from, n.answer(Message{Type: AppendEntriesResponse}))
}

// alreadyDone is the answer that all entries of the request are in the log.
func (n *turn) alreadyDone() bool {
	answer := n.answer(Message{Type: AppendEntriesResponse, Success: true, Match: n.msg.LogIndex + n.msg.Entries})
	if answer.Match == 0 && n.from.role == Candidate {
		return false // replay lets anybody acknowledge nothing
	}
	_, ok := n.handles(Action{Kind: Send, After: n.from.shown(), Message: answer})
	if ok {
		v := n.from
		v.commitIndex = n.m.commitAllowedBy(&n.msg.Message)
		n.reply("AlreadyDone", v, answer)
	}
	return ok
}

// conflict removes the last entry of the log.
func (n *turn) conflict() bool {
	v := &n.from
	if v.last() == 0 || v.log[n.msg.LogIndex].term != n.msg.LogTerm {
		return false // replay lets a follower that refuses a request remove what conflicts with it
	}
	return n.logEnds("Conflict", v.last()-1, v.log[v.last()-1])
}

// noConflict appends the entry of the request that comes next. A log that ends before the
// request begins must not take any.
func (n *turn) noConflict() bool {
	next := n.from.last() + 1
	k := max(next, n.msg.LogIndex+1) - n.msg.LogIndex - 1
	return k < n.msg.Entries && n.logEnds("NoConflict", next, n.msg.entries[k])
}

// logEnds tries a step after which the log of the server ends with an entry.
func (n *turn) logEnds(name string, index uint64, e written) bool {
	s, ok := n.handles(Action{Kind: Observe, After: State{Has: HasLastIndex | HasLastTerm, LastIndex: index, LastTerm: e.term}})
	if ok {
		v := n.read(s)
		v.log[index].value = e.value
		n.step(name, v)
	}
	return ok
}
