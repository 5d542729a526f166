package replay_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/tracecheck/tracecheck/internal/dev/ruletest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// TestCases replays the short traces of testdata/cases; package ruletest has their language. The answer lists the findings. A case may
// also ask for a part of the summary.
func TestCases(t *testing.T) {
	datadriven.Walk(t, "testdata/cases", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			return ruletest.Case(t, td, &wholeReplay{})
		})
	})
}

// wholeReplay is the [ruletest.Subject] of those cases.
type wholeReplay struct {
	*replay.Checker
	book  *spec.Book
	lines map[spec.Ref]string
}

func (r *wholeReplay) Begin(groups *spec.Groups, _ spec.Reading) {
	r.Checker, r.lines = replay.New(groups, replay.Options{}), map[spec.Ref]string{}
	r.Watch = func(_ *spec.Action, book *spec.Book) { r.book = book }
}

func (r *wholeReplay) Step(a *spec.Action, text string) *spec.Book {
	r.lines[a.Ref] = text
	r.Checker.Step(a)
	return r.book
}

func (r *wholeReplay) Answers() map[string]string {
	answers := map[string]string{"started-empty": fmt.Sprint(r.StartedEmpty(0)), "unless": "", "help": ""}
	r.AtEnd()
	s := r.Finish()
	for _, f := range s.Findings {
		answers[""] += fmt.Sprintf("%s: %s %s %s\n", r.lines[f.Ref], classOf(&f), f.Rule.ID, f.Rule.Name)
		if !f.Rule.Quality() {
			answers["unless"], answers["help"] = f.Unless, f.Help
		}
	}
	answers["enough"], answers["mixed"], answers["doubt"] = fmt.Sprint(!s.Unanswered), fmt.Sprint(s.Mixed), s.Doubt.Why
	var notes, checked []string
	for _, n := range s.Notes {
		notes = append(notes, n.Topic)
	}
	for _, a := range s.Aspects {
		if a.Checked {
			checked = append(checked, a.Text)
		}
	}
	answers["notes"], answers["checked"] = strings.Join(notes, ", "), strings.Join(checked, "; ")
	answers["own-recording"] = fmt.Sprint(s.Unseen != nil)
	if s.Unseen != nil {
		answers["next"] = s.Unseen.Next()
		unseen := s.Unseen.IDs()
		for _, b := range replay.Bugs() {
			answers[b.ID] = "would show"
			if slices.Contains(unseen, b.ID) {
				answers[b.ID] = "could hide"
			}
		}
	}
	return answers
}

func classOf(f *replay.Finding) string {
	switch {
	case f.Rule.Quality():
		return "flaw"
	case f.Open:
		return "inconclusive"
	}
	return "violation"
}
