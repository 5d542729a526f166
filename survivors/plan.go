package survivors

import (
	"cmp"
	"slices"
	"strings"
)

// Advice is the kind of a [Plan].
type Advice string

// The kinds of advice. Only NewCluster, Restore and Try empty a disk that its member could be started from.
const (
	Restart    Advice = "restart"     // start the members as they are
	NewCluster Advice = "new-cluster" // make a new cluster from one disk by force
	Restore    Advice = "restore"     // make a new cluster from the database of a learner
	Keep       Advice = "keep"        // keep one disk: the system has no way to go on from it
	Hold       Advice = "hold"        // start nothing and empty nothing: the disks do not show a safe way
	Try        Advice = "try"         // try a new cluster from a damaged disk that has most; if that fails, make it from [Result.Pick]
)

// A Plan is what to do with the disks.
type Plan struct {
	Advice Advice
	From   *Disk   // the one disk to go on from; nil for Restart and Hold
	First  []*Disk // for Restart: the members to start, in any order
	Then   []*Disk // and those that must wait until First have a leader
}

func (r *Result) plan() Plan {
	switch {
	case len(r.Conflicts) > 0:
		return r.planAroundOldCopies()
	case r.Majority:
		return r.planRestart()
	}
	if learner := r.learnerAhead(); learner != nil {
		return Plan{Advice: Restore, From: learner}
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

// planRestart starts the voters so that the best log wins. If all disks are current, any winner would do. But old copies
// from the term of the last leader look like followers that are behind, and must not outvote it.
func (r *Result) planRestart() Plan {
	voters := filter(r.fit, func(d *Disk) bool {
		return slices.ContainsFunc(r.Best.electorate(), func(c Config) bool { return c.votes(d) })
	})
	if canOutvote(voters, r.Best) {
		for _, first := range majorities(r.Best, voters) {
			if !canOutvote(first, r.Best) {
				return Plan{Advice: Restart, First: first, Then: without(voters, first...)}
			}
		}
	}
	return Plan{Advice: Restart, First: voters} // any order will do, or none helps because their lists of voters differ
}

// planAroundOldCopies restarts the members if the only trouble is that some are old copies, and the best log goes on
// from each of them.
func (r *Result) planAroundOldCopies() Plan {
	hasMore := func(d *Disk) bool { return !r.Best.hasCommitted(d) || d.Last().after(r.Best.Last()) }
	if len(r.stale) == 0 || r.forced != nil || slices.ContainsFunc(r.Disks, hasMore) {
		return Plan{Advice: Hold}
	}
	// Old copies of members that have been removed since would be a cluster of their own.
	if slices.ContainsFunc(r.stale, func(d *Disk) bool { return !r.config.votes(d) }) {
		return Plan{Advice: Hold}
	}
	plan := r.planRestart()
	if !wins(r.Best, plan.First) || canOutvote(plan.First, r.Best) {
		return Plan{Advice: Hold}
	}
	return plan
}

// learnerAhead returns the learner whose database has more than a new cluster from any voter would keep, or nil.
func (r *Result) learnerAhead() (best *Disk) {
	var kept uint64
	if r.Pick != nil {
		kept = r.settled(r.Pick)
	}
	for _, d := range r.fit {
		if !d.canBeForced() && d.Applied > kept {
			best = d
			kept = d.Applied
		}
	}
	return best
}

// damagedAhead returns a damaged disk that may start, and would then keep more than any sound one, or nil.
func (r *Result) damagedAhead() *Disk {
	damaged := r.keepsMost(filter(r.Disks, func(d *Disk) bool { return d.MayStart && d.canBeForced() }))
	if damaged == nil || r.Pick == nil {
		return damaged
	}
	if r.keepsMost([]*Disk{r.Pick, damaged}) == r.Pick || damaged.Last() == r.Pick.Last() {
		return nil
	}
	return damaged
}

// Steps says how to carry out the plan. The first step is always to copy the disks.
func (r *Result) Steps() []string {
	if r.Best == nil {
		return nil
	}
	steps := []string{"Copy the data directories of all members to a safe place."}
	const stopOthers = "Make sure that no other member runs, and that none is started with its old data directory."
	switch r.Plan.Advice {
	case Restart:
		return append(steps, r.restartSteps()...)
	case NewCluster:
		return append(append(steps, stopOthers), r.Plan.From.fill(r.System.New)...)
	case Restore:
		return append(append(steps, stopOthers), r.Plan.From.fill(r.System.Restore)...)
	case Try:
		return append(append(steps, stopOthers), r.trySteps()...)
	case Keep:
		return append(steps, r.Plan.From.fill(r.System.NoNew)...)
	}
	steps = append(steps, "Start no member and empty no disk yet.")
	if len(r.Conflicts) > 0 {
		return append(steps, "Find out which of these members clients have written to, and which disks were restored or copied. "+
			"Compare only the disks that belong together, and start only those.")
	}
	return append(steps, "Look for the disk of another member. If there is none, restore your latest backup.")
}

func (r *Result) restartSteps() (steps []string) {
	const unchanged = "Change neither data directories nor configuration."
	first := list(names(r.Plan.First))
	if len(r.Plan.Then) == 0 {
		steps = append(steps, "Start "+first+". "+unchanged)
	} else {
		steps = append(steps, "Start only "+first+". "+unchanged,
			"Wait until the cluster accepts a write. Only then start "+list(names(r.Plan.Then))+".")
	}
	if len(r.Missing) > 0 {
		steps = append(steps, r.System.Restart...)
	}
	return steps
}

// trySteps puts off the last step of a new cluster, which empties the other disks, until a member has started.
func (r *Result) trySteps() []string {
	last := len(r.System.New) - 1
	force, refill := r.System.New[:last], r.System.New[last]
	damaged := r.Plan.From
	steps := damaged.fill(force)
	outcome := "If " + damaged.Name + " accepts a write, go to the last step. Otherwise stop it, and "
	if r.Pick == nil {
		return append(steps, outcome+"restore your latest backup in place of that step.", refill)
	}
	steps = append(steps, outcome+"leave it stopped.")
	return append(append(steps, r.Pick.fill(force)...), refill)
}

// fill puts the name, the id and the address of d into some steps.
func (d *Disk) fill(steps []string) (filled []string) {
	words := strings.NewReplacer("NAME", d.Name, "MEMBER", cmp.Or(d.Member, "ITS-ID"), "ADDRESS", cmp.Or(d.Addresses[d.Member], "ITS-HOST:PORT"))
	for _, step := range steps {
		filled = append(filled, words.Replace(step))
	}
	return filled
}
