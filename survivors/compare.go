package survivors

import (
	"cmp"
	"fmt"
	"slices"
)

// A Result is what the disks of a cluster say together.
type Result struct {
	System *System
	Disks  []*Disk // by name

	Voters    []string // the ids of the latest voters; empty if unknown
	Missing   []string // those of them without a disk from which they can be started
	Majority  bool     // the members that can be started can elect a leader
	Assumed   bool     // some disks have no member id, and are assumed to be voters
	Committed uint64   // the highest index that any disk shows to be committed

	Best *Disk // its log would win an election; nil if no disk holds anything
	Pick *Disk // the disk for a new cluster; nil if none is fit for that, and if disks contradict each other

	Only      []Only
	Conflicts []Conflict
	Plan      Plan

	fit    []*Disk // those of Disks from which a member can be started
	config Config  // the list of Voters
	stale  []*Disk // a majority that has less than a majority once had, so some of them are old copies
	forced *Disk   // a disk that was made a new cluster by force, if another one is of the cluster before
}

// Certain reports whether it is known that Best holds every committed entry, and will be elected.
func (r *Result) Certain() bool {
	return r.Majority && !r.Assumed && len(r.Conflicts) == 0 && !canOutvote(r.Plan.First, r.Best)
}

// Compare compares the disks of the members of one cluster, each of another member.
func Compare(disks []*Disk) *Result {
	r := &Result{Disks: slices.Clone(disks)}
	slices.SortFunc(r.Disks, func(a, b *Disk) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Path, b.Path)) })
	if len(r.Disks) == 0 {
		return r
	}
	r.System = newest(r.Disks).System
	for _, d := range r.Disks {
		r.Committed = max(r.Committed, d.Commit)
	}
	r.fit = filter(r.Disks, func(d *Disk) bool { return r.unfit(d) == "" })
	r.elect()
	r.findConflicts()
	if len(r.Conflicts) == 0 {
		r.Pick = r.pick()
	}
	r.Plan = r.plan()
	for _, d := range r.Disks {
		r.only(d)
	}
	return r
}

// unfit says why a member must not be started from its disk; empty if it may be.
func (r *Result) unfit(d *Disk) string { return cmp.Or(r.unsound(d), r.forgotItsOffice(d)) }

// forgotItsOffice says how another disk proves that d is an old copy of a leader's disk; empty if none does. A controller
// of Kafka exits when it is told that it leads an epoch which it does not know.
func (r *Result) forgotItsOffice(d *Disk) string {
	for _, other := range r.Disks {
		followed := other.Leader != "" && other.Leader == d.Member
		if followed && d.Term > 0 && d.Term < other.Term {
			return fmt.Sprintf("its disk is an old copy, from %[1]s %[2]s, and %[3]s has followed it as leader of %[1]s %[4]s",
				r.System.Term, thousands(d.Term), other.Name, thousands(other.Term))
		}
	}
	return ""
}

// unsound says why a disk is damaged, incomplete or wiped; empty if it is none of these.
func (r *Result) unsound(d *Disk) string {
	if why := d.unfit(); why != "" {
		return why
	}
	clusterHasRun := slices.ContainsFunc(r.Disks, func(o *Disk) bool { return !o.Blank && o.Last().Index > 0 })
	if d.Blank && clusterHasRun {
		return "it holds only what a member writes by itself into an empty folder, so it may have been wiped"
	}
	return ""
}

// elect finds the best log and the voters, and whether a majority of them is here.
func (r *Result) elect() {
	r.Best = newest(winners(r.fit))
	r.Majority = r.Best != nil
	r.Assumed = slices.ContainsFunc(r.fit, func(d *Disk) bool { return d.Member == "" })
	witness := cmp.Or(r.Best, newest(filter(r.Disks, func(d *Disk) bool { return len(d.Configs) > 0 })))
	r.Best = cmp.Or(r.Best, newest(r.fit), newest(filter(r.Disks, func(d *Disk) bool { return d.Last().Index > 0 })))
	if witness == nil {
		return
	}
	r.config = witness.Configs[len(witness.Configs)-1]
	r.Voters = r.config.Voters
	if len(r.voting()) >= len(r.Voters) || r.Assumed {
		return
	}
	for _, id := range r.Voters {
		if !slices.ContainsFunc(r.voting(), func(d *Disk) bool { return d.Member == id }) {
			r.Missing = append(r.Missing, id)
		}
	}
}

// voting returns the disks from which voters can be started.
func (r *Result) voting() []*Disk { return filter(r.fit, r.config.votes) }

// pick returns the disk of which a new cluster keeps most, or nil if none can become one. Committed entries count first.
func (r *Result) pick() *Disk {
	return r.keepsMost(filter(r.fit, (*Disk).canBeForced))
}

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

// committedOn is the index up to which the log of d is known to be committed. Another disk can vouch for the entries
// that it shares with d: if they agree up to 9 and it has committed 7, the first 7 entries of d are committed.
func (r *Result) committedOn(d *Disk) (known uint64) {
	for _, other := range r.Disks {
		known = max(known, min(common(d, other), other.Commit))
	}
	return known
}
