package survivors

import (
	"cmp"
	"slices"
)

// Without a majority, a new cluster is made from one disk. Its member need not be fit to vote, since nobody relies on
// what it has promised. So all that a disk holds counts: its log, what is sound of it, and its database.

// planNewCluster chooses the source that keeps most. Of equal ones it prefers that with the simplest steps.
func (r *Result) planNewCluster() Plan {
	if source := r.stateAhead(r.kept(r.Pick)); source != nil {
		return Plan{Advice: Restore, From: source}
	}
	if damaged := r.damagedAhead(); damaged != nil {
		return Plan{Advice: Try, From: damaged}
	}
	switch {
	case r.Pick == nil:
		return Plan{Advice: Hold}
	case len(r.System.New) == 0:
		return Plan{Advice: Keep, From: r.Pick}
	}
	return Plan{Advice: NewCluster, From: r.Pick}
}

// pick returns the disk of which a new cluster keeps most, or nil if none can become one. Committed entries count first.
func (r *Result) pick() *Disk {
	// An old copy is unfit to vote, but all of it is sound.
	sound := filter(r.Disks, func(d *Disk) bool { return r.unsound(d) == "" && r.wentWrong(d) == "" })
	whole := r.keepsMost(filter(sound, (*Disk).canBeForced))
	var salvaged []*Disk
	for _, d := range without(r.Disks, sound...) {
		// A database that has gone wrong does not spoil the log beside it.
		if rest := d.salvaged(); rest != nil && rest.canBeForced() && (r.wentWrong(d) == "" || !d.Salvage.DropsLog) {
			salvaged = append(salvaged, rest)
		}
	}
	best := r.keepsMost(salvaged)
	if whole == nil || best != nil && r.keepsMore(best, whole) {
		return best
	}
	return whole
}

// salvaged returns d as it is after [Salvage.Step], or nil if nothing is left then.
func (d *Disk) salvaged() *Disk {
	if d.Salvage == nil {
		return nil
	}
	rest := *d
	rest.whole, rest.Commit = d, cmp.Or(d.Salvage.Commit, d.Commit)
	if d.Salvage.DropsLog {
		rest.Log = nil
		rest.Configs = slices.DeleteFunc(slices.Clone(d.Configs), func(c Config) bool { return c.Index > d.Snapshot.Index })
	}
	return &rest
}

// is reports whether d is a disk, or what can be salvaged of it.
func (d *Disk) is(disk *Disk) bool { return d != nil && (d == disk || d.whole == disk) }

// keepsMost returns the first of the disks of which a new cluster keeps most, or nil if there is no disk.
func (r *Result) keepsMost(candidates []*Disk) *Disk {
	if len(candidates) == 0 {
		return nil
	}
	outsider := func(d *Disk) int {
		if r.config.votes(d) {
			return 0
		}
		return 1
	}
	return slices.MinFunc(candidates, func(a, b *Disk) int {
		return cmp.Or(cmp.Compare(r.settled(b), r.settled(a)), newestFirst(a, b), cmp.Compare(outsider(a), outsider(b)))
	})
}

// keepsMore reports whether a new cluster from a keeps more than one from b.
func (r *Result) keepsMore(a, b *Disk) bool {
	if x, y := r.settled(a), r.settled(b); x != y || r.System.CommittedOnly {
		return x > y
	}
	return a.Last().after(b.Last())
}

// canBeForced reports whether a new cluster can be made from d. etcd does that by removing all other members, which leaves
// no voter if d is a learner or was removed itself.
func (d *Disk) canBeForced() bool {
	configs := d.electorate()
	return len(d.System.Restore) == 0 || len(configs) == 0 || configs[0].votes(d)
}

// settled is the highest index, known to be committed, that a new cluster made from d would keep.
func (r *Result) settled(d *Disk) uint64 {
	if r.System.CommittedOnly {
		return min(d.Commit, d.Last().Index)
	}
	return r.committedOn(d)
}

// kept is the highest index that a new cluster made from d would keep, committed or not. d may be nil.
func (r *Result) kept(d *Disk) uint64 {
	switch {
	case d == nil:
		return 0
	case r.System.CommittedOnly:
		return r.settled(d)
	}
	return d.Last().Index
}

// stateAhead returns the disk or backup with the newest state that can be restored, if that is beyond an index.
func (r *Result) stateAhead(index uint64) (best *Disk) {
	for _, d := range r.all() {
		restorable := len(d.restoreSteps()) > 0 && r.wentWrong(d) == ""
		if restorable && d.Applied > index {
			best, index = d, d.Applied
		}
	}
	return best
}

func (d *Disk) restoreSteps() []string {
	if d.Backup {
		return d.System.RestoreBackup
	}
	return d.System.Restore
}

// damagedAhead returns a damaged disk that may start, and would then keep more than any sound one, or nil.
func (r *Result) damagedAhead() *Disk {
	damaged := r.keepsMost(filter(r.Disks, func(d *Disk) bool { return d.MayStart && d.canBeForced() && r.wentWrong(d) == "" }))
	if damaged == nil || r.Pick == nil || r.keepsMore(damaged, r.Pick) {
		return damaged
	}
	return nil
}

// NewClusterFrom returns the disk or backup of which the advice makes a new cluster, if need be. It may be nil.
func (r *Result) NewClusterFrom() *Disk {
	switch r.Plan.Advice {
	case Hold:
		return nil
	case Restore:
		return r.Plan.From
	}
	return r.Pick
}
