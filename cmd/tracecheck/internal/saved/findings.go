package saved

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// ReportOnce prints a finding and stores it, unless an earlier process has. Detail
// distinguishes it from other findings at the same position. It returns only an error of print. Those of the store go to failures.
func ReportOnce(p *checkpoint.Partition, failures *Failures, detail string, r *report.Report, f *report.Finding, print func(*report.Report, *report.Finding) error) error {
	if f.Server != spec.Nil {
		g := r.Groups.List[f.Group]
		detail = fmt.Sprintf("%q %q %q", detail, g.Name, g.NameOf(f.Server))
	}
	if f.Open && f.Unless != "" && f.Server != spec.Nil { // it may come again as a violation
		detail += " " + f.Unless
	}
	var printErr error
	err := p.ReportOnce(f.Pos.Line, f.Rule.ID, detail, func() ([]byte, error) {
		if printErr = print(r, f); printErr != nil {
			return nil, printErr
		}
		var text bytes.Buffer
		err := report.StreamFinding(&text, r, f)
		return text.Bytes(), err
	})
	if err != nil && printErr == nil {
		failures.Note(err)
	}
	return printErr
}

// Violations are the violations that earlier runs reported, by trace. They count in the
// verdict even if the state that knew of them is gone, for example after an upgrade.
type Violations map[string][]storedViolation

type storedViolation struct {
	rule string
	line uint64
}

// Read adds those of a partition.
func (s Violations) Read(p *checkpoint.Partition) {
	for _, r := range p.Findings {
		v := gjson.GetManyBytes(r.Value, "class", "trace", "rule.id", "position.line")
		if class, trace := v[0].Str, v[1].Str; class == "violation" || class == "alarm" {
			s[trace] = append(s[trace], storedViolation{v[2].Str, v[3].Uint()})
		}
	}
}

// DropKnown removes the violations that a report includes, as a finding or as its repeat. The report
// decides about those, because later lines may have withdrawn them.
func (s Violations) DropKnown(r *report.Report) {
	s[r.Trace] = slices.DeleteFunc(s[r.Trace], func(v storedViolation) bool { return v.among(r.Findings) })
	if len(s[r.Trace]) == 0 {
		delete(s, r.Trace)
	}
}

func (v storedViolation) among(findings []*report.Finding) bool {
	return slices.ContainsFunc(findings, func(f *report.Finding) bool {
		return f.Rule.ID == v.rule && f.Pos.Line <= v.line && v.line <= max(f.Pos.Line, f.Last.Line)
	})
}
