package value

import (
	"math/rand/v2"
	"testing"
)

// blurred returns a random value, and what a log may have shown of it: some parts are unknown,
// and some sets are open and lack members. The shape has a letter for each level, such as "st"
// for a set of tuples of integers.
func blurred(r *rand.Rand, shape string) (real, seen Value) {
	real = Int(r.Int64N(3))
	if seen = real; shape != "" {
		var reals, seens []Value
		for range r.IntN(3) {
			real, seen = blurred(r, shape[1:])
			reals, seens = append(reals, real), append(seens, seen)
		}
		switch keys := []Value{String("a"), String("b")}[:len(reals)]; {
		case shape[0] == 't':
			real, seen = Tuple(reals...), Tuple(seens...)
		case shape[0] == 'f':
			real, seen = Function(keys, reals), Function(keys, seens)
		case r.IntN(3) == 0:
			real, seen = SetOf(reals...), Open(seens[:r.IntN(len(seens)+1)]...)
		default:
			real, seen = SetOf(reals...), SetOf(seens...)
		}
	}
	if r.IntN(8) == 0 {
		seen = Unknown
	}
	return real, seen
}

// TestUnknownNeverMisleads: about values that are partly known, the answer is the true one or Maybe.
// Any other answer could be a false alarm.
func TestUnknownNeverMisleads(t *testing.T) {
	for name, ask := range map[string]func(x, y, s, u Value) Truth{
		"x = y":                  func(x, y, _, _ Value) Truth { return Equal(x, y) },
		`x \in s`:                func(x, _, s, _ Value) Truth { return In(x, s) },
		`s \subseteq u`:          func(_, _, s, u Value) Truth { return Subset(s, u) },
		`x \in s \cup u`:         func(x, _, s, u Value) Truth { return In(x, Union(s, u)) },
		`s \cup u = {x, y}`:      func(x, y, s, u Value) Truth { return Equal(Union(s, u), SetOf(x, y)) },
		"Cardinality(s) = 1":     func(_, _, s, _ Value) Truth { return Equal(Card(s), Int(1)) },
		"Append(<<x>>, y)":       func(x, y, _, _ Value) Truth { return Equal(Append(Tuple(x), y), Tuple(y, x)) },
		"x was sent, if y was":   func(x, y, _, _ Value) Truth { return In(x, Network(SetOf(y))) },
		`s \ u = {x}`:            func(x, _, s, u Value) Truth { return Equal(Minus(s, u), SetOf(x)) },
		`s \cap u = {x}`:         func(x, _, s, u Value) Truth { return Equal(Intersect(s, u), SetOf(x)) },
		`x \in s \ u`:            func(x, _, s, u Value) Truth { return In(x, Minus(s, u)) },
		"a tuple stays as it is": func(x, y, _, _ Value) Truth { f := Tuple(x); return Equal(Set(f, Int(1), y), f) },
		"a record stays as it is": func(x, y, _, _ Value) Truth {
			f := Record([]string{"a"}, []Value{x})
			return Equal(Set(f, String("a"), y), f)
		},
		"(x :> 1 @@ y :> 2)[y] = 2": func(x, y, _, _ Value) Truth {
			f := Merge(Function([]Value{x}, []Value{Int(1)}), Function([]Value{y}, []Value{Int(2)}))
			return Equal(Apply(f, y), Int(2))
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, 2))
			for i := range 10_000 {
				shapes := []string{"", "s", "t", "f", "ts", "fs", "st", "ss"}
				shape := shapes[i%len(shapes)]
				realX, x := blurred(r, shape)
				realY, y := blurred(r, shape)
				realS, s := blurred(r, "s"+shape)
				realU, u := blurred(r, "s"+shape)
				if got := ask(x, y, s, u); got != Maybe && got != ask(realX, realY, realS, realU) {
					t.Fatalf("%v for x=%v y=%v s=%v u=%v,\nwhich may be x=%v y=%v s=%v u=%v", got.Value(), x, y, s, u, realX, realY, realS, realU)
				}
			}
		})
	}
}
