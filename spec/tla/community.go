package tla

import (
	_ "embed" // for the text
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

//go:embed community.tla
var communityText []byte

// community parses the operators of TLA+'s community modules that are written in TLA+ themselves.
func community() *syntax.Module {
	m, err := syntax.Parse("community.tla", communityText, nil)
	if err != nil || len(m.Unread) > 0 {
		panic(fmt.Sprint(err, m.Unread))
	}
	return m
}

// commonNames are those that the community modules define, found without parsing them. Each definition begins a line, as
// `Last(s) ==` or `a \sqsubseteq b ==` does.
var commonNames = func() map[string]bool {
	names := map[string]bool{}
	for line := range strings.Lines(string(communityText)) {
		if end := strings.IndexAny(line, "([="); end > 0 && line[0] != ' ' {
			words := strings.Fields(line[:end])
			names[words[len(words)/2]] = true
		}
	}
	return names
}()

// commons returns the home of the community modules. It parses them on first use, because that takes longer than compiling
// most specifications, and most use none of them.
func (c *compiler) commons() *home {
	if c.community == nil {
		c.community = &home{module: community(), outer: c.main}
	}
	return c.community
}

// commonDef returns the definition of a name in the community modules, or nil.
func (c *compiler) commonDef(name string) *syntax.Def {
	if !commonNames[name] {
		return nil
	}
	return c.commons().module.Defs[name]
}

// common compiles the use of an operator of the community modules.
func (c *compiler) common(e *syntax.Expr, env *scope, primed bool) (x eval, ok bool) {
	m := c.lookup(e.Name, c.commons(), nil)
	if m.args = e.Args; m.body == nil {
		return nil, false
	}
	if r := c.routineOf(m); r != nil {
		return c.calls(e, e.Args, r, env, primed), true
	}
	clear := c.expand(e, m, env, primed, func(inner *scope) { x = c.expr(m.body, inner, primed) })
	return clearing(clear, x), true
}
