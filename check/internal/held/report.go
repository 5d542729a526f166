package held

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/status"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Options say how evidence is checked.
type Options struct {
	Rules    []*spec.Rule                 // those that may be reported
	Progress func(read, total int64) bool // see [states.Options]
	UserName func(text string) string     // replaces temporary paths by what the user knows
	Alone    bool                         // there are no logs beside it
}

// An outcome is what the evidence shows.
type outcome struct {
	findings    []status.Finding
	differences []states.Difference
	aspects     []replay.Aspect
	verified    []string // the ids of the rules that were decided
	unread      []string // what could not be read, and why
	interrupted bool

	settled bool   // enough was compared for a pass
	short   string // otherwise, why not
}

func (out *outcome) cover(topic, text string, rules ...string) {
	out.aspects = append(out.aspects, replay.Aspect{Topic: topic, Checked: true, Text: text})
	out.verified = append(out.verified, rules...)
}

// AddTo checks the evidence, and adds the outcome to a finished report. It returns the new findings. The verdict is
// still to be decided.
func (e *Evidence) AddTo(r *report.Report, o Options) (added []*report.Finding) {
	out := &outcome{}
	e.checkDisks(out, o)
	needs := e.System.Needs
	if e.status.System() != "" {
		s := e.status.Compare()
		out.findings = append(out.findings, s.Findings...)
		if s.Agreed != "" {
			out.cover(replay.TopicData, s.Agreed, "I09")
			out.settled = true
		} else if !out.settled {
			out.short = cmp.Or(out.short, s.Seen)
		}
		if s.Read != "" {
			r.Summary.Cover(replay.Aspect{Topic: "status", Checked: true, Text: s.Read})
		}
		needs = s.Needs
	}
	if o.Alone {
		r.Summary.Coverage, r.Folder = nil, o.UserName(logname.CommonFolder(e.paths))
		r.Summary.Cover(replay.Aspect{Topic: replay.TopicElections, Text: "elections", Needs: "the servers' logs"})
	}
	r.Summary.Cover(replay.Aspect{Topic: replay.TopicData, Text: "whether the servers hold the same data", Needs: needs})
	var agreed []string
	for _, a := range out.aspects {
		r.Summary.Cover(a)
		if a.Checked {
			agreed = append(agreed, a.Text)
		}
	}
	if o.Alone {
		r.Summary.Cover(replay.Aspect{Topic: replay.TopicClients, Text: "what clients were told"})
	}
	for _, id := range out.verified {
		if c := coverage(r.Summary, id, o.Rules); c != nil {
			c.Verified++
		}
	}
	for _, f := range out.findings {
		if c := coverage(r.Summary, f.Rule, o.Rules); c != nil {
			c.Broken++
			added = append(added, add(r, c.Rule, f, o))
		}
	}
	r.Held = &report.Held{Alone: o.Alone, Differences: out.differences, Unread: o.UserName(strings.Join(out.unread, "; "))}
	for _, d := range e.disks {
		r.Held.Disks = append(r.Held.Disks, o.UserName(d.path))
	}
	if out.interrupted {
		r.Incomplete = "interrupted"
	}
	if r.Held.Settled = out.settled && out.short == "" && len(out.findings) == 0; r.Held.Settled {
		r.Held.Headline = agreed[len(agreed)-1]
	} else {
		r.Held.Headline = cmp.Or(out.short, "the rules that were asked for had nothing to check")
	}
	return added
}

// coverage returns the row of a rule, or nil if the rule is not to be reported.
func coverage(s *replay.Summary, id string, rules []*spec.Rule) *replay.Coverage {
	rule := slices.IndexFunc(rules, func(r *spec.Rule) bool { return r.ID == id })
	if rule < 0 {
		return nil
	}
	at := slices.IndexFunc(s.Coverage, func(c replay.Coverage) bool { return c.Rule.ID >= id })
	if at < 0 {
		at = len(s.Coverage)
	}
	if at == len(s.Coverage) || s.Coverage[at].Rule.ID != id {
		s.Coverage = slices.Insert(s.Coverage, at, replay.Coverage{Rule: rules[rule]})
	}
	s.Coverage[at].Missing = 0
	return &s.Coverage[at]
}

// add counts and lists a finding.
func add(r *report.Report, rule *spec.Rule, f status.Finding, o Options) *report.Finding {
	place := func(at report.Position) report.Position {
		at.Source = o.UserName(at.Source)
		return at
	}
	listed := &report.Finding{
		Finding: &replay.Finding{Breach: spec.Breach{Rule: rule, Message: o.UserName(f.Message), Help: f.Help}, Open: f.Unless != "", Unless: f.Unless},
		Pos:     place(cmp.Or(f.At, f.Why[len(f.Why)-1].At)),
	}
	for _, c := range f.Why {
		listed.Why = append(listed.Why, report.Evidence{Evidence: spec.Evidence{Server: o.UserName(c.Server), What: c.Text}, Pos: place(c.At)})
	}
	switch s := r.Summary; {
	case rule.Alarm():
		s.Alarms++
	case listed.Open:
		s.Open++
	default:
		s.Violations++
	}
	r.Findings = append(r.Findings, listed)
	return listed
}
