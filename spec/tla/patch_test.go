package tla

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// patches are functions that are mostly like m. Each is given by its domain and its body.
var patches = [][2]string{
	{`DOMAIN m \cup {x}`, `IF k = x THEN v ELSE m[k]`},
	{`DOMAIN m \cup {x}`, `IF x # k THEN m[k] ELSE v`},
	{`DOMAIN m \cup {x}`, `IF k \in DOMAIN m THEN m[k] ELSE v`},
	{`DOMAIN m \cup {x, y}`, `IF k \notin DOMAIN m THEN 0 ELSE IF k = y THEN m[k] + v ELSE m[k]`},
	{`DOMAIN m \ {x}`, `m[k]`},
	{`(DOMAIN m \ {x}) \cup {y}`, `IF k \in {x, y} THEN v ELSE m[k]`},
	{`DOMAIN m`, `IF k = x THEN m[y] ELSE IF k = y THEN m[x] ELSE m[k]`},
}

// lookalikes differ from m at most keys.
var lookalikes = [][2]string{
	{`DOMAIN m`, `IF k = x THEN m[k] ELSE v`},
	{`DOMAIN m`, `IF k \notin {x} THEN v ELSE m[k]`},
	{`DOMAIN m`, `IF k = m[k] + k THEN v ELSE m[k]`},
	{`DOMAIN m`, `IF k \in Nat THEN v ELSE m[k]`},
	{`DOMAIN m`, `IF k \in DOMAIN <<1, 2>> THEN m[k] ELSE v`},
	{`DOMAIN m`, `[m EXCEPT ![k] = v][k]`},
}

// functionOf compiles a function of the variables m, x, y and v.
func functionOf(t *testing.T, domain, body string) (*Checker, func([]value.Value) value.Value) {
	c := definitions(t, fmt.Sprintf(`VARIABLES m, x, y, v
Init == m = <<>> /\ x = 0 /\ y = 0 /\ v = 0
Next == UNCHANGED <<m, x, y, v>>
F == [k \in %s |-> %s]`, domain, body), Options{})
	return c, compiledPlain(c, "F")
}

// table returns a function with so many keys. With a stride of 1 it is a sequence.
func table(size, stride int64) value.Value {
	var keys, items []value.Value
	for n := int64(1); n <= size; n++ {
		keys = append(keys, value.Int(n*stride))
		items = append(items, value.Int(n%3))
	}
	return value.Function(keys, items)
}

// TestPatches: a function of which only some keys are evaluated is the same as one of which all are.
func TestPatches(t *testing.T) {
	const size = leastPatched + 20
	r := rand.New(rand.NewSource(1))
	for _, p := range append(lookalikes, patches...) {
		_, patched := functionOf(t, p[0], p[1])
		_, whole := functionOf(t, p[0], "TLCEval("+p[1]+")")
		for _, stride := range []int64{1, 2} {
			m := table(size, stride)
			some := func() value.Value {
				switch r.Intn(10) {
				case 0:
					return value.Unknown
				case 1, 2, 3:
					return value.Int(size*stride + r.Int63n(3))
				}
				return value.Int(r.Int63n(size * stride))
			}
			for range 40 {
				state := []value.Value{m, some(), some(), some()}
				want, got := whole(state), patched(state)
				require.True(t, value.Identical(want, got), "%s with %v", strings.Join(p[:], " |-> "), state[1:])
				if !got.Partly() && r.Intn(2) == 0 {
					m = got
				}
			}
		}
	}
}

// TestPatchesStayCheap: the body is not evaluated for the keys that stay as they are.
func TestPatchesStayCheap(t *testing.T) {
	const size = 4000
	for _, p := range patches {
		c, patched := functionOf(t, p[0], p[1])
		m := value.Set(table(size, 2), value.Int(2), value.Int(7))
		patched([]value.Value{m, value.Int(500), value.Int(700), value.Int(1)})
		require.Less(t, c.frame.work, size/2, p[1])
	}
}
