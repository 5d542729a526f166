package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// numbers returns the members of an infinite set that the line suggests: each number that it shows to have changed,
// and by how much. For \E d \in Nat : now' = now + d, one of them proves that the step is allowed.
// They are only guesses, so the caller must still allow for all other members.
func (f *frame) numbers(set value.Value) (list []value.Value) {
	if f.line == nil || len(f.line.After) == 0 || set.Kind() != value.KindLazy {
		return nil
	}
	shown := slices.Clone(f.now)
	for i := range f.line.After {
		if x := &f.line.After[i]; x.about > 0 && x.Believe != nil {
			x.Believe(f.now, shown)
		}
	}
	var collect func(old, now value.Value)
	collect = func(old, now value.Value) {
		if old == now || now.IsSet() {
			return
		}
		f.spend(1 + value.Size(now)/16)
		if now.Kind() != value.KindInt {
			value.Changes(old, now, func(key value.Value) { collect(value.Apply(old, key), value.Apply(now, key)) })
			return
		}
		for _, n := range []value.Value{now, integers(now, old, minus), integers(old, now, minus)} {
			if len(list) < mostNumbers && value.In(n, set) == value.Yes && !slices.Contains(list, n) {
				list = append(list, n)
			}
		}
	}
	for i := range shown {
		collect(f.now[i], shown[i])
	}
	return list
}

// mostNumbers bounds the guesses, since nested quantifiers multiply them.
const mostNumbers = 12
