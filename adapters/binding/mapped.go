package binding

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Mapped is the binding that a mapping file describes.
type Mapped struct {
	Spec, Config, Next, Network string // as the file names them

	// Decoded: the lines are those that `tracecheck decode` writes, whatever the log is.
	Decoded bool

	name     string
	file     *file
	patterns []*regexp.Regexp
	texts    texts
	paths    []string // of constants
	wanted   wanted   // the $names as a tree

	ofConstants wanted // only those in paths

	checker  *tla.Checker
	terms    *tla.Terms
	shows    []*tla.Statement
	set      []*tla.Statement
	rules    map[string][]rule // by the value of event, or the number of the pattern
	lines    [][]*tla.Statement
	messages map[string]*tla.Pattern
	hidden   map[string]bool
	first    map[string]bool // the events that servers begin with
	fits     int             // the pattern that fits the present line
}

// rule is a step that a line may be.
type rule struct {
	when     *tla.Term
	kind     ruleKind
	action   string
	args     []*tla.Term // nil where the line does not show it
	message  int         // the argument that is a message; -1 if none is
	variable int         // of sent
	first    []rule      // steps before this one: A(x); B(x)
}

type ruleKind uint8

const (
	aStep   ruleKind = iota
	nothing          // the line is no step
	sent             // the specification has sent the message of the line
)

// Parse reads a mapping file.
func Parse(name string, src []byte) (*Mapped, error) {
	f, err := decode(name, src)
	if err != nil {
		return nil, err
	}
	m := &Mapped{Spec: f.Spec, Config: f.Config, Next: f.Next, Network: f.Network, Decoded: f.Decoded, name: name, file: f, texts: make(texts)}
	for _, l := range f.Lines {
		p, err := regexp.Compile(l.Pattern.string)
		if err != nil {
			return nil, placed(name, l.Pattern.errorf("%v", err))
		}
		m.patterns = append(m.patterns, p)
	}
	if (len(f.Lines) == 0) == (f.Event.string == "") {
		return nil, fmt.Errorf("%s:1:1: either lines, of a text log, or event with steps, of a log in JSON, are needed", name)
	}
	return m, nil
}

// Bind implements [Binding].
func (m *Mapped) Bind(c *tla.Checker) error {
	m.checker, m.terms = c, c.Terms()
	m.rules, m.messages = make(map[string][]rule), make(map[string]*tla.Pattern)
	m.hidden, m.first = set(m.file.Hides), set(m.file.Begin.Lines)
	m.lines, m.shows, m.set, m.wanted = nil, nil, nil, wanted{}
	return placed(m.name, m.bind())
}

func set(names []string) map[string]bool {
	s := make(map[string]bool)
	for _, n := range names {
		s[n] = true
	}
	return s
}

func (m *Mapped) bind() (err error) {
	f := m.file
	for _, t := range []text{dollar(f.Event), dollar(f.Kind), dollar(f.Clock), dollar(f.Begin.Server)} {
		if _, err := m.parse(t); err != nil {
			return err
		}
	}
	for _, p := range m.paths {
		if _, err := m.parse(text{string: "$" + p}); err != nil {
			return err
		}
	}
	for i, l := range f.Lines {
		r, err := m.rule(choice{step: l.Step})
		if err != nil {
			return err
		}
		m.rules[number(i)] = []rule{r}
		says, err := m.statements(l.Shows)
		if err != nil {
			return err
		}
		m.lines = append(m.lines, says)
	}
	for names, list := range f.Steps {
		for _, c := range list {
			r, err := m.rule(c)
			if err != nil {
				return err
			}
			for _, n := range strings.Fields(names) {
				m.rules[n] = append(m.rules[n], r)
			}
		}
	}
	for kinds, t := range f.Messages {
		both := t
		if f.Message.string != "" {
			both.string = "(" + f.Message.string + ") /\\ (" + t.string + ")"
		}
		e, err := m.parse(both)
		if err != nil {
			return err
		}
		p, err := m.terms.Pattern(e)
		if err != nil {
			return both.errorf("%v", err)
		}
		for _, kind := range strings.Fields(kinds) {
			m.messages[kind] = p
		}
	}
	if m.shows, err = m.statements(f.Shows); err == nil {
		m.set, err = m.statements(f.Begin.Set)
	}
	return err
}

func number(i int) string { return fmt.Sprint("#", i) }

// dollar writes a path as a $name.
func dollar(t text) text {
	if t.string != "" && !strings.HasPrefix(t.string, "$") {
		t.string = "$" + t.string
	}
	return t
}

func (m *Mapped) parse(t text) (*syntax.Expr, error) {
	if t.string == "" {
		return nil, nil
	}
	e, err := m.terms.Parse("", t.string)
	if err != nil {
		return nil, t.wrong(err)
	}
	return e, nil
}

// wrong places an error within an expression of the file.
func (t text) wrong(err error) error {
	var e *syntax.Error
	if errors.As(err, &e) {
		return t.errorf("%s", e.Message)
	}
	return t.errorf("%v", err)
}

func (m *Mapped) statements(list []text) (says []*tla.Statement, err error) {
	for _, t := range list {
		e, err := m.parse(t)
		if err != nil {
			return nil, err
		}
		s, err := m.terms.Statement(e)
		if err != nil {
			return nil, t.wrong(err)
		}
		says = append(says, s)
	}
	return says, nil
}

// rule compiles a step: Action(args), "sent variable" or "-".
func (m *Mapped) rule(c choice) (r rule, err error) {
	r.message = -1
	if c.when.string != "" {
		e, err := m.parse(c.when)
		if err != nil {
			return r, err
		}
		if r.when, err = m.terms.Term(e); err != nil {
			return r, c.when.wrong(err)
		}
	}
	s := strings.TrimSpace(c.step.string)
	if s == "" || s == "-" {
		r.kind = nothing
		return r, nil
	}
	if v, ok := strings.CutPrefix(s, "sent "); ok {
		r.kind = sent
		if r.variable, ok = m.checker.Variable(strings.TrimSpace(v)); !ok {
			return r, c.step.errorf("%s is no variable", v)
		}
		return r, nil
	}
	if at := strings.LastIndex(s, ";"); at >= 0 {
		for _, part := range strings.Split(s[:at], ";") {
			one := c.step
			one.string = part
			before, err := m.rule(choice{step: one})
			if err != nil {
				return r, err
			}
			r.first = append(r.first, before)
		}
		c.step.string = s[at+1:]
	}
	e, err := m.parse(c.step)
	if err != nil {
		return r, err
	}
	if e.Kind != syntax.Call {
		return r, c.step.errorf("an action is expected here, such as Acquire($client, $lock)")
	}
	r.action = e.Name
	if err := m.checker.Prepare(r.action); err != nil {
		return r, c.step.wrong(err)
	}
	for i, a := range e.Args {
		switch {
		case a.Kind == syntax.Call && a.Name == "_":
			r.args = append(r.args, nil)
			continue
		case a.Kind == syntax.Call && a.Name == "m" && len(m.file.Messages) > 0:
			r.args, r.message = append(r.args, nil), i
			if m.Network == "" {
				return r, c.step.errorf("a step that takes a message needs a network")
			}
			continue
		}
		x, err := m.terms.Term(a)
		if err != nil {
			return r, c.step.wrong(err)
		}
		r.args = append(r.args, x)
	}
	return r, nil
}

// Read implements [Binding].
func (m *Mapped) Read(data []byte, e *tla.Event, memory *Memory) adapters.Outcome {
	name, out := m.values(data)
	if out.Why != "" {
		return out
	}
	memory.Clock, _ = m.value(m.file.Clock).AsInt()
	if m.begins(name, memory) {
		e.NoStep = true
		for _, s := range append(slices.Clip(m.shows), m.set...) {
			e.Begin = append(e.Begin, s.Claim())
		}
		return adapters.Outcome{}
	}
	if _, known := m.rules[name]; !known {
		return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "no step for the event " + name}
	}
	if !memory.Late {
		return m.choose(name, e)
	}
	e.Late = func() {
		e.NoStep = m.choose(name, e).Why != "" || e.NoStep
	}
	return adapters.Outcome{}
}

// choose finds the rule for the present line, as the system stands now.
func (m *Mapped) choose(name string, e *tla.Event) adapters.Outcome {
	rules := m.rules[name]
	at := slices.IndexFunc(rules, func(r rule) bool { return r.when == nil || r.when.Value().Truth() == value.Yes })
	if at < 0 || rules[at].kind == nothing {
		return adapters.Outcome{Verdict: adapters.Ignored, Why: "no step of the specification"}
	}
	return m.event(&rules[at], name, e)
}

// event fills an event by the rule for the line.
func (m *Mapped) event(r *rule, name string, e *tla.Event) adapters.Outcome {
	var message tla.Argument
	if r.message >= 0 || r.kind == sent {
		kind := m.present(m.file.Kind)
		p := m.messages[kind]
		if p == nil {
			return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "no description of the message " + kind}
		}
		message = p.Argument()
	}
	if r.kind == sent {
		e.NoStep, e.Before = true, []tla.Claim{m.checker.Sent(r.variable, message)}
		return adapters.Outcome{}
	}
	for i := range r.first {
		first := &tla.Event{}
		m.step(&r.first[i], first)
		e.First = append(e.First, first)
	}
	m.step(r, e)
	says := m.claims(name)
	if r.message < 0 {
		e.After = says
		return adapters.Outcome{}
	}
	e.Args[r.message], e.Until, e.Before = message, true, says
	return adapters.Outcome{}
}

// step fills in the action and its arguments.
func (m *Mapped) step(r *rule, e *tla.Event) {
	e.Action = r.action
	for _, a := range r.args {
		arg := tla.Argument{Loose: len(m.patterns) > 0}
		if a != nil {
			if v := a.Value(); !v.IsUnknown() {
				arg.Value = v
			}
		}
		e.Args = append(e.Args, arg)
	}
}

// claims are what the present line says of the state.
func (m *Mapped) claims(name string) (list []tla.Claim) {
	if m.hidden[name] {
		return nil
	}
	says := m.shows
	if len(m.patterns) > 0 {
		says = append(slices.Clip(says), m.lines[m.fits]...)
	}
	for _, s := range says {
		list = append(list, s.Claim())
	}
	return list
}

// present returns the text of a value of the present line.
func (m *Mapped) present(t text) string { return m.value(t).String() }

func (m *Mapped) value(t text) value.Value { return m.terms.Get(strings.TrimPrefix(t.string, "$")) }

// begins reports whether this is one of the first lines of a server, which are believed.
func (m *Mapped) begins(name string, memory *Memory) bool {
	if m.file.Begin.Server.string == "" {
		return false
	}
	server := m.present(m.file.Begin.Server)
	if memory.Begun[server] || !m.first[name] {
		if memory.Begun == nil {
			memory.Begun = make(map[string]bool)
		}
		memory.Begun[server] = true
		return false
	}
	return true
}

// values gives all $names their values in a line, and returns the name of its event.
func (m *Mapped) values(data []byte) (name string, out adapters.Outcome) {
	if len(m.patterns) > 0 {
		return m.captured(data)
	}
	if !jsonline.IsValid(data) {
		return "", adapters.Outcome{Verdict: adapters.Unrecognised, Why: "not JSON"}
	}
	if m.wanted.size != len(m.terms.Names) {
		m.wanted = wants(m.terms.Names)
	}
	for i := range m.terms.Names {
		m.terms.SetAt(i, value.Unknown)
	}
	m.find(data, &m.wanted, func(i int, text []byte) { m.terms.SetAt(i, m.texts.raw(text)) })
	if name = m.present(m.file.Event); name == "?" {
		return "", adapters.Outcome{Verdict: adapters.Unrecognised, Why: "no event"}
	}
	return name, adapters.Outcome{}
}

// find calls found for every value that is wanted of a line in JSON.
func (m *Mapped) find(line []byte, of *wanted, found func(int, []byte)) {
	if at := blank(line, 0); line[at] == '{' || line[at] == '[' {
		of.look(line, at, found)
	}
}

// captured gives the $names what the first pattern captures that fits a line of text.
func (m *Mapped) captured(data []byte) (name string, out adapters.Outcome) {
	for i, p := range m.patterns {
		found := p.FindSubmatch(data)
		if found == nil {
			continue
		}
		for _, n := range m.terms.Names {
			m.terms.Set(n, value.Unknown)
		}
		for k, n := range p.SubexpNames() {
			if n != "" && slices.Contains(m.terms.Names, n) && found[k] != nil {
				m.terms.Set(n, m.texts.text(string(found[k])))
			}
		}
		m.fits = i
		return number(i), adapters.Outcome{}
	}
	return "", adapters.Outcome{Verdict: adapters.Ignored, Why: "fits no pattern"}
}
