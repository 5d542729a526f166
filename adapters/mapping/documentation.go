package mapping

import (
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
)

// about returns the description that `tracecheck adapters -v` prints.
func (m *Mapping) about() string {
	parts := []string{strings.TrimSpace(m.Doc)}
	if m.Enable != "" {
		parts = append(parts, "To switch it on: "+strings.TrimSpace(m.Enable))
	}
	if m.Cannot != "" {
		parts = append(parts, "Not shown: "+strings.TrimSpace(m.Cannot))
	}
	return strings.Join(parts, "\n")
}

// Sentence describes a row for the generated documentation: its pattern in readable form, its step, and its claims.
type Sentence struct{ Words, Step, Claims, Source string }

// Sentences are the kinds of lines that are steps, in the order in which they are tried.
func (m *Mapping) Sentences() (list []Sentence) {
	for _, r := range m.rows {
		s := Sentence{readable(r.pattern.String()), r.Action.Value, r.claims(), r.Source}
		sameStep := func(o Sentence) bool { return o.Words == s.Words && o.Step == s.Step }
		if r.acts && !slices.ContainsFunc(list, sameStep) {
			list = append(list, s)
		}
	}
	return list
}

// claims lists the values that a row shows, such as "after currentTerm".
func (r *row) claims() string {
	var list []string
	for _, side := range []struct {
		prefix string
		values []value
	}{{"before ", r.before}, {"after ", r.after}, {"", r.about}, {"entry ", r.entry}} {
		for _, v := range side.values {
			list = append(list, side.prefix+v.key)
		}
	}
	return strings.Join(list, ", ")
}

// Counted returns the reasons for which the mapping ignores lines.
func (m *Mapping) Counted() (list []string) {
	for _, r := range m.rows {
		if !r.acts && r.Why != "" && !slices.Contains(list, r.Why) {
			list = append(list, r.Why)
		}
	}
	return list
}

// Alarms returns the system's alarm patterns in readable form.
func (m *Mapping) Alarms() (list []string) {
	for _, sentence := range adapters.Alarms(m.Name) {
		list = append(list, readable(ungrouped.Replace(sentence)))
	}
	for _, p := range m.sentinels {
		list = append(list, readable(p.String()))
	}
	return list
}

// Names reports whether the lines name their "server" or "group".
func (m *Mapping) Names(what string) bool {
	if m.json[what].Value != "" || m.envelope != nil && slices.Contains(m.envelope.names, what) {
		return true
	}
	return slices.ContainsFunc(m.rows, func(r *row) bool {
		if what == "server" && len(r.names) > 0 {
			return true
		}
		return r.acts && (slices.Contains(r.pattern.names, what) || what == "group" && r.Group.Value != "")
	})
}

var (
	captured = regexp.MustCompile(`\(\?P<(\w+)>(?:\\.|\[(?:\\.|[^\]\\])+\]|[^()\\\[])*\)`)
	escaped  = regexp.MustCompile(`\\([\[\](){}.*+?|^$\\])`)
)

// ungrouped takes the parentheses from groups that have no name.
var ungrouped = strings.NewReplacer(`(\d+)`, `\d+`, `(\S+)`, `\S+`, `(\w+)`, `\w+`)

// readable formats a regular expression for people: captures become ‹name›, and escapes are removed.
func readable(pattern string) string {
	pattern = captured.ReplaceAllString(strings.TrimPrefix(pattern, "^"), "‹$1›")
	pattern = strings.NewReplacer(`\d+`, "‹number›", `\S+`, "‹word›", `(?:`, "(", `.*`, "…").Replace(pattern)
	return escaped.ReplaceAllString(pattern, "$1")
}
