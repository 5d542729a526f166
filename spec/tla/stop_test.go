package tla

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// endless has one evaluation that would take years. Tick prints once for each of its rounds.
const endless = `---- MODULE Endless ----
EXTENDS Naturals, Sequences, FiniteSets, Json, TLC
VARIABLE at
Log == ndJsonDeserialize("log.ndjson")
Tick(x) == PrintT(0)
Long(n) == %s
Fine(place, n) == IF place = %q THEN Long(n) ELSE TRUE
ASSUME Fine("ASSUME", 1)
Init == at = 1 /\ Fine("Init", at)
Next == at <= Len(Log) /\ Log[at].n = 1 /\ Fine("Next", at) /\ at' = at + 1
Invariant == Fine("invariant", at)
====`

// TestStopEndsOneEvaluation: a request to stop that comes in the middle of a long evaluation ends it long before its
// budget would, and the result is neither a pass nor a refusal.
func TestStopEndsOneEvaluation(t *testing.T) {
	const stopAt = 100 // rounds
	log := []value.Value{value.Record([]string{"n"}, []value.Value{value.Int(1)})}
	for name, long := range map[string]string{
		"CHOOSE":     `(CHOOSE s \in SUBSET (1..40) : Tick(s) /\ Cardinality(s) > 40 + n) = {}`,
		"quantifier": `\A i \in 1..30000 : \A j \in 1..30000 : Tick(j) /\ i * j + n > 0`,
	} {
		for _, place := range []string{"ASSUME", "Init", "Next", "invariant"} {
			t.Run(name+" in "+place, func(t *testing.T) {
				m, err := syntax.Parse("Endless.tla", fmt.Appendf(nil, endless, long, place), func(string) (string, []byte) { return "", nil })
				require.NoError(t, err)
				config, err := syntax.ParseConfig("Endless.cfg", []byte("INIT Init NEXT Next INVARIANT Invariant CHECK_DEADLOCK FALSE"))
				require.NoError(t, err)
				o, err := Configure(m, config)
				require.NoError(t, err)
				rounds := 0
				o.Stop = func() bool { return rounds >= stopAt }
				o.World.Print = func(string) {
					if rounds++; rounds > 5*pollWork {
						t.Fatal("the evaluation goes on")
					}
				}
				o.World.ReadLog = func(string, bool) (*Document, error) { return &Document{Value: value.Tuple(log...)}, nil }

				if v, err := Validate(m, o, log); err == nil {
					require.NotEmpty(t, v.Unsure)
				}
				require.GreaterOrEqual(t, rounds, stopAt)

				rounds = 0
				if out, err := ModelCheck(m, o); err == nil {
					require.NotZero(t, out.ExitStatus())
				}
				require.GreaterOrEqual(t, rounds, stopAt)
			})
		}
	}
}
