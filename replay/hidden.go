package replay

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// This file keeps [Options.Only] and [Options.Skip] from hiding more than their own rules, and counts what they hide.

// tellHidden tells the machines of a trial which rules are hidden.
func (c *Checker) tellHidden(t *trial) {
	if c.hiddenIDs == nil {
		c.hiddenIDs = make(map[string]bool)
		for r := range c.hidden {
			c.hiddenIDs[r.ID] = true
		}
	}
	t.first.Hidden = c.hiddenIDs
	for i := range t.others {
		t.others[i].Hidden = c.hiddenIDs
	}
}

// countIfHidden reports whether a finding of a rule is hidden, and counts it if so.
func (c *Checker) countIfHidden(r *spec.Rule) bool {
	isHidden := c.hidden[r] || r.Alarm() && c.options.hides(r)
	if !isHidden {
		return false
	}
	if c.hiddenCounts == nil {
		c.hiddenCounts = make(map[string]int)
	}
	c.hiddenCounts[r.ID]++
	return true
}

// repeatsHidden reports whether the breach of another reading is a hidden one that the first reading has too. It then says nothing
// about the other findings of its line.
func (t *trial) repeatsHidden(b *spec.Breach) bool {
	return t.first.Hidden[b.Rule.ID] && slices.ContainsFunc(t.first.Breaches, func(first *spec.Breach) bool { return first.Rule == b.Rule })
}

// noteHidden says how many findings of each rule were hidden.
func (c *Checker) noteHidden(s *Summary) {
	var parts []string
	total := 0
	for _, id := range slices.Sorted(maps.Keys(c.hiddenCounts)) {
		parts = append(parts, fmt.Sprintf("%d of %s", c.hiddenCounts[id], id))
		total += c.hiddenCounts[id]
	}
	if parts != nil {
		s.note("hidden", "--skip or --rule hid "+prose.Plural(total, "finding")+": "+prose.List(parts))
	}
}
