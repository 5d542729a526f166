package replay

import (
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/judge"
)

// This file keeps a trace from passing if too little of it was understood or checked.

const (
	// MinRules was how many rules had to have anything to check.
	//
	// Deprecated: no count of rules decides a verdict. See [Summary.Unanswered].
	MinRules = 5

	// MinUnderstood is the percentage of lines that must have been understood. Only lines
	// that could matter count: not blank ones, nor those that are known to say nothing
	// about consensus. Most lines of a healthy etcd server are of that kind.
	MinUnderstood = 50
)

// Weigh changes the verdict from Conforms to Inconclusive if no question was answered or too few lines were understood,
// and to Loss if data was lost. It takes how many lines were replayed, and how many were not recognised.
func (s *Summary) Weigh(replayed, unrecognised uint64) {
	if s.Verdict != Conforms && s.Verdict != Inconclusive {
		return
	}
	answered := !s.Unanswered && (s.Exercised > 0 || s.Records())
	part := judge.Part{Claims: s.claims(), Enough: s.Verdict == Conforms && answered && Understood(replayed, unrecognised)}
	if !part.Enough && (s.Mixed || s.Spoilt) {
		part.Left.Add(assume.Unchecked, "the lines could not all be compared")
	}
	if s.Account.Lost() {
		part.Claims = append(part.Claims, judge.Claim{Is: judge.Loss})
	}
	s.Verdict = Verdict(judge.Judge(part))
}

// claims returns one claim for each class of findings that the summary has.
func (s *Summary) claims() (claims []judge.Claim) {
	for is, n := range map[judge.Verdict]uint64{judge.Violation: s.Violations, judge.Alarm: s.Alarms, judge.Inconclusive: s.Open} {
		if n > 0 {
			claims = append(claims, judge.Claim{Is: is})
		}
	}
	return claims
}

// Understood reports whether enough of the lines that could matter were understood.
func Understood(replayed, unrecognised uint64) bool {
	return 100*replayed >= MinUnderstood*(replayed+unrecognised)
}

// Records reports whether the records of partitions or clients were checked.
func (s *Summary) Records() bool {
	return s.Disks.Partitions > 0 || s.Account != nil && s.Account.Clients != nil
}
