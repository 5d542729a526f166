package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification does not declare where it is in its log. This file finds that out. These forms are in use:
//
//	Log[l], Log[l + 1], Log[at.line]   a variable is the index
//	Log[TLCGet("level")]               every step reads a line
//	Logs[t][pc[t]]                     each thread has its own lines
//	Head(rest)                         a variable holds the lines that are left

// byLevel stands for TLCGet("level") in the place of a variable.
const byLevel = -1

// track is a sequence of lines, and the part of the state that says which of them is next.
type track struct {
	variable int
	key      value.Value // none if it is all of the variable
	offset   int         // the next line has the index variable + offset
	shrinks  bool        // the variable is no index, but the rest of the items
	items    []value.Value
}

// read returns how many items a state has read. It is negative if the index is below 1.
func (t *track) read(values []value.Value, level int) (count int, known bool) {
	if t.variable == byLevel {
		return min(level+t.offset-1, len(t.items)), true
	}
	v := values[t.variable]
	if !t.key.None() {
		v = value.Apply(v, t.key)
	}
	if t.shrinks {
		left, known := value.Len(v).AsInt()
		return len(t.items) - int(left), known
	}
	index, known := v.AsInt()
	return min(int(index)+t.offset-1, len(t.items)), known
}

// cursor is the position in the log. Its tracks share no line. It has none if the position was not found.
type cursor []track

// read returns how many lines a state has read.
func (c cursor) read(values []value.Value, level int) (sum int, known bool) {
	for i := range c {
		count, known := c[i].read(values, level)
		if !known {
			return 0, false
		}
		sum += count
	}
	return sum, true
}

// size returns how many lines there are to read.
func (c cursor) size() (sum int) {
	for i := range c {
		sum += len(c[i].items)
	}
	return sum
}

// moveToEnd sets the variables as they are once all lines are read, and returns the level of such a state.
func (c cursor) moveToEnd(values []value.Value) (level int) {
	level = c.size() + 1
	for _, t := range c {
		end := value.Int(int64(len(t.items) + 1 - t.offset))
		if t.shrinks {
			end = value.Tuple()
		}
		switch {
		case t.variable == byLevel:
			level -= t.offset
		case t.key.None():
			values[t.variable] = end
		default:
			values[t.variable] = value.Merge(value.Function([]value.Value{t.key}, []value.Value{end}), values[t.variable])
		}
	}
	return level
}

func (c cursor) uses(variable int) bool {
	return slices.ContainsFunc(c, func(t track) bool { return t.variable == variable })
}

// hasSeveralVariables reports whether the tracks belong to different variables.
func (c cursor) hasSeveralVariables() bool {
	return slices.ContainsFunc(c, func(t track) bool { return t.variable != c[0].variable })
}

// indexing is a place where Next applies a function.
type indexing struct {
	at       *syntax.Expr
	sequence closure

	// The rest is set if that is Sequence[variable + offset], or Sequence[variable[key] + offset].
	isByVariable     bool
	variable, offset int
	key              closure // its body is nil if there is none
	isPrimed         bool    // it is the variable after the step, which the offset takes to be one more
}

// noteIndexing looks at an application while Next is compiled.
func (c *compiler) noteIndexing(e *syntax.Expr, env *scope, primed bool) {
	x, ok := c.index(closure{e.Args[1], env, c.home}, primed)
	x.at = e
	x.sequence = closure{e.Args[0], env, c.home}
	x.isByVariable = ok
	*c.indexings = append(*c.indexings, x)
}

// readingLog returns the search for the call that reads the log.
func (c *compiler) readingLog() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth { return value.Is(c.outside.logCalls[e]).Or(value.Maybe) })
}

// written follows names and arguments to the expression that they stand for.
func (c *compiler) written(at closure) (x closure, m meaning) {
	c.within(at.home, func() {
		c.grow(at.body)
		x, m = c.unfold(at.body, at.env)
		if m.bound != nil && m.bound.from != nil {
			x, m = c.written(m.bound.from.closure)
		}
	})
	return x, m
}

// index reads an index as a variable, a part of one, or the level, plus a number. In the next state it is one more.
func (c *compiler) index(at closure, primed bool) (r indexing, ok bool) {
	x, m := c.written(at)
	e := x.body
	inner := func(e *syntax.Expr) closure { return closure{e, x.env, x.home} }
	switch {
	case m.variable >= 0:
		r.variable = m.variable
	case e.Name == "TLCGet" && len(e.Args) == 1 && e.Args[0].Text() == `"level"`:
		r.variable = byLevel
	case e.Kind == syntax.Prime:
		return c.index(inner(e.Args[0]), true)
	case e.Kind == syntax.Field || e.Kind == syntax.Apply:
		r, ok = c.index(inner(e.Args[0]), primed)
		isVariable := ok && r.variable != byLevel && r.key.body == nil
		r.key = inner(&syntax.Expr{Kind: syntax.Literal, Value: value.String(e.Name), Place: e.Place})
		if e.Kind == syntax.Apply {
			r.key = inner(e.Args[1])
		}
		return r, isVariable
	case (e.Name == "+" || e.Name == "-") && len(e.Args) == 2 && e.Args[1].Kind == syntax.Literal:
		n, _ := e.Args[1].Value.AsInt()
		if e.Name == "-" {
			n = -n
		}
		r, ok = c.index(inner(e.Args[0]), primed)
		r.offset += int(n)
		return r, ok
	default:
		return r, false
	}
	if primed {
		r.offset++
		r.isPrimed = true
	}
	return r, true
}

// tracksOf evaluates an indexing in the first state. It returns nothing unless the sequence is a part of the log.
func (c *Checker) tracksOf(x indexing) (tracks cursor) {
	k, f, first := c.compiler, &c.frame, c.states[0].values
	keys, slot := []value.Value{{}}, -1
	if x.key.body != nil {
		keys, slot = c.keysOf(x)
	}
	sequence, m := k.written(x.sequence)
	reads := &prefix{slot: k.slots}
	var run eval
	k.prefixes = []*prefix{reads}
	k.within(sequence.home, func() { run = k.expr(sequence.body, sequence.env, false) })
	k.prefixes = nil
	inVariable := m.variable >= 0 // Init may copy the log there
	isFixed := !reads.bad && len(reads.inputs) == 0 && !slices.ContainsFunc(reads.outside, func(s int) bool { return s != slot })
	if !inVariable && (!isFixed || !k.has(k.readingLog(), sequence)) {
		return nil
	}
	f.grow(k.slots)
	f.now = first
	for _, key := range keys {
		if slot >= 0 {
			f.local[slot] = key
		}
		t := track{variable: x.variable, key: key, offset: x.offset}
		t.items, _ = value.Elements(run(f))
		count, known := t.read(first, 1)
		if known && count >= 0 && (!inVariable || k.outside.isLog(t.items)) {
			tracks = append(tracks, t)
		}
	}
	return tracks
}

// keysOf returns the values that the key of an indexing may have. If it is a bound name, slot is its place; else -1.
func (c *Checker) keysOf(x indexing) (keys []value.Value, slot int) {
	k := c.compiler
	key, m := k.written(x.key)
	if m.bound != nil && m.bound.slot >= 0 {
		keys, _ = value.Contents(value.Domain(c.states[0].values[x.variable]))
		return keys, m.bound.slot
	}
	k.within(key.home, func() {
		if run, fixed := k.compile(key.body, key.env, false); fixed {
			c.frame.grow(k.slots)
			keys = []value.Value{run(&c.frame)}
		}
	})
	return keys, -1
}

// shrinkingTracks returns the variables that begin with lines of the log, or with a sequence of them for each key.
func (c *Checker) shrinkingTracks() (candidates []cursor) {
	k := c.compiler
	if !k.hasSafely(calling("Tail", "SubSeq"), named(c.options.Next)) {
		return nil
	}
	for variable, v := range c.states[0].values {
		var tracks cursor
		add := func(key, v value.Value) {
			if items, _ := value.Elements(v); k.outside.isLog(items) {
				tracks = append(tracks, track{variable: variable, key: key, shrinks: true, items: items})
			}
		}
		add(value.Value{}, v)
		if keys, ok := value.Contents(value.Domain(v)); ok && len(tracks) == 0 {
			for _, key := range keys {
				add(key, value.Apply(v, key))
			}
		}
		if len(tracks) > 0 {
			candidates = append(candidates, tracks)
		}
	}
	return candidates
}

// chooseCursor returns the tracks that point to the next lines. Other indexings look ahead or back, or into a table.
func (c *Checker) chooseCursor(all []indexing) (chosen cursor) {
	var candidates []cursor
	for _, x := range all {
		if !x.isByVariable {
			continue
		}
		c.aside(func() {
			if tracks := c.tracksOf(x); len(tracks) > 0 {
				candidates = append(candidates, tracks)
			}
		})
	}
	if len(candidates) == 0 {
		candidates = c.shrinkingTracks()
	}
	distance := func(r cursor) int { return max(2*r[0].offset, -2*r[0].offset+1) } // 0, then 1, then -1
	slices.SortStableFunc(candidates, func(a, b cursor) int { return cmp.Or(b.size()-a.size(), distance(a)-distance(b)) })
	awaited := c.awaitedVariables()
	for _, tracks := range candidates {
		isTable := len(chosen) > 0 && slices.Contains(awaited, chosen[0].variable) && !slices.Contains(awaited, tracks[0].variable)
		if isTable {
			continue
		}
		isTaken := slices.ContainsFunc(chosen, func(t track) bool {
			return t.variable == tracks[0].variable && (t.key.None() || value.Identical(t.key, cmp.Or(tracks[0].key, t.key)))
		})
		if both := slices.Concat(chosen, tracks); !isTaken && c.compiler.outside.areDisjoint(both) {
			chosen = both
		}
	}
	return chosen
}

// awaitedVariables returns the variables of the properties that wait for something, such as the end of the log.
func (c *Checker) awaitedVariables() (variables []int) {
	k := c.compiler
	for _, name := range c.options.Properties {
		_ = k.try(func() { // what cannot be read waits for nothing
			if x := (closure{named(name), nil, k.main}); k.has(calling("<>", "TLCGet"), x) {
				variables = append(variables, k.variablesOf(x)...)
			}
		})
	}
	return variables
}

// areDisjoint reports whether each item of several tracks is a line of the log that no other track has.
func (o *outside) areDisjoint(tracks cursor) bool {
	if len(tracks) == 1 {
		return true
	}
	owners := make(map[value.Value]int)
	for i, t := range tracks {
		for _, item := range t.items {
			record := o.recordOf(item)
			if owner, isOwned := owners[record]; record.None() || isOwned && owner != i {
				return false
			}
			owners[record] = i
		}
	}
	return true
}

// keepingCursor returns the search for a condition that leaves the cursor where it is.
func (c *compiler) keepingCursor(r cursor) *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		if e.Kind == syntax.Unchanged {
			variables, _ := c.tupleOfVariables(e.Args[0], nil)
			return value.Is(slices.ContainsFunc(variables, r.uses))
		}
		x := c.assigned(e, nil)
		if x < 0 || !r.uses(x) {
			return value.Maybe
		}
		same, _ := c.isVariable(e.Args[1], nil)
		return value.Is(same == x)
	})
}

// movingCursor returns the search for an assignment that moves the cursor.
func (c *compiler) movingCursor(r cursor) *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		x := c.assigned(e, nil)
		if x < 0 || !r.uses(x) {
			return value.Maybe
		}
		same, _ := c.isVariable(e.Args[1], nil)
		return value.Is(same != x)
	})
}
