package survivors

import (
	"cmp"
	"slices"
	"strings"
)

// Steps says how to carry out the plan. The first step is always to copy the disks.
func (r *Result) Steps() []string {
	if !r.holdsAnything() {
		return nil
	}
	steps := []string{"Copy the data directories of all members to a safe place."}
	steps = slices.Concat(steps, r.leftoverSteps(), r.idSteps())
	const stopOthers = "Make sure that no other member runs, and that none is started with its old data directory."
	switch from := r.Plan.From; r.Plan.Advice {
	case Restart:
		return append(steps, r.restartSteps()...)
	case NewCluster:
		return append(append(steps, stopOthers), from.fill(from.forceSteps(from.System.New))...)
	case Restore:
		return append(append(steps, stopOthers), from.fill(from.restoreSteps())...)
	case Try:
		return append(append(steps, stopOthers), r.trySteps()...)
	case Keep:
		return append(steps, from.fill(r.System.NoNew)...)
	}
	steps = append(steps, "Start no member and empty no disk yet.")
	switch {
	case r.unsettled != nil:
		return append(steps, "Find out which of these clusters your clients wrote to last. Compare only its disks, and start only those.")
	case len(r.Conflicts) > 0:
		return append(steps, "Find out which of these members clients have written to, and which disks were restored or copied. "+
			"Compare only the disks that belong together, and start only those.")
	case r.undecided():
		return append(steps, "Find out from your clients which side has the keys right. Compare only the disks of that side.")
	}
	return append(steps, "Look for the disk of another member. If there is none, restore your latest backup.")
}

func (r *Result) restartSteps() (steps []string) {
	unchanged := "Change neither data directories nor configuration."
	if !r.startsUnchanged() {
		unchanged = "Change nothing else."
	}
	first := list(names(r.Plan.First))
	if len(r.Plan.Then) == 0 {
		steps = append(steps, "Start "+first+". "+unchanged)
	} else {
		steps = append(steps, "Start only "+first+". "+unchanged,
			"Wait until the cluster accepts a write. Only then start "+list(names(r.Plan.Then))+".")
	}
	if len(r.Missing) > 0 {
		for _, step := range r.Best.fill(r.System.Restart) {
			steps = append(steps, strings.ReplaceAll(step, " THEIR-IDS", r.missingIDs()))
		}
	}
	return steps
}

// missingIDs gives the ids that remove the voters which are left out, unless their names already do. A wiped member no
// longer knows its id. Each sentence begins with a space.
func (r *Result) missingIDs() (text string) {
	for i, name := range r.Names(r.Missing...) {
		id := r.Missing[i]
		if name != r.System.Member+id {
			text += " The id of " + name + " is " + id + "."
		}
		if directory := r.config.Directories[id]; directory != "" {
			text += " The old directory id of " + name + " is " + directory + "."
		}
	}
	return text
}

// forceSteps puts the step that salvages a disk before some others.
func (d *Disk) forceSteps(steps []string) []string {
	if d.whole == nil || d.Salvage.Step == "" {
		return steps
	}
	return slices.Concat([]string{d.Salvage.Step}, steps)
}

// trySteps puts off the last step of a new cluster, which empties the other disks, until a member has started.
func (r *Result) trySteps() []string {
	last := len(r.System.New) - 1
	force, refill := r.System.New[:last], r.System.New[last]
	damaged := r.Plan.From
	steps := damaged.fill(force)
	outcome := "If " + damaged.Name + " accepts a write, go to the last step. Otherwise stop it, and "
	switch {
	case r.Pick == nil:
		return append(steps, outcome+"restore your latest backup in place of that step.", refill)
	case r.Pick.is(damaged):
		steps = append(steps, outcome+"put the copy of its data directory back.")
	default:
		steps = append(steps, outcome+"leave it stopped.")
	}
	return append(append(steps, r.Pick.fill(r.Pick.forceSteps(force))...), refill)
}

// fill puts what is known of d into some steps. What is not known stays in capitals.
func (d *Disk) fill(steps []string) (filled []string) {
	database := cmp.Or(d.DataPath, d.Path)
	if d.Archive != "" {
		database = strings.TrimLeft(strings.TrimPrefix(database, d.Archive), `/\`)
	}
	words := strings.NewReplacer(
		"OWN-NAME", cmp.Or(d.Names[d.Member], "ITS-NAME"),
		"NAME", d.Name,
		"MEMBER", cmp.Or(d.Member, "ITS-ID"),
		"ADDRESS", cmp.Or(d.Addresses[d.Member], "ITS-HOST:PORT"),
		"PEER-URL", cmp.Or(d.Addresses[d.Member], "ITS-PEER-URL"),
		"CLUSTER", cmp.Or(d.Cluster, "THE-CLUSTER-ID"),
		"DATABASE", shellWord(database),
	)
	for _, step := range steps {
		if d.Archive != "" && strings.Contains(step, "DATABASE") {
			filled = append(filled, "Unpack "+d.Archive+" into an empty folder. The path in the next step begins in that folder.")
		}
		filled = append(filled, words.Replace(step))
	}
	return filled
}

// shellWord quotes a path for a shell, if it needs that.
func shellWord(path string) string {
	if !strings.ContainsAny(path, " \t\n'\"$&;|<>()*?[]#~`!{}") {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
