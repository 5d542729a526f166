package report

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// minKey is the length from which an id or an address cannot be mistaken for a number or a word of a message.
const minKey = 8

// Label makes the text of a finding call the servers of a group by the names that their operator uses. The keys of the JSON
// report keep the names that the lines use.
func (f *Finding) Label(g *spec.Group) {
	var ids []spec.ID
	for id := range g.Servers() {
		if key := g.NameOf(spec.ID(id + 1)); len(key) >= minKey && key != g.Label(spec.ID(id+1)) {
			ids = append(ids, spec.ID(id+1))
		}
	}
	slices.SortStableFunc(ids, func(a, b spec.ID) int { return len(g.NameOf(b)) - len(g.NameOf(a)) }) // one may begin with another
	var pairs []string
	for _, id := range ids {
		pairs = append(pairs, g.NameOf(id), g.Label(id))
	}
	f.labels = pairs
	f.ofKRaft = g.Protocol != nil
}

// inModule names the actions or invariants that demand the rule of a finding: "Timeout in Raft.tla". It is empty if no
// built-in module has the rule.
func (f *Finding) inModule() string {
	module := "Raft"
	if f.ofKRaft || !strings.Contains(" "+f.Rule.Place, " Raft!") {
		module = "KRaft"
	}
	var names []string
	for _, place := range strings.Fields(f.Rule.Place) {
		if name, is := strings.CutPrefix(place, module+"!"); is {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return strings.Join(names, ", ") + " in " + module + ".tla"
}

// labelled returns a text of the finding with the names that the operator uses.
func (f *Finding) labelled(text string) string {
	if f.labels == nil {
		return text
	}
	return strings.NewReplacer(f.labels...).Replace(text)
}

// labelledWhy is [Finding.labelled] for the evidence.
func (f *Finding) labelledWhy() []Evidence {
	why := slices.Clone(f.Why)
	for i := range why {
		e := &why[i]
		for _, text := range []*string{&e.Server, &e.Peer, &e.What, &e.Change} {
			*text = f.labelled(*text)
		}
	}
	if f.ofKRaft {
		return withNoun("node", why)
	}
	if f.Server == spec.Nil { // the numbers may be those of clients
		return why
	}
	return withNoun("server", why)
}

// labelledStep returns the step. It explains the only one that is no action of the specification.
func (f *Finding) labelledStep() string {
	if strings.HasPrefix(f.Step, "Observe(") && strings.HasSuffix(f.Step, ")") {
		return f.labelled(f.Step) + ": the line shows a state, and not the action that led to it"
	}
	return f.labelled(f.Step)
}
