package tla

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// beside opens the modules that stand in the folder of a file.
func beside(path string) func(string) (string, []byte) {
	return func(module string) (string, []byte) {
		file := filepath.Join(filepath.Dir(path), module+".tla")
		text, err := os.ReadFile(file)
		if err != nil {
			return "", nil
		}
		return file, text
	}
}

func parse(t *testing.T, path string) *syntax.Module {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	m, err := syntax.Parse(filepath.Base(path), text, beside(path))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// load reads a specification and its configuration.
func load(path, config string) (*Checker, *syntax.Config, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, nil, err
	}
	m, err := syntax.Parse(filepath.Base(path), text, beside(path))
	if err != nil {
		return nil, nil, err
	}
	text, err = os.ReadFile(config)
	if err != nil {
		return nil, nil, err
	}
	cfg, err := syntax.ParseConfig(filepath.Base(config), text)
	if err != nil {
		return nil, nil, err
	}
	o, err := Configure(m, cfg)
	if err != nil {
		return nil, cfg, err
	}
	o.Work = 3e7
	o.Invariants = nil
	o.exact = true
	c, err := New(m, o)
	return c, cfg, err
}

// counter counts states as TLC does, with what a configuration says of it.
type counter struct {
	*Checker
	constraints []func(now, next []value.Value) bool
	view        *Term
	visit       func(*state)  // called for each distinct state; may be nil
	same        []value.Value // permutations of model values
}

// counter returns one for a configuration, which may be nil.
func (c *Checker) counter(t *syntax.Config) (n *counter, err error) {
	n = &counter{Checker: c}
	if t == nil {
		return n, nil
	}
	terms := c.Terms()
	defer caughtError(&err)
	term := func(name string) *Term {
		x, err := terms.Term(&syntax.Expr{Kind: syntax.Call, Name: name})
		if err != nil {
			panic(err)
		}
		return x
	}
	for _, section := range []string{"CONSTRAINT", "CONSTRAINTS", "ACTION_CONSTRAINT", "ACTION_CONSTRAINTS"} {
		for _, name := range t.Others[section] {
			x := term(name)
			n.constraints = append(n.constraints, func(now, next []value.Value) bool {
				f := &c.frame
				f.next, next = next, f.next
				defer func() { f.next = next }()
				if !strings.HasPrefix(section, "ACTION") {
					now = f.next
				}
				t := x.in(now).Truth()
				if t == value.Maybe {
					panic("constraint " + name + " has no value")
				}
				return t == value.Yes
			})
		}
	}
	for _, name := range t.Others["VIEW"] {
		n.view = term(name)
	}
	for _, name := range t.Others["SYMMETRY"] {
		value.Each(term(name).Value(), func(p value.Value) bool { n.same = append(n.same, p); return true })
	}
	return n, nil
}

func caughtError(err *error) {
	if r, ok := recover().(error); ok {
		*err = r
	}
}

// key is the same for states that count as one.
func (n *counter) key(s *state) uint64 {
	if n.view != nil {
		return n.view.in(s.values).Hash()
	}
	least := s.hash()
	orbit := []*state{s}
	seen := map[uint64]bool{least: true}
	for i := 0; i < len(orbit); i++ { // permutations of several sets are combined
		for _, p := range n.same {
			o := &state{}
			for _, v := range orbit[i].values {
				o.values = append(o.values, permuted(v, p))
			}
			if !seen[o.hash()] {
				seen[o.key] = true
				orbit = append(orbit, o)
				least = min(least, o.key)
			}
		}
	}
	return least
}

// permuted puts other model values in the place of those in v.
func permuted(v, p value.Value) value.Value {
	if to := value.Apply(p, v); !to.IsUnknown() {
		return to
	}
	var keys, items []value.Value
	switch v.Kind() {
	case value.KindSet:
		value.Each(v, func(x value.Value) bool { items = append(items, permuted(x, p)); return true })
		return value.SetOf(items...)
	case value.KindSequence, value.KindFunction:
		value.Each(value.Domain(v), func(k value.Value) bool {
			keys, items = append(keys, permuted(k, p)), append(items, permuted(value.Apply(v, k), p))
			return true
		})
		return value.Function(keys, items)
	}
	return v
}

// count returns how many states can be reached, and whether one of them has unknown parts.
func (n *counter) count(most int) (states int, unknown bool) {
	seen := make(map[uint64]bool)
	var todo []*state
	add := func(from, s *state) {
		for _, allows := range n.constraints {
			if !allows(from.values, s.values) {
				return
			}
		}
		if k := n.key(s); !seen[k] {
			seen[k] = true
			if todo = append(todo, s); n.visit != nil {
				n.visit(s)
			}
			unknown = unknown || s.assumed
		}
	}
	n.frame.work, n.frame.limit = 0, 1e8
	for _, s := range n.states {
		add(s, s)
	}
	for len(todo) > 0 && len(seen) <= most {
		s := todo[0]
		todo = todo[1:]
		n.frame.work = 0
		to := n.successors([]*state{s}, &Event{})
		for _, next := range to {
			add(s, next)
		}
	}
	return len(seen), unknown
}

// TestPublished compares the numbers of states with those that TLC has found, which the
// repository tlaplus/Examples publishes. TLAPLUS_EXAMPLES is the folder of a clone.
func TestPublished(t *testing.T) {
	root := os.Getenv("TLAPLUS_EXAMPLES")
	if root == "" {
		t.Skip("TLAPLUS_EXAMPLES does not name a clone of tlaplus/Examples")
	}
	files, err := filepath.Glob(filepath.Join(root, "specifications", "*", "manifest.json"))
	if err != nil || len(files) == 0 {
		t.Fatal("no manifests", err)
	}
	same, passedOver := 0, 0
	for _, file := range files {
		for _, m := range published(t, file) {
			if m.DistinctStates == 0 || m.DistinctStates > 30_000 || m.Result != "success" {
				continue
			}
			got, why := m.count(root)
			switch {
			case why != "":
				passedOver++
				t.Logf("%-60s %s", m.Path, why)
			case got == m.DistinctStates:
				same++
			default:
				t.Errorf("%s: %d states, and TLC has found %d", m.Path, got, m.DistinctStates)
			}
		}
	}
	require.GreaterOrEqual(t, same, 60)
	t.Logf("%d models have the same number of states, %d use what is not supported", same, passedOver)
}

// model is a model of tlaplus/Examples.
type model struct {
	module         string
	Path           string
	Result         any
	DistinctStates int
}

func published(t *testing.T, file string) (list []model) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var m struct {
		Modules []struct {
			Path   string
			Models []model
		}
	}
	if err := json.Unmarshal(text, &m); err != nil {
		t.Fatal(file, err)
	}
	for _, x := range m.Modules {
		for _, y := range x.Models {
			y.module = x.Path
			list = append(list, y)
		}
	}
	return list
}

// count returns the number of states, or why they cannot be counted.
func (m *model) count(root string) (n int, why string) {
	defer func() {
		if r := recover(); r != nil {
			why = fmt.Sprint("not supported: ", r)
		}
	}()
	c, cfg, err := load(filepath.Join(root, m.module), filepath.Join(root, m.Path))
	if err != nil {
		return 0, "not supported: " + err.Error()
	}
	if len(cfg.Others["SYMMETRY"]) > 0 && m.DistinctStates > 500 {
		return 0, "SYMMETRY of many states"
	}
	of, err := c.counter(cfg)
	err = cmp.Or(err, c.Prepare(""))
	if err != nil {
		return 0, "not supported: " + err.Error()
	}
	n, unknown := of.count(30_000)
	if unknown {
		return n, "unknown values"
	}
	return n, ""
}
