package kraft

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// This file says how an epoch may have got two leaders. It names only the causes that the evidence allows.

const (
	splitBrain   = "this is a split brain. "
	copyEachNode = "Copy __cluster_metadata-0 of every node before anything restarts"

	foundedApart = "The usual causes are `kafka-storage format --standalone` on several nodes or beside " +
		"controller.quorum.voters, and a controller that was formatted again. "
	votersEdited = "Both quorums are static, so controller.quorum.voters was changed, or differs between the nodes. A static quorum cannot grow or " +
		"shrink that way: new voters with empty disks can elect a leader among themselves. "
	voteForgotten = "Each leader counts the other among its voters. The usual cause is a voter that forgot its vote, because it " +
		"came back with an old or empty disk, or without its file quorum-state. "
	faultOfKafka4 = "a fault of Kafka 4: a voter that has lost an election restarts as a candidate of the same epoch, and can win it after the voters have changed. "
	faultOfVoters = "a fault of Kafka: a follower that truncates its log can miss a change of voters, and later win with the former ones. "
	holdsBoth     = "One log has the records of both leaders, which points to " + faultOfKafka4
	beganTogether = "Either one of those forgot its vote, because it came back with an empty disk, " +
		"or the cluster was formatted again with its former id. "
)

// explainTwoLeaders gives a breach of Election Safety its help.
func (m *Machine) explainTwoLeaders(b *spec.Breach) {
	epoch := m.contestedEpoch(b.Server)
	first, second := m.node(m.leaderIn(epoch)), m.node(b.Server)
	for _, n := range []*node{first, second} {
		if again := &n.secondCandidacy; again.epoch == epoch {
			b.Help = splitBrain + sprintf("Server %s had lost the election, restarted as a candidate of epoch %d, and won. ", m.base.Name(n.id), epoch) +
				"That is a fault of Kafka 4, which ignores the leader in quorum-state if the file also has the server's own vote. " + copyEachNode
			b.Why = slices.Insert(b.Why, len(b.Why)-1, m.lineOf(again.knew), m.lineOf(again.stood))
			return
		}
		if n.overlooked.ref != 0 {
			b.Help = splitBrain + m.blameOldVoters(n) + ". " + copyEachNode
			b.Why = slices.Insert(b.Why, len(b.Why)-1, m.lineOf(n.overlooked))
			return
		}
	}
	cause := m.causeByVoters(first, second)
	switch {
	case m.acting.disk.contradicted: // the logs differ from their first record on
		cause = m.foundingOf(first, m.acting)
	case m.acting.disk.ledTwice == epoch:
		cause = holdsBoth
	case m.acting.maySeeKafka4ChangeVoters() && (first.mayHaveStoodAgain(epoch) || second.mayHaveStoodAgain(epoch)):
		cause += "It may also be " + faultOfKafka4
	}
	b.Help = splitBrain + cause + copyEachNode
}

// blameOldVoters names the cause if a leader has missed a change of voters.
func (m *Machine) blameOldVoters(n *node) string {
	return sprintf("Server %s %s, so it has won with the former voters. That is a fault of Kafka", m.base.Name(n.id), n.overlooked.what)
}

// foundingOf says why two logs differ from their first record on.
func (m *Machine) foundingOf(a, b *node) string {
	x, y := a.disk.founders, b.disk.founders
	if x.Len() == 0 || y.Len() == 0 {
		return foundedApart
	}
	sides := m.describeSides("began with", side{a.id, x}, side{b.id, y})
	switch areStatic := a.disk.foundedStatic && b.disk.foundedStatic; {
	case x == y && (x.Len() > 1 || areStatic):
		return sides + beganTogether
	case areStatic:
		return sides + votersEdited
	}
	return sides + foundedApart
}

// causeByVoters says what follows from the voters that the lines of two leaders show.
func (m *Machine) causeByVoters(a, b *node) string {
	x, y, sides := a.voters.Set, b.voters.Set, ""
	differ := x.Len() > 0 && y.Len() > 0 && x != y
	if differ {
		sides = m.describeSides("counts", side{a.id, x}, side{b.id, y})
	}
	areStatic := a.voters.Directories == spec.Fails && b.voters.Directories == spec.Fails
	switch countEachOther := x.Has(b.id) && y.Has(a.id); {
	case differ && areStatic:
		return sides + votersEdited
	case !countEachOther:
		return sides + foundedApart
	case distance(x, y) > 1: // their majorities need not overlap
		return sides + voteForgotten + "It may also be " + faultOfVoters
	}
	return sides + voteForgotten
}

// A side of a split brain is a server, and its voters.
type side struct {
	server spec.ID
	voters spec.Set
}

// describeSides returns a sentence such as "Server 1 began with 1 as the only voter, and server 2 began with the voters 1, 2 and 3. ".
func (m *Machine) describeSides(verb string, a, b side) string {
	describe := func(s side) string {
		var names []string
		for _, id := range s.voters.Members() {
			names = append(names, m.base.Name(id))
		}
		slices.Sort(names)
		voters := prose.Choose(len(names), prose.List(names)+" as the only voter", "the voters "+prose.List(names))
		return sprintf("%s %s %s", m.base.Name(s.server), verb, voters)
	}
	return sprintf("Server %s, and server %s. ", describe(a), describe(b))
}

// explainMismatch gives a breach of Log Matching its help, if the logs show why their batches differ.
func (m *Machine) explainMismatch(b *spec.Breach, own, other *node) {
	switch epoch := m.action.Epoch; {
	case m.action.Base == 0:
		b.Help = splitBrain + m.foundingOf(other, own) + copyEachNode
	case own.disk.ledTwice == epoch || other.disk.ledTwice == epoch:
		b.Help = splitBrain + holdsBoth + copyEachNode
	}
}

// contestedEpoch returns the epoch in which the current line shows a server as the second leader.
func (m *Machine) contestedEpoch(leader spec.ID) (epoch uint64) {
	for _, f := range m.base.Facts {
		if f.Kind == spec.Elected && f.Server == leader {
			return f.Term
		}
	}
	return m.base.MaxTerm
}

// noteLeaderChange records what a LeaderChange says of the causes of two leaders.
func (m *Machine) noteLeaderChange(d *diskLog, a *Action) {
	if a.Base == 0 {
		d.founders, d.foundedStatic = a.Change.Voters, a.Offset == 1 // a dynamic quorum has its voters in the same batch
	}
	followsOwnEpoch := d.known && d.epoch == a.Epoch
	if first := m.leaderIn(a.Epoch); followsOwnEpoch && first != spec.Nil && first != a.Change.Leader {
		d.ledTwice = a.Epoch
	}
}

// maySeeKafka4ChangeVoters is false if a server's lines show a static quorum, or Kafka 3.
func (n *node) maySeeKafka4ChangeVoters() bool {
	return n.voters.Directories != spec.Fails && !n.state.Versions.atMost(Before39|Kafka39)
}

// mayHaveStoodAgain is false if a server's lines show that it won an epoch without a restart, or without any records.
func (n *node) mayHaveStoodAgain(epoch uint64) bool {
	showsElection := n.startOf == epoch
	return !showsElection || n.startedIn == epoch && n.start > 0
}
