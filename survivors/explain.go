package survivors

import (
	"fmt"
	"slices"
	"strings"
)

// Headline says in one sentence what to do.
func (r *Result) Headline() string {
	switch {
	case len(r.Conflicts) > 0:
		return "These disks contradict each other. Copy all of them before you start anything."
	case r.Best == nil:
		return "These disks hold no log entries."
	case r.Majority:
		return fmt.Sprintf("Start %s again, unchanged: no committed %s is lost.", list(r.sound()), r.System.Entry)
	case len(r.System.New) == 0:
		return fmt.Sprintf("Keep the disk of %s: its log is the most complete one.", r.Pick.Name)
	}
	if disk := r.wanted(); disk != "" {
		return fmt.Sprintf("Make the new cluster from %s, unless you can get back %s.", r.Pick.Name, disk)
	}
	return fmt.Sprintf("Make the new cluster from %s.", r.Pick.Name)
}

// wanted says which disks would make a majority: "the disk of n2 or n3". It is empty if that is not known.
func (r *Result) wanted() string {
	var away []string
	for _, id := range r.Missing {
		if !slices.ContainsFunc(r.Disks, func(d *Disk) bool { return d.Member == id }) {
			away = append(away, id)
		}
	}
	names := r.Names(away...)
	slices.Sort(names)
	switch need := len(r.Voters)/2 + 1 - len(r.sound()); {
	case need > len(away) || need < 1 || len(r.Voters) == 0:
		return ""
	case need == 1:
		return "the disk of " + or(names)
	case need == len(away):
		return "the disks of " + list(names)
	default:
		return fmt.Sprintf("%d of the disks of %s", need, list(names))
	}
}

// sound lists the members whose disks can be read to their end.
func (r *Result) sound() (names []string) {
	for _, d := range r.Disks {
		if d.lost() == "" && r.votes(d) {
			names = append(names, d.Name)
		}
	}
	return names
}

func (r *Result) votes(d *Disk) bool { return d.Member == "" || slices.Contains(r.Voters, d.Member) }

// Reasons says why, and what cannot be known.
func (r *Result) Reasons() (all []string) {
	say := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	for _, c := range r.Conflicts {
		say("Violation of %s %s: %s.", c.Rule, c.Name, c.Text)
	}
	if len(r.Conflicts) > 0 {
		say("Either a disk has lost or changed what was written to it, or somebody has already made a new cluster from one of them. If so, use that cluster.")
		return all
	}
	if r.Best == nil {
		return all
	}
	r.why(say)
	r.unknown(say)
	for _, o := range r.Only {
		all = append(all, r.describeOnly(o))
	}
	for _, d := range r.Disks {
		if why := d.lost(); why != "" {
			say("Leave %s stopped: %s. Add it again later, as a new member with an empty disk.", d.Name, why)
		}
	}
	return all
}

// why says what speaks for the disk that was chosen.
func (r *Result) why(say func(string, ...any)) {
	best, pick := r.Best.Last(), r.Pick
	switch {
	case r.Majority:
		if len(r.Voters) == 1 {
			say("%s is the only voter. Its log ends with %s.", r.Best.Name, r.System.Show(best))
		} else {
			say("%s, so one of them has every %s that was committed. That is %s: its log ends with %s, and no other log is more up to date.",
				r.share(), r.System.Entry, r.Best.Name, r.System.Show(best))
		}
		if r.System.CommittedOnly || pick != r.Best {
			say("Only if they cannot be started, make a new cluster from %s.", pick.Name)
		}
	case r.System.CommittedOnly && pick.Commit > 0:
		say("It knows that everything up to %s %s was committed, and no other disk knows of more. %s keeps that much, and drops what comes after it in the log.",
			r.System.Entry, r.System.Number(pick.Commit), r.System.Name)
	case pick != r.Best:
		say("It has everything that these disks show to be committed, up to %s %s. The log of %s ends in a later %s, with %s, but lacks some of that.",
			r.System.Entry, r.System.Number(r.settled(pick)), r.Best.Name, r.System.Term, r.System.Show(best))
	default:
		say("Its log ends with %s, and no other log here is more up to date.", r.System.Show(pick.Last()))
	}
	if pick.lost() != "" {
		say("Every disk here is damaged. This is the best of them.")
	}
}

// share says how many of the voters are here.
func (r *Result) share() string {
	names := r.sound()
	if len(names) == len(r.Voters) {
		return fmt.Sprintf("The disks of all %d voters are here", len(names))
	}
	return fmt.Sprintf("%s are a majority of the %d voters", list(names), len(r.Voters))
}

// unknown says what other disks could add.
func (r *Result) unknown(say func(string, ...any)) {
	if r.Assumed {
		say("The disks have no member ids. This assumes that each belongs to a different voter.")
	}
	if r.Majority {
		if len(r.Missing) > 0 {
			say("The %s of %s %s not needed.", plural(len(r.Missing), "disk"), list(r.Names(r.Missing...)), isAre(len(r.Missing)))
		}
		return
	}
	if len(r.Voters) == 0 {
		say("The disks do not list the voters. So more may have been committed than they show.")
		return
	}
	say("Disks of %d of the %d voters are here, which is not a majority. The others may have committed more, and these disks cannot tell.",
		len(r.sound()), len(r.Voters))
	if disk := r.wanted(); disk != "" {
		say("With %s nothing that was committed would be lost.", disk)
	}
}

// describeOnly says what only one disk has: "Only n2 has entry 1,204 of term 7. It may have been committed."
func (r *Result) describeOnly(o Only) string {
	what, it := r.System.Entry+" "+r.System.Number(o.From), "It"
	if o.To > o.From {
		what, it = fmt.Sprintf("%s %s to %s", entries(r.System.Entry), r.System.Number(o.From), r.System.Number(o.To)), "They"
	}
	var terms []string
	for _, t := range o.Terms {
		terms = append(terms, thousands(t))
	}
	if len(terms) > 4 {
		terms = []string{terms[0] + " to " + terms[len(terms)-1]}
	}
	fate := map[Fate]string{
		Committed: map[bool]string{true: "was committed", false: "were committed"}[it == "It"],
		Perhaps:   "may have been committed",
		Never:     map[bool]string{true: "was not committed", false: "were not committed"}[it == "It"],
	}[o.Fate]
	if slices.ContainsFunc(r.Disks, func(d *Disk) bool { return d != o.Disk && len(d.Damage) > 0 }) {
		return fmt.Sprintf("Only %s has %s of %s %s in a state that can be read. %s %s.", o.Disk.Name, what, r.System.Term, list(terms), it, fate)
	}
	return fmt.Sprintf("Only %s has %s of %s %s. %s %s.", o.Disk.Name, what, r.System.Term, list(terms), it, fate)
}

// Steps are what the system's manual says to do next; none if the disks contradict each other.
func (r *Result) Steps() (steps []string) {
	if r.Best == nil || len(r.Conflicts) > 0 {
		return nil
	}
	from := r.System.New
	if r.Majority {
		from = r.System.Restart
	} else if len(from) == 0 {
		from = r.System.NoNew
	}
	for _, s := range from {
		steps = append(steps, strings.ReplaceAll(s, "NAME", r.Pick.Name))
	}
	return steps
}

// Names returns the names of members, or their ids if no disk has a name.
func (r *Result) Names(ids ...string) (names []string) {
	for _, id := range ids {
		name := r.System.Member + id
		for _, d := range r.Disks {
			if n := d.Names[id]; n != "" {
				name = n
			} else if d.Member == id {
				name = d.Name
			}
		}
		names = append(names, name)
	}
	return names
}

func entries(word string) string {
	if word == "entry" {
		return "entries"
	}
	return word + "s"
}

func plural(n int, word string) string {
	if n == 1 {
		return word
	}
	return word + "s"
}

func isAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

func or(words []string) string { return strings.ReplaceAll(list(words), " and ", " or ") }
