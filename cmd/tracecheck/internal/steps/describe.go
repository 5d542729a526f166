package steps

import (
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// step is what one line says about one server. It has ids in place of names, since a later line may bring those.
type step struct {
	Pos      report.Position
	Group    uint32
	Server   spec.ID
	Breaches []breach

	Action string // "AdvanceCommitIndex"
	Title  string // the action with its arguments, if its machine has written that
	Text   string // what the step is about, as far as that needs no name of Raft's servers

	Raft  *raftStep // nil for other protocols
	InLog logPlace  // zero unless it is read from Kafka's metadata log
	Minor bool      // it is printed only with a finding

	IsWholeFile bool // it is about a file as a whole, so it needs no place
}

// describer makes the steps of one pass. It asks the machines for their values, before an action and after it.
type describer struct {
	place func(spec.Ref) report.Position
	take  func(step)

	groups map[uint32]*spec.Group
	books  map[uint32]*spec.Book
	shown  map[serverKey]spec.StateFields // the variables on the last line of each server
	behind map[serverKey]bool             // that line has entered a term, and its adapter has put the step off

	snapshots map[spec.ID]logPlace // where the last one of each replica of Kafka ends

	line    raftLine // the actions of the current line so far
	replica replica  // before the current action
}

type serverKey struct {
	group uint32
	id    spec.ID
}

func newDescriber(place func(spec.Ref) report.Position) *describer {
	return &describer{
		place: place, groups: map[uint32]*spec.Group{}, books: map[uint32]*spec.Book{},
		shown: map[serverKey]spec.StateFields{}, behind: map[serverKey]bool{}, snapshots: map[spec.ID]logPlace{},
	}
}

func (d *describer) stepAt(a *spec.Action) step {
	return step{Pos: d.place(a.Ref), Group: a.Group, Server: a.Server}
}

// before takes an action that is about to be replayed.
func (d *describer) before(a *spec.Action, g *spec.Group, _ int64) {
	d.groups[a.Group] = g
	switch own := a.Own.(type) {
	case *spec.Call:
		d.takeCall(a, own, g)
	case *kraft.Action:
		d.replica = replicaOf(d.books[a.Group], a.Server, own)
	default:
		if len(d.line.actions) == 0 {
			d.line.was = serverOf(d.books[a.Group], a.Server)
		}
	}
}

// after takes an action that has just been replayed into a book.
func (d *describer) after(a *spec.Action, book *spec.Book) {
	d.books[a.Group], d.groups[a.Group] = book, book.Group
	if _, isCall := a.Own.(*spec.Call); isCall {
		return
	}
	var breaches []breach
	for _, b := range book.Breaches {
		breaches = append(breaches, breach{b.Rule.ID, b.Group, b.Server})
	}
	if _, isRaft := book.Protocol.(*spec.Machine); isRaft {
		d.line.actions, d.line.breaches = append(d.line.actions, *a), append(d.line.breaches, breaches...)
		if a.Then == nil || a.Then.Server != a.Server {
			d.endLine()
		}
		return
	}
	s := d.stepAt(a)
	s.Title, s.Breaches = book.StepName(a), breaches
	if own, isKafka := a.Own.(*kraft.Action); isKafka {
		kafkaAction{own, book, d.replica, replicaOf(book, a.Server, own), d.snapshots}.describe(&s)
	}
	d.take(s)
}

// endLine makes one step of the actions that have waited for the rest of their line.
func (d *describer) endLine() {
	l := &d.line
	if len(l.actions) == 0 {
		return
	}
	s := d.stepAt(&l.actions[0])
	key := serverKey{s.Group, s.Server}
	l.was.Certain |= d.shown[key]
	d.shown[key] = l.shows()
	if d.behind[key] {
		l.was.Certain &^= spec.HasRole | spec.HasTerm | spec.HasVote
	}
	l.describe(&s, d.books[s.Group])
	d.behind[key] = s.Action == "UpdateTerm" && l.shows()&spec.HasTerm == 0
	d.line = raftLine{actions: l.actions[:0]}
	d.take(s)
}

// row writes a step with the names that are known by now.
func (d *describer) row(s step) row {
	g := d.groups[s.Group]
	r := row{step: s, group: g}
	switch {
	case s.Raft != nil:
		r.Title, r.Text = s.Action+s.Raft.arguments(g, s.Server), s.Raft.text(g, s.Text)
	case s.InLog.Kind >= batch:
		r.Title = s.Action + "(" + s.InLog.writer(d.books[s.Group]) + ")"
	case s.Action != "":
		r.Title = s.Action + "(" + g.Label(s.Server) + ")"
	}
	return r
}
