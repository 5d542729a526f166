package holes

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file carries out each [Move] of a random walk on the simulated cluster. It hardly checks what Raft allows: for example, a candidate
// tries to win without counting its votes. Each step goes through [Walk.try], which undoes it if the reference machine rejects it.

// take tries the steps of a move, one by one.
func (w *Walk) take(m Move) {
	s := &w.servers[m.Server]
	switch m.Kind {
	case Campaign:
		w.campaign(s, m)
	case Crash:
		w.try(func() { w.crash(s, m) })
	case Wipe:
		w.try(func() { w.wipe(s, m) })
	case Heartbeat:
		w.heartbeats(s, m)
	case Deliver:
		w.deliverLate(m)
	case Slip:
		if peers := w.peers(s, m); peers != nil && w.runs(s) {
			w.try(func() {
				w.slipping = true
				slips[m.N].take(w.cluster, s, peers[0])
			})
		}
	default:
		w.lead(w.leaderFrom(m.Server), m)
	}
}

// optionsFor returns the options of a move for its messages to a peer.
func (m Move) optionsFor(peer *server) Options {
	if m.Slow.has(peer.id) {
		return m.Options
	}
	return m.Options &^ delays
}

// leaderFrom returns the first leader from a server on. If there is none, it returns that server.
func (w *Walk) leaderFrom(id spec.ID) *server {
	for i := range spec.ID(numServers) {
		if s := &w.servers[1+(id-1+i)%numServers]; s.role == spec.Leader {
			return s
		}
	}
	return &w.servers[id]
}

// peers returns the other servers of a move. Those that were not running start with the group's first configuration.
func (w *Walk) peers(s *server, m Move) (all []*server) {
	for id := spec.ID(1); id <= numServers; id++ {
		if m.Peers.has(id) && id != s.id && w.runs(&w.servers[id]) {
			all = append(all, &w.servers[id])
		}
	}
	return all
}

// runs starts s unless it is running, and reports whether it now is.
func (w *Walk) runs(s *server) bool {
	return s.startedAt != 0 || w.try(func() { w.start(s, w.group.Voters) })
}

func (w *Walk) campaign(s *server, m Move) {
	if !w.runs(s) || !w.try(func() { w.stand(s, s.term+1) }) {
		return
	}
	voters := w.peers(s, m)
	if !w.profile.SelfVoteOnTimeout {
		voters = slices.Insert(voters, 0, s)
	}
	for _, voter := range voters {
		if s.role == spec.Candidate { // a voter may have told it a later term
			w.try(func() { w.exchange(w.ask(s, voter), m.optionsFor(voter)) })
		}
	}
	w.tryToWin(s, m)
}

func (w *Walk) tryToWin(s *server, m Move) {
	if s.role == spec.Candidate && m.Options&StopsShort == 0 && w.try(func() { w.win(s) }) {
		w.Wins++
	}
}

// lead takes the moves of a leader.
func (w *Walk) lead(s *server, m Move) {
	if s.role != spec.Leader {
		w.campaign(s, m)
		return
	}
	if m.Kind == Change && !w.implied {
		w.change(s, m)
	} else if m.Kind != Replicate {
		w.try(func() { w.appendEntries(s, s.term, 0) })
	}
	bySnapshot := m.Options&BySnapshot != 0 && !w.implied
	for _, follower := range w.peers(s, m) {
		if follower.term <= s.term {
			w.try(func() { w.exchange(w.replicate(s, follower, bySnapshot), m.optionsFor(follower)) })
		}
	}
	w.tryToCommit(s, m, m.Peers != 0)
}

// tryToCommit lets s, if it leads, commit as much as it can after some answers, and apply the configurations that it has committed.
func (w *Walk) tryToCommit(s *server, m Move, hasAnswers bool) {
	if s.role != spec.Leader || m.Options&StopsShort != 0 {
		return
	}
	for count := len(s.log); count > len(s.committed) && hasAnswers; count-- {
		if w.try(func() { w.advance(s, count) }) {
			w.Commits++
			break
		}
	}
	if m.Options&AppliesLate == 0 {
		w.try(func() { w.applyConfigs(s) })
	}
}

// deliverLate handles a delayed message, or repeats an earlier one.
func (w *Walk) deliverLate(m Move) {
	pool := w.delayed
	if m.Options&Again != 0 {
		pool = w.sent
	}
	if len(pool) == 0 {
		return
	}
	i := len(pool) - 1 - m.N%len(pool)
	p := pool[i]
	arrives := w.try(func() {
		if m.Options&Again == 0 {
			w.delayed = slices.Delete(slices.Clone(pool), i, i+1)
		}
		w.deliver(p, m.Options)
	})
	if !arrives {
		return
	}
	w.Late++
	asker := &w.servers[p.From]
	if p.isAnswer() {
		asker = &w.servers[p.To]
	}
	if p.Type == spec.RequestVoteRequest || p.Type == spec.RequestVoteResponse {
		w.tryToWin(asker, m)
	} else {
		w.tryToCommit(asker, m, true)
	}
}

// heartbeats sends empty AppendEntries requests with prevLogIndex 0, which carry a commit index but prove nothing about the receiver's
// log. They exercise the variants SendsLate, PastRequest and MayFall of Core.tla.
func (w *Walk) heartbeats(s *server, m Move) {
	if s.led == 0 || !w.profile.SendsAfterStepDown {
		s = w.leaderFrom(s.id)
	}
	for _, follower := range w.peers(s, m) {
		maySend := s.role == spec.Leader || s.led != 0 && w.profile.SendsAfterStepDown
		if maySend && follower.term <= s.led && !w.implied {
			w.try(func() {
				w.exchange(w.send(s, follower, s.led, appendRequest(nil, 0, s.committed)), m.optionsFor(follower))
			})
		}
	}
}

// change tries a change of the voters, or two on one line.
func (w *Walk) change(s *server, m Move) {
	configs := []spec.ConfigID{w.nextConfig(s.configOf(s.log), m.N, m.Options&Joint != 0)}
	if m.Options&Twice != 0 {
		configs = append(configs, w.nextConfig(configs[0], m.N+int(m.Server), false))
	}
	if w.try(func() { w.appendEntries(s, s.term, configs...) }) {
		w.Changes++
	}
}

// nextConfig returns set n of a joint configuration, where 0 is the newer one. A simple one gains or loses the voter n, or becomes joint.
func (c *cluster) nextConfig(id spec.ConfigID, n int, joint bool) spec.ConfigID {
	sets := c.group.ConfigOf(id).Quorums
	if len(sets) > 1 {
		return c.group.Config(spec.Config{Quorums: []spec.Set{sets[n%len(sets)]}})
	}
	next := []spec.Set{toggled(sets[0], n)}
	if joint {
		next = []spec.Set{toggled(toggled(next[0], n+1), n+3), sets[0]}
	}
	return c.group.Config(spec.Config{Quorums: next})
}

// toggled adds server n to some voters, or removes it unless it is the last.
func toggled(voters spec.Set, n int) spec.Set {
	if id := spec.ID(1 + (n+numServers-1)%numServers); voters.Has(id) && voters.Len() > 1 {
		voters.Remove(id)
	} else {
		voters.Add(id)
	}
	return voters
}

// crash restarts s without what the move says.
func (c *cluster) crash(s *server, m Move) {
	if s.startedAt == 0 {
		c.start(s, c.group.Voters)
		return
	}
	if m.Options&LosesTerm != 0 && s.term > c.profile.BootstrapTerm {
		s.term, s.vote = s.term-1, spec.Nil
	}
	if m.Options&LosesVote != 0 {
		s.vote = spec.Nil
	}
	s.log = prefix(s.log, max(len(s.log)-m.N, int(c.profile.BootstrapTerm)))
	c.restart(s, prefix(s.log, s.applied))
}

// wipe starts s with an empty disk, and with the group's first configuration or as its own only voter.
func (c *cluster) wipe(s *server, m Move) {
	first := c.group.Voters
	if m.Options&Alone != 0 && !c.implied {
		first = c.group.Config(spec.Config{Quorums: []spec.Set{spec.SetOf(s.id)}})
	}
	if s.startedAt == 0 {
		c.start(s, first)
		return
	}
	*s = server{id: s.id, first: first}
	c.restart(s, nil)
}
