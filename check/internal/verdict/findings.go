package verdict

import (
	"slices"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// NewFinding returns a finding that no replay has made. It stands at the last of its evidence, of which there must be some.
func NewFinding(rule *spec.Rule, message string, why ...report.Evidence) *report.Finding {
	return &report.Finding{Finding: &replay.Finding{Breach: spec.Breach{Rule: rule, Message: message}}, Why: why, Pos: why[len(why)-1].Pos}
}

// Cite returns what a server shows at some place, as the evidence of a finding.
func Cite(at report.Position, server, what string) report.Evidence {
	return report.Evidence{Evidence: spec.Evidence{Server: server, What: what}, Pos: at}
}

// Rule returns the rule with an id, which must be one of [replay.Rules].
func Rule(id string) *spec.Rule {
	all := replay.Rules()
	return all[slices.IndexFunc(all, func(r *spec.Rule) bool { return r.ID == id })]
}
