package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds the groups whose last word is that they have no quorum. One server's word does not prove that, so it only raises a doubt.

// Stalled returns the names of those groups, sorted.
func Stalled(now *State) []string { return now.stalled }

// stallOf returns the last line in which s says that a group has no quorum, unless its log has long gone on without one. The group may
// have been deleted, which leaves no line.
func (s *server) stallOf(g *spec.Group) (line record.Place) {
	if record.Between(s.NoQuorum[g], s.lastLine()) > limit.Recurring {
		return line
	}
	return s.NoQuorum[g]
}

func (c *Cluster) stalledGroups() (groups []string) {
	for _, s := range c.servers {
		for g, line := range s.NoQuorum {
			isLed := slices.ContainsFunc(c.leads, func(l *lead) bool {
				goesOn := record.Between(l.Elected, line) > limit.Backoff && c.age(line) < limit.Stalling // so that leader does not reach it
				return l.Group == g && (l.leader != s && !goesOn || isAfter(l.Elected, line))
			})
			if !isLed && s.stallOf(g).Known() {
				groups = append(groups, g.Name)
			}
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}
