package tla

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Update is one change of a variable, as a log shows it: a value at the end of a path was
// replaced, or something was added to it.
type Update struct {
	Op   string
	Path []value.Value
	Args []value.Value
}

// Shows returns the claim that a variable has this value after the step. The value is as a log
// writes it.
func (c *Checker) Shows(variable int, v value.Value) Claim {
	return Claim{
		about: variable + 1, whole: v,
		part: func(after []value.Value) value.Value { return differing(nil, v, after[variable]).key() },
		Says: func(after []value.Value) (shown, have string) {
			d := differing(nil, v, after[variable])
			return c.module.Variables[variable] + pathName(d.path) + " = " + value.Like(d.shown, d.have).String(), d.have.String()
		},
		Check:   func(_, after []value.Value) value.Truth { return value.Shows(v, after[variable]) },
		Believe: func(_, after []value.Value) { after[variable] = value.Fill(after[variable], v) },
	}
}

// ShowsWhole is [Checker.Shows] for a value that leaves nothing out, as in the trace of a model checker.
func (c *Checker) ShowsWhole(variable int, v value.Value) Claim {
	claim := c.Shows(variable, v)
	claim.Check = func(_, after []value.Value) value.Truth {
		if lacksKeys(v, after[variable]) {
			return value.No
		}
		return value.Shows(v, after[variable])
	}
	return claim
}

// lacksKeys reports whether a shown function, or one inside it, has fewer keys than the value.
func lacksKeys(shown, have value.Value) (lacks bool) {
	if have.Partly() || have.Kind() != value.KindFunction && have.Kind() != value.KindSequence {
		return false
	}
	if shown.Kind() != value.KindFunction && shown.Kind() != value.KindSequence {
		return false
	}
	if value.Equal(howMany(value.Domain(shown)), howMany(value.Domain(have))) == value.No {
		return shown.Kind() == value.KindFunction || value.Size(shown) == 0
	}
	value.Each(value.Domain(shown), func(k value.Value) bool {
		if there := value.Key(have, k); !there.IsUnknown() && shown.Kind() == have.Kind() {
			lacks = lacksKeys(value.Apply(shown, k), value.Apply(have, there))
		}
		return !lacks
	})
	return lacks
}

// Updated returns the claim that a step changes a variable in this way.
func (c *Checker) Updated(variable int, updates []Update) Claim {
	updates = lasting(updates)
	if len(updates) == 1 && updates[0].replaces() && len(updates[0].Path) == 0 && len(updates[0].Args) == 1 {
		return c.Shows(variable, updates[0].Args[0])
	}
	return Claim{
		about: variable + 1,
		part: func(after []value.Value) value.Value {
			if len(updates) != 1 || len(updates[0].Path) == 0 {
				return value.Value{}
			}
			return value.Key(after[variable], updates[0].Path[0])
		},
		Says: func(after []value.Value) (shown, have string) {
			for _, u := range updates {
				if u.replaces() && len(u.Args) == 1 {
					d := differing(u.Path, u.Args[0], at(after[variable], u.Path))
					shown += ", " + c.module.Variables[variable] + pathName(d.path) + " = " + value.Like(d.shown, d.have).String()
					have += ", " + d.have.String()
					continue
				}
				change := called(u.Op, len(u.Args), func(i int) string {
					return value.Like(u.Args[i], value.Example(at(after[variable], u.Path))).String()
				})
				shown += ", " + change + " of " + c.module.Variables[variable] + pathName(u.Path)
				have += ", " + at(after[variable], u.Path).String()
			}
			return strings.TrimPrefix(shown, ", "), strings.TrimPrefix(have, ", ")
		},
		Check: func(before, after []value.Value) value.Truth {
			want, is := before[variable], value.Yes
			for _, u := range updates {
				var t value.Truth
				want, t = u.apply(want, after[variable], u.Path)
				if is = is.And(t); is == value.No {
					return is
				}
			}
			for _, u := range updates {
				is = is.And(value.Equal(at(want, u.Path), at(after[variable], u.Path)))
			}
			return is
		},
		Believe: func(before, after []value.Value) {
			for _, u := range updates {
				if len(u.Args) == 1 && u.replaces() {
					after[variable] = put(after[variable], u.Path, value.Fill(at(after[variable], u.Path), u.Args[0]))
				} else if old := at(before[variable], u.Path); len(updates) == 1 && len(u.Args) == 1 && u.Op == "AddElement" && old.IsSet() {
					x, in := value.Member(u.Args[0], at(after[variable], u.Path))
					if in == value.No {
						x = value.Unknown
					}
					x = value.Fill(x, u.Args[0])
					after[variable] = put(after[variable], u.Path, value.Union(old, value.SetOf(x)))
				}
			}
		},
	}
}

// lasting returns the updates that the states before and after the step can confirm. If two updates
// touch the same part, the value between them is in neither state.
func lasting(updates []Update) (list []Update) {
	if len(updates) == 1 {
		return updates
	}
	for i, u := range updates {
		clashes := func(v Update) bool {
			n := min(len(u.Path), len(v.Path))
			return slices.EqualFunc(u.Path[:n], v.Path[:n], value.Identical) && !u.commutes(&v)
		}
		if !slices.ContainsFunc(updates[i+1:], clashes) && (u.replaces() || !slices.ContainsFunc(updates[:i], clashes)) {
			list = append(list, u)
		}
	}
	if len(list) < len(updates) { // changes that add up are checked together or not at all
		return slices.DeleteFunc(list, func(u Update) bool { return !u.replaces() })
	}
	return list
}

// commutes reports whether two updates of the same part have the same result in either order.
func (u *Update) commutes(v *Update) bool {
	both := func(ops ...string) bool { return slices.Contains(ops, u.Op) && slices.Contains(ops, v.Op) }
	differ := len(u.Args) > 0 && len(v.Args) > 0 && !value.Identical(u.Args[0], v.Args[0])
	return len(u.Path) == len(v.Path) &&
		(both("Add", "Sub") || both("AddElement", "AddElements") || differ && (both("AddElement", "RemoveElement") || both("SetKey")))
}

// difference is a part of a variable that the line shows otherwise.
type difference struct {
	path        []value.Value
	shown, have value.Value
}

// key returns the first key on the path; none if all of the variable differs.
func (d difference) key() (k value.Value) {
	if len(d.path) > 0 {
		k = d.path[0]
	}
	return k
}

// differing follows functions down to the first value that is not the one that the line shows.
func differing(path []value.Value, shown, have value.Value) difference {
	if shown.Kind() != value.KindFunction || value.Equal(howMany(value.Domain(shown)), howMany(value.Domain(have))) != value.Yes {
		return difference{path, shown, have}
	}
	d := difference{path, shown, have}
	value.Each(value.Domain(shown), func(k value.Value) bool {
		there := value.Key(have, k)
		if there.IsUnknown() {
			return false
		}
		s, h := value.Apply(shown, k), value.Apply(have, there)
		if value.Shows(s, h) != value.No {
			return true
		}
		d = differing(append(slices.Clip(path), there), s, h)
		return false
	})
	return d
}

// pathName writes a path as one reads it behind a variable: [disk].owner.
func pathName(path []value.Value) (s string) {
	for _, p := range path {
		s += part(p)
	}
	return s
}

func (u *Update) replaces() bool {
	return u.Op == "Update" || u.Op == "Replace" || u.Op == "Init" || u.Op == "InitWithValue"
}

// at returns the value at the end of a path.
func at(v value.Value, path []value.Value) value.Value {
	for _, p := range path {
		v = value.Apply(v, value.Key(v, p))
	}
	return v
}

// put returns v with another value at the end of a path.
func put(v value.Value, path []value.Value, to value.Value) value.Value {
	if len(path) == 0 {
		return to
	}
	k := value.Key(v, path[0])
	if v.IsUnknown() || k.IsUnknown() {
		return v
	}
	return value.Set(v, k, put(value.Apply(v, k), path[1:], to))
}

// apply returns the value before the step with the change, in the form that the specification
// gives to what the log shows. No means that the value after the step does not have the change.
func (u *Update) apply(before, after value.Value, path []value.Value) (value.Value, value.Truth) {
	if len(path) > 0 {
		k := value.Key(after, path[0])
		if k.IsUnknown() {
			return before, value.Maybe
		}
		inner, is := u.apply(value.Apply(before, k), value.Apply(after, k), path[1:])
		return value.Set(before, k, inner), is
	}
	if len(u.Args) > 0 {
		return u.change(before, after, u.Args[0])
	}
	if u.Op == "Clear" {
		return after, value.Equal(value.Int(0), howMany(after))
	}
	if u.Op == "Unchanged" {
		return before, value.Yes
	}
	return after, value.Maybe
}

// change is apply at the end of the path, for a change with an argument.
func (u *Update) change(before, after, arg value.Value) (value.Value, value.Truth) {
	switch u.Op {
	case "Update", "Replace", "Init", "InitWithValue", "UpdateRec":
		return after, value.Shows(arg, after)
	case "Clear":
		return after, value.Equal(value.Int(0), howMany(after))
	case "Unchanged":
		return before, value.Yes
	case "SetKey":
		if len(u.Args) == 2 {
			return after, value.Shows(u.Args[1], value.Apply(after, value.Key(after, arg)))
		}
	case "Add":
		return integers(before, arg, plus), value.Yes
	case "Sub":
		return integers(before, arg, minus), value.Yes
	case "AppendElement", "Append":
		if last := value.Apply(after, value.Len(after)); !last.IsUnknown() {
			return value.Append(before, last), value.Shows(arg, last)
		}
	}
	if !after.IsSet() {
		return after, value.Maybe
	}
	switch u.Op {
	case "AddElement":
		x, in := value.Member(arg, after)
		return value.Union(before, value.SetOf(x)), in
	case "AddElements":
		all := value.Yes
		items, _ := value.Elements(arg)
		for _, item := range items {
			x, in := value.Member(item, after)
			before, all = value.Union(before, value.SetOf(x)), all.And(in)
		}
		return before, all
	case "RemoveElement":
		x, _ := value.Member(arg, before)
		return value.Minus(before, value.SetOf(x)), value.In(x, after).Not()
	}
	return after, value.Maybe // there are others, which we do not know
}

func howMany(v value.Value) value.Value {
	if v.IsSet() {
		return value.Card(v)
	}
	return value.Len(v)
}
