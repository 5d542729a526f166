package ruletest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// This file plays a case: one short trace with its own arguments, whose answer has only what the case is about.

// Subject is what a case tests: the machine, or a whole replay.
type Subject interface {
	// Begin comes before the first line. The trace has one group.
	Begin(groups *spec.Groups, r spec.Reading)
	// Step takes a line, and returns the book of the machine that has replayed it; nil if none has.
	Step(a *spec.Action, text string) *spec.Book
	// Gap says that lines were lost.
	Gap()
	// Answers returns the results by topic. The topic "" is always printed, and the others if the case asks for them.
	Answers() map[string]string
}

// Case answers a block with the command case.
func Case(t *testing.T, td *datadriven.TestData, subject Subject) string {
	t.Helper()
	if err := Play(td.CmdArgs, td.Input, subject); err != nil {
		td.Fatalf(t, "%s", err)
	}
	answers := subject.Answers()
	text := cmp.Or(answers[""], "no breach\n")
	topics, _ := td.Arg("ask")
	for _, topic := range topics.Vals {
		answer, isTopic := answers[topic]
		if !isTopic {
			td.Fatalf(t, "there is no answer about %s", topic)
		}
		text += fmt.Sprintf("%s: %s\n", topic, cmp.Or(answer, "none"))
	}
	return text
}

// Play gives the lines of a case to its subject.
func Play(args []datadriven.CmdArg, lines string, subject Subject) error {
	c := &conversation{groups: &spec.Groups{}, subject: subject}
	if err := c.setUp(args); err != nil {
		return err
	}
	return c.lines(strings.Split(lines, "\n")...)
}

// Machine is the [Subject] that runs the reference machine and the invariants. It lists each line that breaks a rule. Its other topics
// are hazards, assumptions, the explanation and the evidence of the last breach, and the id of any rule, for how the last line has
// decided that.
type Machine struct {
	book        *spec.Book
	checks      []invariants.Check
	tallies     []spec.Tally // of the invariants, for the last line
	before      spec.Machine // as it was before that line; only its counts are valid
	breaches    strings.Builder
	explanation string
	evidence    []string
}

// Begin implements [Subject].
func (m *Machine) Begin(groups *spec.Groups, r spec.Reading) {
	m.book, m.tallies = spec.Open(groups.List[0], r), make([]spec.Tally, len(invariants.All))
	for _, inv := range invariants.All {
		m.checks = append(m.checks, inv.New())
	}
}

// Gap implements [Subject].
func (m *Machine) Gap() { m.book.Lose() }

// Step implements [Subject].
func (m *Machine) Step(a *spec.Action, text string) *spec.Book {
	m.before = *m.book.Protocol.(*spec.Machine)
	clear(m.tallies)
	m.book.Step(a)
	for i := range m.book.Facts {
		m.observe(&m.book.Facts[i])
	}
	for _, b := range m.book.Breaches {
		verb := "breaks"
		if b.Doubtful {
			verb = "may break"
		}
		fmt.Fprintf(&m.breaches, "%s: %s %s %s\n", text, verb, b.Rule.ID, b.Rule.Name)
		m.explanation = strings.TrimSuffix(b.Message+". "+b.Help, ". ")
		m.evidence = lists.Map(b.Why, func(e spec.Evidence) string { return strings.TrimSpace(e.Server + " " + e.What + " " + e.Change) })
	}
	return m.book
}

func (m *Machine) observe(f *spec.Fact) {
	for k, check := range m.checks {
		if !slices.Contains(invariants.All[k].Facts, f.Kind) {
			continue
		}
		if b := check.Observe(m.book, f, &m.tallies[k]); b != nil {
			m.book.AddBreach(b)
		}
	}
}

// Answers implements [Subject].
func (m *Machine) Answers() map[string]string {
	var hazards []string
	for _, h := range m.book.Hazards {
		hazards = append(hazards, h.Name)
	}
	answers := make(map[string]string, len(spec.Rules))
	answers[""], answers["explanation"] = m.breaches.String(), m.explanation
	answers["evidence"] = strings.Join(m.evidence, "; ")
	answers["hazards"], answers["assumptions"] = strings.Join(hazards, ", "), strings.Join(m.book.Unproved, ", ")
	for _, r := range spec.Rules {
		was, _ := m.before.Decided(r)
		is, _ := m.book.Decided(r)
		answers[r.ID] = decision(was, is)
	}
	for k, inv := range invariants.All {
		answers[inv.ID] = decision(spec.Tally{}, m.tallies[k])
	}
	return answers
}

func decision(was, is spec.Tally) string {
	switch {
	case is.Broken > was.Broken:
		return "broken"
	case is.Assumed > was.Assumed:
		return "undecided"
	case is.Verified > was.Verified:
		return "holds"
	}
	return "not checked"
}
