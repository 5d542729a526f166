// Package format1 converts the states of release d51d04a to those of release aa094fc. It uses no
// type of either, so it never has to change.
//
// The Raft machine was rewritten between the two. The lineage, the invariants, the findings, the
// counters and each server's term, votes, indexes and answers are carried over. Its log and the
// requests that it has received are unknown until lines show them again.
package format1

import (
	_ "embed"
	"encoding/binary"
	"reflect"
	"slices"
	"strings"

	f "github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// Layout describes these states, which were saved without a layout.
//
//go:embed layout.json
var Layout []byte

// The numbers of release aa094fc.
const (
	holds, fails = 1, 2 // spec.Truth
	proven       = 5    // replay.strength
	everyRole    = 0b11110
	newRule      = 52 // the place of S09
	hasTerm      = 2  // spec.StateFields
	hasVote      = 4
	hasCommit    = 1 << 5
	hasApplied   = 1 << 6
	hasRole      = 1
	anyNumber    = ^uint64(0)

	follower, candidate, leader    = 1, 3, 4 // spec.Role
	lastTerm, lastVote, lastCommit = 0, 2, 4 // places in Server.last of release d51d04a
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
	for _, s := range steps {
		root.Apply(s)
	}
	root.Type = "check.State"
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
	{Type: "replay.Finding", Do: func(n *f.Node) {
		if waited := n.Take("Waiting").N != 0; waited {
			n.Fields["Open"], n.Fields["strength"] = f.Bool(true), f.Number(1) // nothing can settle it now
		} else if !isQuality(n.Get("Breach", "Rule")) {
			n.Fields["strength"] = f.Number(proven)
		}
	}},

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

func isQuality(rule *f.Node) bool { return rule.To != nil || strings.HasPrefix(rule.Text, "rule Q") }

func checker(c *f.Node) {
	var quality, broken, trials []*f.Node
	for pair := range slices.Chunk(c.Get("broken").To.Items, 2) {
		if isQuality(pair[0]) {
			quality = append(quality, pair...)
		} else {
			broken = append(broken, pair[0], f.Pointer(f.Array(append(make([]*f.Node, proven), pair[1])...)))
		}
	}
	for _, m := range c.Get("machines").List() {
		if m.To != nil {
			m = f.Pointer(trial(m.To))
			m.To.Fields["broken"], broken = f.Map(broken...), nil // they were not counted by group
		}
		trials = append(trials, m)
	}
	c.Fields = f.Fields{
		"groups": c.Get("groups"), "options": c.Get("options"), "actions": c.Get("actions"), "findings": c.Get("findings"),
		"trials": f.Slice(trials...), "quality": f.Map(quality...), "folded": f.Map(),
	}
}

// trial makes the three readings of a group from its one machine.
func trial(old *f.Node) *f.Node {
	m := old.Get("Machine").To
	group := m.Get("Group")
	book := f.Struct("spec.Book", f.Fields{"Lineage": m.Get("Lineage").To})
	for _, name := range []string{"Group", "Elections", "Restarts", "MaxTerm", "MaxCommit", "logsMoved"} {
		book.Fields[name] = m.Get(name)
	}
	first := f.Struct("replay.reading", f.Fields{"Book": f.Pointer(book), "watch": old.Get("watch"), "tallies": old.Get("tallies")})
	t := f.Struct("replay.trial", f.Fields{
		"index": old.Get("group"), "group": group, "first": first, "passedOver": m.Get("PassedOver"),
		// The sends before the state are not known, so a receipt without one proves nothing.
		"lines": f.Struct("replay.lines", f.Fields{
			"group": group, "silent": f.Bool(true), "signs": f.Pointer(f.Struct("replay.signs", f.Fields{})),
		}),
	})
	if protocol := m.Get("protocol"); protocol.To != nil {
		book.Fields["Protocol"], protocol.To.To.Fields["base"] = protocol, f.Pointer(book)
		return t
	}
	var counts, servers []*f.Node
	for i, c := range m.Get("decided").List() {
		if i == newRule {
			counts = append(counts, nil, nil, nil)
		}
		counts = append(counts, c.Items[:3]...)
	}
	for _, s := range m.Get("servers").List() {
		if s.To != nil {
			s = f.Pointer(server(s.To))
		}
		servers = append(servers, s)
	}
	machine := f.Struct("spec.Machine", f.Fields{
		"Book": book, "servers": f.Slice(servers...), "decided": f.Array(counts...), "contents": m.Get("contents"), "begun": m.Get("MaxTerm"),
	})
	book.Fields["Protocol"] = &f.Node{Kind: reflect.Interface, To: f.Pointer(machine)}
	var others []*f.Node
	for reading := range uint64(2) {
		copies := map[*f.Node]*f.Node{group: group}
		for _, config := range group.Get("configs").List() {
			copies[config] = config
		}
		others = append(others, first.Copy(copies))
		copies[machine].Fields["reading"] = f.Number(reading + 1)
	}
	t.Fields["others"] = f.Slice(others...)
	return t
}

// server keeps the term, the vote, the indexes and what is proven to be on the disk. All else is possible.
func server(old *f.Node) *f.Node {
	mark := func(ref *f.Node) *f.Node { return f.Struct("spec.Mark", f.Fields{"Ref": ref}) }
	bound := func(n, ref *f.Node) *f.Node { return f.Struct("spec.Bound", f.Fields{"N": n, "By": mark(ref)}) }
	open := func() *f.Node { return f.Struct("spec.Range", f.Fields{"Hi": bound(f.Number(anyNumber), nil)}) }
	anyLog := func() *f.Node { return f.Struct("spec.Logs", f.Fields{"any": f.Bool(true)}) }
	standing, durable := old.Get("Standing"), old.Get("durable")
	known, id := standing.Get("Known").N, standing.Get("VotedFor").N
	term, vote := open(), f.Struct("spec.Votes", f.Fields{"Any": f.Bool(true)})
	if known&hasTerm != 0 {
		term.Fields["Lo"] = bound(standing.Get("CurrentTerm"), old.Get("last").Items[lastTerm].Get("ref"))
		if known&hasVote != 0 && id != 0 && id < 64 {
			vote.Fields = f.Fields{"Of": f.Struct("spec.Set", f.Fields{"low": f.Number(1 << id)}), "By": mark(old.Get("last").Items[lastVote].Get("ref"))}
		}
	}
	atLeast := func(field string, has uint64, ref *f.Node) *f.Node {
		r := open()
		if known&has != 0 {
			r.Fields["Lo"] = bound(standing.Get(field), ref)
		}
		return r
	}
	var ballots []*f.Node
	for _, v := range durable.Get("votes").Items {
		ballots = append(ballots, f.Struct("spec.ballot", f.Fields{"term": v.Get("term"), "candidate": v.Get("candidate"), "by": mark(v.Get("ref"))}))
	}
	s := f.Struct("spec.server", f.Fields{
		"id": old.Get("ID"), "acted": old.Get("acted"), "term": term, "vote": vote,
		"commit": atLeast("CommitIndex", hasCommit, old.Get("last").Items[lastCommit].Get("ref")), "applied": atLeast("Applied", hasApplied, nil),
		"roles": f.Number(everyRole), "logs": anyLog(), "anyRequest": f.Bool(true), "anyAnswer": f.Bool(true),
		"snapshot": f.Struct("spec.snapshot", f.Fields{"covers": open()}),
		"disk": f.Struct("spec.disk", f.Fields{
			"term": bound(durable.Get("term"), durable.Get("termRef")), "votes": f.Array(ballots...), "logs": anyLog(),
		}),
	})
	role := standing.Get("Role").N
	counted := role == candidate && old.Get("VotesComplete").N != 0 || role == leader && old.Get("MatchComplete").N != 0 && old.Get("blind").N == 0
	if known&hasTerm != 0 && known&hasRole != 0 && counted && old.Get("inbox", "termless").N == 0 && old.Get("offered", "votes", "high").Text == "" {
		answered(s, old, role)
	}
	return s
}

// answered carries over the votes and acknowledgements of a candidate or leader, if all were seen.
func answered(s, old *f.Node, role uint64) {
	bound := func(n uint64) *f.Node { return f.Struct("spec.Bound", f.Fields{"N": f.Number(n)}) }
	id, term, offered := int(old.Get("ID").N), old.Get("Standing", "CurrentTerm").N, old.Get("offered")
	granted, most := old.Get("VotesGranted"), make([]uint64, max(old.Get("MatchIndex").Len, offered.Get("match").Len, id+1))
	for i, n := range old.Get("MatchIndex").List() {
		most[i] = n.N
	}
	if offered.Get("term").N == term { // what was sent may have arrived without a line
		granted.Get("low").N |= offered.Get("votes", "low").N
		for i, n := range offered.Get("match").List() {
			most[i] = max(most[i], n.N)
		}
	}
	most[id] = anyNumber // its own log is not known
	var match []*f.Node
	for _, n := range most {
		match = append(match, f.Struct("spec.Range", f.Fields{"Hi": bound(n)}))
	}
	s.Fields["answers"] = f.Struct("spec.answers", f.Fields{"answered": f.Number(term), "granted": granted, "match": f.Slice(match...)})
	s.Fields["anyAnswer"], s.Fields["role"], s.Fields["roles"] = f.Bool(false), f.Number(role), f.Number(1<<role|1<<follower)
	s.Fields["configs"] = f.Array(f.Number(old.Get("Config").N), f.Number(old.Get("Config").N))
	s.Get("term").Fields["Hi"] = bound(max(term, old.Get("inbox", "highestTerm").N))
	s.Fields["heard"] = bound(max(term, old.Get("inbox", "highestTerm").N))
}
