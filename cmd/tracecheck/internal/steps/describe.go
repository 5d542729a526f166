package steps

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// describer makes the rows of one pass. It compares what the lines show, so that a reader can find each value in them.
type describer struct{ servers map[serverKey]*shown }

type serverKey struct {
	group uint32
	id    spec.ID
}

// shown has the last value that a line has shown of each variable of a server, in its memory and on its disk.
type shown struct {
	memory, disk spec.State
	kafka        replica
}

// describe returns the row of a step that has just been replayed into a book.
func (d describer) describe(a *spec.Action, book *spec.Book) (r row) {
	g, key := book.Group, serverKey{a.Group, a.Server}
	if d.servers[key] == nil {
		d.servers[key] = &shown{kafka: replica{}}
	}
	for _, b := range book.Breaches {
		r.Breaches = append(r.Breaches, breach{b.Rule.ID, b.Group, b.Server})
	}
	switch own := a.Own.(type) {
	case nil:
		r.Action, r.Change = d.servers[key].follow(a, book)
	case *kraft.Action:
		r.Action, r.Change = book.StepName(a), d.servers[key].kafka.follow(own, g, a.Server)
	default:
		r.Action = book.StepName(a)
	}
	for _, id := range []spec.ID{a.Server, a.Message.From, a.Message.To} {
		if name, label := g.NameOf(id), g.Label(id); !strings.Contains(label, name) {
			r.Action = strings.NewReplacer("("+name, "("+label, "→ "+name, "→ "+label, "← "+name, "← "+label).Replace(r.Action)
		}
	}
	return r
}

// follow takes a step of Raft, and returns its name and what it has changed.
func (s *shown) follow(a *spec.Action, book *spec.Book) (name, change string) {
	g, was := book.Group, *s
	update(&s.memory, &a.Before)
	update(&s.memory, &a.After)
	if a.Stored != nil {
		update(&s.disk, a.Stored)
	}
	step := *a
	step.Before, step.After = was.memory, s.memory
	if a.After.Has&spec.HasVote == 0 { // that of an earlier term says nothing about this step
		step.After.VotedFor, step.After.Has = spec.Nil, step.After.Has&^spec.HasVote
	}
	if s.disk == was.disk {
		step.Stored = nil
	}
	parts := append(subject(a, g), changes("", &was.memory, &s.memory, g)...)
	parts = append(parts, changes("stored ", &was.disk, &s.disk, g)...)
	return book.StepName(&step), strings.Join(parts, ", ")
}

// subject returns what a step is about, if no variable shows that: a message, or a place in the log.
func subject(a *spec.Action, g *spec.Group) []string {
	switch last := len(a.Entries) - 1; {
	case a.Message.Type != spec.NoMessage:
		if fields := fieldsOf(g, &spec.Call{Request: a.Message}, &a.Message); fields != "" {
			return []string{fields}
		}
	case last >= 0 && a.After.Has&spec.HasLastIndex == 0 && a.Entries[last].Index != 0:
		return []string{"entry " + position(g, a.Entries[last].Index, a.Entries[last].Term)}
	case a.Index != 0 && a.Kind != spec.AdvanceCommitIndex:
		return []string{"entry " + position(g, a.Index, a.Term)}
	}
	return nil
}

// describeCall returns the row of a call, or of a line that a test adds to those. It reports false for any other line.
func describeCall(a *spec.Action, g *spec.Group) (r row, isStep bool) {
	call, isCall := a.Own.(*spec.Call)
	server := g.NameOf(a.Server)
	switch {
	case !isCall, a.Server == spec.Nil:
		return r, false
	case call.Restart && g.OfStates: // the state after it is the step
		return r, false
	case call.Applies:
		return row{Action: "Apply(" + server + ")", Change: fmt.Sprint("entry ", a.Index)}, true
	case call.Configures:
		return row{Action: "ApplyConfiguration(" + server + ")", Change: "config " + configText(g, a.After.Config)}, true
	case a.Kind == spec.Send:
		m := &a.Message
		return row{Action: fmt.Sprintf("%s(%s → %s, term %d)", a.Name(), server, g.NameOf(m.To), m.Term), Change: fieldsOf(g, call, m)}, true
	}
	name, rest, _ := strings.Cut(rpc.Describe(g, call), " ")
	return row{Action: name + "(" + server + ")", Change: rest}, true
}

// fieldsOf returns what a call says beyond the type, the ends and the term of its first message.
func fieldsOf(g *spec.Group, call *spec.Call, first *spec.Message) string {
	_, text, _ := strings.Cut(rpc.Describe(g, call), "→ "+g.NameOf(first.To))
	return strings.TrimLeft(strings.TrimPrefix(text, fmt.Sprint(" term=", first.Term)), "; ")
}

// position writes index@term, or only the index if the term is unknown.
func position(g *spec.Group, index, term uint64) string {
	text := fmt.Sprint(conventions.Written(g.Conventions, index))
	if index == 0 || term == 0 {
		return text
	}
	return fmt.Sprint(text, "@", term)
}
