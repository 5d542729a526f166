package kraft

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// votersHeld checks that a voters record differs from the previous one by at most one voter.
func (m *Machine) votersHeld(n *node, set KeySet, offset uint64) {
	d := &n.disk
	truth := spec.Unknown
	var added, removed []Key
	if d.voters.Known && set.Known {
		added, removed = set.without(&d.voters), d.voters.without(&set)
		truth = spec.Is(len(added)+len(removed) <= 1)
	}
	if m.check(VotersChangeByOne, truth) {
		b := m.breach(VotersChangeByOne, n, spec.FieldConfig)
		b.Message = sprintf("in %s the voters go from %s to %s at offset %d", m.logOfReplica(n.id), m.keys(d.voters.Keys), m.keys(set.Keys), offset)
		if len(added) == len(removed) && slices.EqualFunc(added, removed, func(a, b Key) bool { return a.ID == b.ID }) {
			b.Message = sprintf("in %s another directory takes the place of voter %s at offset %d", m.logOfReplica(n.id), m.keys(added), offset)
		}
		m.because(b, d.votersRef, n.id, sprintf("lists the voters %s", m.keys(d.voters.Keys)))
		b.Allowed = "one voter more, or one less"
		m.finish(b, sprintf("lists the voters %s", m.keys(set.Keys)))
	}
	d.voters, d.votersRef = KeySet{set.Known, slices.Clone(set.Keys)}, m.base.Ref()
	d.voterIDs = spec.Set{}
	for _, k := range set.Keys {
		d.voterIDs.Add(k.ID)
	}
}

// without returns the voters that are not in t.
func (s *KeySet) without(t *KeySet) (keys []Key) {
	for _, k := range s.Keys {
		if !slices.ContainsFunc(t.Keys, k.same) {
			keys = append(keys, k)
		}
	}
	return keys
}

// same reports whether two keys may name one voter. An unknown directory matches any.
func (k Key) same(t Key) bool {
	return k.ID == t.ID && (k.Directory == t.Directory || k.Directory == 0 || t.Directory == 0)
}

// keys writes the ids of voters.
func (m *Machine) keys(keys []Key) string {
	var names []string
	for _, k := range keys {
		names = append(names, m.base.Name(k.ID))
	}
	return strings.Join(names, ", ")
}
