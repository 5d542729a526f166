package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// This file puts a [Health] into words for the report: the headline, the sentences on who leads and what is wrong, the conclusion, the
// next step for the operator, and the rows of the table of members.

// Worst says in a few words what is worst. It is empty if nothing is wrong.
func (h *Health) Worst() string {
	if h == nil {
		return ""
	}
	for _, a := range append([]*Assessment{h.Weakest()}, h.Groups...) {
		switch all := a.remarks(); {
		case all == nil:
		case all[0].text == majorityGone:
			return a.in() + majorityGone + " without " + prose.List(a.voters(Silent, Absent, Full))
		case a.Source == Logs && a.Outage == nil: // it holds for all groups
			return all[0].text
		default:
			return a.in() + all[0].text
		}
	}
	return ""
}

// Headline returns the words after the verdict. It is empty if nothing is wrong.
func (h *Health) Headline() string {
	if word := h.Word(); word == Down || word == Degraded {
		return string(word) + ": " + h.Worst()
	}
	return h.Worst()
}

func (a *Assessment) in() string {
	if a.Name == "" {
		return ""
	}
	return "in " + a.Name + ", "
}

// told returns the groups that a report shows, and how many others are in trouble. One server of NATS may have thousands of streams.
func (h *Health) told() (groups []*Assessment, moreTroubled int) {
	const most = 3
	troubled := slices.DeleteFunc(slices.Clone(h.Groups), func(a *Assessment) bool { return a.remarks() == nil })
	switch {
	case len(h.Groups) <= most:
		return h.Groups, 0
	case len(troubled) == 0:
		return h.Groups[:1], 0
	}
	return troubled[:min(len(troubled), most)], max(0, len(troubled)-most)
}

// Text says in whole sentences who leads, and what is wrong.
func (h *Health) Text() string {
	var sentences []string
	groups, moreTroubled := h.told()
	for _, a := range groups {
		clauses := a.leadership()
		for _, r := range a.remarks() {
			clauses = append(clauses, r.text)
		}
		clauses = append(clauses, OddAddresses(a.Members)...)
		clauses[0] = a.in() + clauses[0]
		for _, clause := range clauses {
			sentences = append(sentences, asSentence(clause))
		}
	}
	switch left := len(h.Groups) - len(groups); {
	case moreTroubled > 0:
		sentences = append(sentences, fmt.Sprintf("Of the other %s, %s %s in trouble too.",
			prose.Plural(left, "group"), prose.Thousands(moreTroubled), prose.Choose(moreTroubled, "is", "are")))
	case left > 0:
		sentences = append(sentences, fmt.Sprintf("Nothing stands out in the other %s.", prose.Plural(left, "group")))
	}
	return strings.Join(sentences, " ")
}

// leadership returns a clause about who leads, unless the first remark is one.
func (a *Assessment) leadership() []string {
	switch c := a.Leader; {
	case a.Guesses == nil && (a.Rivals != nil || a.Outage != nil):
		return nil
	case c.Leader != "" && c.By == c.Leader:
		return []string{c.Leader + " leads"}
	case c.Leader != "":
		return []string{c.Leader + " leads, according to " + c.By}
	case c.By != "":
		return []string{c.By + " has a leader"}
	case a.Source == Logs:
		return []string{"the lines do not show who leads"}
	case a.Word == Down:
		return []string{"no member answers as leader"}
	}
	return []string{"no leader is among the members that have answered"}
}

// asSentence ends a clause, and capitalises it unless it begins with a name.
func asSentence(clause string) string {
	first, _, _ := strings.Cut(clause, " ")
	if slices.Contains([]string{"in", "no", "the", "all", "only", "every", "these", "node", "server"}, first) || strings.HasPrefix(clause, "a voter ") {
		clause = strings.ToUpper(clause[:1]) + clause[1:]
	}
	return clause + "."
}

// Conclusion gives the word, and how many more members may fail, in whole sentences. It is empty if logs leave that open.
func (h *Health) Conclusion() string {
	if h == nil {
		return ""
	}
	switch a, word := h.Weakest(), h.Word(); {
	case word == Works:
		return h.subject() + " works." + a.margin() + a.caveat() + census.Scope(a.Census)
	case word != Unknown:
		return h.subject() + " is " + string(word) + "." + a.margin() + a.caveat() + census.Scope(a.Census)
	case a.Source != Logs:
		return "The health of the cluster is unknown." + census.Scope(a.Census)
	}
	return ""
}

// margin says how many more voters may fail: " Of 5 voters, 2 may fail." The result begins with a space, or is empty.
func (a *Assessment) margin() string {
	many := fmt.Sprint(a.Spare)
	switch {
	case a.Spare < 0 && a.Counted/2+1+a.Spare <= 0:
		return ""
	case a.Spare < 0 && a.List == Presumed && a.System.HasPartitions(): // Kafka goes on listing a controller that was removed
		return fmt.Sprintf(" Only %d of %d presumed voters can take part. A controller that was removed may be among them.", a.Counted/2+1+a.Spare, a.Counted)
	case a.Spare < 0:
		return " " + asSentence(fmt.Sprintf("%sonly %d of %d voters can take part, which is no majority", a.in(), a.Counted/2+1+a.Spare, a.Counted))
	case a.Counted == 0 || a.Word == Down:
		return ""
	case a.Spare == 0:
		many = "no further one"
	case a.voters(failing...) != nil:
		many += " more"
	}
	switch {
	case a.Counted < len(a.Members):
		return fmt.Sprintf(" The %d members seen include only %s, so %s may fail.", len(a.Members), prose.Plural(a.Counted, "voter"), many)
	case a.List == Stated || a.Counted > len(a.Members):
		return fmt.Sprintf(" Of %s, %s may fail.", prose.Plural(a.Counted, "voter"), many)
	}
	return fmt.Sprintf(" If the %d members seen are its voters, %s may fail.", a.Counted, many)
}

// caveat says what that number assumes. The result begins with a space, or is empty.
func (a *Assessment) caveat() string {
	if a.Assumes() == "" {
		return ""
	}
	return " That assumes that " + a.Assumes() + "."
}

// Next says what to do about the state at the end. Its text is empty if that calls for nothing.
func (h *Health) Next() advice.Step {
	if h == nil || h.Weakest().Guesses != nil {
		return advice.Step{}
	}
	a := h.Weakest()
	for _, alarm := range a.Alarms {
		if alarm.Repair != spec.NoRepair {
			return advice.For(advice.Reported(alarm.Repair, ""), a.System)
		}
	}
	return advice.Step{Text: a.withPartitionSteps(a.whereToLook())}
}

// hasNoLeader reports whether a voter says that it has none, and nobody says otherwise.
func (a *Assessment) hasNoLeader() bool { return a.Leader == Claim{} && a.voters(Adrift) != nil }

func (a *Assessment) whereToLook() string {
	missing := a.voters(Silent, Absent, Full)
	slow := namesOf(a.Members, func(m Member) bool { return m.HasSlowDisk })
	switch {
	case a.Outage != nil && a.Outage.IsPlanned:
		return ""
	case a.Rivals != nil:
		return "find out which of " + prose.List(a.Rivals) + " the clients use, and copy the data directories of all servers"
	case a.Word == Down && a.Spare < 0:
		return "find out what keeps " + prose.List(missing) + " out" + a.writesResume(someOf(-a.Spare, len(missing))+" back") +
			". If too few can come back with their data, copy all data directories" + a.System.Survivors()
	case slow != nil && (a.Word == Down || len(slow) == len(a.voters(failing...))):
		return "find out what slows the disk of " + prose.List(slow) + ": what else writes to it, and how long an fsync takes. " +
			"Until then, restart no other member"
	case a.voters(Deposed) != nil:
		return "find out why " + prose.List(a.voters(Deposed)) + " has not stepped down: its disk may hang. Keep clients away from it, " +
			"and restart no other member until then"
	case a.hasNoLeader() && (a.Word == Down || a.Source != Logs):
		return a.findMajority(missing) + ". If the majority is gone for good, copy all data directories" + a.System.Survivors()
	case a.Word == Degraded && a.lacksOnlyLinks():
		return "check the network and the firewalls between " + prose.List(a.endsOfCuts()) + ". Until then, restart no member, and least of all the leader"
	case a.Word == Degraded && a.voters(failing...) != nil:
		return "find out what is wrong with " + prose.List(a.voters(failing...)) + " before any other member is restarted"
	case a.Word == Degraded && len(a.strayCuts) > 0:
		return "find out whether the member " + a.strayCuts[0].To + " runs, and what keeps its peers from it, before any other member is restarted"
	case a.Word == Degraded && a.size() < a.Expected && a.Source != Logs:
		return "find out which server has left the Raft configuration, and why, before any other member is restarted"
	}
	return ""
}

// someOf says how many of some members that were just named must return, with the verb: "either one is".
func someOf(needed, named int) string {
	switch {
	case named == 1:
		return "it is"
	case needed >= named:
		return "all of them are"
	case named == 2:
		return "either one is"
	}
	return fmt.Sprintf("any %d of them %s", needed, prose.Choose(needed, "is", "are"))
}

// findMajority is the next step in an outage that the missing voters, if there are any, do not explain by themselves.
func (a *Assessment) findMajority(missing []string) string {
	if missing == nil {
		return "find out whether a majority of the voters runs, and whether they reach each other; the logs of all servers show that"
	}
	return "find out what keeps " + prose.List(missing) + " out, and whether the other voters run and reach each other" +
		a.writesResume("that is true of a majority")
}

// Row is a member as the table shows it.
type Row struct {
	Member
	Group   string
	Role    string // "leader", "follower", "absent", "unknown", or its word for a member without a vote
	Differs bool   // the text names it
}

// Note returns what the member reports, or else what shows its condition.
func (r Row) Note() string { return cmp.Or(r.Errors, r.Why) }

// Rows returns the members of the groups that the text is about.
func (h *Health) Rows() (rows []Row) {
	groups, _ := h.told()
	for _, a := range groups {
		remarks := a.remarks()
		for _, m := range a.Members {
			differs := slices.ContainsFunc(remarks, func(r remark) bool { return slices.Contains(r.members, m.Name) })
			rows = append(rows, Row{m, a.Name, a.roleOf(m), differs})
		}
	}
	return rows
}

func (a *Assessment) roleOf(m Member) string {
	switch {
	case m.Name == a.Leader.Leader || slices.Contains(a.Rivals, m.Name):
		return "leader"
	case m.NonVoter != "":
		return m.NonVoter
	case m.Condition == Silent || m.Condition == Absent:
		return "absent"
	case a.Leader.Leader != "":
	case m.Condition == Unseen, a.Source == Logs, a.Leader.By != "":
		return "unknown"
	}
	return "follower"
}
