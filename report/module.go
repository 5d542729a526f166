package report

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// This file words the second opinion of Core.tla, and has the JSON of any built-in module.

// moduleOutcome is what a module has made of a trace.
type moduleOutcome string

const (
	moduleAllows  moduleOutcome = "allows"
	moduleRefuses moduleOutcome = "refuses"
	moduleStops   moduleOutcome = "stops" // it has refused nothing, and has not allowed all
)

// outcomeOf also returns the line of that outcome, or 0.
func outcomeOf(m *replay.Module) (moduleOutcome, spec.Ref) {
	switch {
	case m.Refused != 0:
		return moduleRefuses, m.Refused
	case m.Unchecked, m.Outside != 0:
		return moduleStops, cmp.Or(m.Stop, m.Outside)
	}
	return moduleAllows, 0
}

type moduleDocument struct {
	Name    string        `json:"name"`
	Outcome moduleOutcome `json:"outcome"`
	Steps   uint64        `json:"steps"`
	Line    uint64        `json:"line"`
	Source  string        `json:"source,omitempty"`
}

func (r *Report) moduleDocument() *moduleDocument {
	m := cmp.Or(r.Summary.Module, r.Summary.SecondOpinion)
	if m == nil {
		return nil
	}
	outcome, at := outcomeOf(m)
	d := &moduleDocument{Name: m.Name, Outcome: outcome, Steps: m.Allowed}
	if at != 0 {
		d.Line, d.Source = r.Place(at).Line, r.Place(at).Source
	}
	return d
}

// opinionOnPass returns the second opinion as the end of the headline. It is "" unless the trace has one, and conforms.
func (r *Report) opinionOnPass() string {
	m := r.Summary.SecondOpinion
	if m == nil || r.Summary.Verdict != replay.Conforms {
		return ""
	}
	if outcome, _ := outcomeOf(m); outcome != moduleAllows {
		return "; " + m.Name + " " + r.opinionOn(m, 0)
	}
	return fmt.Sprintf("; all %s are allowed by %s", prose.Plural(m.Allowed, "step"), m.Name)
}

// secondOpinion writes the row of any other second opinion.
func (w *writer) secondOpinion(r *Report) {
	m := r.Summary.SecondOpinion
	if m == nil || r.Summary.Verdict == replay.Conforms {
		return
	}
	w.field("module", m.Name+" "+r.opinionOn(m, r.firstViolationAt()))
}

// firstViolationAt returns 0 if no violation is listed.
func (r *Report) firstViolationAt() spec.Ref {
	for _, f := range r.Findings {
		if f.Verdict() == replay.Violation {
			return f.Ref
		}
	}
	return 0
}

// opinionOn says what a module has made of a trace, and of the line of a violation, which may be 0.
func (r *Report) opinionOn(m *replay.Module, violation spec.Ref) string {
	const more = " (--spec raft says more)"
	line := func(at spec.Ref) string { return r.at(r.Place(at)) }
	switch outcome, at := outcomeOf(m); {
	case outcome == moduleRefuses && at == violation:
		return "(the TLA+ specification) agrees: it refuses " + line(violation) + " too"
	case outcome == moduleRefuses && violation != 0:
		return "first refuses " + line(at) + ", not " + line(violation) + more
	case outcome == moduleRefuses:
		return "refuses " + line(at) + ", which changes no verdict" + more
	case m.Stop != 0:
		return "stops at " + line(at) + ": " + m.WhyStop + more
	case m.Unchecked:
		return "has judged only " + prose.Plural(m.Allowed, "step") + more
	case violation != 0:
		return "does not refuse " + line(violation) + "; it judges only states, and has fewer rules"
	case m.Outside != 0:
		return r.outsideCore(m) + more
	}
	return "allows the " + prose.Plural(m.Allowed, "state") + " that it has seen"
}

func (r *Report) outsideCore(m *replay.Module) string {
	return fmt.Sprintf("allows %s, but %s is outside it", prose.Plural(m.Allowed, "step"), r.at(r.Place(m.Outside)))
}
