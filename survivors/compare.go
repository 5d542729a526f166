package survivors

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/states"
)

// A Result is what the disks of a cluster say together.
type Result struct {
	System *System
	Disks  []*Disk // of members, by name

	Backups   []*Disk
	Outsiders []Outsider     // they are in neither Disks nor Backups
	Histories []History      // nil unless the disks show several, of which the operator must choose one
	Data      *states.Result // of the databases of Disks and Backups; never nil

	Voters    []string // the ids of the latest voters; empty if unknown
	Missing   []string // those of them without a disk from which they can be started
	Majority  bool     // the members that can be started can elect a leader
	Assumed   bool     // some disks of voters have no member id, and are assumed to be of different ones
	Committed uint64   // the highest index that any disk shows to be committed

	Best *Disk // its log would win an election; nil if no disk holds anything
	Pick *Disk // the disk for a new cluster; nil if none is fit for that, and if it is not known which is right

	Only      []Only
	Conflicts []Conflict
	Plan      Plan

	fit    []*Disk // those of Disks from which a member can be started
	config Config  // the list of Voters
	stale  []*Disk // a majority that has less than a majority once had, so some of them are old copies
	forced *Disk   // a disk that was made a new cluster by force, if another one is of the cluster before

	unsettled string // why the disks are not of one history, if they cannot even be compared
}

// Certain reports whether it is known that Best holds every committed entry, and will be elected.
func (r *Result) Certain() bool {
	plain := len(r.Conflicts) == 0 && len(r.Data.Differences) == 0 && r.Data.Err == nil
	return r.Plan.Advice == Restart && plain && r.assumptions().Guesses() == nil && r.startsUnchanged()
}

// Compare compares the disks of the members of one cluster, each of another member, and backups of that cluster.
func Compare(disks []*Disk) *Result { return CompareWithProgress(disks, nil) }

// CompareWithProgress is [Compare] for databases that may be large. It calls progress now and then with the bytes that
// it has read of them, until that returns false.
func CompareWithProgress(disks []*Disk, progress func(read, total int64) bool) *Result {
	disks = slices.Clone(disks)
	slices.SortFunc(disks, byName)
	r := &Result{Data: compareData(disks, progress)}
	if len(disks) == 0 {
		return r
	}
	r.System = newest(disks).System
	groups := r.setAsideEarlierBackups(split(disks, r.apart))
	if len(r.Outsiders) > 0 {
		disks = filter(disks, func(d *Disk) bool { return !r.isOutsider(d) })
		r.Data = compareData(disks, progress)
	}
	r.Backups = filter(disks, func(d *Disk) bool { return d.Backup })
	r.Disks = without(disks, r.Backups...)
	if len(groups) > 1 {
		r.Histories, r.unsettled = r.describe(groups), between(groups, r.apart)
		r.Plan = Plan{Advice: Hold}
		return r
	}
	for _, d := range disks {
		r.Committed = max(r.Committed, d.Commit)
	}
	r.fit = filter(r.Disks, func(d *Disk) bool { return r.unfit(d) == "" })
	r.identify()
	r.elect()
	r.findConflicts()
	if sides := split(disks, r.forked); len(sides) > 1 {
		r.Histories = r.describe(sides)
	} else if (len(r.Conflicts) == 0 || r.onlyOldCopies()) && !r.undecided() {
		r.Pick = r.pick()
	}
	r.Plan = r.plan()
	for _, d := range r.Disks {
		r.only(d)
	}
	return r
}

// Unsettled says why the disks are not of one history, if that keeps them from being compared. Otherwise it is empty.
func (r *Result) Unsettled() string { return r.unsettled }

// all returns the disks and the backups.
func (r *Result) all() []*Disk { return slices.Concat(r.Disks, r.Backups) }

// holdsAnything reports whether there is anything to advise on.
func (r *Result) holdsAnything() bool {
	hasHeld := func(d *Disk) bool {
		return d.holdsAnything() || d.Commit+d.Beyond.Index > 0 || len(d.Damage) > 0 || d.Unread != "" || d.LogElsewhere
	}
	return r.Best != nil || slices.ContainsFunc(r.all(), hasHeld)
}

// unfit says why a member must not be started from its disk; empty if it may be.
func (r *Result) unfit(d *Disk) string {
	return cmp.Or(r.unsound(d), r.forgotItsOffice(d), r.wentWrong(d))
}

// forgotItsOffice says how another disk proves that d is an old copy of a leader's disk; empty if none does. A controller
// of Kafka exits when it is told that it leads an epoch which it does not know. A server of hashicorp/raft would win
// that term a second time, with its old log.
func (r *Result) forgotItsOffice(d *Disk) string {
	for _, other := range r.Disks {
		followed := other.Leader != "" && other.Leader == d.Member
		voted := r.System.RepeatsVote && other.Vote != "" && (other.Vote == d.Member || other.Vote == other.Addresses[d.Member])
		if !followed && !voted || d.Term == 0 || d.Term >= other.Term {
			continue
		}
		deed := "has followed it as leader of"
		if voted {
			deed = "has voted for it in"
		}
		return fmt.Sprintf("its disk is an old copy, from %[1]s %[2]s, and %[3]s %[5]s %[1]s %[4]s",
			r.System.Term, prose.Thousands(d.Term), other.Name, prose.Thousands(other.Term), deed)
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
		return "it holds only what a member writes by itself into an empty directory, so it may have been wiped"
	}
	return ""
}

// elect finds the best log and the voters, and whether a majority of them is here.
func (r *Result) elect() {
	r.Best = newest(winners(r.fit))
	r.Majority = r.Best != nil
	r.Assumed = slices.ContainsFunc(r.fit, func(d *Disk) bool { return d.someVoter })
	witness := cmp.Or(r.Best, newest(filter(r.Disks, func(d *Disk) bool { return len(d.Configs) > 0 })))
	r.Best = cmp.Or(r.Best, newest(r.fit), newest(filter(r.Disks, func(d *Disk) bool { return d.Last().Index > 0 })))
	if witness == nil {
		return
	}
	r.config = witness.Configs[len(witness.Configs)-1]
	r.Voters = r.config.Voters
	if len(r.voting()) >= len(r.Voters) || len(r.nameless()) > 0 {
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

// committedOn is the index up to which the log of d is known to be committed. Another disk can vouch for the entries
// that it shares with d: if they agree up to 9 and it has committed 7, the first 7 entries of d are committed.
func (r *Result) committedOn(d *Disk) (known uint64) {
	for _, other := range r.Disks {
		known = max(known, min(common(d, other), other.Commit))
	}
	return known
}
