package kraft

import (
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// This file gives the command replay the values that it prints.

func init() { hidden.ReplicaOf = (*Machine).valuesOf }

// valuesOf returns what is known of a server, and of the topic of its action. It changes nothing.
func (m *Machine) valuesOf(id spec.ID, a *Action) (v hidden.Replica[State, spec.Set]) {
	if a.Record != nil && m.record.topics[a.Record.Topic] != nil {
		v.Topic = m.record.topics[a.Record.Topic].name
	}
	if int(id) >= len(m.nodes) || m.nodes[id] == nil {
		return v
	}
	n := m.nodes[id]
	v.State = n.state
	v.State.Vote, v.State.HasVote = n.state.vote(id)
	v.State.Leader, v.State.HasLeader = n.state.leader(id)
	v.LastEpoch, v.LastBatch, v.Voters = n.disk.epoch, n.disk.base, n.disk.voterIDs
	v.IsDisputed = n.disk.contradicted || n.disk.ledTwice == n.disk.epoch
	return v
}
