package steps

import (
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

// changes lists the variables that differ, and those that are shown for the first time.
func changes(prefix string, was, now *spec.State, g *spec.Group) (all []string) {
	if *was == *now {
		return nil
	}
	for _, v := range variables {
		next := *was
		switch v.copy(&next, now); {
		case now.Has&v.field == 0:
		case was.Has&v.field == 0:
			all = append(all, prefix+v.name+" "+v.text(now, g))
		case next != *was && v.text(was, g) != v.text(now, g):
			all = append(all, prefix+v.name+" "+v.text(was, g)+" → "+v.text(now, g))
		}
	}
	return all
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
	slices.Sort(names)
	return "{" + strings.Join(names, " ") + "}"
}
