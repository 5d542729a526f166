package tracecheck

import (
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// Report is what was found in one or more traces.
type Report struct{ traces []*report.Report }

func unreadable(name string, err error) *Report {
	return &Report{[]*report.Report{check.Unreadable(name, err)}}
}

// Err returns nil if every trace conforms, exactly where the command "tracecheck check"
// exits with 0. Otherwise the text of the error is the report on the traces that do not.
// A trace that shows too little to be sure does not conform.
func (r *Report) Err() error { return report.Err(r.traces) }

// Verdict is the answer for a trace, and the class of a finding.
type Verdict string

// The verdicts are the words that the command prints.
const (
	Conforms     Verdict = "conforms"
	Violation    Verdict = "violation"
	Alarm        Verdict = "alarm"        // the system itself says that its consensus is broken
	Loss         Verdict = "loss"         // data was lost, but the system's settings allow that
	Inconclusive Verdict = "inconclusive" // a missing line would explain a finding, or too little could be checked
	Damaged      Verdict = "damaged"      // the input cannot be read, or not all of it
)

// Verdict returns the worst verdict of the traces.
func (r *Report) Verdict() Verdict { return Verdict(report.VerdictOf(r.traces)) }

// Unseen returns the ids of the classic bugs that none of the traces could have shown, such as "stale-truncation". A pass says
// nothing about those; "tracecheck explain" says what would show each. It is nil unless a trace is your own recording of a Raft.
func (r *Report) Unseen() []string {
	if len(r.traces) == 0 {
		return nil
	}
	unseen := r.traces[0].Summary.Unseen
	for _, trace := range r.traces[1:] {
		unseen = unseen.And(trace.Summary.Unseen)
	}
	return unseen.IDs()
}

// Finding is a line that breaks a rule.
type Finding struct {
	Class   Verdict // Violation, Alarm or Inconclusive; empty for a flaw of the log itself, such as a repeated line
	Rule    string  // its id, such as "V01"; see "tracecheck explain"
	Server  string  // as the log names it; may be empty
	Message string  // for people; its words may change
	At      Line
	Why     []Line // the earlier lines that prove it
}

// Line is a place in a log. For Kafka's disks, Number is an offset.
type Line struct {
	File   string
	Number uint64
}

// Findings returns the findings that the command would print, trace by trace.
func (r *Report) Findings() (all []Finding) {
	for _, trace := range r.traces {
		for _, f := range trace.Findings {
			found := Finding{Class: Verdict(f.Verdict()), Rule: f.Rule.ID, Message: f.Message, At: Line{f.Pos.Source, f.Pos.Line}}
			if f.Server != 0 {
				found.Server = trace.Groups.List[f.Group].NameOf(f.Server)
			}
			for _, e := range f.Why {
				found.Why = append(found.Why, Line{e.Pos.Source, e.Pos.Line})
			}
			all = append(all, found)
		}
	}
	return all
}
