package health

import (
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file keeps what the programs of users reach through a report, although tracecheck itself no longer reads it.

// describeService fills in Service, Impaired and Remedy.
func (a *Assessment) describeService() {
	a.Service, a.Impaired, a.Remedy = a.partitionClauses(), false, ""
	if c := a.Census; c != nil {
		a.Impaired = c.Offline.Count+c.BelowMinimum.Count > 0
		if c.Offline.Count > 0 {
			a.Remedy = census.Text(c.Steps)
		}
	}
}

// BrokenLinks returns a sentence for each member that lacks a link to others.
func (a *Assessment) BrokenLinks() []string {
	return lists.Map(a.brokenLinks(), func(r remark) string { return asSentence(r.text) })
}
