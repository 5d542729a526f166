package tla

import (
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// update is one change of an EXCEPT.
type update struct {
	path []eval
	old  int // the slot of @
	new  eval
}

// except is [f EXCEPT ![a].b = e, …].
func (c *compiler) except(e *syntax.Expr, env *scope, primed bool) eval {
	fn := c.expr(e.Args[0], env, primed)
	var updates []update
	for _, u := range e.Updates {
		path := c.all(u.Path, env, primed)
		up := update{path: path, old: c.slot()}
		x := c.expr(u.New, &scope{env, "@", &binding{slot: up.old}}, primed)
		up.new = x
		updates = append(updates, up)
	}
	return func(f *frame) value.Value {
		v := fn(f)
		for i := range updates {
			v = updates[i].change(f, v, 0)
		}
		return v
	}
}

// change returns a function with the new value at the end of the path, from a step of it on.
func (u *update) change(f *frame, v value.Value, at int) value.Value {
	if at == len(u.path) {
		f.local[u.old] = v
		return f.built(u.new(f))
	}
	k := u.path[at](f)
	old := value.Apply(v, k)
	if v.IsUnknown() {
		return value.Unknown
	}
	if v.Kind() == value.KindSequence && value.Size(v) == 0 {
		return v // nothing is in its domain
	}
	f.spend(value.Size(v) / 16)
	return value.Set(v, k, u.change(f, old, at+1))
}
