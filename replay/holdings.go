package replay

import (
	"strings"

	"github.com/tracecheck/tracecheck/replay/internal/holdings"
	"github.com/tracecheck/tracecheck/spec"
)

// This file compares the replicas of a production system by the hashes of their data and the lists of members that they log
// ([spec.Holding]). Package holdings does the comparing; here its differences become findings.

// compareHolding compares what a line says that its server holds with what the others have said.
func (c *Checker) compareHolding(a *spec.Action, h *spec.Holding) {
	for int(a.Group) >= len(c.holdings) {
		c.holdings = append(c.holdings, nil)
	}
	if c.holdings[a.Group] == nil {
		c.holdings[a.Group] = holdings.New(c.groups.List[a.Group], c.options.Live)
	}
	if h.Data != nil {
		c.trial(a.Group) // create the trial, since the log of an idle member may have no other line
	}
	c.listDifferences(c.holdings[a.Group].See(a, h))
}

// restartHoldings tells the comparison of a group, if it has one, that a server starts.
func (c *Checker) restartHoldings(a *spec.Action) {
	if held := c.comparisonOf(a.Group); held != nil {
		c.listDifferences(held.Restart(a))
	}
}

// comparisonOf returns the comparison of a group, or nil if no line has said what a server holds.
func (c *Checker) comparisonOf(group uint32) *holdings.Comparison {
	if int(group) < len(c.holdings) {
		return c.holdings[group]
	}
	return nil
}

// listDifferences lists the breaches of a comparison. They need no other line, but they do need one cluster.
func (c *Checker) listDifferences(breaches []*spec.Breach) {
	for _, b := range breaches {
		if c.countIfHidden(b.Rule) {
			continue
		}
		t := c.trial(b.Group)
		f := &Finding{Breach: *b, strength: certain}
		if b.Server == spec.Nil { // no server tells such findings apart, so the first word must keep them from counting as repeats
			f.About += strings.Fields(b.Message)[0]
		}
		if b.Doubtful {
			f.strength, f.Unless, f.Help = inDoubt, b.Alternative, ""
		}
		f.Open = f.strength < t.strengthForViolation(f.Rule)
		t.count(f.Rule, f.strength)
		c.list(f)
	}
}

// coverHoldings says whether the logs allowed the data of the servers to be compared.
func (c *Checker) coverHoldings(s *Summary) {
	for _, held := range c.holdings {
		if held != nil && held.Agreed() != "" {
			s.Cover(Aspect{Topic: TopicData, Checked: true, Text: held.Agreed()})
		}
	}
}
