package drive

import (
	"fmt"
	"maps"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Event is news of a live trace. It is no finding: nothing may be wrong.
type Event struct {
	Kind     EventKind
	Incident string // the kind of an incident, such as "paused"; otherwise empty
	Group    string // empty for the only group of a trace
	Server   string // the leader, or the server of the incident, as the lines and the metrics call it
	Name     string // what Text calls it
	Term     uint64 // of that leader
	Text     string // a sentence for people
	Next     string // what to do at once; usually empty
	At       report.Position
	Time     time.Time // of that line; zero if it has none
}

// EventKind says what has happened.
type EventKind string

// The kinds of events.
const (
	Elected     EventKind = "elected"
	LeaderLost  EventKind = "leader-lost"
	LeaderStays EventKind = "leader-stays" // a leader that seemed lost still leads
	Incident    EventKind = "incident"
	Unexplained EventKind = "unexplained" // a warning or an error that nothing accounts for

	Loss            EventKind = "loss"             // Kafka has lost records
	UncleanElection EventKind = "unclean-election" // of a partition of Kafka's

	Following   EventKind = "following"   // the check has begun
	Checked     EventKind = "checked"     // a log or a trace is checked
	NotChecked  EventKind = "not-checked" // it cannot be read, or too little of it is understood
	Damaged     EventKind = "damaged"     // the first line of a trace that cannot be read
	Silent      EventKind = "silent"      // no log of a trace has had a line for unusually long
	SilenceEnds EventKind = "silence-ends"
)

// news passes the events of a live trace to its watchers.
type news struct {
	events   []func(Event)
	reported *Reported
	number   int // of this trace in reported

	incidents map[string]uint64 // how many there were of each kind
	carried   *carried

	data      *DataCondition // nil until a line is about Kafka's partitions
	accounted uint64         // how many events of the ledger data covers
	heard     uint64         // how many lines had been read at carried.LastLine
	silent    bool           // the watchers know of the current silence
}

// carried is the part of the news that a saved state carries over a restart, so that nothing is told twice and no clock
// begins again.
type carried struct {
	LastEnd map[[2]string]spec.Ref // where the latest incident of each kind and server has ended
	Losses  map[string]uint64      // see [Monitor.tellData]

	LastLine       time.Time // when it was read
	LongestSilence time.Duration

	WarningNews WarningNews
	Warnings    uint64               // how many it has told
	Tallies     []*unexplained.Tally `state:"build"` // by log

	Damaged, NotUnderstood bool // see [Monitor.tellUnread]
}

// tell gives the watchers news of a reign. The sentence may use the leader, " of term 5", and the server of the line.
func (t *Monitor) tell(kind EventKind, a *spec.Action, r *leaderTerm, sentence string) {
	if t.events == nil || r.leader == spec.Nil {
		return
	}
	g := t.trace.Groups.List[a.Group]
	term, which := fmt.Sprint(" of term ", r.term), int64(r.term)
	switch {
	case r.term == 0:
		term, which = "", r.since
	case g.Protocol != nil:
		term = fmt.Sprint(" of epoch ", r.term)
	}
	e := Event{
		Kind: kind, Group: g.Name, Server: g.NameOf(r.leader), Name: g.Label(r.leader), Term: r.term, At: t.trace.Place(a.Ref), Time: timeOf(t.clock.read()),
		Text: fmt.Sprintf(sentence, g.Label(r.leader), term, g.Label(a.Server)),
	}
	what := fmt.Sprint(kind, e.Group, which)
	if kind != Elected && !r.over { // that may happen more than once in a term
		what += fmt.Sprint(" ", r.scares)
	}
	t.publish(e, t.keysOfLogs(what)...)
}

// keysOfLogs identifies news that another trace of the same logs may see in another line.
func (t *Monitor) keysOfLogs(what string) (keys []reportedKey) {
	if t.Logs != nil {
		for _, title := range t.Logs.Titles() {
			keys = append(keys, reportedKey{what: what, at: report.Position{Source: title}})
		}
	}
	return keys
}

// publish gives the watchers an event, unless another trace has told one of its keys.
func (t *Monitor) publish(e Event, keys ...reportedKey) {
	if t.Logs != nil && t.Logs.Covered() {
		return
	}
	isNews := true
	for _, key := range keys {
		isNews = t.reported.add(key.digest(), t.number) && isNews
	}
	if !isNews {
		return
	}
	for _, watcher := range t.events {
		watcher(e)
	}
}

// tellIncidents counts what the story has understood, and passes it on.
func (t *Monitor) tellIncidents() {
	if t.story == nil || t.events == nil {
		return
	}
	for _, i := range t.story.NewIncidents() {
		e := Event{Kind: Incident, Incident: string(i.Kind), Server: t.serverCalled(i.Server), Name: i.Server, Text: i.Text, Time: timeOf(i.From.Time)}
		if i.Kind.Accident() {
			e.Next = i.Next
		}
		var keys []reportedKey
		if i.From.Known() {
			e.At = t.trace.Place(i.From.Ref)
		}
		// Later lines may show better when it began, but its end stays.
		if of := [2]string{e.Incident, e.Name}; i.To.Known() {
			if t.carried.LastEnd[of] == i.To.Ref {
				continue
			}
			t.carried.LastEnd[of] = i.To.Ref
			keys = append(keys, reportedKey{what: "end of " + e.Incident + e.Name, at: t.trace.Place(i.To.Ref)})
		}
		t.incidents[e.Incident]++
		t.publish(e, append(keys, reportedKey{what: e.Incident + e.Name, at: e.At})...)
	}
}

// serverCalled returns what the lines call the server that has a label.
func (t *Monitor) serverCalled(label string) string {
	for _, g := range t.trace.Groups.List {
		for id := spec.ID(1); int(id) <= g.Servers(); id++ {
			if g.Label(id) == label {
				return g.NameOf(g.Current(id))
			}
		}
	}
	return label
}

// Incidents returns how many incidents of each kind a live trace has had.
func (d *Driver) Incidents() map[string]uint64 {
	if d.live == nil {
		return nil
	}
	return maps.Clone(d.live.incidents)
}

// timeOf converts the time of a line.
func timeOf(ns int64) time.Time {
	if ns == 0 {
		return time.Time{}
	}
	return time.Unix(0, ns).UTC()
}
