package steps

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// This file makes one step of the actions into which an adapter has translated a line of Raft.

type server = hidden.Server[spec.State, spec.StateFields]

var (
	valuesOfServer = hidden.ServerOf.(func(*spec.Machine, spec.ID) server)
	nameOfStep     = hidden.NameStep.(func(*spec.Machine, *spec.Action) string)
)

// serverOf returns what a machine knows of a server. The book is nil before the first action of its group.
func serverOf(book *spec.Book, id spec.ID) server {
	if m, isRaft := cmp.Or(book, &noBook).Protocol.(*spec.Machine); isRaft {
		return valuesOfServer(m, id)
	}
	return server{}
}

var noBook spec.Book

// raftLine has the actions of one server on one line.
type raftLine struct {
	actions  []spec.Action
	breaches []breach
	was      server
}

// raftStep has the parts of a step that may name servers.
type raftStep struct {
	Peer              spec.ID
	Term              uint64 // of its message, or that of Leader
	Receives, HasTerm bool

	Leader       spec.ID       // the line says that this one leads
	Proposed     spec.ConfigID // in a new entry
	Memory, Disk change
	Remark       string // what is inferred
}

// shows returns the variables that the line shows.
func (l *raftLine) shows() (fields spec.StateFields) {
	for i := range l.actions {
		if a := &l.actions[i]; a.Kind != spec.Observe || hidden.BasisOf(a) != hidden.Queued { // that log is only possible
			fields |= a.Before.Has | a.After.Has
		}
	}
	return fields
}

// main returns the action that the line is about: its first message, or else its last named step. Those before it only lead up to it.
func (l *raftLine) main() *spec.Action {
	main := &l.actions[0]
	for i := range l.actions {
		switch a := &l.actions[i]; {
		case hidden.BasisOf(a) == hidden.KnownLeader:
		case a.Message.Type != spec.NoMessage:
			return a
		case a.Kind != spec.Observe, main.Kind == spec.Observe:
			main = a
		}
	}
	return main
}

func (l *raftLine) describe(s *step, book *spec.Book) {
	a, now := l.main(), serverOf(book, s.Server)
	r := &raftStep{
		Memory: change{Known: l.was.Memory, Before: only(l.was.Memory, l.was.Certain), After: only(now.Memory, now.Certain|l.shows())},
		Disk:   change{Known: l.was.Disk, Before: l.was.Disk, After: now.Disk},
	}
	update(&r.Memory.Before, &l.actions[0].Before)
	s.Raft, s.Breaches, s.Action = r, l.breaches, spec.Observe.String()
	switch hidden.BasisOf(a) {
	case hidden.KnownLeader:
		r.Leader, r.Term = a.Message.From, a.Message.Term
	case hidden.InitialState: // no step of the old process has led to it
		s.Text, r.Memory = "a new process begins", change{After: a.After}
	case hidden.ResetCommit:
		s.Action, r.Remark = a.Name(), "inferred from commitIndex 0"
	default:
		s.Action, r.Remark = l.name(a, r, book), when(slices.ContainsFunc(a.Guesses, isOfEvent), "inferred from the name of its event")
		s.Text = l.subject(a, book.Group)
		r.takeArguments(a)
	}
	first := &l.actions[0]
	hasRestarted := first.Flags&spec.Restarted != 0
	if hasRestarted || s.Action == spec.Observe.String() { // other steps have made the changes
		r.Memory.Before, r.Disk.Before = spec.State{}, spec.State{}
	}
	r.Remark = join("; ", r.Remark, when(hasRestarted, "after a restart", when(!first.KeptDisk, ", which is inferred")), l.impliedSteps(s.Action))
}

var suffrageNames = map[spec.Suffrage]string{spec.BecomesObserver: "BecomeObserver", spec.BecomesVoter: "BecomeVoter"}

// name returns the action of the line. Only a state is named by its change, since other lines show too little for that.
func (l *raftLine) name(a *spec.Action, r *raftStep, book *spec.Book) string {
	name := a.Name()
	if book.Group.OfStates {
		whole := *a
		whole.Before, whole.After = r.Memory.Before, r.Memory.After
		if r.Disk.Before == r.Disk.After {
			whole.Stored = nil
		}
		name = nameOfStep(book.Protocol.(*spec.Machine), &whole)
	}
	return cmp.Or(hidden.NameOf(&l.actions[len(l.actions)-1]), suffrageNames[a.Suffrage], name)
}

func isOfEvent(g conventions.Guess) bool { return g.Section == "events" }

// impliedSteps names the elections and restarts that the line needs beside its own action.
func (l *raftLine) impliedSteps(name string) (remark string) {
	for i := range l.actions {
		a := &l.actions[i]
		if a.Name() != name && slices.Contains([]spec.Kind{spec.Restart, spec.Timeout, spec.BecomeLeader}, a.Kind) {
			remark = join("; ", remark, a.Name()+" is inferred")
		}
	}
	return remark
}

// subject returns what a step is about, if no variable shows that: a message with its answer, or a place in the log.
func (l *raftLine) subject(a *spec.Action, g *spec.Group) string {
	switch last := len(a.Entries) - 1; {
	case a.Message.Type != spec.NoMessage:
		call := spec.Call{Request: a.Message}
		if i := slices.IndexFunc(l.actions, func(b spec.Action) bool { return b.Message.Type == a.Message.Type+1 }); i >= 0 {
			call.Reply = l.actions[i].Message
		}
		return fieldsOf(&call)
	case last == 0 && g.Plain && a.Kind == spec.Observe && a.Flags&spec.Tentative != 0 && a.Entries[0].Index != 0: // a truncation
		return "at entry " + position(g, a.Entries[0].Index-1, 0) // its line may name the last one that stays, so the step has the next
	case last >= 0 && a.After.Has&spec.HasLastIndex == 0 && a.Entries[last].Index != 0:
		return "entry " + position(g, a.Entries[last].Index, a.Entries[last].Term)
	case a.Index != 0 && a.Kind != spec.AdvanceCommitIndex && hidden.BasisOf(a) != hidden.Queued:
		return "entry " + position(g, a.Index, a.Term)
	}
	return when(a.Note.Kind == spec.HearsLater, "hears of a later term")
}

func (r *raftStep) takeArguments(a *spec.Action) {
	r.Peer, r.Term, r.HasTerm = cmp.Or(a.Message.To, a.Peer), a.Message.Term, a.Message.Has&spec.MsgTerm != 0
	if a.Kind == spec.Receive {
		r.Peer, r.Receives = a.Message.From, true
	}
	for _, e := range a.Entries {
		r.Proposed = cmp.Or(e.Config, r.Proposed)
	}
}

// arguments returns "(a ← b, term 2)".
func (r *raftStep) arguments(g *spec.Group, server spec.ID) string {
	arrow := " → "
	if r.Receives {
		arrow = " ← "
	}
	return "(" + g.Label(server) + when(r.Peer != spec.Nil, arrow, g.Label(r.Peer)) + when(r.HasTerm, ", term ", r.Term) + ")"
}

func (r *raftStep) text(g *spec.Group, subject string) string {
	text := join(", ",
		subject,
		when(r.Leader != spec.Nil, g.Label(r.Leader), " leads term ", r.Term),
		r.Memory.text("", g),
		r.Disk.text("stored ", g),
		when(r.Proposed != 0, "an entry with voters ", configText(g, r.Proposed)),
	)
	return join(" ", text, when(r.Remark != "", "(", r.Remark, ")"))
}

// position writes index@term, or only the index if the term is unknown.
func position(g *spec.Group, index, term uint64) string {
	return fmt.Sprint(conventions.Written(g.Conventions, index)) + when(min(index, term) > 0, "@", term)
}
