package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Worst says in a few words what is the worst that happened to a server, apart from accidents and from the state at the end. It is
// empty if that is nothing. isGrave says that a server crashed again and again, or could not write.
func (s *Story) Worst() (text string, isGrave bool) {
	crashes := s.mostCrashes()
	unwritten, writer := s.failureToWrite()
	switch {
	case len(crashes) > 0 && unwritten != nil && writer == crashes[0].who():
		return s.tellCrashes(crashes) + " and " + unwritten.Complaint.Text, true
	case len(crashes) >= present.CrashLoop:
		return s.tellCrashes(crashes), true
	case unwritten != nil:
		return writer + " " + unwritten.Complaint.Text, true
	case len(crashes) > 0:
		return s.tellCrashes(crashes), false
	}
	for _, kind := range worstKindsFirst {
		if k := slices.IndexFunc(s.Incidents, func(i *Incident) bool { return i.Kind == kind }); k >= 0 {
			return s.Incidents[k].Gist() + s.Incidents[k].forAWhile(), false
		}
	}
	return s.mutualComplaint(), false
}

// mutualComplaint names two servers that could not reach each other, or returns "". A few such lines are too little for an incident,
// but late logs may have nothing else.
func (s *Story) mutualComplaint() string {
	isOther := func(m *Moment) bool { return m.Complaint.Kind != spec.CannotReach || s.analysis().DuringBootstrap(m) }
	misses := map[[2]string]bool{}
	for _, m := range slices.DeleteFunc(s.Troubles(), isOther) {
		by, peer := s.complainer(m), othersIn(s.analysis(), m)
		if misses[[2]string{peer, by}] && len(s.Incidents) == 0 {
			return peer + " and " + by + " could not reach each other"
		}
		misses[[2]string{by, peer}] = true
	}
	return ""
}

// forAWhile rewords an absence that is over, so that it does not read like the state at the end.
func (i *Incident) forAWhile() string {
	ending, _ := i.found.Detail.(find.Ending)
	switch {
	case !i.To.Known(), i.Kind == SlowDisk:
		return ""
	case ending.How == find.WithError:
		return " and restarted"
	}
	return " for a while"
}

// worstKindsFirst lacks the accidents, the crashes, and what an operator does on purpose.
var worstKindsFirst = []IncidentKind{NewID, AllLinksCut, Misconfigured, CutOff, OneWay, LinkCut, Suspended, Paused, Unreachable, SlowDisk}

// mostCrashes returns the crashes of the server that has had the most.
func (s *Story) mostCrashes() []*Incident {
	crashes := slices.DeleteFunc(slices.Clone(s.Incidents), func(i *Incident) bool { return i.Kind != Down })
	if len(crashes) == 0 {
		return nil
	}
	byServer := lists.GroupBy(crashes, func(i *Incident) string { return i.Server })
	return slices.MaxFunc(byServer, func(a, b []*Incident) int { return len(a) - len(b) })
}

// tellCrashes returns "n3 crashed 6 times in 32 s". Only a server that logs an error as it ends is known to have crashed.
func (s *Story) tellCrashes(all []*Incident) string {
	first, last := all[0], all[len(all)-1]
	text := first.Gist()
	if ending, _ := last.found.Detail.(find.Ending); ending.How == find.WithError {
		text = first.who() + " crashed"
	}
	if len(all) == 1 {
		return text + first.forAWhile()
	}
	text += " " + phrase.Times(len(all))
	areDated := first.From.Time != 0 && !first.found.IsVague() && !last.found.IsVague()
	if span := limit.Span(last.From.Time - first.From.Time); areDated && span >= limit.Second {
		text += fmt.Sprint(" in ", span)
	}
	return text
}

// failureToWrite returns a complaint that a server cannot write to its disk, and that server; or nil. It prefers one that names the cause.
func (s *Story) failureToWrite() (worst *Moment, who string) {
	for _, part := range append([]*Story{s}, s.Parts...) {
		for _, m := range part.Troubles() {
			if record.FailsToWrite(&m.Complaint.Note) && (worst == nil || strings.Contains(m.Complaint.Text, ":")) {
				worst, who = m, part.complainer(m)
			}
		}
	}
	return worst, who
}

// IsQuiet reports whether no server has had an incident, or has complained of more than an election.
func (s *Story) IsQuiet() bool {
	isTrouble := func(m *Moment) bool {
		return m.Complaint.Kind != spec.Says && find.Weight(m) > 0 && !s.analysis().DuringBootstrap(m)
	}
	isQuiet := len(s.Incidents) == 0 && !slices.ContainsFunc(s.Troubles(), isTrouble)
	return isQuiet && !slices.ContainsFunc(s.Parts, func(part *Story) bool { return !part.IsQuiet() })
}
