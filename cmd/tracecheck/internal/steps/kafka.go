package steps

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// replica has the last value that was shown of each variable of one of Kafka's replicas, by its name.
type replica map[string]string

// value is what a line or a record shows of a variable.
type value struct{ name, text string }

// follow takes a step of Kafka, and returns what it has changed. A step that sets no variable is described by its own fields.
func (r replica) follow(a *kraft.Action, g *spec.Group, server spec.ID) string {
	values := valuesOf(a, g)
	if values == nil {
		fields := strings.TrimPrefix(a.Summary(g, server), g.NameOf(server)+" ")
		_, fields, _ = strings.Cut(fields, " ") // after the name of the action
		return fields
	}
	var parts []string
	for _, v := range values {
		switch was, isKnown := r[v.name]; {
		case !isKnown:
			parts = append(parts, v.name+" "+v.text)
		case was != v.text:
			parts = append(parts, v.name+" "+was+" → "+v.text)
		}
		if a.Kind != kraft.Attempt { // only the transition after it takes effect
			r[v.name] = v.text
		}
	}
	if a.Kind == kraft.LeaderChangeHeld && a.Change.Known {
		parts = append(parts, "elected by "+setText(g, a.Change.Granting)+" of "+setText(g, a.Change.Voters))
	}
	return strings.Join(parts, ", ")
}

func valuesOf(a *kraft.Action, g *spec.Group) (values []value) {
	add := func(isShown bool, name string, shown any) {
		if isShown {
			values = append(values, value{name, fmt.Sprint(shown)})
		}
	}
	switch a.Kind {
	case kraft.Transition, kraft.Attempt:
		add(a.To.HasEpoch, "epoch", a.To.Epoch)
		add(a.To.HasLeader, "leader", g.NameOf(a.To.Leader))
		add(a.To.HasVote, "votedFor", g.NameOf(a.To.Vote.ID))
	case kraft.LeadersHigh, kraft.FollowersHigh:
		add(true, "highWatermark", a.Offset)
	case kraft.Truncated, kraft.SnapshotLoaded, kraft.LeaderAppended, kraft.FollowerAppended:
		add(true, "endOffset", a.Offset)
	case kraft.LogBegins:
		add(true, "startOffset", a.Offset)
	case kraft.BatchHeld, kraft.LeaderChangeHeld:
		add(true, "epoch", a.Epoch)
		add(a.Change.Known, "leader", g.NameOf(a.Change.Leader))
		add(true, "endOffset", a.Offset)
	case kraft.VotersChanged:
		add(a.Voters.Known, "voters", setText(g, a.Voters.Set))
	case kraft.VotersHeld, kraft.VotersDescribed:
		var voters spec.Set
		for _, key := range a.Set.Keys {
			voters.Add(key.ID)
		}
		add(a.Set.Known, "voters", setText(g, voters))
	}
	return values
}
