package tla

import (
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Names evaluates expressions outside of a specification: every name has the value that it was given
// last.
type Names struct {
	compiler *compiler
	frame    frame
	env      *scope
}

// NewNames returns Names without any.
func NewNames() *Names {
	return &Names{compiler: newCompiler(&syntax.Module{Source: &syntax.Source{}}, Options{})}
}

// Set gives a name a value.
func (n *Names) Set(name string, v value.Value) {
	b := n.env.find(name)
	if b == nil {
		b = &binding{slot: n.compiler.slot()}
		n.env = &scope{n.env, name, b}
		n.frame.grow(n.compiler.slots)
	}
	n.frame.local[b.slot] = v
}

// Get returns the value of a name; Unknown if it has none.
func (n *Names) Get(name string) value.Value {
	if b := n.env.find(name); b != nil {
		return n.frame.local[b.slot]
	}
	return value.Unknown
}

// Term compiles an expression. All its names have to have a value already.
func (n *Names) Term(e *syntax.Expr) (run func() value.Value, err error) {
	var x eval
	if err := n.compiler.try(func() { x = n.compiler.expr(e, n.env, false) }); err != nil {
		return nil, err
	}
	n.frame.grow(n.compiler.slots)
	return func() value.Value {
		v := value.Unknown
		n.frame.bounded(defaultWork, func() { v = n.frame.built(x(&n.frame)) })
		return v
	}, nil
}
