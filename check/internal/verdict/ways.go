package verdict

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/ownlog/names"
	"github.com/tracecheck/tracecheck/report"
)

// otherWayUnchecked prevents the pass of a trace with both states and calls, until both are checked.
var otherWayUnchecked = assume.Omission{
	Reason: assume.Unchecked,
	Text:   "the trace has both states and calls, and only one of the two is checked while it grows; check the finished file",
}

// IsForOtherWay reports whether some lines are states among calls, or calls among states.
func IsForOtherWay(r report.Reason) bool { return r.Name == names.WhyCall || r.Name == names.WhyState }

// TakeOtherWay counts those lines of a part as checked.
func TakeOtherWay(p *Part) {
	p.Left = slices.DeleteFunc(slices.Clone(p.Left), func(o assume.Omission) bool { return o == otherWayUnchecked })
	if at := slices.IndexFunc(p.Lines.Reasons, IsForOtherWay); at >= 0 {
		p.Lines.Checked += p.Lines.Reasons[at].Count
		p.Lines.Ignored -= p.Lines.Reasons[at].Count
		p.Lines.Reasons = slices.Delete(slices.Clone(p.Lines.Reasons), at, at+1)
	}
}
