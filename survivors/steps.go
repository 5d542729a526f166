package survivors

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// Steps says how to carry out the plan. The first step is always to copy the disks, and the conditions come next. A command
// stands between backquotes, and is quoted for a shell.
func (r *Result) Steps() []string {
	if !r.holdsAnything() {
		return nil
	}
	steps := []string{advice.CopyDisks}
	for _, d := range r.toMend() {
		steps = append(steps, d.fill([]string{d.Mend}, nil)...)
	}
	if conditions := r.Conditions(); len(conditions) > 0 {
		steps = append(steps, "Go on only if "+advice.Prose(allOf(conditions))+".")
	}
	steps = slices.Concat(steps, r.sideSteps(), r.leftoverSteps(), r.idSteps())
	switch from := r.Plan.From; r.Plan.Advice {
	case Restart:
		if r.hasBrokers() {
			return append(steps, census.AroundQuorum(r.restartSteps())...)
		}
		return append(steps, r.restartSteps()...)
	case NewCluster:
		return append(append(steps, advice.StopOthers), from.fill(from.forceSteps(from.System.New), r.othersThan(from))...)
	case Restore:
		return append(append(steps, advice.StopOthers), from.fill(from.restoreSteps(), r.othersThan(from))...)
	case Try:
		return r.addTrySteps(append(steps, advice.StopOthers))
	case Keep:
		return append(steps, from.fill(r.System.NoNew, nil)...)
	}
	return slices.Concat(steps, []string{"Start no member and empty no disk yet."}, r.holdSteps())
}

// hasBrokers reports whether the members only manage partitions. The plan is then about their metadata alone.
func (r *Result) hasBrokers() bool { return advice.System{Program: r.System.Name}.HasPartitions() }

// holdSteps says how to get to an answer with a plan.
func (r *Result) holdSteps() []string {
	switch q := r.openQuestion(); {
	case r.Histories != nil:
		return r.choiceSteps()
	case q != nil:
		return q.steps
	case len(r.Conflicts) > 0:
		return []string{"Find out which of these members clients have written to, and which disks were restored or copied. " +
			"Compare only the disks that belong together, and start only those."}
	case r.undecided():
		return []string{"Find out from your clients which side has the keys right. Compare only the disks of that side."}
	case len(r.Backups) > 0:
		return []string{"Look for the disk of another member, or for an earlier backup."}
	}
	return []string{"Look for the disk of another member, or for your latest backup."}
}

func (r *Result) restartSteps() (steps []string) {
	unchanged := " Change neither data directories nor configuration."
	if !r.startsUnchanged() || r.hasBrokers() {
		unchanged = " Change nothing else."
	}
	start := func(step string, disks []*Disk) string {
		if r.System.StartsSealed {
			step += " " + advice.Unseal
		}
		return advice.Fill(advice.Values{Member: advice.Member{Name: prose.List(names(disks))}}, step)[0]
	}
	later := advice.StartLater
	if r.hasBrokers() { // without them, no client can write
		later = "Wait until the quorum has a leader. Only then start NAME."
	}
	if len(r.Plan.Then) == 0 {
		steps = append(steps, start(advice.StartAll, r.Plan.First)+unchanged)
	} else {
		steps = append(steps, start(advice.StartFirst, r.Plan.First)+unchanged, start(later, r.Plan.Then))
	}
	// A disk that was not read may be sound, and may be that of any voter that is missing.
	if len(r.Missing) == 0 || len(r.unread()) > 0 {
		return steps
	}
	values := advice.Values{Cluster: r.Best.Cluster, Others: r.members(r.Missing), TheirIDs: r.missingIDs()}
	return append(steps, advice.Fill(values, r.System.Restart...)...)
}

// missingIDs gives the ids that remove the voters which are left out, unless their names already do. A wiped member no
// longer knows its id.
func (r *Result) missingIDs() string {
	var s sentences
	for i, name := range r.Names(r.Missing...) {
		id := r.Missing[i]
		if name != r.System.Member+id {
			s.say("The id of %s is %s.", name, id)
		}
		if directory := r.config.Directories[id]; directory != "" {
			s.say("The old directory id of %s is %s.", name, directory)
		}
	}
	return strings.Join(s, " ")
}

// anyOther stands for the members that join a new cluster, if it is not known which those are.
var anyOther = []advice.Member{{Name: "each other member in turn"}}

// othersThan returns the voters that are to join the new cluster of d.
func (r *Result) othersThan(d *Disk) []advice.Member {
	if d.Member == "" || len(r.Voters) == 0 {
		return anyOther
	}
	return r.members(slices.DeleteFunc(slices.Clone(r.Voters), func(id string) bool { return id == d.Member }))
}

// members returns what the disks know of some members, by name.
func (r *Result) members(ids []string) (all []advice.Member) {
	for i, name := range r.Names(ids...) {
		m := advice.Member{Name: name, ID: ids[i]}
		for _, d := range r.witnesses() {
			m.OwnName, m.Address = cmp.Or(m.OwnName, d.Names[m.ID]), cmp.Or(m.Address, d.Addresses[m.ID])
		}
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b advice.Member) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

func (d *Disk) member() advice.Member {
	return advice.Member{Name: d.Name, ID: d.Member, OwnName: d.Names[d.Member], Address: d.Addresses[d.Member]}
}

// forceSteps puts the step that salvages a disk before some others.
func (d *Disk) forceSteps(steps []string) []string {
	if d.whole == nil || d.Salvage.Step == "" {
		return steps
	}
	return slices.Concat([]string{d.Salvage.Step}, steps)
}

// addTrySteps puts off the last steps of a new cluster, which empty the other disks, until a member has started.
func (r *Result) addTrySteps(steps []string) []string {
	damaged := r.Plan.From
	force, refill := forceAndRefill(damaged.System.New)
	steps = append(steps, damaged.fill(force, nil)...)
	var otherwise string
	var second []string
	switch {
	case r.Pick == nil:
		otherwise = "go no further: look for your latest backup."
	case r.Pick.is(damaged):
		otherwise = "put the copy of its data directory back."
	default:
		otherwise = "leave it stopped."
	}
	if r.Pick != nil {
		force, _ = forceAndRefill(r.Pick.System.New)
		second = r.Pick.fill(r.Pick.forceSteps(force), nil)
	}
	outcome := fmt.Sprintf("If %s accepts a write, go to step %d. Otherwise stop it, and %s", advice.Prose(damaged.Name), len(steps)+len(second)+2, otherwise)
	return slices.Concat(steps, []string{outcome}, second, damaged.fill(refill, anyOther))
}

// forceAndRefill divides the steps of a new cluster where the others begin to join it.
func forceAndRefill(steps []string) (force, refill []string) {
	at := slices.IndexFunc(steps, advice.AboutOthers)
	if at < 0 {
		at = max(len(steps)-1, 0)
	}
	return steps[:at], steps[at:]
}

// fill puts what is known of d into some steps.
func (d *Disk) fill(steps []string, others []advice.Member) (filled []string) {
	v := advice.Values{Member: d.member(), Cluster: d.Cluster, Database: cmp.Or(d.DataPath, d.Path), Others: others}
	if d.Archive != "" && slices.ContainsFunc(steps, func(step string) bool { return strings.Contains(step, "DATABASE") }) {
		v.Database = strings.TrimLeft(strings.TrimPrefix(v.Database, d.Archive), `/\`)
		filled = append(filled, "Unpack "+advice.Prose(d.Archive)+" into an empty directory. The path of the database below begins in that directory.")
	}
	return append(filled, advice.Fill(v, steps...)...)
}
