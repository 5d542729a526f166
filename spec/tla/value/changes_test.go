package value

import (
	"math/rand"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestOneAtATime: a value that changes by one key is identical to one that is built at once, hash and form included.
func TestOneAtATime(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for range 200 {
		var keys, items []Value
		f, left := Tuple(), Interval(1, 8)
		for _, k := range r.Perm(8) {
			key, item := Int(int64(k+1)), Int(r.Int63n(3))
			keys, items = append(keys, key), append(items, item)
			old := f
			f = Merge(Function([]Value{key}, []Value{item}), Merge(f, Function([]Value{key}, []Value{True})))
			f = Merge(f, Function([]Value{key}, []Value{False})) // the left side wins
			require.True(t, Identical(Function(keys, items), f), "%v", f)

			left = Minus(left, SetOf(key))
			require.True(t, Identical(Filter(Interval(1, 8), func(v Value) Truth { return InDomain(v, f).Not() }), left), "%v", left)

			var changed []Value
			_, ok := Changes(old, f, func(v Value) { changed = append(changed, v) })
			require.True(t, ok)
			require.Equal(t, []Value{key}, changed)
		}
	}
}

// TestCommonPrefixOfOtherKeys: the same logs under other keys have nothing in common.
func TestCommonPrefixOfOtherKeys(t *testing.T) {
	log := Tuple(True)
	at := func(key int64, v Value) Value { return Function([]Value{Int(key)}, []Value{v}) }
	require.Zero(t, CommonPrefix(at(2, log), at(3, log)))
	require.Zero(t, CommonPrefix(at(2, log), at(1, Append(log, True))))
}
