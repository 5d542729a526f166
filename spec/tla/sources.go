package tla

import (
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A step of a trace specification depends on the state, on some lines near the cursor, and on constants. This file finds
// the last two, for a [symmetry]. In doubt it takes too much, which only leaves fewer names interchangeable.

// sources collects what the steps read besides the state.
type sources struct {
	run *traceRun

	constants []value.Value
	texts     map[string]bool         // the strings and the names of fields that are spelled out
	known     map[closure]value.Value // the values of definitions; none for one that has no concrete value
	untried   []closure               // the definitions that are not in known yet

	readsWindow bool // lines at a fixed distance from the cursor are not among the constants
	back, next  int  // the least and the greatest of these distances; 0 is the next line

	isOpaque bool // a step may learn a name in another way
}

// opaque are the operators that may read or return any string.
var opaque = []string{"atoi", "ndJsonDeserialize", "JsonDeserialize", "Deserialize", "CSVRead", "TLCGet", "TLCGetOrDefault"}

// findSymmetry returns which names the steps cannot tell apart; nil if there are none.
func (r *traceRun) findSymmetry() *symmetry {
	if len(r.cursor) != 1 || !r.cursor[0].key.None() || r.cursor[0].shrinks {
		return nil // renaming might move the cursor
	}
	in := &sources{run: r, known: make(map[closure]value.Value)}
	for isWhole := false; !isWhole; {
		if r.compiler.try(in.collect) != nil {
			return nil
		}
		isWhole = len(in.untried) == 0
		for _, x := range in.untried {
			in.known[x] = in.evaluate(x)
		}
	}
	if in.isOpaque {
		return nil
	}
	for text := range in.texts {
		in.constants = append(in.constants, value.String(text))
	}
	y := newSymmetry(in.constants)
	if y != nil && in.readsWindow {
		y.lines, y.back, y.next = r.cursor[0].items, in.back, in.next
	}
	return y
}

// collect goes through the steps, down to the definitions that are constant or have not been tried yet.
func (in *sources) collect() {
	*in = sources{run: in.run, known: in.known, texts: make(map[string]bool)}
	r := in.run

	// After a step the cursor may be anywhere. That is where a constraint looks, and the B of A \cdot B.
	composes := slices.ContainsFunc(r.options.stepFormulas(), func(name string) bool {
		return r.compiler.finds(calling(`\cdot`), named(name), nil)
	})
	now, after := in.looking(!composes), in.looking(false)
	for _, name := range append([]string{r.options.Next}, r.options.actionConstraints...) {
		r.compiler.finds(now, named(name), nil)
	}
	for _, name := range r.options.constraints {
		r.compiler.finds(after, named(name), nil)
	}
}

// looking returns the search that notes the sources of an expression.
func (in *sources) looking(cursorIsKnown bool) (s *search) {
	k := in.run.compiler
	return newSearch(func(e *syntax.Expr, m meaning) value.Truth {
		switch {
		case in.isMeasure(e):
			return value.No
		case cursorIsKnown && in.noteLine(e):
			return value.No
		case len(e.Args) == 0 && in.noteConstant(m):
			return value.No
		}
		in.noteTexts(e)
		if e.Kind == syntax.Call && m.body == nil {
			in.noteBuiltIn(e)
			if d := k.commonDef(e.Name); d != nil {
				k.within(k.commons(), func() { k.finds(s, d.Body, nil) })
			}
		}
		return value.Maybe
	})
}

// valueOf returns the value of a constant or of a definition without parameters; none if it has no concrete one.
// isSettled is false for a definition that must first be tried.
func (in *sources) valueOf(m meaning) (v value.Value, isSettled bool) {
	if m.def == nil || m.body == nil || len(m.params) > 0 {
		return m.constant, true
	}
	v, isSettled = in.known[m.closure]
	if !isSettled && !slices.Contains(in.untried, m.closure) {
		in.untried = append(in.untried, m.closure)
	}
	return v, isSettled
}

// evaluate returns the value of a definition if that is always the same, and concrete.
func (in *sources) evaluate(x closure) (v value.Value) {
	r := in.run
	k, f := r.compiler, &r.frame
	r.aside(func() {
		k.within(x.home, func() {
			if k.finds(newSearch(changes), x.body, x.env) {
				return
			}
			run := k.expr(x.body, x.env, false)
			f.grow(k.slots)
			picks := f.picks
			if result := f.built(run(f)); picks == f.picks && isConcrete(result) {
				v = result
			}
		})
	})
	return v
}

// noteConstant notes a name that has a value, and reports whether its definition needs no look.
func (in *sources) noteConstant(m meaning) bool {
	v, isSettled := in.valueOf(m)
	if !v.None() && !slices.Contains(in.constants, v) {
		in.constants = append(in.constants, v)
	}
	return !v.None() || !isSettled
}

// sequence returns the elements of an expression that names a constant sequence.
func (in *sources) sequence(e *syntax.Expr) (items []value.Value, is bool) {
	v, _ := in.valueOf(in.run.compiler.resolve(e, nil))
	if v.None() || len(e.Args) > 0 {
		return nil, false
	}
	return value.Elements(v)
}

// isMeasure reports whether an expression is the length or the domain of a constant sequence, which shows no name.
func (in *sources) isMeasure(e *syntax.Expr) bool {
	isBuiltIn := e.Kind == syntax.Call && len(e.Args) == 1 && in.run.compiler.resolve(e, nil).body == nil
	if !isBuiltIn || e.Name != "Len" && e.Name != "DOMAIN" {
		return false
	}
	_, is := in.sequence(e.Args[0])
	return is
}

// noteLine reports whether an expression is a line at a fixed distance from the cursor, and notes that distance.
func (in *sources) noteLine(e *syntax.Expr) bool {
	t, uses := &in.run.cursor[0], in.run.indexings[e]
	isElsewhere := func(x indexing) bool {
		return !x.isByVariable || x.variable != t.variable || x.key.body != nil || x.isPrimed
	}
	if len(uses) == 0 || slices.ContainsFunc(uses, isElsewhere) {
		return false
	}
	if items, _ := in.sequence(e.Args[0]); !slices.EqualFunc(items, t.items, value.Identical) {
		return false
	}
	in.readsWindow = true
	for _, x := range uses {
		in.back = min(in.back, x.offset-t.offset)
		in.next = max(in.next, x.offset-t.offset)
	}
	return true
}

// noteTexts notes the strings that an expression spells out.
func (in *sources) noteTexts(e *syntax.Expr) {
	switch e.Kind {
	case syntax.Literal:
		if text, is := e.Value.Text(); is {
			in.texts[text] = true
		}
	case syntax.Field:
		in.texts[e.Name] = true
	case syntax.Record, syntax.Records:
		for _, field := range e.Names {
			in.texts[field] = true
		}
	}
}

// noteBuiltIn looks at a name that no module defines.
func (in *sources) noteBuiltIn(e *syntax.Expr) {
	switch {
	case in.run.compiler.outside.logCalls[e]:
		in.constants = slices.AppendSeq(append(in.constants, in.run.compiler.outside.log), maps.Values(in.run.compiler.outside.logs))
	case e.Name == "TLCGet" && len(e.Args) == 1 && e.Args[0].Text() == `"level"`:
	case e.Name == "IOEnv", slices.Contains(opaque, e.Name):
		in.isOpaque = true
	}
}

// Operators that tell names apart although no constant does. TestOperatorsIgnoreNames holds all others to the opposite.
var (
	// These read letters if they get a string for a sequence.
	readLetters = []string{"Len", "Tail", `\o`, "SubSeq", "IsPrefix"}

	// These read the letters or the order of any names in a value.
	readAll = []string{"ToString", "ToJson", "ToJsonArray", "ToJsonObject", "SetToAnySeq", "FoldBag"}
)

// operand compiles an operand of a built-in operator. It notes when that operator tells names apart.
func (c *compiler) operand(e *syntax.Expr, i int, env *scope, primed bool) eval {
	run, o := c.expr(e.Args[i], env, primed), c.outside
	readsAll := slices.Contains(readAll, e.Name)
	if !o.hasLog() || !readsAll && !slices.Contains(readLetters, e.Name) {
		return run
	}
	return func(f *frame) value.Value {
		v := run(f)
		if readsAll || v.Kind() == value.KindString {
			o.toldNamesApart = true
		}
		return v
	}
}
