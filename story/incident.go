package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// IncidentKind says what happened to a server. Its value is the word in JSON reports.
type IncidentKind string

// The kinds of incidents.
const (
	Down          IncidentKind = "down"          // its process ended without a shutdown message, or with an error
	Shutdown      IncidentKind = "stopped"       // it was told to stop
	Paused        IncidentKind = "paused"        // it stood still, and went on without a start
	CutOff        IncidentKind = "cut-off"       // it kept running, and lost the others as they lost it
	Unreachable   IncidentKind = "unreachable"   // one of the four above; the lines do not say which
	Misconfigured IncidentKind = "misconfigured" // an error names a setting
	Removed       IncidentKind = "removed"       // it was taken out of the cluster
	SlowDisk      IncidentKind = "slow-disk"     // it says that a write took long
	Wiped         IncidentKind = "wiped"         // it came back without its data
	OldCopy       IncidentKind = "old-copy"      // it came back with less than it had made durable
	Forced        IncidentKind = "forced"        // an operator forced a new cluster or configuration on it
)

// Accident reports whether data may be gone because of such an incident.
func (k IncidentKind) Accident() bool { return k == Wiped || k == OldCopy || k == Forced }

// absence reports whether the others have to do without the server during such an incident.
func (k IncidentKind) absence() bool {
	return k == Down || k == Shutdown || k == Paused || k == CutOff || k == Unreachable
}

// Incident is one thing that happened to one server.
type Incident struct {
	Kind     IncidentKind
	Server   string // the name that its operator uses
	From, To Place  // To is not known while it lasts, or if no line shows its end
	Text     string // whole sentences
	Next     string // what to do
	Evidence []Clue

	predicate string // Text without the server at its start, and without who took over
	settled   int64  // until when its consequences may be logged
	vague     bool   // it began at some time before From
}

// Clue is a line that shows an incident.
type Clue struct {
	Place
	Text string // what it says, in a few words
}

// Outage is a stretch in which no leader of a group is seen.
type Outage struct {
	Group     string // empty for the only group of a trace
	From, To  Place  // To is not known while it lasts
	Incidents []int  // those that explain it, by their index in [Story.Incidents]
}

// Gist says in a few words what happened: "n1 came back with an old copy of its disk".
func (i *Incident) Gist() string { return subject(i.Server) + " " + gists[i.Kind] }

var gists = map[IncidentKind]string{
	Down: "went down", Shutdown: "was told to stop", Paused: "stood still", CutOff: "was cut off", Unreachable: "could not be reached",
	Misconfigured: "had a wrong setting", Removed: "was removed", SlowDisk: "waited for its disk",
	Wiped: "came back without its data", OldCopy: "came back with an old copy of its disk", Forced: "was forced into a new cluster",
}

// cite adds a line to the evidence, unless it is there already.
func (i *Incident) cite(p Place, text string) {
	if p.Known() && !slices.ContainsFunc(i.Evidence, func(c Clue) bool { return c.Ref == p.Ref }) {
		i.Evidence = append(i.Evidence, Clue{p, text})
	}
}

// covers reports whether a line of that time may be a consequence of the incident.
func (i *Incident) covers(t int64) bool { return t >= i.From.Time-int64(early) && t <= i.settled }

// During returns the latest incident of which a line may be a consequence, or nil.
func (s *Story) During(p Place) *Incident {
	if p.Time == 0 {
		return nil
	}
	for _, i := range slices.Backward(s.Incidents) {
		if i.covers(p.Time) {
			return i
		}
	}
	return nil
}

// Consequence reports whether a moment only follows from an incident, such as a complaint or a lost election.
func (s *Story) Consequence(m *Moment) bool {
	switch m.Kind {
	case Troubled, Refused, Over, Snapshot:
		return s.During(m.Place) != nil
	case Election:
		return !m.Won && !m.Rival && s.During(m.Place) != nil
	}
	return false
}

// clockAt writes the time of day of a line, in UTC: " at 21:33:35". If another line is of an earlier day, it adds how much
// later that is. It is empty for a line without a time.
func clockAt(preposition string, p, from Place) string {
	const day = 24 * hour
	if p.Time == 0 {
		return ""
	}
	t := span(p.Time)
	text := fmt.Sprintf(" %s %02d:%02d:%02d", preposition, t%day/hour, t%hour/minute, t%minute/second)
	if from.Time != 0 && t/day > span(from.Time)/day {
		text += fmt.Sprintf(" (%s later)", t-span(from.Time))
	}
	return text
}

// NewIncidents returns the incidents that are understood by now and that no earlier call has returned. An incident whose
// kind may still change is held back until it ends, or has lasted for a while. A call costs nothing if no line has mattered
// since the last one.
func (w *Watch) NewIncidents() (news []*Incident) {
	const patience = 30 * second
	if !w.Printed || w.journal.changes == w.told.changes {
		return nil
	}
	q := w.inquire(false)
	told := make(map[toldIncident]bool)
	for _, i := range q.incidents {
		key := toldIncident{i.Kind, i.From.Ref}
		mayChange := i.Kind == Unreachable && !i.To.Known() && span(q.end-i.From.Time) < patience
		if !w.told.incidents[key] && mayChange {
			continue
		}
		if !w.told.incidents[key] && i.From.Ref >= w.told.since {
			i.Text = strings.TrimSuffix(i.Text, " "+noSuccessor) // the election may be in the next line, and news is told once
			news = append(news, i)
		}
		told[key] = true
	}
	w.told.changes = w.journal.changes
	w.told.incidents = told
	if len(w.journal.signs) > maxSigns/2 { // what is older will soon be forgotten in part, and may then look new
		w.told.since = w.journal.signs[len(w.journal.signs)-maxSigns/2].Ref
	}
	return news
}

// toldIncident identifies an incident from one inquiry to the next.
type toldIncident struct {
	kind IncidentKind
	from spec.Ref
}
