package tla

import (
	_ "embed" // for the text
	"fmt"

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

// common compiles the use of an operator of the community modules.
func (c *compiler) common(e *syntax.Expr, env *scope, primed bool) (x eval, ok bool) {
	m := c.lookup(e.Name, c.community, nil)
	if m.args = e.Args; m.body == nil {
		return nil, false
	}
	if r := c.routineOf(m); r != nil {
		return c.calls(e, e.Args, r, env, primed), true
	}
	clear := c.expand(e, m, env, primed, func(inner *scope) { x = c.expr(m.body, inner, primed) })
	return clearing(clear, x), true
}
