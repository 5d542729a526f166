package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file detects a cluster that was built again under new names; see mixture.go. It shows no restart. Its servers begin empty
// and exchange messages only with each other, so they are a separate component in the graph of messages.

// circle is what the lines of one server say about the cluster that it belongs to.
type circle struct {
	beganEmpty bool     // it started without a log, before its first message
	talksTo    spec.Set // the other ends of its messages. The only server of a cluster talks to itself
}

func (c *circle) noteTalk(peer spec.ID) {
	if peer != spec.Nil {
		c.talksTo.Add(peer)
	}
}

// hasSeparateCluster reports whether some server has begun empty, and no chain of messages links it to another server that
// has messages.
func (l *lines) hasSeparateCluster() bool {
	var talking []spec.ID
	for id, w := range l.writers {
		if w.circle.talksTo.Len() > 0 {
			talking = append(talking, spec.ID(id))
		}
	}
	return slices.ContainsFunc(talking, func(id spec.ID) bool {
		// Both counts the servers that are in both sets.
		return l.writers[id].circle.beganEmpty && l.linkedTo(id, talking).Both(spec.SetOf(talking...)) < len(talking)
	})
}

// linkedTo returns the servers that a chain of messages links to one, in either direction.
func (l *lines) linkedTo(server spec.ID, talking []spec.ID) spec.Set {
	linked := spec.SetOf(server)
	for grown := true; grown; {
		before := linked
		for _, id := range talking {
			if peers := l.writers[id].circle.talksTo; linked.Has(id) || linked.Both(peers) > 0 {
				linked.Add(id)
				for _, peer := range peers.Members() {
					linked.Add(peer)
				}
			}
		}
		grown = linked != before
	}
	return linked
}
