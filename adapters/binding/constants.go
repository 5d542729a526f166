package binding

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// constants collects what a log shows of constants.
type constants struct {
	checker *tla.Checker
	named   map[string][]string // the $names of a mapping file that have their members

	onlyNamed bool                // there are no others
	drawn     map[string][]string // by action: from which constant each argument is taken
	found     map[string][]value.Value
	keys      map[string][]value.Value // members that were shown as keys of a variable; see [constants.mergeKeys]
	seen      map[member][]value.Value
	missing   map[string]string // the action that does not always show the argument

	unknown  []string               // sets that no configuration gives
	doubtful map[string]value.Value // sets that a configuration gives which may be for another log
	foreign  map[string]bool        // what the log shows is not in them
	memory   Memory
}

// member groups the values of a constant by their hash.
type member struct {
	constant string
	hash     uint64
	key      bool // shown as a key, not as an argument
}

// Complete gives the constants of a specification their values, as far as no configuration does:
// those that the binding names, model values for those that are only compared with others, and for
// sets what the arguments of the log show. Each calls a function for all lines of the log.
//
// A set that comes from the log is an open one: a member that never did anything is not in it.
//
// Without each, the log is still being written, and nothing is read from it.
//
// With doubtful, nobody has said that the configuration is for this log. It may be for a model with
// fewer servers, so its sets count only if the log shows members of some of them and no others.
func Complete(m *syntax.Module, o *tla.Options, b Binding, doubtful bool, each func(func(line []byte)) error) error {
	c := &constants{
		drawn: make(map[string][]string), found: make(map[string][]value.Value), missing: make(map[string]string),
		seen: make(map[member][]value.Value), doubtful: make(map[string]value.Value), foreign: make(map[string]bool),
		keys: make(map[string][]value.Value),
	}
	var err error
	if c.named, err = b.constants(o); err != nil {
		return err
	}
	for n, v := range o.Constants {
		if doubtful && v.IsSet() && value.Finite(v) && slices.Contains(m.Constants, n) && !b.gives(n) {
			c.doubtful[n] = v
		}
		if doubtful && v.Kind() == value.KindInt && !b.gives(n) {
			o.Borrowed = append(o.Borrowed, n)
		}
	}
	var unknown []string
	for _, n := range o.Missing(m) {
		if tla.IsNumber(m, n) && len(c.named[n]) == 0 {
			return ask(m, []string{n}, "a number cannot be read from the log; write for example CONSTANT "+n+" = 3")
		}
		if tla.IsModelValue(m, n) && len(c.named[n]) == 0 {
			o.Guess(n)
		} else {
			unknown = append(unknown, n)
			o.Constants[n] = tla.Placeholder(n)
		}
	}
	switch {
	case len(unknown)+len(c.doubtful) == 0, len(unknown) == 0 && each == nil:
		return nil
	case each == nil:
		return ask(m, unknown, "a log that is still being written does not show all of it")
	}
	c.unknown = unknown
	c.onlyNamed = len(c.doubtful) == 0 && !slices.ContainsFunc(unknown, func(n string) bool { return len(c.named[n]) == 0 })
	if err := c.collect(m, *o, b, each); err != nil {
		return err
	}
	c.mergeKeys()
	for _, n := range unknown {
		if why := c.missing[n]; why != "" {
			return ask(m, []string{n}, "not every line with "+why+" shows the argument that is taken from it")
		}
		if len(c.found[n]) == 0 {
			return ask(m, []string{n}, "no line shows what is in it; if the lines do not name actions, begin a mapping: tracecheck spec bind "+m.Name+".tla LOG")
		}
		if b.all(n) {
			o.Constants[n] = value.SetOf(c.found[n]...)
			continue
		}
		o.Constants[n] = value.Open(c.found[n]...)
	}
	fits := false // the configuration is for this log: it has members of a set, and none that are foreign
	for n := range c.doubtful {
		fits = fits || len(c.found[n]) > 0 && len(c.foreign) == 0
	}
	for n, v := range c.doubtful {
		switch {
		case c.foreign[n]:
			o.Constants[n] = value.Open(c.found[n]...)
		case len(c.found[n]) == 0 && !fits:
			o.Constants[n] = value.Opened(v)
		}
	}
	return nil
}

// collect reads the log for what it shows of the constants.
func (c *constants) collect(m *syntax.Module, o tla.Options, b Binding, each func(func(line []byte)) error) (err error) {
	o.Invariants = nil
	if c.checker, err = tla.New(m, o); err != nil {
		if len(c.unknown) > 0 {
			return ask(m, c.unknown, err.Error())
		}
		return err
	}
	if err := b.Bind(c.checker); err != nil {
		return err
	}
	b.watch(c.key)
	defer b.watch(nil)
	return each(func(line []byte) { c.line(b, line) })
}

// key notes a key of a variable that a line shows. If the variable is a function on a constant, it
// is a member of that.
func (c *constants) key(variable int, key value.Value) {
	domain := value.Domain(c.checker.Initial(variable))
	for n, v := range c.doubtful {
		if value.Identical(domain, v) {
			c.addKey(n, key)
		}
	}
	for _, n := range c.unknown {
		if value.Identical(domain, tla.Placeholder(n)) {
			c.addKey(n, key)
		}
	}
}

func ask(m *syntax.Module, names []string, why string) error {
	what := fmt.Sprintf("the constant %s of %s is", names[0], m.Name)
	if last := len(names) - 1; last > 0 {
		what = fmt.Sprintf("the constants %s and %s of %s are", strings.Join(names[:last], ", "), names[last], m.Name)
	}
	return fmt.Errorf("say what %s, in %s.cfg or with --config FILE: %s", what, m.Name, why)
}

func (c *constants) line(b Binding, line []byte) {
	e := &tla.Event{}
	if c.onlyNamed {
		b.look(line)
	} else if out := b.Read(line, e, &c.memory); out.Verdict != adapters.Checked && len(c.named) == 0 {
		return
	}
	for name, paths := range c.named {
		for _, p := range paths {
			if v := b.shown(p); !v.IsUnknown() {
				c.add(name, v)
			}
		}
	}
	if e.Action == "" {
		return
	}
	drawn, known := c.drawn[e.Action]
	if !known {
		drawn = c.checker.Drawn(e.Action)
		c.drawn[e.Action] = drawn
	}
	for i, name := range drawn {
		switch {
		case name == "" || len(c.named[name]) > 0:
		case i >= len(e.Args) || e.Args[i].Value.None():
			c.missing[name] = e.Action
		default:
			c.add(name, e.Args[i].Value)
		}
	}
}

// has reports whether v was already noted under m.
func (c *constants) has(m member, v value.Value) bool {
	return slices.ContainsFunc(c.seen[m], func(w value.Value) bool { return value.Identical(v, w) })
}

// addKey notes a member that a line shows as a key.
func (c *constants) addKey(name string, v value.Value) {
	if m := (member{name, v.Hash(), true}); !c.has(m, v) {
		c.seen[m], c.keys[name] = append(c.seen[m], v), append(c.keys[name], v)
	}
}

// mergeKeys adds the keys to the members, in the form that the other members have. JSON has only
// strings as keys, so the argument 17 and the key "17" are one member, not two.
func (c *constants) mergeKeys() {
	isNumber := func(v value.Value) bool { _, is := v.AsInt(); return is }
	for name, keys := range c.keys {
		numbers := slices.ContainsFunc(c.found[name], isNumber) || len(c.found[name]) == 0 && slices.ContainsFunc(keys, isNumber)
		for _, k := range keys {
			text, _ := k.Text()
			switch n, err := strconv.ParseInt(text, 10, 62); {
			case c.has(member{name, k.Hash(), false}, k):
			case numbers && err == nil && strconv.FormatInt(n, 10) == text: // but "007" is a name
				k = value.Int(n)
			case !numbers && isNumber(k): // from the path of a change
				k = value.String(k.String())
			}
			c.add(name, k)
		}
	}
}

// add notes a member of a constant.
func (c *constants) add(name string, v value.Value) {
	m := member{name, v.Hash(), false}
	if c.has(m, v) {
		return
	}
	c.seen[m] = append(c.seen[m], v)
	if set, ok := c.doubtful[name]; ok {
		if _, in := value.Member(v, set); in == value.No {
			c.foreign[name] = true
		}
	}
	c.found[name] = append(c.found[name], v)
}

// constants of a log that uses the specification's names are all in its arguments.
func (o *named) constants(*tla.Options) (map[string][]string, error) { return nil, nil }
func (o *named) shown(string) value.Value                            { return value.Unknown }
func (o *named) look([]byte)                                         {}
func (o *named) gives(string) bool                                   { return false }
func (o *named) all(string) bool                                     { return false }
func (o *named) watch(key func(int, value.Value))                    { o.key = key }

// constants takes over the constants that the file gives, and returns for the others the $names
// whose values are in them.
func (m *Mapped) constants(o *tla.Options) (map[string][]string, error) {
	named := make(map[string][]string)
	for n, t := range m.file.Constants {
		if paths := strings.TrimPrefix(t.Value, "all "); strings.HasPrefix(paths, "$") {
			for _, p := range strings.Fields(paths) {
				named[n] = append(named[n], strings.TrimPrefix(p, "$"))
			}
			delete(o.Constants, n) // a configuration is for a model, and this is the log
			m.paths = append(m.paths, named[n]...)
			continue
		}
		e, err := syntax.Expression("", t.Value)
		if err == nil {
			o.Constants[n], err = tla.Evaluate(e)
		}
		if err != nil {
			return nil, adapters.InFile(m.name, wrong(t, err))
		}
	}
	return named, nil
}

// look reads only what the constants need.
func (m *Mapped) look(line []byte) {
	if len(m.patterns) > 0 {
		m.captured(line)
		return
	}
	m.ofConstants.read(line)
	for i, p := range m.paths {
		m.terms.Set(p, m.ofConstants.value(i, m.texts))
	}
}

func (m *Mapped) shown(path string) value.Value { return m.terms.Get(path) }
func (m *Mapped) gives(constant string) bool    { return m.file.Constants[constant].Value != "" }
func (m *Mapped) all(constant string) bool {
	return strings.HasPrefix(m.file.Constants[constant].Value, "all ")
}
func (m *Mapped) watch(func(int, value.Value)) {}
