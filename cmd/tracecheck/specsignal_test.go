//go:build unix

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// gated has one long evaluation, which first reads the named pipe gate.json.
const gated = `---- MODULE Gated ----
EXTENDS Naturals, Sequences, FiniteSets, Json
VARIABLE at
Log == ndJsonDeserialize("log.ndjson")
Long == (CHOOSE s \in SUBSET (1..40) : Cardinality(s) > JsonDeserialize(IF at > 0 THEN "gate.json" ELSE "")) = {}
Init == at = 1
Step == %s /\ at' = at + 1
Next == Step
Invariant == %s
====`

// TestSignalDuringEvaluation: Ctrl-C in the middle of one long evaluation is reported as that, and the log neither
// conforms nor is refused.
func TestSignalDuringEvaluation(t *testing.T) {
	const reads = `at <= Len(Log) /\ Log[at].event = "Step"`
	check := []string{"check", "--spec", "Gated.tla", "log.ndjson"}
	for name, c := range map[string]struct {
		step, invariant string
		args            []string
	}{
		"step":                               {"Long", "TRUE", check},
		"invariant":                          {"TRUE", `at = 1 \/ Long`, check},
		"step of a trace specification":      {reads + ` /\ Long`, "TRUE", check},
		"invariant of a trace specification": {reads, `at = 1 \/ Long`, check},
		"tlc":                                {reads + ` /\ Long`, "TRUE", []string{"tlc", "Gated.tla"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Chdir(dir)
			for file, text := range map[string]string{
				"Gated.tla":  fmt.Sprintf(gated, c.step, c.invariant),
				"Gated.cfg":  "INIT Init NEXT Next INVARIANT Invariant CHECK_DEADLOCK FALSE",
				"log.ndjson": `{"event":"Step"}` + "\n",
			} {
				require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
			}
			gate, in := filepath.Join(dir, "gate.json"), newInterrupt()
			require.NoError(t, syscall.Mkfifo(gate, 0o600))
			go func() {
				pipe, err := os.OpenFile(gate, os.O_WRONLY, 0) // returns when the evaluation has begun
				if err != nil {
					return
				}
				defer pipe.Close()
				in.signal(os.Interrupt)
				_ = os.Remove(gate) // whoever reads it again must not wait
				_ = os.WriteFile(gate, []byte("40"), 0o644)
				_, _ = pipe.WriteString("40")
			}()
			var out, errs bytes.Buffer
			code := run(in, c.args, nil, &out, &errs)
			text := out.String() + errs.String()
			require.Equal(t, 130, code, text)
			require.Contains(t, text, "interrupted")
			require.NotRegexp(t, "conforms|violation|No error|too long", text)
		})
	}
}
