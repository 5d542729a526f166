package record

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// A member's id is stored in its data folder. If n2 starts on a copy of the folder of n1, all its lines say "n1", and the
// advice to replace their writer would remove the healthy n1. If n1 is the one that fails, removing its id also ends n2.
// So a repair needs a log whose writer is beyond doubt.

// writesAs records that a line of the log names its writer.
func (p *Process) writesAs(self ServerRef) {
	p.self = self
	if p.firstSelf.ID == spec.Nil {
		p.firstSelf = self
	}
}

// MayShareID reports whether the process that writes a log may share its id with another one: the log began under
// another name, or it got requests that were meant for somebody else. p may be nil.
func (w *Watch) MayShareID(p *Process) bool {
	return p != nil && (p.misaddressed || BareName(w.Label(p.firstSelf)) != BareName(w.Label(p.self)))
}

// BareName takes from a label what tells apart the successive members of one name: "n1 (5783384be9eeae8f)" becomes "n1".
func BareName(label string) string {
	name, _, _ := strings.Cut(label, " (")
	return name
}

// Renaming is a server that has run under two configured names. Label is the name by which the story knows it.
type Renaming struct{ First, Last, Label string }

// Renamings returns each of them once.
func (w *Watch) Renamings() (all []Renaming) {
	if w.Groups == nil || w.SharedLog() {
		return nil
	}
	add := func(r Renaming) {
		if !slices.Contains(all, r) {
			all = append(all, r)
		}
	}
	configured := make(map[string]bool)
	firstOfLog := make(map[string]string)
	for _, tie := range w.Groups.Ties() { // it may keep its id, as in Consul
		if tie.Name == "" {
			continue
		}
		configured[tie.Name] = true
		if first := firstOfLog[tie.Log]; first == "" {
			firstOfLog[tie.Log] = tie.Name
		} else if tie.Log != "" && first != tie.Name {
			add(Renaming{first, tie.Name, BareName(w.Label(ServerRef{Name: tie.Name}))})
		}
	}
	for _, p := range w.journal.logs { // or its id may depend on its name, as in NATS
		first, last := BareName(w.Label(p.firstSelf)), BareName(w.Label(p.self))
		if first != last && configured[first] && configured[last] {
			add(Renaming{first, last, last})
		}
	}
	return all
}
