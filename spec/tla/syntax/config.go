package syntax

import "strings"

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
	section := ""
	for p.peek(0).kind != end {
		t := p.take()
		if s, ok := sections[t.text]; ok && t.kind == word {
			section = s
			continue
		}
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

// constant reads "X = value" or "X <- Operator". X may belong to an instance: Instance!X.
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
