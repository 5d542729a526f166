package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// A trace of calls records the RPCs between the servers, and none of their state. It may also have "applied" lines, in which a replica
// shows an entry that it has applied, or a hash of its state. This file passes those to the invariants that compare replicas.

// rulesOfReplicas judge what the servers of a trace of calls have applied.
var rulesOfReplicas = []*spec.Rule{&invariants.StateMachineSafety.Rule, &invariants.StateEqual.Rule}

// comparison says whether two replicas have shown the same index.
type comparison struct {
	shown    spec.Contents // who has shown each index first
	compared bool
}

func (c *comparison) add(a *spec.Action) {
	if !c.compared {
		_, first, _ := c.shown.Put(spec.Tip{Index: a.Index}, 0, a.Ref, a.Server)
		c.compared = first != spec.Nil && first != a.Server
	}
}

// checkApplied gives the invariants what a server has applied. The machine's guards do not see it, since such lines may skip
// and repeat indexes.
func (t *trial) checkApplied(a *spec.Action, text []byte) {
	book := cmp.Or(t.replicas, &t.first)
	book.Step(&spec.Action{Kind: spec.Observe, Group: a.Group, Server: a.Server, Ref: a.Ref}) // an empty step, to which the facts belong
	for _, e := range a.Entries {
		book.AddFact(&spec.Fact{Kind: spec.Applied, Server: a.Server, Index: a.Index, Hash: e.Hash, Known: true})
		t.appliedEntries.add(a)
	}
	if a.HasHash {
		book.AddFact(&spec.Fact{Kind: spec.StateShown, Server: a.Server, Index: a.Index, Hash: a.Hash})
		t.appliedStates.add(a)
	}
	book.observe()
	for _, b := range book.Breaches {
		b.Step, b.Before = fmt.Sprintf("Apply(%s, index %d)", t.group.NameOf(a.Server), a.Index), ""
		b.Line = slices.Clone(text)
		t.messageCheck.Add(b)
	}
}

// coverReplicas says whether the replicas of a trace of calls were compared.
func (t *trial) coverReplicas(s *Summary) {
	switch {
	case t.appliedStates.compared:
		s.Cover(Aspect{Topic: TopicData, Checked: true, Text: "the states of the replicas"})
	case t.appliedEntries.compared:
		s.Cover(Aspect{Topic: TopicData, Checked: true, Text: "the entries that the replicas applied"})
	default:
		s.Cover(Aspect{Topic: TopicData, Text: "the replicas were not compared", Needs: `their "applied" lines`})
	}
}
