package tla

import (
	_ "embed" // for the text
	"fmt"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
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

// enabled is ENABLED A: whether there is a step A from here.
func (c *compiler) enabled(e *syntax.Expr, env *scope) eval {
	var found value.Truth
	run := c.action(e.Args[0], env, false, func(f *frame) {
		if f.assumed > 0 {
			found = found.Or(value.Maybe)
		} else {
			found = value.Yes
		}
	})
	c.readsAll()
	return func(f *frame) value.Value {
		next, assumed, held, line := f.next, f.assumed, f.held, f.line
		f.next, f.assumed, f.line = make([]value.Value, len(next)), 0, &Event{}
		why, force := f.why, f.force
		f.why, f.force, found = nil, false, value.No
		run(f)
		f.why, f.force = why, force
		f.next, f.assumed, f.held, f.line = next, assumed, held, line
		return found.Value()
	}
}
