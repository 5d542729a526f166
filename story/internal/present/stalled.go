package present

import "slices"

// This file finds the groups whose last word is that they have no quorum. One server's word does not prove that, so it only raises a doubt.

// Stalled returns the names of those groups, sorted.
func Stalled(now *State) []string { return now.stalled }

func (c *Cluster) stalledGroups() (groups []string) {
	for _, s := range c.servers {
		for g, line := range s.NoQuorum {
			isLed := slices.ContainsFunc(c.leads, func(l *lead) bool {
				return l.Group == g && (l.leader != s || isAfter(l.Elected, line))
			})
			if !isLed {
				groups = append(groups, g.Name)
			}
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}
