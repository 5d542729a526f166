package merge

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// The files of a recording with one clock are one file. But that clock cannot order two lines with the same time, or with none.

// markTie tells the replay if the next line of another file may as well have come before the current one.
func (c *Merge) markTie(s *slot) {
	if int(s.action.Group) >= len(c.groups.List) {
		return
	}
	hasSameTime := func(m *member) bool { return m != c.last && m.count > 0 && m.slot(0).line.Time == s.line.Time }
	g, isTied := c.groups.List[s.action.Group], slices.ContainsFunc(c.members, hasSameTime)
	if conventions.NoteTie(&g.Recording, isTied); !isTied {
		return
	}
	if _, isCall := s.action.Own.(*spec.Call); isCall && s.action.Kind == spec.Send {
		g.Recording.CallsApart = true
		g.Apart = g.Apart || !g.OfStates
	} else if g.OfStates && !g.Apart {
		s.action.Flags |= spec.Unplaced
	}
}
