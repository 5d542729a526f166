package statewalk

import "slices"

// move tries a step of s, and reports whether the core allows it. If not, the caller undoes its changes.
type move func(w *walk, s *server) bool

// moves are the steps of a correct library. Each is proposed in proportion to its weight.
var moves = []struct {
	name   string
	weight int
	try    move
}{
	{"campaign", 2, (*walk).campaign},
	{"follow", 12, (*walk).follow},
	{"step down", 1, (*walk).stepDown},
	{"vote", 40, (*walk).vote},
	{"win", 40, (*walk).win},
	{"append", 12, func(w *walk, s *server) bool { return w.append(s, nil) }},
	{"change voters", 15, (*walk).changeVoters},
	{"copy", 30, (*walk).copy},
	{"commit", 40, (*walk).commit},
	{"learn", 15, (*walk).learn},
	{"switch voters", 12, (*walk).switchVoters},
	{"compact", 2, (*walk).compact},
	{"install", 4, (*walk).install},
	{"store", 30, (*walk).storeLate},
	{"fail to write", 2, (*walk).failToWrite},
	{"crash", 1, (*walk).crash},
}

// sequels may follow another move before the server lets go of its lock, so that one state shows both.
var sequels = []move{(*walk).copy, (*walk).learn, (*walk).commit, (*walk).switchVoters, (*walk).changeVoters, (*walk).storeLate}

func (w *walk) stepDown(s *server) bool { return s.role != "follower" && w.enter(s, s.term) }

func (w *walk) anyServer() *server { return &w.servers[w.IntN(len(w.servers))] }

// between returns a number from lo to hi, and mostly hi.
func (w *walk) between(lo, hi int) int { return min(hi, lo+w.IntN(2*(hi-lo)+1)) }

func (w *walk) campaign(s *server) bool {
	hasLeader := slices.ContainsFunc(w.servers, func(o server) bool { return o.role == "leader" })
	if hasLeader && w.IntN(4) > 0 {
		return false
	}
	w.catchUp(s, len(s.log))
	return s.role != "leader" && s.isVoter() && w.stand(s, s.term+1)
}

func (w *walk) stand(s *server, term int) bool {
	s.role, s.term, s.vote, s.offer = "candidate", term, s.id, s.log
	return w.take("Stand", s, term) && w.take("Ask", s)
}

// catchUp makes s use the configurations among its first n entries, unless they count only once they are applied.
func (w *walk) catchUp(s *server, n int) {
	if !w.onApply {
		s.inUse = max(s.inUse, n)
	}
}

func (w *walk) follow(s *server) bool {
	term := w.anyServer().term
	hasLost := s.role == "candidate" && w.top[s.term] != nil
	return (term > s.term || hasLost) && w.enter(s, term)
}

func (w *walk) enter(s *server, term int) bool {
	if term > s.term {
		s.vote = 0
	}
	s.role, s.term = "follower", term
	return w.take("Enter", s, term)
}

// vote gives a vote in memory. The core gets it when it is stored.
func (w *walk) vote(s *server) bool {
	candidate := w.anyServer()
	isFree := candidate.term > s.term || s.vote == 0
	if candidate.vote != candidate.id || !isFree || !w.enter(s, candidate.term) {
		return false
	}
	s.vote, s.offer = candidate.id, candidate.offer
	unstored := w.core
	defer func() { w.core = unstored }()
	return w.take("Store", s) && w.take("Vote", s, s.vote, s.offer)
}

func (w *walk) win(s *server) bool {
	if s.role != "candidate" || !w.take("WinsBy", s, s.log[:s.inUse].config()) {
		return false
	}
	s.role, w.top[s.term] = "leader", append(log{}, s.log...)
	w.leaders[s.term], w.slow = s.id, w.IntN(6)
	if w.IntN(2) == 0 { // its no-op belongs to the same step
		w.append(s, nil)
	}
	return w.take("Tell", s, s.term, s.log[:s.commit])
}

func (w *walk) append(s *server, voters [][]int) bool {
	s.log = append(slices.Clip(s.log), entry{s.term, voters})
	if s.role != "leader" || !w.take("Writes", s, s.log) {
		return false
	}
	w.top[s.term] = s.log
	return true
}

func (w *walk) changeVoters(s *server) bool {
	old := s.log.voters()
	if len(old) == 2 {
		return w.append(s, old[1:])
	}
	next := slices.DeleteFunc(slices.Clone(everybody), func(int) bool { return w.IntN(4) == 0 })
	if len(next) == 0 || slices.Equal(next, old[0]) {
		return false
	}
	if w.IntN(4) == 0 {
		return w.append(s, [][]int{old[0], next})
	}
	return w.append(s, [][]int{next})
}

// copy removes the entries that conflict with the leader's, takes some of those, or does both.
func (w *walk) copy(s *server) bool {
	return s.id != w.slow && s.id != w.leaders[s.term] && w.takeEntries(s)
}

func (w *walk) takeEntries(s *server) bool {
	top := w.top[s.term]
	shared := s.log.shared(top)
	if shared == len(top) {
		return false
	}
	s.log, s.inUse = top[:w.between(shared, len(top))], min(s.inUse, shared)
	return w.take("Take", s, s.log)
}

func (w *walk) commit(s *server) bool {
	if s.role != "leader" || s.commit == len(s.log) {
		return false
	}
	s.commit = w.between(s.commit+1, len(s.log))
	committed := s.log[:s.commit]
	if !w.byFormer || w.IntN(2) == 0 {
		w.catchUp(s, s.commit)
	}
	if !w.take("CommitsBy", s, committed, committed, s.log[:s.inUse].config()) || !w.take("Tell", s, s.term, committed) {
		return false
	}
	return s.isVoter() || w.IntN(2) == 0 || w.stepDown(s) // a removed leader may leave in the same step
}

func (w *walk) learn(s *server) bool {
	if s.role != "follower" || s.commit == len(s.log) {
		return false
	}
	s.commit = w.between(s.commit+1, len(s.log))
	w.catchUp(s, s.commit-1)
	return w.take("Learn", s, s.log[:s.commit])
}

func (w *walk) switchVoters(s *server) bool {
	was, limit := s.inUse, len(s.log)
	if w.onApply {
		limit = s.commit
	}
	s.inUse = w.between(was, limit)
	return s.inUse > was
}

func (w *walk) compact(s *server) bool {
	was := s.snapshot
	s.snapshot = min(s.commit, s.inUse, s.log.shared(s.disk.log))
	return s.snapshot > was
}

func (w *walk) install(s *server) bool {
	sender := w.anyServer()
	n := sender.snapshot
	if s.log.shared(sender.log) >= n || s.id == w.leaders[s.term] {
		return false
	}
	s.log, s.snapshot, s.commit, s.inUse = sender.log[:n], n, n, n
	return w.take("Take", s, s.log) && w.take("Learn", s, s.log) && w.store(s, n)
}

func (w *walk) storeLate(s *server) bool {
	shared := s.log.shared(s.disk.log)
	isStored := s.term == s.disk.term && s.vote == s.disk.vote && shared == len(s.log)
	return !isStored && w.store(s, w.between(shared, len(s.log)))
}

// store writes the term, the vote and the first n entries of s, and sends the answers that have waited for that.
func (w *walk) store(s *server, n int) bool {
	s.disk = durable{s.term, s.vote, s.log[:n]}
	w.take("Store", s)
	if s.vote != 0 {
		w.take("Vote", s, s.vote, s.offer) // the core refuses it if the log has grown since, and nobody counts it then
	}
	return w.take("Acknowledge", s, s.disk.log)
}

// failToWrite drops the entries that are not stored. For the core that is a crash, but the recording shows none.
func (w *walk) failToWrite(s *server) bool {
	kept := max(s.commit, s.log.shared(s.disk.log))
	if kept == len(s.log) {
		return false
	}
	s.role, s.log, s.inUse = "follower", s.log[:kept], min(s.inUse, kept)
	return w.take("Crash", s, s.term, s.log, s.log[:s.commit])
}

func (w *walk) crash(s *server) bool {
	if w.IntN(3) == 0 { // a write has ended just before, and no state shows that
		w.storeLate(s)
	}
	s.commit = w.between(s.snapshot, min(s.commit, s.log.shared(s.disk.log)))
	s.role, s.durable, s.inUse = "follower", s.disk, s.snapshot
	w.catchUp(s, len(s.log))
	if !w.take("Crash", s, s.term, s.log, s.log[:s.commit]) {
		return false
	}
	s.hasRestarted = true
	return true
}
