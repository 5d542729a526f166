package drive

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Finished logs wait for each other where a server starts without its data. Live ones cannot. So if the cluster was built
// again, a late line of the old one would be replayed in the new one, and give its first terms a second leader. Such lines
// are passed over, and then the trace cannot conform. As long as nothing suggests a new cluster, all lines are checked: a
// single lost disk is just when faults happen.

// wipes is what the lines of a group show of servers that are back without their data.
type wipes struct {
	acted  spec.Set
	empty  spec.Set // those of the latest wipe
	latest wipe
	border wipe // the one with which the newest cluster began
	told   bool // a finding says that lines before the border were passed over
}

// wipe is a start without data, or the first of several at once.
type wipe struct {
	at        int64 // by the clock of its server; 0 if there is none
	server    spec.ID
	group     uint32 // the newest of its name at that time
	dissolves bool   // it says itself that the group has ended
}

// oneRebuild is how far apart the servers of a new cluster may start.
const oneRebuild = time.Minute

const whyOvertaken = "arrived after its cluster was built again"

// passOver ignores a line of a cluster that another has replaced.
func (m *Monitor) passOver(rec *ingest.Record, a *spec.Action, out adapters.Outcome) (adapters.Outcome, error) {
	d := m.driver
	afresh := a.StartsAfresh()
	if out.Verdict != adapters.Checked && !afresh || a.Server == spec.Nil || !d.trace.adapter.Printed {
		return out, nil
	}
	g := d.trace.Groups.List[a.Group]
	w := m.wipesOf(g.BaseName())
	wiped := afresh && w.acted.Has(a.Server)
	w.acted.Add(a.Server)
	if !wiped && w.latest.at == 0 {
		return out, nil
	}
	at := d.clock.read()
	if at == 0 {
		return out, nil
	}
	newest := d.trace.Groups.Get(g.BaseName(), g.Profile, g.Shows) // the group that has this name by now
	if afresh {
		w.see(wipe{at, a.Server, newest.Index, a.Lifetime == spec.Dissolves}, wiped)
	}
	// The old cluster may seem to have had no leader of that term, only because the line is late.
	leadsAnew := a.Kind == spec.BecomeLeader && w.empty.Has(a.Server)
	replaced := w.latest.dissolves || w.latest.group != newest.Index || leadsAnew
	if replaced && w.border != w.latest {
		w.border, w.told = w.latest, false
	}
	if at >= w.border.at || a.Server == w.border.server {
		return out, nil
	}
	var err error
	if out.Verdict == adapters.Checked && !w.told {
		w.told = true
		err = d.quality(rec, adapters.RecordsMissing, fmt.Sprintf("lines of %s are not checked: they are older than the start of %s "+
			"in a new cluster, and arrived after it; check the finished files, and the clocks", g.Label(a.Server), g.Label(w.border.server)))
	}
	a.Reset()
	return adapters.Outcome{Verdict: adapters.Ignored, Why: whyOvertaken}, err
}

// see takes a start without data. wiped says that its server has had some.
func (w *wipes) see(next wipe, wiped bool) {
	sameRebuild := time.Duration(next.at-w.latest.at).Abs() <= oneRebuild
	switch {
	case sameRebuild && next.at < w.latest.at:
		w.latest.at, w.latest.server = next.at, next.server
	case wiped && !sameRebuild && next.at > w.latest.at:
		w.latest, w.empty = next, spec.Set{}
	}
	if wiped {
		w.empty.Add(next.server)
	}
}

func (m *Monitor) wipesOf(group string) *wipes {
	if m.wipes == nil {
		m.wipes = map[string]*wipes{}
	}
	if m.wipes[group] == nil {
		m.wipes[group] = &wipes{}
	}
	return m.wipes[group]
}
