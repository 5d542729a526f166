package kraft

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file detects a split brain in which the controllers of one cluster id form two separate quorums, as when two nodes were each
// formatted with --standalone. The quorums count their epochs separately, so Election Safety may never see two leaders of one epoch.
// We compare their voters instead, as the answers to DescribeQuorum or the servers' own logs show them.

const (
	causesOfSplit = splitBrain + foundedApart + copyEachNode

	// causesOfParting are those of two quorums that have been one.
	causesOfParting = splitBrain + "The two quorums have had a voter in common, so they were not founded apart. " +
		"The usual cause is a controller that came back with an old disk. It may also be " + faultOfVoters + copyEachNode
)

// answer is a leader's answer to DescribeQuorum.
type answer struct {
	epoch, high uint64
	voters      KeySet
	evidence

	inOrder bool     // later answers come from the same file
	rival   spec.Ref // the answer of a later epoch and another quorum that came before it; usually 0
}

// votersDescribed compares the voters of a leader with those of the latest epoch.
func (m *Machine) votersDescribed(a *Action) {
	n, r := m.node(a.Leader), &m.record
	now := answer{epoch: a.Epoch, high: n.described, voters: KeySet{true, slices.Clone(a.Set.Keys)}, inOrder: true}
	now.evidence = m.here(n, sprintf("leads epoch %d with the voters %s", a.Epoch, m.keys(a.Set.Keys)))
	was, other := n.answer, r.newest
	isLate := now.epoch < other.epoch && other.inOrder
	hasOtherEpoch := other.ref != 0 && now.epoch != other.epoch // Election Safety reports two leaders of one epoch
	stillLeadsAlone := isLate && len(a.Set.Keys) == 1           // nobody can depose the only voter
	separate := hasOtherEpoch && (stillLeadsAlone || now.voters.isApartFrom(&other.voters))
	if separate && isLate {
		now.rival = other.ref
	}
	if n.answer = now; now.epoch >= other.epoch {
		r.newest = now
	}
	m.expectReplicas(n, &was)
	if !separate {
		if other.ref != 0 {
			m.check(OneQuorum, spec.Holds)
		}
		return
	}
	b := m.base.NewBreach(OneQuorum, n.id)
	b.Message = sprintf("one cluster has two quorums: node %s %s, and node %s %s", m.base.Name(other.server), other.what, m.base.Name(n.id), now.what)
	b.Help = causesOfSplit
	if now.voters.sharesDirectory(&other.voters) {
		b.Help = causesOfParting
	}
	m.cite(b, other.evidence, now.evidence)
	// One answer of each leader may straddle a change of the voters. It is proof only if they alternate, and the older one still commits.
	takeTurns := was.rival != 0 && now.rival != 0 && was.rival != now.rival
	switch {
	case takeTurns && now.high > was.high:
		m.check(OneQuorum, spec.Fails)
		m.base.AddBreach(b)
		r.split, r.isSplit = nil, true
	case r.split == nil && !r.isSplit:
		b.Doubt("the voters were changed between these answers")
		r.split = b
	}
}

// isApartFrom reports whether two sets have no voter with the same directory, and can each have a majority without the other.
func (s *KeySet) isApartFrom(t *KeySet) bool {
	union := len(s.without(t)) + len(t.Keys)
	share := slices.ContainsFunc(s.Keys, func(k Key) bool { return slices.Contains(t.Keys, k) })
	return !share && len(s.Keys)/2+1+len(t.Keys)/2+1 <= union
}

// sharesDirectory reports whether two sets have a voter with the same directory id, which no formatting repeats.
func (s *KeySet) sharesDirectory(t *KeySet) bool {
	return slices.ContainsFunc(s.Keys, func(k Key) bool { return k.Directory != 0 && slices.Contains(t.Keys, k) })
}

// leadsAlone reports whether n is the leader and the only voter of its quorum.
func (n *node) leadsAlone() bool { return n.stable.Name == Leader && n.voters.areOnly(n.id) }

func (v *Voters) areOnly(id spec.ID) bool { return v.Known && v.Set.Len() == 1 && v.Set.Has(id) }

// staysInOneQuorum checks the transition of a server that is its own quorum.
func (m *Machine) staysInOneQuorum(n *node, from, to *State) {
	if n.voters.Set.Len() > 1 && n.voters.Set.Has(n.id) {
		n.sharedQuorum = m.here(n, "is one of several voters")
	}
	switch {
	case from.Name == Leader && to.Name == Follower && to.Voters.areOnly(n.id) && to.Leader != n.id:
		b := m.twoQuorums(n, sprintf("node %s leads epoch %d as the only voter, and node %s leads epoch %d", m.base.Name(n.id), from.Epoch, m.base.Name(to.Leader), to.Epoch),
			m.here(n, "is the only voter, and hears of another leader"))
		if n.sharedQuorum.ref != 0 { // with the disk that it has now
			b.Help = causesOfParting
		}
	case to.Name != Leader || !n.voters.areOnly(n.id):
	case to.HasStart && to.Start == 0 && n.formerQuorum.ref != 0:
		n.founding = m.here(n, "elects itself with an empty log")
		m.foundsAgain(n)
	case n.empty == nil:
		m.leadsBeside(n, to.Epoch)
	}
}

// foundsAgain reports one of several voters that has come back as its own quorum, once its cluster is known to be the same.
func (m *Machine) foundsAgain(n *node) {
	if n.empty == nil && n.founding.ref != 0 {
		b := m.twoQuorums(n, sprintf("node %s was formatted again, and leads a quorum of its own with an empty log", m.base.Name(n.id)), n.formerQuorum, n.founding)
		b.Help = splitBrain + "The node was formatted as the only voter, which `kafka-storage format --standalone` does. " + copyEachNode
		n.founding = evidence{}
	}
}

// leadsBeside looks for another server that leads alone. Election Safety reports one of the same epoch.
func (m *Machine) leadsBeside(n *node, epoch uint64) {
	for _, o := range m.nodes {
		isPeer := o != nil && o != n && o.empty == nil // a node that has started empty may belong to another cluster
		if isPeer && o.leadsAlone() && o.stable.Epoch != epoch {
			const what = "leads as the only voter"
			b := m.twoQuorums(n, sprintf("nodes %s and %s each lead a quorum of their own", m.base.Name(o.id), m.base.Name(n.id)),
				evidence{o.stableRef, o.id, what}, m.here(n, what))
			b.Doubt("the lines in which one hands over to the other are missing")
			return
		}
	}
}

func (m *Machine) twoQuorums(n *node, text string, lines ...evidence) *spec.Breach {
	m.check(OneQuorum, spec.Fails)
	b := m.breach(OneQuorum, n, spec.FieldRole)
	b.Message, b.Help = "one cluster has two quorums: "+text, causesOfSplit
	m.cite(b, lines...)
	return b
}
