package stall

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// This file finds why a term was wasted. That needs the states beside the calls.

// conduct is what a server has done in the term of its last state.
type conduct struct {
	votedFor spec.ID // even if a later state has forgotten it
	hasLed   bool

	grants     spec.Set // who has granted it a vote while it was a candidate
	majorityAt spec.Ref // the grant that completed a majority
	accepted   pulse
	resigned   occasion // zero unless it has stepped down while a majority answered
}

// voteRequest is the request of a candidate to one voter.
type voteRequest struct {
	term                uint64
	lastIndex, lastTerm uint64
	line                spec.Ref
}

func (w *Watcher) voteRequestOf(v *View, m *spec.Message, at spec.Ref) voteRequest {
	lastIndex := uint64(max(int64(m.LogIndex), 0))
	if candidate := w.lastState(v, m.From); candidate.Has&spec.HasLastIndex != 0 {
		lastIndex = min(lastIndex, candidate.LastIndex)
	}
	return voteRequest{m.Term, lastIndex, m.LogTerm, at}
}

// SeeTransfer notes that a leader hands over on purpose.
func (w *Watcher) SeeTransfer() { w.hasTransfers = true }

// campaigns notes that a server is a candidate in a term.
func (w *Watcher) campaigns(id spec.ID, term uint64) {
	w.servers[id].campaignTerm = term
	w.firstTerm = cmp.Or(w.firstTerm, term)
	w.lastTerm = max(w.lastTerm, term)
}

// candidateAsks takes the line of a vote request.
func (w *Watcher) candidateAsks(v *View, request *spec.Message, at spec.Ref) {
	if w.servers[request.From].shows == 0 { // otherwise its states tell a campaign from a pre-vote
		w.campaigns(request.From, request.Term)
	}
	voter := &w.servers[request.To]
	if request.Term > w.lastState(v, request.To).CurrentTerm {
		voter.nextRequest = w.voteRequestOf(v, request, at)
	}
}

// voterAnswers takes the reply to a vote request of a term. The request is empty if it is not known.
func (w *Watcher) voterAnswers(v *View, e *exchange, term uint64) {
	reply := e.reply
	w.reign.voterAnswers(term, reply, e.line)
	voter := w.lastState(v, reply.From)
	if reply.Success {
		mayBePreVote := voter.CurrentTerm == term && voter.Has&spec.HasVote != 0 && voter.VotedFor != reply.To
		if !mayBePreVote && !e.isLost {
			w.countGrant(v, reply, term, e.line)
		}
		return
	}
	request := w.voteRequestOf(v, e.request, e.line)
	if e.request.Type == spec.NoMessage {
		request = w.servers[reply.From].request
	}
	isRefusal := reply.Has&spec.MsgSuccess != 0 && reply.Term <= term
	isOfCandidate := w.isCandidate(v, reply.To, request.term) // and not of a server in an older term
	if isRefusal && isOfCandidate && w.owesVote(reply.From, &voter, request) {
		w.wasted[refusesVote].add(occasion{reply.From, request.term, w.servers[reply.From].stateAt, e.line})
	}
}

func (w *Watcher) isCandidate(v *View, id spec.ID, term uint64) bool {
	state := w.lastState(v, id)
	return state.Role == spec.Candidate && state.CurrentTerm == term
}

func (w *Watcher) countGrant(v *View, reply *spec.Message, term uint64, at spec.Ref) {
	c := &w.servers[reply.To].conduct
	if c.majorityAt != 0 || !w.isCandidate(v, reply.To, term) {
		return
	}
	c.grants.Add(reply.To)
	c.grants.Add(reply.From)
	if w.isMajority(v, c.grants) {
		c.majorityAt = at
	}
}

// owesVote reports whether Figure 2 gives a voter in some state no reason to deny a request.
func (w *Watcher) owesVote(id spec.ID, voter *spec.State, request voteRequest) bool {
	const needed = spec.HasVote | spec.HasLastIndex
	vote := w.servers[id].conduct.votedFor
	isLeftOver := w.servers[vote].shows != 0 && w.servers[vote].campaignTerm < request.term // from an earlier term
	switch {
	case voter.Has&needed != needed, voter.Role != spec.Follower:
		return false
	case vote != spec.Nil && !isLeftOver:
		return false
	case voter.CurrentTerm != request.term: // a server that still trusts its leader may keep its term
		return false
	case request.term <= w.reign.term: // the election is over
		return false
	case voter.LastIndex == 0:
		return true
	}
	isNoNewer := cmp.Or(cmp.Compare(voter.LastTerm, request.lastTerm), cmp.Compare(voter.LastIndex, request.lastIndex)) <= 0
	return isNoNewer && voter.Has&spec.HasLastTerm != 0
}

// followTerm takes a state, and the one of its server before it.
func (w *Watcher) followTerm(v *View, a *spec.Action, old *spec.State) {
	s, state := &w.servers[a.Server], &a.After
	isLater := state.CurrentTerm > old.CurrentTerm
	// A leader that learns of a later term has to step down.
	isOwnChoice := w.lastTerm <= old.CurrentTerm && (!isLater || state.Role == spec.Candidate)
	if old.Role == spec.Leader && state.Role != spec.Leader && isOwnChoice {
		w.resigns(v, a, old.CurrentTerm)
	}
	if isLater {
		w.hasTimes = v.now() != 0
		w.leavesTerm(v, a, old)
		s.conduct, s.request = conduct{}, s.nextRequest
	}
	s.conduct.votedFor = cmp.Or(state.VotedFor, s.conduct.votedFor)
	s.conduct.hasLed = s.conduct.hasLed || state.Role == spec.Leader
}

func (w *Watcher) resigns(v *View, a *spec.Action, term uint64) {
	now, answering := v.now(), spec.SetOf(a.Server)
	var latest pulse
	for id := range w.servers {
		if p := &w.servers[id].conduct.accepted; p.isRecent(now) {
			answering.Add(spec.ID(id))
			if p.latest > latest.latest {
				latest = *p
			}
		}
	}
	if latest.line != 0 && w.isMajority(v, answering) {
		w.servers[a.Server].conduct.resigned = occasion{a.Server, term, latest.line, a.Ref}
	}
}

// leavesTerm judges the conduct of a server that enters a later term. One that was stopped in between has none.
func (w *Watcher) leavesTerm(v *View, a *spec.Action, old *spec.State) {
	s, term := &w.servers[a.Server], old.CurrentTerm
	since := func(first spec.Ref) occasion { return occasion{a.Server, term, first, a.Ref} }
	switch c := &s.conduct; {
	case w.isRemoved(v.Group, a.Server):
	case c.resigned.term != 0:
		w.wasted[resigns].add(c.resigned)
	case c.hasLed:
	case c.majorityAt != 0:
		// The line of a reply may only show that it was sent. So a server that has answered nobody for some terms may get nothing.
		mayBeDeaf := w.separateReplies && s.answeredTerm+several <= term
		if !mayBeDeaf && w.reign.term != term {
			w.wasted[ignoresMajority].add(since(c.majorityAt))
		}
	case a.After.Role == spec.Candidate && c.accepted.isRecent(v.now()):
		w.wasted[campaignsEarly].add(since(c.accepted.line))
	case s.answeredTerm < term && w.owesVote(a.Server, old, s.request):
		w.wasted[ignoresRequest].add(since(s.request.line))
	}
}

// LeaderlessTerms returns how many terms have begun since the last one with a leader. It returns 0 if they are few, or if they may
// be those of a minority beside a leader that works.
func (w *Watcher) LeaderlessTerms(v *View) uint64 {
	led := max(w.reign.term, max(w.firstTerm, 1)-1)
	if w.lastTerm < led+several {
		return 0
	}
	var loyal spec.Set
	for id := range w.servers {
		if w.lastState(v, spec.ID(id)).CurrentTerm <= led {
			loyal.Add(spec.ID(id))
		}
	}
	isDeposed := !w.servers[w.reign.leader].Leads || w.config != 0 && !w.isMajority(v, loyal)
	isUnanswered := w.reign.isAnswered && w.lastTerm >= max(led, w.reign.lastTermAtAnswer)+several
	if isDeposed || isUnanswered {
		return w.lastTerm - led
	}
	return 0
}
