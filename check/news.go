package check

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Event is news of a live trace. It is no finding: nothing may be wrong.
type Event struct {
	Kind     EventKind
	Incident string // the kind of an incident, such as "paused"; otherwise empty
	Group    string // empty for the only group of a trace
	Server   string // the leader, or the server of the incident
	Term     uint64 // of that leader
	Text     string // a sentence for people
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
)

// Leadership is what is known about the leaders of a group.
type Leadership struct {
	Leader     spec.ID // Nil while there is none
	Changes    uint64  // elections that were won after the first one
	Leaderless time.Duration
}

// news follows the leaders of a live trace.
type news struct {
	events []func(Event) // the watchers
	told   *told
	reigns []*reign // by group; nil until it has had a leader
}

// reign is the latest term of a group that had a leader. Lines of older terms are no news.
type reign struct {
	leader spec.ID
	term   uint64
	shown  bool // the leader's own log has reached it
	over   bool // the leader has stepped down

	// A dead leader writes nothing, so it also counts as lost when another server has given up on it.
	lost       bool
	lostAt     int64    // the time of that line; 0 if it has none
	witness    spec.ID  // that server
	dissidents spec.Set // servers whose word counts no more, because the leader went on

	changes    uint64
	leaderless int64 // ns between each loss and the next leader, by the times of the lines
}

// followLeaders makes the trace see each step.
func (t *liveTrace) followLeaders() {
	story := t.Checker.Watch
	t.Checker.Watch = func(a *spec.Action, b *spec.Book) {
		if story != nil {
			story(a, b)
		}
		if r := t.reign(a.Group); r != nil && !r.over {
			t.seeStep(r, a, b)
		}
		for i := range b.Facts {
			if f := &b.Facts[i]; f.Kind == spec.Elected {
				t.seeLeader(a, b, f)
			}
		}
	}
}

func (n *news) reign(group uint32) *reign {
	if int(group) < len(n.reigns) {
		return n.reigns[group]
	}
	return nil
}

// rememberedTerms is of how many terms a live trace knows the entries, at least.
const rememberedTerms = 1 << 12

func (t *liveTrace) seeLeader(a *spec.Action, b *spec.Book, f *spec.Fact) {
	was := t.reign(a.Group)
	if was != nil && f.Term <= was.term {
		return
	}
	r := &reign{leader: f.Server, term: f.Term, shown: f.Server == a.Server}
	if was != nil {
		t.endsOutage(was)
		r.changes, r.leaderless = was.changes+1, was.leaderless
	}
	for int(a.Group) >= len(t.reigns) {
		t.reigns = append(t.reigns, nil)
	}
	t.reigns[a.Group] = r
	if t.story == nil || !t.story.Detailed { // the page draws all logs
		t.Checker.Forget(a.Group, rememberedTerms)
	}
	t.tell(Elected, a, r, "%[1]s is elected leader of %[2]s")
	if b.MaxTerm <= r.term {
		return
	}
	for id := spec.ID(1); int(id) <= b.Group.Servers(); id++ { // the news is late, and the others may never write again
		if id != r.leader {
			t.seeStep(r, &spec.Action{Group: a.Group, Server: id, Ref: a.Ref}, b)
		}
	}
}

// seeStep looks for the end of a reign in a step.
func (t *liveTrace) seeStep(r *reign, a *spec.Action, b *spec.Book) {
	s := b.State(a.Server)
	if s.Has&spec.HasTerm == 0 || s.CurrentTerm < r.term {
		return
	}
	hasRole := s.Has&spec.HasRole != 0
	if a.Server == r.leader {
		stepsDown := hasRole && s.Role != spec.Leader || a.Kind == spec.Restart || a.Kind == spec.Stop
		if s.CurrentTerm > r.term || r.shown && stepsDown {
			t.stepsDown(r, a)
		} else if hasRole && s.Role == spec.Leader {
			r.shown = true
			t.lives(r, a)
		}
		return
	}
	if (s.CurrentTerm > r.term || a.Kind == spec.BecomePreCandidate) && !r.lost && !r.dissidents.Has(a.Server) {
		r.lost, r.lostAt, r.witness = true, t.clock.read(), a.Server
		t.tell(LeaderLost, a, r, "%[3]s has lost its leader %[1]s of %[2]s")
	}
}

// seeNote takes a line of a cluster that is no step. writer is the server of its log.
func (t *liveTrace) seeNote(note *spec.Action, group uint32, writer spec.ID) {
	r := t.reign(group)
	if r == nil || r.over || writer != r.leader || !r.shown {
		return
	}
	a := &spec.Action{Group: group, Server: writer, Ref: note.Ref}
	switch note.Note.Kind {
	case spec.HasStopped, spec.Dies, spec.ProcessStarts:
		t.stepsDown(r, a)
	case spec.CannotReach:
		t.lives(r, a)
	}
}

func (t *liveTrace) stepsDown(r *reign, a *spec.Action) {
	r.over = true
	if !r.lost {
		r.lost, r.lostAt = true, t.clock.read()
		t.tell(LeaderLost, a, r, "%[1]s is no longer leader of %[2]s")
	}
}

// outlasts is how long after a complaint a leader must still be at work. Without a majority it would have stepped down.
const outlasts = 3 * time.Second

// lives takes a line that the leader wrote as the leader. One follower that is cut off does not end a reign.
func (t *liveTrace) lives(r *reign, a *spec.Action) {
	if r.lost && t.clock.read()-r.lostAt >= int64(outlasts) {
		r.lost = false
		r.dissidents.Add(r.witness)
		t.tell(LeaderStays, a, r, "%[1]s is still leader of %[2]s")
	}
}

// endsOutage adds the time since the loss of a leader to the time without one.
func (t *liveTrace) endsOutage(r *reign) {
	if r.lost && r.lostAt != 0 {
		r.leaderless += max(0, t.clock.read()-r.lostAt)
	}
}

// tell gives the watchers news of a reign. The sentence may use the leader, the term, and the server of the line.
func (t *liveTrace) tell(kind EventKind, a *spec.Action, r *reign, sentence string) {
	if t.events == nil {
		return
	}
	g := t.trace.Groups.List[a.Group]
	term := fmt.Sprint("term ", r.term)
	if g.Protocol != nil {
		term = fmt.Sprint("epoch ", r.term)
	}
	e := Event{
		Kind: kind, Group: g.Name, Server: g.NameOf(r.leader), Term: r.term, At: t.trace.Place(a.Ref), Time: timeOf(t.clock.read()),
		Text: fmt.Sprintf(sentence, g.Label(r.leader), term, g.Label(a.Server)),
	}
	// Another trace of the same lines may see it in another line, but not in another file.
	t.publish(e, toldKey{what: fmt.Sprint(kind, e.Group, e.Term, r.dissidents), at: report.Position{Source: e.At.Source}})
}

func (t *liveTrace) publish(e Event, key toldKey) {
	onlyRemembers := t.single != nil && t.logs[0].cluster != nil
	if onlyRemembers || !t.told.add(key, t) {
		return
	}
	for _, watcher := range t.events {
		watcher(e)
	}
}

// tellIncidents passes on what the story has understood.
func (t *liveTrace) tellIncidents() {
	if t.story == nil || t.events == nil {
		return
	}
	for _, i := range t.story.NewIncidents() {
		e := Event{Kind: Incident, Incident: string(i.Kind), Server: i.Server, Text: i.Text, Time: timeOf(i.From.Time)}
		if i.From.Known() {
			e.At = t.trace.Place(i.From.Ref)
		}
		t.publish(e, toldKey{what: e.Incident, at: e.At})
	}
}

// timeOf converts the time of a line.
func timeOf(ns int64) time.Time {
	if ns == 0 {
		return time.Time{}
	}
	return time.Unix(0, ns).UTC()
}

// Leaders calls each for every group of a live trace that has had a leader. Leaderless counts only the times that have ended.
func (d *Driver) Leaders(each func(*spec.Group, Leadership)) {
	if d.live == nil {
		return
	}
	for group, r := range d.live.reigns {
		if r == nil {
			continue
		}
		l := Leadership{Leader: r.leader, Changes: r.changes, Leaderless: time.Duration(r.leaderless)}
		if r.lost {
			l.Leader = spec.Nil
		}
		each(d.trace.Groups.List[group], l)
	}
}
