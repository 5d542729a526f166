package survivors

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// Headline says in one line what to do. The conditions stand before it.
func (r *Result) Headline() string {
	const which = ". Which cluster do your clients use?"
	switch q := r.openQuestion(); {
	case r.unsettled != "":
		return "These disks do not show one history: " + r.unsettled + which
	case !r.holdsAnything():
		return "These disks hold no log entries."
	case len(r.Conflicts) > 0:
		return r.contradiction()
	case r.undecided():
		return r.dataHeadline() + " The disks do not show which side is right."
	case r.Histories != nil:
		return "These disks do not show one history: " + apartness(r.forked).of(r.Histories[0].Disks, r.Histories[1].Disks) + which
	case q != nil:
		return q.headline
	case len(r.Data.Differences) > 0:
		return r.dataHeadline() + " " + r.advice()
	}
	return r.advice()
}

func (r *Result) advice() string {
	switch from := r.Plan.From; r.Plan.Advice {
	case Restart:
		return r.restart()
	case Keep:
		return r.order("keep the disk of %s: its log is the most complete one.", from.Name)
	case Restore:
		if from.Backup {
			return r.order("restore the backup %s.", from.Name)
		}
		return r.order("restore the database of %s.", from.Name)
	case Try:
		return r.attempt()
	case NewCluster:
		return r.order("make the new cluster from %s.", from.source())
	}
	return "No cluster can be started from these disks. Copy all of them, and change nothing."
}

// order makes a sentence of what to do, after its conditions.
func (r *Result) order(format string, args ...any) string {
	text := fmt.Sprintf(format, args...)
	if conditions := r.Conditions(); len(conditions) > 0 {
		return "If " + allOf(conditions) + ", " + text
	}
	return strings.ToUpper(text[:1]) + text[1:]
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
	text := r.order("try the damaged disk of %s first.", r.Plan.From.Name)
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
			prose.List(names(r.stale)), r.Best.Name)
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
		warning = fmt.Sprintf("Remove the file %s of %s. ", forcing[0].ForcingFile, prose.List(names(forcing)))
	}
	if lost := r.withoutID(); len(lost) > 0 {
		again = "again, each with its old id"
		warning += fmt.Sprintf("Put back the file %s of %s. ", lost[0].LostID, prose.List(names(lost)))
	}
	if r.hasBrokers() {
		again = "again, as controllers only"
	}
	var text string
	switch {
	case len(r.Data.Differences) > 0:
		text = r.order("start only %s.", prose.List(all))
	case r.assumptions().Guesses() != nil:
		text = r.order("start %s %s.", prose.List(all), again)
	default:
		text = r.order("start %s %s: of what these disks hold, no committed %s is lost.", prose.List(all), again, r.System.Entry)
	}
	if r.hasBrokers() {
		return warning + text + " The start of a broker may truncate records, so follow the steps."
	}
	if len(r.Plan.Then) > 0 {
		text += fmt.Sprintf(" Start %s first.", prose.List(names(r.Plan.First)))
	}
	return warning + text
}

// away returns the ids of the voters whose disks are not here at all.
func (r *Result) away() (away []string) {
	for _, id := range r.Missing {
		here := slices.ContainsFunc(r.Disks, func(d *Disk) bool { return d.Member == id && !r.config.replaced(d) })
		if !here {
			away = append(away, id)
		}
	}
	return away
}

// wanted says which disks would make a majority: "the disk of n2 or n3". It is empty if that is not known.
func (r *Result) wanted() string {
	away := r.away()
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
		return "the disks of " + prose.List(names)
	default:
		return fmt.Sprintf("%d of the disks of %s", need, prose.List(names))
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
		return prose.List(parts)
	}
	return fmt.Sprintf("%d of %s", need, prose.List(parts))
}
