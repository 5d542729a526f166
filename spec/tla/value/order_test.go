package value

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// spelled writes a value without the help of hashes, and without cutting it short.
func spelled(v Value) string {
	items, ok := Contents(v)
	if !ok {
		return v.String()
	}
	var parts []string
	for _, x := range items {
		parts = append(parts, spelled(x))
	}
	if v.IsSet() {
		slices.Sort(parts)
	}
	return fmt.Sprint(v.Kind(), v.o.keys, parts)
}

// TestCollidingValues: equality and membership stay exact when all hashes are the same.
func TestCollidingValues(t *testing.T) {
	Collide(t, 0)
	r := rand.New(rand.NewPCG(1, 2))
	for _, shape := range []string{"s", "t", "f", "ts", "fs", "st", "sss"} {
		seen, set, net := make(map[string]Value), SetOf(), Network(SetOf())
		for range 100 {
			v, _ := blurred(r, shape)
			text := spelled(v)
			for other, w := range seen {
				require.Equal(t, Is(text == other), Equal(v, w), "%s = %s", v, w)
			}
			old := Is(!seen[text].None())
			require.Equal(t, old, In(v, set), "%s in %s", v, set)
			require.Equal(t, old, In(v, net), "%s was sent", v)
			seen[text], set, net = v, Add(set, v), Add(net, v)
		}
		require.Equal(t, Int(int64(len(seen))), Card(set))
	}
}

// TestCollidingLogs: what logs remember of earlier comparisons stays true as they grow and shrink.
func TestCollidingLogs(t *testing.T) {
	Collide(t, 0)
	r := rand.New(rand.NewPCG(3, 4))
	logs := []Value{empty, empty, empty}
	for range 5000 {
		s, other := &logs[r.IntN(3)], logs[r.IntN(3)]
		switch n := int64(len(s.o.items)); {
		case r.IntN(12) == 0:
			*s = SubSeq(*s, 1+r.Int64N(4)/3, min(n, 100)-r.Int64N(8))
		default:
			*s = Append(*s, Int(r.Int64N(80)/79)) // mostly 0, so that long parts agree
		}
		a, b, same := s.o.items, other.o.items, 0
		for same < min(len(a), len(b)) && a[same] == b[same] {
			same++
		}
		require.Equal(t, same, SamePrefix(*s, other))
		require.Equal(t, Is(same == len(a)), IsPrefix(*s, other))
		require.Equal(t, Is(slices.Equal(a, b)), Equal(*s, other))
	}
}

// TestComparingIsCheap: an exact comparison does not visit the same parts again and again.
func TestComparingIsCheap(t *testing.T) {
	for name, grow := range map[string]func(Value) Value{
		"Append(x, <<1>>)": func(x Value) Value { return Append(x, Tuple(Int(1))) },
		"<<x, x>>":         func(x Value) Value { return Tuple(x, x) },
	} {
		x, y := empty, empty
		for range 1000 {
			x, y = grow(x), grow(y)
			var c comparison
			require.Zero(t, c.values(x, y), name)
			require.LessOrEqual(t, c.visited, 3*far, name)
		}
	}
}

// TestHeap: a bag outlasts two things that may or may not be the same.
func TestHeap(t *testing.T) {
	known, vague := BagOfOne(Tuple(Int(1))), BagOfOne(Tuple(Unknown))
	both := BagPlus(known, vague)
	require.True(t, Apply(both, Tuple(Int(1))).IsUnknown(), "there are one or two")
	require.Equal(t, Yes, Equal(known, BagMinus(both, vague)))
	require.Equal(t, Maybe, Equal(vague, BagMinus(vague, known)))
}
