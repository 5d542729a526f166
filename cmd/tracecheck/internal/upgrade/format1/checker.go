package format1

import (
	"reflect"
	"slices"
	"strings"

	f "github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// The values of replay.strength in release aa094fc.
const (
	ifComplete = 2
	certain    = 4
	proven     = 5
)

// excusable are the rules of Raft that a missing line can break, as release d51d04a listed them.
var excusable = strings.Fields("C01 C02 C03 C04 C05 C07 C08 I03 I04 I05 I06 L01 L03 L04 L06 L07 L11 L12 L13 M03 V05 V06 V07 V11 V13 V15")

func isQuality(rule *f.Node) bool { return rule.To != nil || strings.HasPrefix(rule.Text, "rule Q") }

// settle decides a finding that was waiting for the next lines of its group, and returns its strength. It is a
// violation, unless a missing line would explain it and the trace may lack that line.
func settle(finding, machine *f.Node) uint64 {
	const messages = showsSends | showsReceives
	group := machine.Get("Machine", "Group")
	damaged := slices.ContainsFunc(machine.Get("doubts", "shown").Items, func(n *f.Node) bool { return n.Get("step").N != 0 })
	mayLackLines := damaged || group.Get("Shows").N&messages != messages

	strength := uint64(certain)
	if mayLackLines && slices.Contains(excusable, strings.TrimPrefix(finding.Get("Breach", "Rule").Text, "rule ")) {
		strength = ifComplete
	}
	finding.Fields["strength"] = f.Number(strength)
	finding.Fields["Open"] = f.Bool(strength == ifComplete)
	return strength
}

// finding converts a finding. A violation that the old release had settled stays one.
func finding(n *f.Node) {
	if waited := n.Take("Waiting").N != 0; !waited && !isQuality(n.Get("Breach", "Rule")) {
		n.Fields["strength"] = f.Number(proven)
	}
}

// breaches counts the findings of one group, by rule and strength.
type breaches struct {
	rules  []*f.Node
	counts []*f.Node // for each rule, a pointer to an array with a number for each strength
}

func (b *breaches) add(rule *f.Node, strength, times uint64) {
	i := slices.IndexFunc(b.rules, func(r *f.Node) bool { return r.Text == rule.Text })
	if i < 0 {
		var zeros []*f.Node
		for range proven + 1 {
			zeros = append(zeros, f.Number(0))
		}
		i = len(b.rules)
		b.rules = append(b.rules, &f.Node{Type: rule.Type, Kind: reflect.Pointer, Text: rule.Text})
		b.counts = append(b.counts, f.Pointer(f.Array(zeros...)))
	}
	b.counts[i].To.Items[strength].N += times
}

func (b *breaches) table() *f.Node {
	var pairs []*f.Node
	for i, rule := range b.rules {
		pairs = append(pairs, rule, b.counts[i])
	}
	return f.Map(pairs...)
}

func checker(c *f.Node) {
	var quality, trials []*f.Node
	broken := &breaches{} // settled findings were not counted by group, so the first group gets them
	for pair := range slices.Chunk(c.Get("broken").To.Items, 2) {
		if isQuality(pair[0]) {
			quality = append(quality, pair...)
		} else {
			broken.add(pair[0], proven, pair[1].N)
		}
	}
	for _, m := range c.Get("machines").List() {
		if m.To != nil {
			for _, w := range m.Get("doubts", "waiting").List() {
				waiting := w.Get("Finding").To
				broken.add(waiting.Get("Breach", "Rule"), settle(waiting, m), 1+waiting.Get("Folded").N)
			}
			m = f.Pointer(trial(m.To))
			m.To.Fields["broken"] = broken.table()
			broken = &breaches{}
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
		"lines": lines(m),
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
		receive(copies[machine], m, sentOrReceived)
	}
	receive(machine, m, received)
	t.Fields["others"] = f.Slice(others...)
	return t
}

// lines makes the checks of a group's lines. They know which servers have written, and the numbers of their last lines.
func lines(machine *f.Node) *f.Node {
	var writers []*f.Node
	acting := uint64(0)
	for _, s := range machine.Get("servers").List() {
		acted := s.Get("acted").N != 0
		w := f.Struct("replay.writer", f.Fields{
			"trail": f.Pointer(f.Struct("replay.trail", f.Fields{})),
			"acts":  f.Bool(acted), "known": f.Bool(acted), "named": f.Bool(acted), "settled": f.Bool(acted),
		})
		if s.Get("counts").N != 0 {
			w.Fields["counts"], w.Fields["seq"] = f.Bool(true), f.Number(s.Get("seq").N)
		}
		if acted {
			acting++
		}
		writers = append(writers, f.Pointer(w))
	}
	return f.Struct("replay.lines", f.Fields{
		"group": machine.Get("Group"), "writers": f.Slice(writers...), "acting": f.Number(acting),
		"signs":  f.Pointer(f.Struct("replay.signs", f.Fields{})),
		"silent": f.Bool(true), // the sends before the state are not known, so a receipt without one proves nothing
	})
}
