package steps

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// variables are those of a server, by the keys of a recorded state.
var variables = []struct {
	name  string
	field spec.StateFields
	copy  func(to, from *spec.State)
	text  func(*spec.State, *spec.Group) string
}{
	{
		"role", spec.HasRole,
		func(to, from *spec.State) { to.Role = from.Role },
		func(c *spec.State, _ *spec.Group) string { return strings.ToLower(c.Role.String()) },
	}, {
		"term", spec.HasTerm,
		func(to, from *spec.State) { to.CurrentTerm = from.CurrentTerm },
		func(c *spec.State, _ *spec.Group) string { return fmt.Sprint(c.CurrentTerm) },
	}, {
		"votedFor", spec.HasVote,
		func(to, from *spec.State) { to.VotedFor = from.VotedFor },
		func(c *spec.State, g *spec.Group) string { return g.Label(c.VotedFor) },
	}, {
		"log", spec.HasLastIndex,
		copyEnd,
		func(c *spec.State, g *spec.Group) string { return position(g, c.LastIndex, c.LastTerm) },
	}, {
		"commitIndex", spec.HasCommit,
		func(to, from *spec.State) { to.CommitIndex = from.CommitIndex },
		func(c *spec.State, g *spec.Group) string { return position(g, c.CommitIndex, 0) },
	}, {
		"lastApplied", spec.HasApplied,
		func(to, from *spec.State) { to.AppliedIndex = from.AppliedIndex },
		func(c *spec.State, g *spec.Group) string { return position(g, c.AppliedIndex, 0) },
	}, {
		"snapshotIndex", spec.HasSnapshot,
		func(to, from *spec.State) { to.SnapshotIndex = from.SnapshotIndex },
		func(c *spec.State, g *spec.Group) string { return position(g, c.SnapshotIndex, 0) },
	}, {
		"config", spec.HasConfig,
		func(to, from *spec.State) { to.Config = from.Config },
		func(c *spec.State, g *spec.Group) string { return configText(g, c.Config) },
	},
}

// copyEnd keeps the last term of a log whose next line shows only the same index.
func copyEnd(to, from *spec.State) {
	if from.LastIndex != to.LastIndex || from.Has&spec.HasLastTerm != 0 {
		to.LastIndex, to.LastTerm, to.Has = from.LastIndex, from.LastTerm, to.Has|spec.HasLastTerm
	}
}

// update takes the values that a line shows.
func update(known, claims *spec.State) {
	for _, v := range variables {
		if claims.Has&v.field != 0 {
			known.Has |= v.field
			v.copy(known, claims)
		}
	}
}

// only returns a state without the other variables.
func only(c spec.State, fields spec.StateFields) (kept spec.State) {
	c.Has &= fields | spec.HasLastTerm
	update(&kept, &c)
	return kept
}

// change has a machine's values around a step. Before and After have only those that are certain.
type change struct {
	Known         spec.State // the latest before the step, which may have changed without a line
	Before, After spec.State
}

// text lists the variables that the step has changed, and those whose values are news.
func (c *change) text(prefix string, g *spec.Group) string {
	var all []string
	var of spec.State // one for all values, since it escapes to the heap
	for _, v := range variables {
		keeps := func(was *spec.State) bool {
			of = *was
			v.copy(&of, &c.After)
			return was.Has&v.field != 0 && of == *was
		}
		if c.After.Has&v.field == 0 || keeps(&c.Known) && keeps(&c.Before) { // that saves writing most values
			continue
		}
		value := func(state spec.State) string {
			of = state
			if of.LastIndex == c.After.LastIndex && min(of.LastTerm, c.After.LastTerm) == 0 { // to learn a term changes no log
				of.LastTerm = c.After.LastTerm
			}
			return when(of.Has&v.field != 0, v.text(&of, g))
		}
		all = append(all, difference(prefix+v.name, value(c.Known), value(c.Before), value(c.After)))
	}
	return join(", ", all...)
}

// difference writes one variable of a [change]. An unknown value is empty.
func difference(name, known, before, after string) string {
	switch {
	case after == "":
		return ""
	case before != "" && before != after:
		return name + " " + before + " → " + after
	}
	return when(known != after, name, " ", after)
}

func configText(g *spec.Group, id spec.ConfigID) string {
	c := g.ConfigOf(id)
	if c == nil {
		return "?"
	}
	text := strings.Join(lists.Map(c.Quorums, func(s spec.Set) string { return setText(g, s) }), "+")
	if text == "" {
		text = "{}"
	}
	if c.Learners.Len() > 0 {
		text += " learners " + setText(g, c.Learners)
	}
	return text
}

func setText(g *spec.Group, s spec.Set) string {
	names := lists.Map(s.Members(), g.Label)
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }) // 3 before 10
	return "{" + strings.Join(names, " ") + "}"
}
