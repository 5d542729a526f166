package survivors

import (
	"fmt"
	"slices"
)

// Headline says in one line what to do, and on which condition that loses nothing.
func (r *Result) Headline() string {
	switch {
	case r.unsettled != nil:
		return "These disks do not show one history: " + r.Unsettled() + ". Which cluster did your clients write to last?"
	case !r.holdsAnything():
		return "These disks hold no log entries."
	case len(r.Conflicts) > 0:
		return r.contradiction()
	case r.undecided():
		return r.dataHeadline() + " The disks do not show which side is right."
	case len(r.Data.Differences) > 0:
		return r.dataHeadline() + " " + r.advice() + r.whichCluster()
	}
	return r.advice() + r.whichCluster()
}

// whichCluster names the fact on which the advice rests, if a disk has been set aside. A backup counts only if it
// has something of its own, and a new cluster is made without it.
func (r *Result) whichCluster() string {
	for _, o := range r.Outsiders {
		matters := !o.Disk.Backup || !o.contained && r.Plan.Advice != Restart
		if matters && r.Plan.Advice != Hold {
			return fmt.Sprintf(" That is right only if your clients did not write to the cluster of %s last: %s.", o.Disk.Name, o.Why)
		}
	}
	return ""
}

func (r *Result) advice() string {
	switch from := r.Plan.From; r.Plan.Advice {
	case Restart:
		return r.restart()
	case Keep:
		return fmt.Sprintf("Keep the disk of %s: its log is the most complete one.", from.Name)
	case Restore:
		if from.Backup {
			return fmt.Sprintf("Restore the backup %s%s.", from.Name, r.unless())
		}
		return fmt.Sprintf("Restore the database of %s%s.", from.Name, r.unless())
	case Try:
		return r.attempt()
	case NewCluster:
		return fmt.Sprintf("Make the new cluster from %s%s.", from.source(), r.unless())
	}
	return "No cluster can be started from these disks. Copy all of them, and change nothing."
}

// source names what a new cluster is made from.
func (d *Disk) source() string {
	switch {
	case d.whole == nil:
		return d.Name
	case d.Salvage.DropsLog:
		return "the snapshot of " + d.Name
	}
	return "the log of " + d.Name
}

func (r *Result) attempt() string {
	text := fmt.Sprintf("Try the damaged disk of %s first%s.", r.Plan.From.Name, r.unless())
	if r.Pick != nil {
		text += fmt.Sprintf(" If it does not start, make the new cluster from %s.", r.Pick.source())
	}
	return text
}

func (r *Result) contradiction() string {
	switch {
	case r.forced != nil:
		return fmt.Sprintf("These disks contradict each other: %s was made a new cluster by force. Do not start them together.", r.forced.Name)
	case r.Plan.Advice == Restart:
		return fmt.Sprintf("These disks contradict each other: they cannot all be current. Do not start %s without %s.",
			list(names(r.stale)), r.Best.Name)
	case r.Plan.Advice != Hold:
		return "These disks contradict each other: they cannot all be current. " + r.advice()
	case len(r.stale) > 0:
		return "These disks contradict each other: they cannot all be current. Copy all of them before you start anything."
	}
	return "These disks contradict each other. Copy all of them before you start anything."
}

func (r *Result) restart() string {
	all := names(slices.Concat(r.Plan.First, r.Plan.Then))
	slices.Sort(all)
	again, warning := "again, unchanged", ""
	if forcing := r.aboutToForce(); len(forcing) > 0 {
		again = "again"
		warning = fmt.Sprintf("Remove the file %s of %s. ", forcing[0].ForcingFile, list(names(forcing)))
	}
	if lost := r.withoutID(); len(lost) > 0 {
		again = "again, each with its old id"
		warning += fmt.Sprintf("Put back the file %s of %s. ", lost[0].LostID, list(names(lost)))
	}
	text := fmt.Sprintf("Start %s %s: no committed %s is lost.", list(all), again, r.System.Entry)
	switch conditions := r.Conditions(); {
	case len(r.Data.Differences) > 0, r.whichCluster() != "":
		text = fmt.Sprintf("Start only %s.", list(all))
	case r.unprovenStart() != "":
		text = fmt.Sprintf("These disks cannot tell whether they share a history. If %s, start %s %s.", r.unprovenStart(), list(all), again)
	case len(conditions) > 0:
		text += " That holds only if " + list(conditions) + "."
	}
	if len(r.Plan.Then) > 0 {
		text += fmt.Sprintf(" Start %s first.", list(names(r.Plan.First)))
	}
	return warning + text
}

// Conditions lists what the disks cannot show, and what must be true for a restart to lose nothing.
func (r *Result) Conditions() (all []string) {
	if r.Plan.Advice != Restart || len(r.Conflicts) > 0 {
		return nil
	}
	if r.Assumed {
		all = append(all, "each disk is that of another voter")
	}
	dropsEntries := slices.ContainsFunc(r.Disks, func(d *Disk) bool { return common(d, r.Best) < d.Last().Index })
	switch {
	case len(r.voting()) < len(r.Voters), len(r.Voters) == 1, canOutvote(r.Plan.First, r.Best):
		all = append(all, "none of these is an old copy")
	case dropsEntries:
		all = append(all, "no member has been started from an old copy")
	}
	if r.Best.Forced > 0 || r.forced != nil {
		all = append(all, "the earlier forced recovery lost nothing")
	}
	if fact := r.unprovenStart(); fact != "" {
		all = append(all, fact)
	}
	return all
}

// unprovenStart names the fact to settle, if a restart combines disks that do not show one history. It is usually empty.
func (r *Result) unprovenStart() string {
	if r.Plan.Advice != Restart {
		return ""
	}
	if unproven := r.unproven(r.Best, slices.Concat(r.Plan.First, r.Plan.Then)); len(unproven) > 0 {
		return oneHistory(r.Best, unproven)
	}
	return ""
}

// oneHistory is the fact that the operator must settle for disks that share no entry with d.
func oneHistory(d *Disk, unproven []*Disk) string {
	return fmt.Sprintf("no cluster was restored or forced between the disks of %s and %s", or(names(unproven)), d.Name)
}

// unless offers the better way, if a majority is within reach.
func (r *Result) unless() string {
	if disks := r.wanted(); disks != "" && !r.Majority {
		return ", unless you can get back " + disks
	}
	return ""
}

// wanted says which disks would make a majority: "the disk of n2 or n3". It is empty if that is not known.
func (r *Result) wanted() string {
	var away []string
	for _, id := range r.Missing {
		here := slices.ContainsFunc(r.Disks, func(d *Disk) bool { return d.Member == id && !r.config.replaced(d) })
		if !here && !slices.ContainsFunc(r.Outsiders, func(o Outsider) bool { return o.Disk.Member == id }) {
			away = append(away, id)
		}
	}
	names := r.Names(away...)
	slices.Sort(names)
	switch need := len(r.Voters)/2 + 1 - len(r.voting()); {
	case need > len(away) || need < 1:
		return ""
	case slices.ContainsFunc(names, r.lacksOnlyLog):
		return r.wantedParts(names, need)
	case need == 1:
		return "the disk of " + or(names)
	case need == len(away):
		return "the disks of " + list(names)
	default:
		return fmt.Sprintf("%d of the disks of %s", need, list(names))
	}
}

// lacksOnlyLog reports whether the database of a member is here without its log, and so without its id.
func (r *Result) lacksOnlyLog(name string) bool {
	return slices.ContainsFunc(r.Disks, func(d *Disk) bool { return d.Name == name && d.Member == "" && d.Applied > 0 && len(d.Log) == 0 })
}

// wantedParts says what is needed of some of the named members: "the log of n1 or the disk of n2".
func (r *Result) wantedParts(names []string, need int) string {
	var parts []string
	for _, name := range names {
		if r.lacksOnlyLog(name) {
			parts = append(parts, "the log of "+name)
		} else {
			parts = append(parts, "the disk of "+name)
		}
	}
	switch need {
	case 1:
		return or(parts)
	case len(parts):
		return list(parts)
	}
	return fmt.Sprintf("%d of %s", need, list(parts))
}
