package hunt

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// scene brings about some situations on purpose.
type scene struct {
	name   string
	causes []string        // situations, as docs/situations.md names them
	fits   func(*run) bool // nil if it fits every cluster
	play   func(*stage)
}

func durable(r *run) bool { return r.Durable }

// stage is the cluster during a scene. Once a message that the scene needs has not come, its further steps do nothing. So
// a scene is a plain list of steps.
type stage struct {
	*run
	first     string // the leader when the scene begins
	firstTerm uint64
	others    []string // in a random order
	register  int      // a key that has been written
	mark      int      // the count of messages when the scene begins

	missed string // the message that has not come
}

// patience is how many election timeouts a scene waits for a message.
const patience = 4

func (s *stage) goesOn() bool { return s.missed == "" && s.hasTime() }

// need returns the next message of some sort before it is routed. If none comes, it returns a blank one.
func (s *stage) need(what string, wanted func(*message) bool) *message {
	if s.goesOn() {
		if m := s.await(patience, wanted); m != nil {
			return m
		}
	}
	if s.missed == "" {
		s.missed = what
	}
	return &message{}
}

// set changes the network.
func (s *stage) set(fault string, rules ...rule) {
	if s.goesOn() {
		s.impose(fault, rules...)
	}
}

func (s *stage) cutOff(name string) { s.set(fmt.Sprintf("cut %s off", name), apart(name)) }

func (s *stage) sever(a, b string) { s.set(fmt.Sprintf("cut %s off from %s", a, b), severed(a, b)) }

func cutOffText(side []string) string { return fmt.Sprintf("cut %s off", prose.List(side)) }

func (s *stage) connect() {
	if s.goesOn() {
		s.heal()
	}
}

func (s *stage) wait(timeouts float64) {
	if s.goesOn() {
		s.sleep(timeouts)
	}
}

// use lets a client make calls to a server, and waits for each.
func (s *stage) use(node string, fs ...script.Verb) {
	if s.goesOn() {
		s.do(node, s.register, fs...)
	}
}

// propose sends writes to a leader that will not be able to commit them.
func (s *stage) propose(leader string, writes int) {
	if !s.goesOn() {
		return
	}
	s.note("send %s to %s", prose.Plural(writes, "write"), leader)
	s.call(leader, write, s.register)
	for range writes - 1 {
		s.call(leader, write, s.newKey())
	}
}

// release delivers earlier messages.
func (s *stage) release(what string, messages ...*message) {
	if s.goesOn() && len(messages) > 0 {
		s.flush()
		s.note("deliver %s", what)
		s.deliver(messages...)
	}
}

// earlier returns the messages of the scene so far that are of some sort.
func (s *stage) earlier(wanted func(*message) bool) []*message { return s.since(s.mark, wanted) }

func (s *stage) reboot(names ...string) {
	if s.goesOn() && s.Durable {
		s.restart(names...)
	}
}

// successor returns the first request of a leader after some term, before anybody has got it.
func (s *stage) successor(term uint64) *message {
	return s.need("a new leader", func(m *message) bool { return m.is(replicate) && m.term > term })
}

// depose cuts the first leader off, and returns its successor's first request.
func (s *stage) depose(unfinishedWrites int) *message {
	s.cutOff(s.first)
	if unfinishedWrites > 0 {
		s.propose(s.first, unfinishedWrites)
	}
	return s.successor(s.firstTerm)
}

// favour lets one server campaign, until a message comes. At first the others still hear their leader, so they do not
// campaign themselves. Some Rafts then ignore a candidate, so after a while the leader is cut off too.
func (s *stage) favour(candidate, leader, what string, wanted func(*message) bool, more ...rule) *message {
	rules := append(slices.Clone(more), onlyCandidate(candidate), severed(candidate, leader))
	s.set(fmt.Sprintf("cut %s off from %s, and let only %[1]s campaign", candidate, leader), rules...)
	if s.goesOn() {
		if m := s.await(2, wanted); m != nil {
			return m
		}
	}
	s.set(fmt.Sprintf("cut %s off, and let only %s campaign", leader, candidate), append(rules, apart(leader))...)
	return s.need(what, wanted)
}

// examine makes a server show its log in a vote request, and waits until a voter has weighed it.
func (s *stage) examine(candidate, leader string) {
	var term uint64
	s.favour(candidate, leader, "an answer to "+candidate, func(m *message) bool {
		if m.is(ask) && m.from == candidate {
			term = m.term
		}
		refusedEarly := m.is(preVote) && !m.agrees && !s.passes(&message{from: leader, to: m.from})
		return m.to == candidate && (m.is(vote) && m.term == term || refusedEarly)
	}, noLeaderReaches(candidate))
	s.wait(0.1)
	s.use(candidate, read) // it may have won
}

// elect makes a server the leader, and returns its first request.
func (s *stage) elect(candidate, leader string, more ...rule) *message {
	term := s.term
	leads := func(m *message) bool { return m.is(replicate) && m.from == candidate && m.term > term }
	return s.favour(candidate, leader, "the election of "+candidate, leads, more...)
}
