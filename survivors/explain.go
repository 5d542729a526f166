package survivors

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/internal/systems"
)

// sentences collects the reasons of a result.
type sentences []string

func (s *sentences) say(format string, args ...any) { *s = append(*s, fmt.Sprintf(format, args...)) }

// Reasons says why, and what cannot be known.
func (r *Result) Reasons() []string {
	var s sentences
	switch {
	case r.unsettled != "":
		r.explainKeys(&s)
		return s
	case r.openQuestion() != nil:
		r.explainOmissions(&s)
		return s
	case !r.holdsAnything():
	case len(r.Conflicts) > 0:
		r.explainConflicts(&s)
		r.explainDifferences(&s)
		r.explainChoice(&s)
	case r.undecided(), r.Histories != nil:
		r.explainDifferences(&s)
	case r.Plan.Advice == Restart:
		r.explainDifferences(&s)
		r.explainRestart(&s)
	default:
		r.explainDifferences(&s)
		r.explainChoice(&s)
		r.explainMinority(&s)
	}
	r.explainAgreement(&s)
	if r.Assumed {
		s.say("Some disks have no member id. The logs show that they are those of voters, but not of which. State each with --node ID=DIR.")
	}
	if r.Histories == nil && (len(r.Conflicts) == 0 || len(r.stale) > 0) {
		for _, o := range r.Only {
			s.say("%s", r.describeOnly(o))
		}
	}
	for _, d := range r.Disks {
		for _, text := range d.Dropped {
			s.say("%s", text)
		}
		r.explainLeftOut(&s, d)
		if misfit, _ := d.Misfit(); misfit != "" {
			s.say("Check `etcdctl member list` after the start: %s.", misfit)
		}
	}
	for _, o := range r.Outsiders {
		s.say("The backup %s is not needed: %s. The databases have all that it has.", o.Disk.Name, o.Why)
	}
	return s
}

// explainKeys says which keys each history lacks, if their databases could be compared.
func (r *Result) explainKeys(s *sentences) {
	for _, d := range r.Data.Differences {
		if d.Part == states.Keys {
			for _, choice := range d.Choices() {
				s.say("%s.", choice)
			}
		}
	}
}

// explainOmissions says what keeps the disks from giving an answer.
func (r *Result) explainOmissions(s *sentences) {
	for _, text := range r.Omissions() {
		s.say("Not counted: %s.", text)
	}
	if free := r.freeIDs(); len(r.unidentified()) > 0 && len(free) > 0 {
		s.say("No disk here has the id %s.", or(free))
	}
}

// explainFindings tells what a replay has found, and each piece of advice once.
func (r *Result) explainFindings(s *sentences) {
	var advice []string
	for _, c := range r.Conflicts {
		if c.Help == "" {
			continue
		}
		s.say("Violation of %s %s: %s.", c.Rule, c.Name, c.Text)
		if text := strings.ToUpper(c.Help[:1]) + c.Help[1:] + "."; !slices.Contains(advice, text) {
			advice = append(advice, text)
		}
	}
	*s = append(*s, advice...)
}

func (r *Result) explainConflicts(s *sentences) {
	if r.Conflicts[0].Help != "" {
		r.explainFindings(s)
		return
	}
	for _, c := range r.Conflicts {
		s.say("Violation of %s %s: %s.", c.Rule, c.Name, c.Text)
	}
	switch {
	case r.forced != nil:
		before := filter(r.Disks, func(d *Disk) bool { return forcedOf(r.forced, d) == r.forced })
		s.say("%s %s of the cluster before that. Each side may have acknowledged writes that the other lacks.",
			prose.List(names(before)), isAre(len(before)))
	case len(r.stale) > 0:
		s.say("So the disk of %s is an old copy, or has lost what was written to it. If you have newer disks, compare those.", or(names(r.stale)))
	default:
		r.explainContradiction(s)
	}
	if r.Plan.Advice == Restart {
		s.say("The steps below keep all that %s has. Whether more was committed, these disks cannot tell.", r.Best.Name)
	}
}

// explainContradiction names the possible causes. It blames a disk only if that shows damage.
func (r *Result) explainContradiction(s *sentences) {
	if c := r.Conflicts[0]; shareNoCommand(c.A, c.B) {
		s.say("%s and %s have no command in common. They may be of two clusters that were set up with the same ids.", c.A.Name, c.B.Name)
		return
	}
	odd := r.oddOneOut()
	if odd == nil {
		s.say("Either a server has stored what Raft does not allow, a disk has lost or changed what was written to it, " +
			"or somebody has already made a new cluster from one of them.")
		return
	}
	s.say("The other disks agree, and %s differs from them in a single %s.", odd.Name, r.System.Entry)
	switch {
	case len(odd.Damage) > 0:
		s.say("Its disk is damaged elsewhere too, which may be the cause.")
	case r.Conflicts[0].otherKinds:
		s.say("Its disk shows no damage, and the %s is a whole one of another kind. That points to a bug of the server: keep the copy, and report it.", r.System.Entry)
	default:
		s.say("Its disk shows no damage. Either the server stored another %s, or bytes have changed where there is no checksum.", r.System.Entry)
	}
}

// explainAgreement says how far the databases were compared, if they do not differ.
func (r *Result) explainAgreement(s *sentences) {
	switch a := r.Data.Agreement(); {
	case len(r.Data.Differences) > 0 || len(r.Data.Databases) < 2:
	case a.Text != "" && a.Open != "":
		s.say("In the databases, %s. Not compared: %s.", a.Text, a.Open)
	case a.Text != "":
		s.say("In the databases, %s.", a.Text)
	default:
		s.say("The databases are of moments that are too far apart to be compared.")
	}
}

// oddOneOut returns the disk that differs from several others in one entry, and agrees with them after it. Otherwise it
// returns nil: a disk that has gone another way may be the only current one.
func (r *Result) oddOneOut() *Disk {
	odd := filter(r.Disks, func(d *Disk) bool {
		return !slices.ContainsFunc(r.Conflicts, func(c Conflict) bool { return c.A != d && c.B != d || !differOnce(c.A, c.B) })
	})
	if len(odd) != 1 {
		return nil
	}
	return odd[0]
}

func (r *Result) explainRestart(s *sentences) {
	best, voting := r.System.Show(r.Best.Last()), r.voting()
	if len(r.Voters) == 1 {
		s.say("%s is the only voter. Its log ends with %s.", r.Best.Name, best)
	} else {
		share := fmt.Sprintf("%s are a majority of the %d voters", prose.List(names(voting)), len(r.Voters))
		if len(voting) >= len(r.Voters) {
			share = fmt.Sprintf("The disks of all %d voters are here", len(r.Voters))
		}
		s.say("%s, so one of them has every %s that was committed. That is %s: its log ends with %s, and none of theirs is more up to date.",
			share, r.System.Entry, r.Best.Name, best)
	}
	if len(r.Plan.Then) > 0 {
		s.say("The order matters: without it, a log that is behind could win. That would lose writes if its disk is an old copy.")
	}
	if len(r.Missing) > 0 {
		s.say("The %s of %s %s not needed.", prose.Choose(len(r.Missing), "disk", "disks"), prose.List(r.Names(r.Missing...)), isAre(len(r.Missing)))
	}
	if len(r.away()) > 0 {
		s.say("If you have another disk, compare it too. If a member was ever started from an old copy, only that disk may show what was lost.")
	}
	// Newer versions of hashicorp/raft give no vote to a candidate that they do not know as a voter.
	knowBest := filter(r.fit, func(d *Disk) bool { return d.listsVoter(r.Best) })
	if !wins(r.Best, knowBest) && r.Pick != nil && len(r.System.New) > 0 {
		s.say("Some do not know yet that %s is a voter, and may reject it. Only if they elect no leader, make a new cluster from %s.", r.Best.Name, r.Pick.Name)
	}
}

// explainChoice says what speaks for the disk that was chosen.
func (r *Result) explainChoice(s *sentences) {
	from := r.Plan.From
	switch {
	case from == nil:
		return
	case r.Plan.Advice == Try:
		s.say("Its log ends with %s, and no sound disk has as much. All of it can be read in spite of the damage. Whether its server starts from it, the disk cannot tell.",
			r.System.Show(from.Last()))
	case r.Plan.Advice == Restore:
		r.explainRestore(s)
	case from.whole != nil:
		s.say("It must not vote in the old cluster again: %s. But a new cluster from %s keeps everything up to %s %s, and no other usable disk has more.",
			r.unfit(from.whole), from.source(), r.System.Entry, r.System.Number(r.kept(from)))
	case r.System.CommittedOnly && from.Commit > 0:
		s.say("It knows that everything up to %s %s was committed, and no other voter that can be started knows of more. %s keeps that much, and drops what comes after it in the log.",
			r.System.Entry, r.System.Number(from.Commit), r.System.Name)
	case r.Best.Last().after(from.Last()):
		s.say("It has everything that these disks show to be committed, up to %s %s. The log of %s ends in a later %s, with %s, but lacks some of that.",
			r.System.Entry, r.System.Number(r.settled(from)), r.Best.Name, r.System.Term, r.System.Show(r.Best.Last()))
	default:
		s.say("Its log ends with %s, and no other log that can be used is more up to date.", r.System.Show(from.Last()))
	}
	kept := r.kept(from)
	if r.Plan.Advice == Restore {
		kept = from.Applied
	}
	for _, d := range without(r.Disks, r.fit...) {
		switch {
		case from.is(d):
			if max(d.Last().Index, d.Beyond.Index) > kept && r.Plan.Advice != Try {
				s.say("The log of %s has later %s, which this does not keep. Keep its copy.", d.Name, entries(r.System.Entry))
			}
		case r.Plan.Advice == Restore && max(d.Last().Index, d.Beyond.Index) <= kept:
		case d.Last().after(from.Last()) || d.Beyond.after(from.Last()):
			s.say("%s has more, but must not be started. Keep its copy: the rest may be saved from it.", d.Name)
		case len(d.Damage) > 0 && from.Last().after(d.Last()):
			s.say("%s may have more behind its damage. Keep its copy: the rest may be saved from it.", d.Name)
		}
	}
}

// explainRestore says why a database is restored, and what the best log would keep.
func (r *Result) explainRestore(s *sentences) {
	from := r.Plan.From
	has := fmt.Sprintf("has everything up to %s %s", r.System.Entry, r.System.Number(from.Applied))
	switch why := r.unfit(from); {
	case from.Backup:
		s.say("It %s.", has)
	case why != "":
		s.say("Its member cannot be started: %s. But its database is sound, and %s.", why, has)
	default:
		s.say("It does not vote, so %s cannot force it to be a new cluster. But its database %s.", r.System.Name, has)
	}
	if r.Pick != nil {
		s.say("A new cluster from %s, the best voter, would keep only up to %s.", r.Pick.Name, r.System.Number(r.kept(r.Pick)))
	}
}

// explainMinority says what other disks could add.
func (r *Result) explainMinority(s *sentences) {
	switch here := len(r.voting()); {
	case r.Majority:
		s.say("The disks of a majority lack that, so they are old copies. More may have been committed than any of these shows.")
		return
	case len(r.Voters) == 0:
		s.say("The disks do not list the voters. So more may have been committed than they show.")
	case 2*here > len(r.Voters):
		s.say("The voters were being changed, and none of these members has a majority of those that its own log lists. More may have been committed than they show.")
	default:
		s.say("Usable disks of %d of the %d voters are here, which is not a majority. The others may have committed more, and these disks cannot tell.",
			here, len(r.Voters))
	}
	if disk := r.wanted(); disk != "" {
		s.say("With %s nothing that was committed would be lost.", disk)
	}
}

// explainLeftOut says why a disk does not count, if it does not.
func (r *Result) explainLeftOut(s *sentences, d *Disk) {
	switch why := r.unfit(d); {
	case why != "" && r.Best == nil && len(d.Damage) == 0 && d.CannotStart == "":
	case r.Plan.From.is(d):
	case d.Unread != "":
		s.say("%s is not counted: %s.", d.Name, why)
	case d.LogElsewhere:
		s.say("%s is not counted: %s. If it runs with --wal-dir, name that directory after its data directory.", d.Name, why)
	case why != "":
		s.say("Leave %s stopped: %s.", d.Name, why)
	case len(r.Voters) == 0 || len(r.Conflicts) > 0 || r.Histories != nil || r.config.votes(d):
	case d.Member == "":
		s.say("%s is not counted: it has no member id, and may have been removed. State its id with --node ID=DIR.", d.Name)
	case r.config.replaced(d):
		s.say("%s does not vote: its directory id is %s, and that of the voter is %s. It was formatted again.",
			d.Name, d.Directory, r.config.Directories[d.Member])
	case slices.Contains(r.config.Learners, d.Member):
		s.say("%s is a learner, and does not vote. It may be started once its cluster has a leader.", d.Name)
	case slices.Contains(r.Plan.First, d) || slices.Contains(r.Plan.Then, d):
		s.say("%s is being removed, but its vote still counts.", d.Name)
	case slices.ContainsFunc(d.Configs, func(c Config) bool { return c.votes(d) }), d.Addresses[d.Member] != "":
		s.say("Leave %s stopped: it is no longer a voter.", d.Name)
	default:
		s.say("%s is not a voter.", d.Name)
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
		terms = append(terms, prose.Thousands(t))
	}
	switch {
	case o.compacted:
		terms = []string{terms[len(terms)-1] + " or earlier"}
	case len(terms) > 4:
		terms = []string{terms[0] + " to " + terms[len(terms)-1]}
	}
	fate := map[Fate]string{
		Committed: map[bool]string{true: "was committed", false: "were committed"}[it == "It"],
		Perhaps:   "may have been committed",
		Never:     map[bool]string{true: "was not committed", false: "were not committed"}[it == "It"],
	}[o.Fate]
	if o.Fate == Never && r.System.Name == systems.Kafka.Name { // its disks do not have the high watermark
		fate += ", unless a voter came back with an old or empty disk; the brokers' log directories may show that"
	}
	if slices.ContainsFunc(r.Disks, func(d *Disk) bool { return d != o.Disk && len(d.Damage) > 0 }) {
		return fmt.Sprintf("Only %s has %s of %s %s in a state that can be read. %s %s.", o.Disk.Name, what, r.System.Term, prose.List(terms), it, fate)
	}
	return fmt.Sprintf("Only %s has %s of %s %s. %s %s.", o.Disk.Name, what, r.System.Term, prose.List(terms), it, fate)
}

// Names returns the names of members, which may be given by id or by address.
func (r *Result) Names(ids ...string) []string { return namesIn(r.all(), r.System, ids) }

// generatedID is the least length of an id that a system has made up, and no operator.
const generatedID = 12

// namesIn calls each member after its disk, or else as the disks call it. An address says more than a generated id.
func namesIn(disks []*Disk, system *System, ids []string) (names []string) {
	for _, id := range ids {
		var own, given, address string
		for _, d := range disks {
			for _, member := range d.members() {
				if d.Addresses[member] == id && id != "" {
					id = member
				}
			}
		}
		for _, d := range disks {
			if d.Member == id {
				own = d.Name
			}
			given = cmp.Or(given, d.Names[id])
			if len(id) >= generatedID && strings.Trim(id, "0123456789abcdef-") == "" {
				address = cmp.Or(address, d.Addresses[id])
			}
		}
		names = append(names, cmp.Or(own, given, address, system.Member+id))
	}
	return names
}
