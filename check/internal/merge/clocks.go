package merge

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/spec"
)

// alignClocks sets by how much the times of each log are corrected. The clock of the first one counts as right.
func (c *Merge) alignClocks() {
	const mostCompared = 16
	if !decode.Ordinary(c.members[0].log.Oldest.Adapter) {
		return
	}
	var aligned []*member
	for _, m := range c.members {
		for _, other := range aligned[:min(len(aligned), mostCompared)] {
			if ahead, known := roster.Offset(m.log, other.log); known {
				m.ahead = ahead + other.ahead
				break
			}
		}
		aligned = append(aligned, m)
	}
}

// clockFlaws reports the clocks that were corrected.
func (c *Merge) clockFlaws() (flaws []spec.Breach) {
	for _, m := range c.members {
		if m.ahead == 0 {
			continue
		}
		how := "ahead of"
		if m.ahead < 0 {
			how = "behind"
		}
		message := fmt.Sprintf("the clock of %s is %s %s that of %s, judging by when they enter the same terms; its times were corrected",
			m.label(), time.Duration(roster.Abs(m.ahead)).Round(time.Second), how, c.members[0].label())
		flaws = append(flaws, spec.Breach{Rule: adapters.ClockAgainstCausality, Ref: c.refs.of(m.number, 1), Message: message})
	}
	return flaws
}
