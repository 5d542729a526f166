package health

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file lists what is wrong in an assessed group, as short clauses such as "n2 does not answer" or "n3 is 8,000 entries behind n1".
// tell.go builds the headline and the sentences of the report from them.

// A remark is something that is wrong in a group.
type remark struct {
	text    string   // a clause
	members []string // those that it singles out
}

const majorityGone = "the majority is gone"

// remarks returns what is wrong, the worst first.
func (a *Assessment) remarks() (all []remark) {
	switch {
	case a.Guesses != nil:
		return nil
	case a.Rivals != nil && a.Source == Logs:
		all = append(all, remark{fmt.Sprintf("%d servers lead at the end", len(a.Rivals)), a.Rivals})
	case a.Rivals != nil:
		all = append(all, remark{prose.List(a.Rivals) + " each answer as leader", a.Rivals})
	case a.Outage != nil && a.Word == Unknown:
		all = append(all, remark{text: "these logs show " + a.Outage.Text})
	case a.Outage != nil:
		all = append(all, remark{text: a.Outage.Text})
	case a.Spare < 0:
		all = append(all, remark{text: majorityGone})
	case a.Word == Unknown && a.hasNoLeader():
		all = append(all, remark{text: "the majority may be gone"})
	}
	for _, alarm := range a.Alarms {
		all = append(all, remark{text: alarm.Text})
	}
	for _, text := range slices.Concat(a.Troubles, a.partitionClauses()) {
		all = append(all, remark{text: text})
	}
	all = slices.Concat(all, a.conditions(), a.brokenLinks(), a.errors(), a.distances())
	if a.size() < a.Expected {
		all = append(all, remark{text: fmt.Sprintf("only %d of %d servers still vote", a.size(), a.Expected)})
	}
	return all
}

// predicates say that one member is in a condition, and that several are.
var predicates = []struct {
	Condition
	one, several string
}{
	{Absent, " is away", " are away"},
	{Silent, " does not answer", " do not answer"},
	{Full, " cannot write to its disk", " cannot write to their disks"},
	{Adrift, " runs without a leader", " run without a leader"},
	{Behind, " is behind", " are behind"},
	{Slow, " has a slow disk", " have slow disks"},
	{Crashing, " keeps crashing", " keep crashing"},
	{Deposed, " has not noticed that it was deposed", " have not noticed that they were deposed"},
}

// atTheEnd follows what logs show of a member, since that may have changed after their last line.
const atTheEnd = " at the end"

func (a *Assessment) conditions() (all []remark) {
	when := ""
	if a.Source == Logs {
		when = atTheEnd
	}
	for _, p := range predicates {
		var names, titles []string
		for _, m := range a.Members {
			if m.Condition == p.Condition && (m.Condition != Behind || a.gap(m) == "") {
				names, titles = append(names, m.Name), append(titles, m.title())
			}
		}
		if names != nil {
			all = append(all, remark{prose.List(titles) + prose.Choose(len(names), p.one, p.several) + when, names})
		}
	}
	return all
}

// Weaknesses returns a sentence for each member that runs and has a leader, and yet is no spare.
func (a *Assessment) Weaknesses() (sentences []string) {
	for _, r := range a.brokenLinks() {
		sentences = append(sentences, asSentence(r.text))
	}
	for _, m := range a.Members {
		switch m.Condition {
		case Slow:
			sentences = append(sentences, asSentence(m.Name+" is too slow to count on: it last "+m.Why))
		case Crashing:
			sentences = append(sentences, asSentence(m.Name+" runs again, but "+m.Why))
		}
	}
	return sentences
}

func (m Member) title() string {
	if m.NonVoter != "" {
		return "the " + m.NonVoter + " " + m.Name
	}
	return m.Name
}

// errors quotes what members report, unless an alarm or their condition says that.
func (a *Assessment) errors() (all []remark) {
	for _, first := range a.Members {
		if first.Errors == "" {
			continue
		}
		names := namesOf(a.Members, func(m Member) bool { return m.Errors == first.Errors })
		if names[0] == first.Name && a.Alarms == nil && first.Condition != Adrift {
			all = append(all, remark{fmt.Sprintf("%s %s %q", prose.List(names), prose.Choose(len(names), "reports", "report"), first.Errors), names})
		}
	}
	return all
}

// distances names the members that are far from the median position in the log, or not in the median term.
func (a *Assessment) distances() (all []remark) {
	usual := median(a.Members, func(m Member) uint64 { return m.Term })
	for _, m := range a.Members {
		if gap := a.gap(m); gap != "" {
			all = append(all, remark{m.Name + " is " + gap, []string{m.Name}})
		}
		if m.Term != 0 && m.Term != usual.Term {
			text := fmt.Sprintf("%s is in %s %d, and %s in %[2]s %[5]d", m.Name, a.Words.Term, m.Term, usual.Name, usual.Term)
			all = append(all, remark{text, []string{m.Name}})
		}
	}
	return all
}

// gap says how far a member is from the median position: "8,000 entries behind a". It is empty if a busy cluster may look like that.
func (a *Assessment) gap(m Member) string {
	if m.Position == 0 { // it shows none
		return ""
	}
	usual := median(a.Members, func(m Member) uint64 { return m.Position }).Position
	level := prose.List(namesOf(a.Members, func(m Member) bool { return m.Position == usual }))
	switch {
	case m.Position > usual+UsualLag:
		return prose.Plural(m.Position-usual, a.Words.Unit) + " ahead of " + level
	case m.Position+UsualLag < usual || m.Position < usual && m.Condition == Behind:
		return prose.Plural(usual-m.Position, a.Words.Unit) + " behind " + level
	}
	return ""
}
