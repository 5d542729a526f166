package kraft

import "github.com/tracecheck/tracecheck/spec"

// This file checks how a leader changes the voters (KIP-853). It may add or remove only one at a time, and only after it has committed
// a record of its own epoch and its previous change. Its lines may not show that commit in time, so a change can stay unconfirmed until
// the leader's next high watermark.

// voterChange is the last change of voters that a leader has appended in its epoch.
type voterChange struct {
	ref    spec.Ref // 0 if there is none
	offset uint64
	voters spec.Set

	// The change was allowed only if the high watermark had passed the record at awaits. unconfirmed says that no line had
	// shown that.
	awaits      uint64
	unconfirmed bool
}

// leaderChangesVoters checks a change of voters that a leader appends. A follower may read any change (KAFKA-17973).
func (m *Machine) leaderChangesVoters(n *node, a *Action) {
	was, now := n.voters.Set, a.Voters.Set
	isOwn := n.startRef != 0 && n.startOf == n.state.Epoch && a.Offset > n.start
	if !isOwn || n.sureIn != n.state.Epoch || !a.Voters.Known || was == now {
		return
	}
	awaits, isComplete := max(n.start, n.changed.offset), m.base.Group.Counted
	n.changed = voterChange{ref: m.base.Ref(), offset: a.Offset, voters: now, awaits: awaits, unconfirmed: !n.hasHigh || n.high <= awaits}
	if m.check(VotersChangeInTurn, spec.Is(distance(was, now) == 1)) {
		b := m.breach(VotersChangeInTurn, n, spec.FieldConfig)
		if !isComplete {
			b.Doubt("the line of a change in between is missing")
		}
		m.changedTooMuch(b, n, a)
		leavesNoRoom := a.Offset <= max(awaits+1, n.countedAt) // for the record of such a change
		if b.Doubtful && leavesNoRoom {
			m.changedTooMuch(m.pendingBreach(VotersChangeInTurn, n, spec.FieldConfig), n, a)
		}
	}
	if n.changed.unconfirmed && isComplete && awaits == n.start { // Kafka logs later high watermarks only at DEBUG
		m.changedTooEarly(m.breach(VotersChangeInTurn, n), n)
	}
}

func distance(a, b spec.Set) int { return a.Len() + b.Len() - 2*a.Both(b) }

func (m *Machine) changedTooMuch(b *spec.Breach, n *node, a *Action) {
	b.Message = sprintf("leader %s appends a record at offset %d that adds or removes %d voters at once",
		m.base.Name(n.id), a.Offset, distance(n.voters.Set, a.Voters.Set))
	m.because(b, n.votersRef, n.id, sprintf("has %d voters", n.voters.Set.Len()))
	b.Allowed = "one voter more, or one less"
	m.finish(b, sprintf("has %d voters", a.Voters.Set.Len()))
}

// confirmsChange looks at a leader's next high watermark after a change. Its line also shows the one before, if there was one.
func (m *Machine) confirmsChange(n *node, a *Action) {
	if n.changed.unconfirmed && a.Listed && a.Base <= n.changed.awaits && n.leaderOf(a) == n.startOf {
		m.changedTooEarly(m.leadersBreach(VotersChangeInTurn, n, a), n, m.here(n, sprintf("has not committed offset %d until now", n.changed.awaits)))
	}
	n.changed.unconfirmed = false
}

func (m *Machine) changedTooEarly(b *spec.Breach, n *node, later ...evidence) {
	c := &n.changed
	c.unconfirmed = false
	awaited := "its previous change"
	if c.awaits == n.start {
		awaited = "a record of its epoch"
	}
	m.check(VotersChangeInTurn, spec.Fails)
	b.Message = sprintf("leader %s changes the voters at offset %d before it has committed %s", m.base.Name(n.id), c.offset, awaited)
	b.Allowed = sprintf("a change once the high watermark is above %d", c.awaits)
	m.cite(b, append([]evidence{{c.ref, n.id, "changes the voters"}}, later...)...)
}
