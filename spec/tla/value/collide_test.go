//go:build !short

package value_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// pairs compares composite values in every place where the engine uses a hash: in a set, in the
// network, between possible states, in CHOOSE, and in the memory of an invariant.
const pairs = `---- MODULE Pairs ----
VARIABLES used, sent, hidden
Pairs == {<<1, 2>>, <<2, 1>>, <<3, 3>>}
Init == used = {} /\ sent = {} /\ hidden \in Pairs
Use(a, b) == <<a, b>> \notin used /\ used' = used \cup {<<a, b>>} /\ UNCHANGED <<sent, hidden>>
Send(a, b) == <<a, b>> \notin sent /\ sent' = sent \cup {<<a, b>>} /\ UNCHANGED <<used, hidden>>
Reveal(a, b) == hidden = <<a, b>> /\ UNCHANGED <<used, sent, hidden>>
Pick(a, b) == a = (CHOOSE x \in {1, 2} : TRUE) /\ b = (CHOOSE x \in {1, 3} : TRUE) /\ UNCHANGED <<used, sent, hidden>>
Next == \E a, b \in 1..3 : Use(a, b) \/ Send(a, b) \/ Reveal(a, b) \/ Pick(a, b)
NoTwins == \A p \in Pairs : p \in used => p[1] # p[2]
====`

// TestCollidingChecker: no verdict rests on a hash.
func TestCollidingChecker(t *testing.T) {
	for _, bits := range []int{0, 1, 61} {
		value.Collide(t, bits)
		m, err := syntax.Parse("Pairs.tla", []byte(pairs), nil)
		require.NoError(t, err)
		c, err := tla.New(m, tla.Options{Init: "Init", Next: "Next", Network: "sent", Invariants: []string{"NoTwins"}})
		require.NoError(t, err)
		for _, line := range []struct {
			action  string
			a, b    int64
			allowed bool
			broken  []string
		}{
			{"Use", 1, 2, true, nil}, {"Use", 2, 1, true, nil}, {"Use", 1, 2, false, nil},
			{"Send", 1, 2, true, nil}, {"Send", 2, 1, true, nil}, {"Send", 2, 1, false, nil},
			{"Reveal", 2, 1, true, nil}, {"Reveal", 1, 2, false, nil},
			{"Pick", 1, 3, true, nil},
			{"Use", 3, 3, true, []string{"NoTwins"}},
		} {
			e := &tla.Event{Action: line.action, Args: []tla.Argument{{Value: value.Int(line.a)}, {Value: value.Int(line.b)}}}
			require.Equal(t, line.allowed, c.Step(e), "%s with hashes of %d bits", e, bits)
			require.Equal(t, line.broken, c.Broken(), "%s with hashes of %d bits", e, bits)
		}
		require.True(t, c.Sure())
	}
}
