package main

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// Reports also print the names of the specification, as in "spec  ElectionSafety in Raft.tla" and "step  BecomeLeader(a)".

// actionsOfSteps has the steps that Raft.tla calls otherwise, or divides into several actions.
var actionsOfSteps = map[string][]string{
	"becomefollower":               {"UpdateTerm", "ReturnToFollower"},
	"handleappendentriesrequest":   {"AcceptEntries", "StoreEntry", "RemoveConflict", "RejectRequest"},
	"respondappendentries":         {"AcceptEntries", "RejectRequest"},
	"respondrequestvote":           {"HandleRequestVoteRequest"},
	"respondprevote":               {"HandlePreVoteRequest"},
	"handleinstallsnapshotrequest": {"InstallSnapshot"},
	"applyconfiguration":           {"ChangeConfiguration"},
	"voteforself":                  {"Timeout"},
}

// stepsWithoutRules are the names that a replay prints, and that no rule has as its place.
var stepsWithoutRules = map[string]string{
	"observe": "the line shows values of a server, and none of them has changed",
	"init":    "the first state of a server in a whole run",
	"sync":    "a write reaches the disk, so that it counts towards a majority and must outlast a restart",
}

// explainName is [explain] for an invariant or an action of a specification. It returns "" if no report prints that name.
func explainName(name string) string {
	name, _, _ = strings.Cut(name, "(")
	names := append([]string{name}, actionsOfSteps[strings.ToLower(name)]...)
	isNamed := func(place string) bool {
		_, own, _ := strings.Cut(place, "!")
		return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, own) || strings.EqualFold(name, place) })
	}
	rules := lists.Filter(allRules(), func(r *spec.Rule) bool { return slices.ContainsFunc(strings.Fields(r.Place), isNamed) })
	if at := slices.IndexFunc(rules, (*spec.Rule).Invariant); at >= 0 {
		return explain(rules[at])
	}
	if what := stepsWithoutRules[strings.ToLower(name)]; what != "" {
		return labelled(name+", a step of a replay", []part{{"what", what}})
	}
	if len(rules) == 0 {
		return ""
	}
	return labelled(name+", a part of the specification that these rules check",
		lists.Map(rules, func(r *spec.Rule) part { return part{r.ID, r.Name + ": " + r.Statement} }))
}
