package value

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"testing"
	"weak"

	"github.com/stretchr/testify/require"
)

// operations has the exported functions that read sets or functions. Those with other arguments than values are wrapped.
var operations = []any{
	Add, Any, Append, Apply, BagMinus, BagOf, BagOfOne, BagPlus, Built, Card, CommonPrefix, Concat, Domain, Equal, Example,
	Fill, Finite, Forget, Functions, Identical, In, InBag, InDomain, Intersect, IsPrefix, Join, Key, Len, Like, Member, Merge,
	Minus, Network, Opened, Place, Powerset, Range, SamePrefix, Sequences, Set, Shows, Size, Some, Subset, Taken, Union,
	Contents, compare, Value.String, Value.IsSet,
	func(s Value) (Value, Value) { return Extreme(s, true), Extreme(s, false) },
	func(s Value) (Value, Value, Value) { return SubSeq(s, 2, 4), Resize(s, 3), Resize(s, 30) },
	func(s, t Value) Value { return Filter(s, func(v Value) Truth { return In(v, t) }) },
	func(r, name Value) (Value, int) { return Field(r, name, 1) },
	func(f, x Value) bool { v, ok := At(f, x, Place(f, x)); return !ok || v == Apply(f, x) },
	func(s, t Value) (Truth, Truth) { return In(s, Sequences(t)), In(s, Functions(Domain(s), t)) },
	func(s, t Value) (Value, Truth) { return Member(s, Powerset(Union(t, Naturals))) },
	func(s, t Value) (Value, Truth) { return SetOf(s, t), Equal(Tuple(s, Unknown), Tuple(t, Unknown)) },
	func(s Value) (list []Value) {
		if items, ok := Elements(s); ok {
			return items
		}
		if Listable(s, 3) {
			list = append(list, Orders(s), Permutations(s))
		}
		Each(s, func(v Value) bool { list = append(list, v); return len(list) < 9 })
		return list
	},
	func(f, k Value) (n int) {
		Matching(Network(SetOf(f)), []Value{Int(1)}[:min(1, Size(f))], []Value{k}, func(Value) bool { n++; return true })
		return n
	},
	func(f, g Value) (places []int, n int) {
		n = Differences(f, g, func(place, of int) { places = append(places, place, of) })
		return places, n
	},
	changed,
}

func changed(old, now Value) (keys []Value, ok bool) {
	_, ok = Changes(old, now, func(key Value) { keys = append(keys, key) })
	return keys, ok
}

// ids are the ways to number things.
var ids = []func(n int) Value{
	func(n int) Value { return Int(int64(n)) },
	func(n int) Value { return Int(int64(n * 7919 % 100_003)) },
	func(n int) Value { return String(fmt.Sprint("id", n)) },
	func(n int) Value { return Tuple(Int(int64(n)), True) },
}

// edit changes a set or a function at one or two keys, often near its end.
func edit(r *rand.Rand, v Value, id func(int) Value) Value {
	key, item := id(1+r.IntN(Size(v)+2)), Int(r.Int64N(3))
	if r.IntN(2) == 0 {
		key = id(max(1, Size(v)+r.IntN(3)))
	}
	switch how := r.IntN(6); {
	case v.IsSet() && how == 0:
		return Minus(v, SetOf(key, id(1+r.IntN(40))))
	case v.IsSet() && how == 1:
		return Union(SetOf(key, id(1)), v)
	case v.IsSet():
		return Add(v, key)
	case how == 0 && v.Kind() == KindSequence:
		return Append(v, item)
	case how < 2:
		return Set(v, key, item)
	case how < 4:
		return Merge(v, Function([]Value{key}, []Value{item}))
	}
	return Merge(Function([]Value{key}, []Value{item}), v)
}

// results returns what random operations give while a set and a function change.
func results(t *testing.T, seed int) (list []any) {
	r, id := rand.New(rand.NewPCG(uint64(seed), 1)), ids[max(0, seed%6-2)]
	versions := []Value{SetOf(), Tuple()}
	for range 120 {
		old := versions[len(versions)-2]
		now := edit(r, old, id)
		versions, list = append(versions, now), append(list, now, In(now, Sequences(Interval(0, 1+r.Int64N(2)))))
		checkChanges(t, versions[len(versions)-1-2*r.IntN(len(versions)/2)], now)
		pool := []Value{
			now, now, now, old, edit(r, old, id), Domain(now), versions[r.IntN(len(versions))],
			id(r.IntN(20)), id(r.IntN(9)), Unknown, Tuple(Unknown), Open(id(1)), Interval(0, r.Int64N(5)),
		}
		for range 6 {
			op := reflect.ValueOf(operations[r.IntN(len(operations))])
			args := make([]reflect.Value, op.Type().NumIn())
			for i := range args {
				args[i] = reflect.ValueOf(pool[r.IntN(len(pool))])
			}
			for _, out := range op.Call(args) {
				list = append(list, out.Interface())
			}
		}
	}
	return list
}

// checkChanges compares [Changes] with a look at every key.
func checkChanges(t *testing.T, old, now Value) {
	var want []Value
	for _, v := range []Value{old, now} {
		if !v.IsSet() {
			v = Domain(v)
		}
		Each(v, func(k Value) bool {
			if In(k, old) != In(k, now) || !Identical(Apply(old, k), Apply(now, k)) {
				want = append(want, k)
			}
			return true
		})
	}
	got, ok := changed(old, now)
	require.True(t, ok && slices.EqualFunc(sorted(want), got, Identical), "from %v to %v: %v", old, now, got)
}

// TestTreesChangeNoResult: every operation gives the same with trees as without, also if hashes collide.
func TestTreesChangeNoResult(t *testing.T) {
	defer func(l, w int) { large, widest = l, w }(large, widest)
	same := func(a, b Value) bool {
		return a == b || Identical(a, b) && a.Hash() == b.Hash() && a.Partly() == b.Partly()
	}
	for seed := range 120 {
		Collide(t, []int{61, 61, 61, 1, 0}[seed%5])
		large = math.MaxInt
		plain := results(t, seed)
		large, widest = 2+seed%7, 3
		for i, got := range results(t, seed) {
			switch want := plain[i].(type) {
			case Value:
				require.True(t, same(want, got.(Value)), "seed %d: want %v, got %v", seed, want, got)
			case []Value:
				require.True(t, slices.EqualFunc(want, got.([]Value), same), "seed %d: want %v, got %v", seed, want, got)
			default:
				require.Equal(t, want, got, "seed %d", seed)
			}
		}
	}
}

// TestTreesAreCheap: the common operations copy nothing out of a tree, and keep no old version alive.
func TestTreesAreCheap(t *testing.T) {
	for _, id := range ids {
		s, f := SetOf(), Tuple()
		var early weak.Pointer[rope]
		for n := range 3000 {
			key, oldS, oldF := id(1+(n^1)), s, f // 2, 1, 4, 3, …
			s = Add(Minus(Add(s, key), SetOf(key)), key)
			added := Merge(f, BagOfOne(key))
			if f = Set(added, key, True); n < 1000 {
				continue
			}
			inS, _ := Changes(oldS, s, func(Value) {})
			inF, _ := Changes(oldF, f, func(Value) {})
			Differences(added, f, func(int, int) {})
			require.Less(t, inS+inF, 100)
			require.True(t, In(key, s) == Yes && InDomain(key, f) == Yes && Apply(f, key) == True && Card(s) == Card(Domain(f)))
			require.True(t, s.o.tree.keys.flat == nil && f.o.tree.keys.flat == nil && f.o.tree.items.flat == nil)
			if n == 1000 {
				early = weak.Make(f.o.tree.items)
			}
		}
		runtime.GC()
		require.Nil(t, early.Value())
		runtime.KeepAlive(f)
	}
}

// TestGrownInterval: 1..n stays an ordinary set at any size, if it grew member by member.
func TestGrownInterval(t *testing.T) {
	s := Add(Add(Interval(1, mostLazy), Int(mostLazy+1)), Int(mostLazy+2))
	require.Equal(t, Int(mostLazy+1), Card(Minus(s, SetOf(Int(7)))))
	require.Equal(t, Int(mostLazy+3), Card(Add(s, Int(-7))))
}
