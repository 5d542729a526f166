package hunt

import (
	"math"
	"slices"
	"time"
)

// firstPatience is how long the hunt waits for an election while it does not know the election timeout.
const firstPatience = 30 * time.Second

// minTimeout keeps the scenes slower than the scheduler of a busy machine.
const minTimeout = 100 * time.Millisecond

// measureTimeout waits for the first leader, cuts all links, and takes the longest time until a server asks for votes.
func (h *hunt) measureTimeout() {
	h.status.Doing = "waiting for the first leader"
	if !h.until(firstPatience, func() bool { return h.leader != "" }) {
		h.giveUp("no leader within %v, on a whole network: %s", firstPatience, h.whyNoLeader())
		return
	}
	h.status.Doing = "measuring the election timeout"
	h.impose("cut all links, to measure the election timeout", only())
	cut, asked := time.Now(), map[string]time.Time{}
	var longest time.Duration
	samples := 0
	h.observe = func(m *message) {
		if !m.is(ask, preAsk) {
			return
		}
		last, again := asked[m.from]
		if !again {
			last = cut
		}
		if waited := time.Since(last); waited > longest/4 { // otherwise it is the same round, to the next voter
			longest, asked[m.from] = max(longest, waited), time.Now()
			samples++
		}
	}
	h.until(firstPatience, func() bool { return samples >= 4 || samples > 0 && time.Since(cut) > 4*longest })
	h.observe = nil
	if samples == 0 {
		h.giveUp("no server asked for votes within %v after all links were cut", firstPatience)
		return
	}
	h.status.Timeout = max(longest, minTimeout)
	h.callAtRandom()
}

func (h *hunt) whyNoLeader() string {
	switch {
	case h.count == 0:
		return "the servers sent each other no message"
	case h.since(0, only(ask, preAsk)) == nil:
		return "no message was recognised as a vote request; name your keys with --header"
	}
	return "servers asked for votes, but no message was recognised as AppendEntries"
}

// recover heals everything, and waits until a write succeeds. A cluster that cannot do that ends the hunt.
func (h *hunt) recover() {
	if h.stopped {
		return
	}
	h.status.Doing = "healing"
	h.heal()
	h.busy, h.lastError = true, ""
	clear(h.followers)
	healed := h.lastID
	patience := max(h.timeouts(30), 15*time.Second) // a leader may back off for many seconds from a follower that was gone
	hasWritten := func() bool { return h.lastWrite > healed }
	if h.until(patience/2, hasWritten) {
		return
	}
	halfway := h.count
	if h.until(patience/2, hasWritten) {
		return
	}
	answer := "No write got an answer"
	if h.lastError != "" {
		answer = "The last error that a client got was " + h.lastError
	}
	seen, lookAt := stall{h.since(halfway, without()), h.Nodes, h.leader, h.term}.explain()
	h.giveUp("no progress after healing: no write succeeded in %v. %s. %s. Look at %s", patience.Round(time.Second), seen, answer, lookAt)
}

// nextScene chooses among the scenes that fit the cluster. It prefers those that were played least, and of them those with
// situations that have not occurred.
func (h *hunt) nextScene(plays map[*scene]float64) (best *scene) {
	lowest := math.Inf(1)
	for _, s := range scenes {
		if s.fits != nil && !s.fits(h) {
			continue
		}
		rank := plays[s] + h.rand.Float64()/4
		if slices.ContainsFunc(s.causes, func(situation string) bool { return !h.occurred[situation] }) {
			rank -= 0.5
		}
		if rank < lowest {
			best, lowest = s, rank
		}
	}
	return best
}

// perform plays a scene. It begins with a whole network, a leader that all follow, and no client at work.
func (h *hunt) perform(sc *scene, plays map[*scene]float64) {
	h.recover()
	h.busy = false
	h.until(h.timeouts(2), func() bool { return len(h.followers) == h.Nodes-1 })
	if !h.hasTime() {
		return
	}
	key := h.newKey()
	h.do(h.leader, key, "write")
	h.sleep(0.3) // until the followers know that it is committed
	s := &stage{hunt: h, first: h.leader, firstTerm: h.term, others: h.besides(h.leader), register: key, mark: h.count}
	h.status.Doing = sc.name
	h.note("scene %s, while %s leads term %d", sc.name, s.first, s.firstTerm)
	sc.play(s)
	h.flush()
	if s.missed != "" {
		h.note("give up the scene: %s did not come", s.missed)
		plays[sc] += 0.6 // so it soon gets a second try
		return
	}
	plays[sc]++
	h.status.Scenes++
}

// besides returns all servers but some, in a random order.
func (h *hunt) besides(some ...string) []string {
	names := slices.DeleteFunc(slices.Clone(h.names), func(name string) bool { return slices.Contains(some, name) })
	h.rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names
}
