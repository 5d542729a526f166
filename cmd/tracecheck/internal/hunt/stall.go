package hunt

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/stall"
)

// standstill is what the servers have sent while a healed cluster made no progress.
type standstill struct {
	messages []*message // of the second half of the wait, when the faults no longer explain anything
	nodes    int
	leader   string // the last one, with its term
	term     uint64
	voters   map[string][]string // those that each server uses, if it prints them
}

// stallSince returns the stall that the messages from some number on show.
func (r *run) stallSince(number int) standstill {
	s := standstill{messages: r.since(number, without()), nodes: len(r.voters()), leader: r.leader, term: r.term, voters: map[string][]string{}}
	for name, member := range r.servers {
		s.voters[name] = member.voters
	}
	return s
}

// senders returns who has sent a message of some sort.
func (s standstill) senders(sort rule) map[string]bool {
	names := map[string]bool{}
	for _, m := range s.messages {
		if sort(m) {
			names[m.from] = true
		}
	}
	return names
}

// ledTerms returns in how many terms a leader has sent requests.
func (s standstill) ledTerms() int {
	terms := map[uint64]bool{}
	for _, m := range s.messages {
		if m.is(replicate, snapshot) {
			terms[m.term] = true
		}
	}
	return len(terms)
}

// explain names the first step on the way of a write that the messages do not show, and where to look for its cause.
func (s standstill) explain() (seen, lookAt string) {
	switch terms := s.ledTerms(); {
	case len(s.messages) == 0:
		return "The servers have stopped sending messages", "locks, and timers that are not restarted"
	case terms == 0:
		return s.withoutLeader()
	case terms > 2:
		return fmt.Sprintf("No leader lasts: %d terms had one", terms), "when followers reset their election timers"
	}
	return s.withLeader()
}

func (s standstill) withoutLeader() (seen, lookAt string) {
	grants := func(m *message) bool { return m.is(vote, preVote) && m.agrees }
	switch veto := s.vetoOfNonVoter(); {
	case veto != nil:
		return fmt.Sprintf("%s counts %s as a voter, and is rejected by it. %[2]s is no voter in its own configuration, and does not campaign", veto.to, veto.from),
			"whether such a server must campaign (thesis §4.2.2), and how a server learns without a leader that a change is committed"
	case len(s.senders(only(ask, preAsk))) == 0:
		return "Nobody leads, and nobody asks for votes", "the election timer of a server that has stepped down or restarted"
	case len(s.senders(grants)) == 0:
		return "Servers ask for votes, but none is granted", stall.CauseOfLostElections(false)
	}
	return "Votes are granted, but nobody becomes leader", stall.CauseOfLostElections(true)
}

// vetoOfNonVoter returns a rejected vote that counts for the candidate, from a server that never campaigns because it takes itself
// for no voter. It returns nil if there is none.
func (s standstill) vetoOfNonVoter() *message {
	candidates := s.senders(only(ask, preAsk))
	for _, m := range s.messages {
		own := s.voters[m.from]
		standsAside := len(own) > 0 && !slices.Contains(own, m.from) && !candidates[m.from]
		if m.is(vote, preVote) && !m.agrees && standsAside && slices.Contains(s.voters[m.to], m.from) {
			return m
		}
	}
	return nil
}

func (s standstill) withLeader() (seen, lookAt string) {
	leads := fmt.Sprintf("%s leads term %d", s.leader, s.term)
	answers := func(agrees bool) int {
		return len(s.senders(func(m *message) bool { return m.is(ack, installed) && m.to == s.leader && m.agrees == agrees }))
	}
	hasEntries := func(m *message) bool { return m.is(replicate) && m.entries > 0 || m.is(snapshot) }
	accepting, refusing := answers(true), answers(false)
	switch {
	case 2*(s.nodes-refusing) <= s.nodes:
		return fmt.Sprintf("%s, but keeps getting rejections from %s", leads, prose.Plural(refusing, "follower")),
			"how the leader lowers nextIndex, and how a follower removes conflicting entries"
	case !s.senders(hasEntries)[s.leader]:
		return leads + ", but sends no entries", "how a client's request reaches the leader's log, and at nextIndex"
	case 2*(accepting+1) <= s.nodes:
		return leads + " and sends entries, but no majority accepts them", "the requests that a follower leaves unanswered"
	}
	return leads + ", and a majority accepts its requests", "how it advances its commit index, applies entries and answers clients"
}
