package hunt

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A message can mislead its receiver when that has changed since it was sent: it campaigns or leads again, has restarted, has other
// entries, or has installed a snapshot. The network remembers all recent messages, whether or not they have arrived. This file chooses
// those that are worth delivering after such a change, and cuts a leader off so that they decide. Scenes bring the changes about on
// purpose (turns.go), and a walk waits for them (reactions.go).

// likeness is what messages have in common that would mislead in the same way.
type likeness struct {
	from, kind         string
	agrees, hasEntries bool
	isOfEarlierTerm    bool
}

// lateFor returns old messages for a server, from those after a count. Of each likeness it takes the oldest, which undoes most if it
// is obeyed, and the one that reaches furthest, which promises most. It leaves out those of later terms: they are news, and would
// only make the server step down. The newest comes first, so that none repairs what an older one has done.
func (r *run) lateFor(name string, count int, wanted rule) []*message {
	term := r.servers[name].term
	oldest, furthest := map[likeness]*message{}, map[likeness]*message{}
	for _, m := range r.since(count, wanted) {
		if m.to != name || m.term > term || !r.mayArrive(m) {
			continue
		}
		like := likeness{m.from, m.name.Kind, m.agrees, m.entries > 0, m.term < term}
		oldest[like] = cmp.Or(oldest[like], m)
		if furthest[like] == nil || m.reach() >= furthest[like].reach() {
			furthest[like] = m
		}
	}
	late := slices.AppendSeq(slices.Collect(maps.Values(oldest)), maps.Values(furthest))
	slices.SortFunc(late, func(a, b *message) int { return b.number - a.number })
	if r.Ordered {
		slices.Reverse(late)
	}
	return slices.Compact(late)
}

func anyMessage(*message) bool { return true }

// reach returns the highest index of a leader's log that a message is about.
func (m *message) reach() int64 {
	switch {
	case m.is(ask, preAsk, vote, preVote, spec.NoMessage):
		return 0
	case m.request != nil:
		return max(m.match, m.end(), m.request.end)
	}
	return max(m.match, m.end())
}

// oneShort returns a leader with so many others that they lack one server for a majority. It avoids the followers whose old
// acknowledgements reach furthest, since one of those must seem to complete it.
func (r *run) oneShort(leader string) []string {
	promised := map[string]int64{}
	for _, m := range r.oldAcknowledgements(leader) {
		promised[m.from] = max(promised[m.from], m.reach())
	}
	others := r.besides(leader)
	slices.SortStableFunc(others, func(a, b string) int { return cmp.Compare(promised[a], promised[b]) })
	return append(others[:len(r.names)/2-1], leader)
}

func (r *run) oldAcknowledgements(leader string) []*message {
	return r.lateFor(leader, 0, func(m *message) bool { return m.is(ack) && m.agrees && m.term < r.servers[leader].term })
}

// writesToMatch returns how many writes the newest leader needs, so that its old acknowledgements name entries of its own. Many
// Rafts ignore an index beyond their log.
func (r *run) writesToMatch(leader string) int {
	const most = 16
	writes := int64(1)
	for _, m := range r.oldAcknowledgements(leader) {
		writes = max(writes, m.reach()-r.logEnd)
	}
	return int(min(writes, most))
}

// deliverLate gives a server old messages of the scene, and waits for what follows.
func (s *stage) deliverLate(name string) {
	if s.goesOn() {
		s.flush()
		s.release("old messages to "+name, s.lateFor(name, s.mark, anyMessage)...)
		s.wait(0.1)
	}
}

// deliverLate gives a server old messages of any age: all that are worth it, or those of one kind, so that no other hides their effect.
func (w *walker) deliverLate(name string) {
	age := int(w.between(8, maxRecent))
	late := w.lateFor(name, w.count-age, anyMessage)
	if len(late) > 0 && w.happens(oddsOfOneLateKind) {
		kind := pick(w.run, late).name.Kind
		late = slices.DeleteFunc(late, func(m *message) bool { return m.name.Kind != kind })
	}
	w.deliverAll(late)
}

func (w *walker) deliverAll(messages []*message) {
	for _, m := range messages {
		w.perform(m.delivery(), m)
	}
}

// misleadLeader lets a leader that has led before collect all acknowledgements but one for new entries, and then gives it old ones.
func (w *walker) misleadLeader(name string) {
	side := w.oneShort(name)
	w.partition(cutOffText(side), apart(side...))
	writes := w.writesToMatch(name)
	for range writes {
		w.call(name, write, w.newKey())
	}
	w.settle((writes + 2) * 3)
	w.deliverAll(w.oldAcknowledgements(name))
	w.forceTimeout(name) // its next heartbeat shows what it has committed
	w.healAt = max(w.healAt, len(w.steps)+4*len(w.names))
}
