// Package format1 converts the states of release d51d04a to those of release aa094fc. It uses no
// type of either, so it never has to change.
//
// The Raft machine was rewritten between the two. The lineage, the invariants, the findings and the
// counters are carried over, and so are each server's term, votes, indexes, log, requests and answers.
// What the old machine did not know becomes "anything is possible".
package format1

import (
	"encoding/binary"
	"reflect"
	"strings"

	f "github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// The numbers of release aa094fc.
const (
	holds, fails = 1, 2 // spec.Truth
	newRule      = 52   // the place of S09
	anyNumber    = ^uint64(0)

	// spec.StateFields
	hasRole      = 1 << 0
	hasTerm      = 1 << 1
	hasVote      = 1 << 2
	hasLastIndex = 1 << 3
	hasCommit    = 1 << 5
	hasApplied   = 1 << 6

	// spec.Role
	follower  = 1
	candidate = 3
	leader    = 4
	everyRole = 0b11110

	// Places in Server.last of release d51d04a.
	lastTerm   = 0
	lastVote   = 2
	lastLog    = 3
	lastCommit = 4
)

// Convert converts a state in place.
func Convert(root *f.Node) {
	// Findings that waited for later lines were not yet in the report.
	findings := root.Get("Report", "Findings").List()
	for _, u := range root.Take("Waiting").List() {
		findings = append(findings, u.Get("Finding").To)
	}
	for i := range findings {
		findings[i] = f.Pointer(findings[i])
	}
	root.Get("Report").To.Fields["Findings"] = f.Slice(findings...)
	root.ApplyAll(steps)
	root.Apply(profiles(root.Get("Report", "Adapter").Text))
	root.Type = "check.State"
}

// profiles returns the step that sets the flags which the presets had gained by release aa094fc.
func profiles(adapter string) f.Step {
	gained := map[string][]string{
		"raft":      {"SendsAfterStepDown"},
		"etcd-raft": {"AsksBeforeVoting", "WholeRequests"},
		"hashicorp": {"BareHeartbeats", "CommitsPastRequest"},
	}
	if adapter == "hashicorp" { // the text log has a profile of its own under that name
		gained = nil
	}
	return f.Step{Type: "spec.Profile", Do: func(n *f.Node) {
		for _, flag := range gained[n.Get("Name").Text] {
			n.Fields[flag] = f.Bool(true)
		}
	}}
}

var steps = []f.Step{
	{Type: "spec.Set", Do: func(n *f.Node) {
		var high []byte
		for _, word := range n.Get("high").List() {
			high = binary.LittleEndian.AppendUint64(high, word.N)
		}
		n.Fields["high"] = f.String(strings.TrimRight(string(high), "\x00"))
	}},
	{Type: "*spec.Rule", Do: func(n *f.Node) {
		if id := strings.TrimPrefix(n.Text, "rule "); id == "Q10" || id == "Q11" || id == "Q13" {
			n.Text, n.To = "", f.Struct("spec.Rule", f.Fields{"ID": f.String(id), "Name": f.String("retired")})
		}
	}},
	f.Rename("spec.Group", "doubled", "Doubled"),
	f.Drop("spec.Profile", "CommitFactsLate", "EntriesAnnounced"),
	f.Drop("spec.Contents", "top"),
	f.Rename("invariants.leaderCompleteness", "told", "reported"),

	// KRaft. Actions are only of use during their line.
	f.Rename("spec/metadata.Ids", "Told", "Known"),
	f.Drop("spec/kraft.State", "Asked"),
	f.Drop("spec/kraft.Action", "Record"),
	{Type: "spec/kraft.Voters", Do: func(n *f.Node) {
		n.Fields["Directories"] = truth(n.Get("Known").N != 0, n.Get("Directories").N != 0)
	}},
	{Type: "spec/kraft.emptyStart", Do: func(n *f.Node) { n.Fields["keeps"] = truth(true, n.Take("voter").N == 0) }},
	f.Rename("spec/kraft.node", "told", "published"),
	{Type: "spec/kraft.node", Do: func(n *f.Node) {
		n.Take("fixed")
		n.Fields["quorum"] = f.Struct("spec/kraft.quorum", f.Fields{"voters": n.Take("voters")})
		n.Fields["lasting"] = f.Struct("spec/kraft.lasting", f.Fields{
			"top": n.Take("topHigh"), "start": n.Take("start"), "startOf": n.Take("startOf"), "startRef": n.Take("startRef"),
		})
	}},
	{Type: "spec/kraft.Machine", Do: func(n *f.Node) {
		var counts []*f.Node
		for _, t := range n.Get("decided").List() {
			counts = append(counts, t.Get("Assumed"), t.Get("Verified"), t.Get("Broken"))
		}
		n.Fields["decided"] = f.Array(counts...)
	}},

	// The decoders lose what they held of their last line.
	f.Drop("adapters/native.decoder", "values", "has", "warning", "bad", "name", "group"),
	f.Rename("adapters/native.decoder", "whys", "reasons"),
	{Type: "adapters/etcdraft.decoder", Do: func(n *f.Node) { n.Fields["clusters"] = f.Pointer(n.Get("clusters")) }},
	{Type: "adapters/ccf.decoder", Do: func(n *f.Node) { n.Fields["configs"] = f.Map() }},
	f.Drop("adapters/hashicorpwrapped.decoder", "line"),
	f.Rename("adapters/etcdserver.decoder", "swarms", "clusters"),
	{Type: "adapters/mapping.decoder", Do: func(n *f.Node) {
		n.Take("seen")
		n.Fields["mapping"] = &f.Node{Kind: reflect.Pointer, Text: "tables " + n.Get("mapping", "Name").Text}
	}},

	{Type: "replay.Checker", Do: checker},
	{Type: "replay.Finding", Do: finding},
}

func truth(known, is bool) *f.Node {
	switch {
	case !known:
		return nil
	case is:
		return f.Number(holds)
	}
	return f.Number(fails)
}
