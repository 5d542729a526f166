package survivors

import (
	"fmt"
	"slices"
)

// forcedOf returns the one of two disks that was made a new cluster by force, if the other one is of the cluster before.
// Otherwise it returns nil.
func forcedOf(a, b *Disk) *Disk {
	switch {
	case forcedAfter(a, b) > 0:
		return a
	case forcedAfter(b, a) > 0:
		return b
	}
	return nil
}

// forcedAfter returns an index after which the cluster of d and that of old share no entry, because d was made a new
// cluster by force. It returns 0 if the disks do not show that.
func forcedAfter(d, old *Disk) uint64 {
	if d.Forced > 0 {
		own, _ := d.entry(d.Forced)
		other, found := old.entry(d.Forced)
		// A log that ends before may also be that of a member which has joined since, and is catching up.
		leftOut := old.Last().Index < d.Forced && old.listsVoter(old) && !d.listsVoter(old)
		if found && other != own || leftOut {
			return d.Forced - 1
		}
		return 0
	}
	if !rewroteVoters(d, old) {
		return 0
	}
	// If both snapshots claim the first voters, the recovery is the one that left members out, or else the later one.
	if rewroteVoters(old, d) {
		mine, theirs := len(d.Configs[0].Voters), len(old.Configs[0].Voters)
		if mine > theirs || mine == theirs && d.Snapshot.Index <= old.Snapshot.Index {
			return 0
		}
	}
	return d.Snapshot.Index
}

// rewroteVoters reports whether the snapshot of d claims that its voters have been the same since entry 1, while old
// shows others for some of that time. hashicorp/raft writes such a snapshot when it recovers from peers.json.
func rewroteVoters(d, old *Disk) bool {
	if len(d.Configs) == 0 || d.Configs[0].Index != 1 || d.Snapshot.Index == 0 {
		return false
	}
	claimed := slices.Sorted(slices.Values(d.Configs[0].Voters))
	if len(d.Configs) > 1 && d.Configs[1].Index <= d.Snapshot.Index {
		return false
	}
	return slices.ContainsFunc(old.Configs, func(c Config) bool {
		// An entry that is neither committed nor of the snapshot's term may have been overwritten.
		sameHistory := c.Index <= max(old.Commit, 1) || old.term(c.Index) == d.Snapshot.Term
		return c.Index <= d.Snapshot.Index && sameHistory && !slices.Equal(claimed, slices.Sorted(slices.Values(c.Voters)))
	})
}

// leftBehind reports entries of old that d lacks because it was made a new cluster. No election has ruled them out.
func leftBehind(d, old *Disk) *Conflict {
	fork, same := forcedAfter(d, old), common(d, old)
	if fork == 0 || same > fork || same == old.Last().Index {
		return nil
	}
	return &Conflict{Rule: "I04", Name: "leader-completeness", A: d, B: old, Text: fmt.Sprintf(
		"%s has %s up to %s, which may have been committed, and %s has left its cluster without them",
		old.Name, entries(d.System.Entry), d.System.Show(old.Last()), d.Name)}
}
