package syntax

import (
	"slices"
	"strings"
)

// Config is what a configuration file of TLC says, as far as it concerns traces.
type Config struct {
	Init, Next string
	Spec       string           // SPECIFICATION, a formula Init /\ [][Next]_vars
	Constants  map[string]*Expr // names in them that nothing defines are model values
	Instead    map[string]string
	Invariants []string
	Others     map[string][]string // what stands in the other sections, such as SYMMETRY
}

var sections = map[string]string{
	"CONSTANT": "CONSTANTS", "CONSTANTS": "CONSTANTS", "INIT": "INIT", "NEXT": "NEXT", "SPECIFICATION": "SPECIFICATION",
	"INVARIANT": "INVARIANTS", "INVARIANTS": "INVARIANTS",
}

// singleSections take one value.
var singleSections = strings.Fields("INIT NEXT SPECIFICATION SYMMETRY VIEW ALIAS CHECK_DEADLOCK")

func init() {
	for _, s := range strings.Fields(`PROPERTY PROPERTIES SYMMETRY CONSTRAINT CONSTRAINTS VIEW CHECK_DEADLOCK ACTION_CONSTRAINT
		ACTION_CONSTRAINTS ALIAS POSTCONDITION POSTCONDITIONS TYPE TYPE_CONSTRAINT _PERIODIC _POSSIBLE _RL_REWARD`) {
		sections[s] = s
	}
}

// ParseConfig reads a configuration file of TLC.
func ParseConfig(file string, text []byte) (c *Config, err error) {
	src := source(file, string(text))
	p := &parser{src: src, tokens: lex(src, 0), module: &Module{}}
	c = &Config{Constants: make(map[string]*Expr), Instead: make(map[string]string), Others: make(map[string][]string)}
	defer caught(&err)
	section, filled := "", false
	for p.peek(0).kind != end {
		t := p.take()
		if s, ok := sections[t.text]; ok && t.kind == word {
			section, filled = s, false
			continue
		}
		switch {
		case t.kind == symbol && t.text == "(*":
			p.fail(t, "this comment never ends, and would hide the rest of the file; expected *)")
		case filled && slices.Contains(singleSections, section):
			p.fail(t, "%s takes one value and has it already; expected INVARIANT or another section, found %s", section, t.text)
		case section == "CHECK_DEADLOCK" && t.text != "TRUE" && t.text != "FALSE":
			p.fail(t, "expected TRUE or FALSE, found %s", t.text)
		}
		filled = true
		switch section {
		case "INIT":
			c.Init = t.text
		case "NEXT":
			c.Next = t.text
		case "SPECIFICATION":
			c.Spec = t.text
		case "INVARIANTS":
			c.Invariants = append(c.Invariants, t.text)
		case "CONSTANTS":
			p.constant(c, t)
		case "":
			p.fail(t, "expected CONSTANTS, INIT, NEXT or another section, found %s", t.text)
		default:
			c.Others[section] = append(c.Others[section], t.text)
		}
	}
	return c, nil
}

// constant reads "X = value" or "X <- Operator". X may belong to an instance: Instance!X. "X <-[Module] Operator" gets
// the name "[Module]X".
func (p *parser) constant(c *Config, t token) {
	name := t.text
	for p.accept("!") {
		name += "!" + p.name()
	}
	replaced := p.accept("<-")
	if !replaced {
		p.want("=")
	}
	if p.is("[") && p.peek(2).text == "]" { // [Module]Name
		name = "[" + p.peek(1).text + "]" + name
		p.at += 3
	}
	switch {
	case !replaced:
		c.Constants[name] = p.expr(5)
	case p.is("TRUE") || p.is("FALSE"):
		c.Constants[name] = p.operand()
	default:
		c.Instead[name] = p.take().text
	}
}
