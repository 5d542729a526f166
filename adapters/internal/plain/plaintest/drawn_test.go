package plaintest

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/internal/dev/rafttest"
	"github.com/tracecheck/tracecheck/spec"
)

var behaviours = flag.Uint64("behaviours", 1, "how many behaviours TestDrawnBehaviours draws")

// figure2 is Raft.tla with the steps that every style can write.
var figure2 = rafttest.Variant{Constants: []string{
	"Server = {a, b, c}", "Voters = {a, b, c}", "PreVotes = FALSE", "Snapshots = FALSE", "Reads = FALSE", "Changes = FALSE", "Lenient = FALSE",
}}

// isRead reports whether a forbidden step is a read, which only the native format has.
func isRead(action string) bool { return strings.HasSuffix(action, "_Read") }

func stepsOf(lines []spec.Action) (steps []step) {
	for _, a := range lines {
		if a.Kind != spec.DropMessage && a.Kind != spec.DuplicateMessage {
			steps = append(steps, step{a, a.After})
		}
	}
	return steps
}

// TestDrawnBehaviours: a behaviour of Raft.tla conforms in each style, and the styles agree on each forbidden step after it.
func TestDrawnBehaviours(t *testing.T) {
	if testing.Short() {
		t.Skip("draws from the module")
	}
	raft, forbidden := figure2.Load(t), rafttest.LoadForbidden(t, figure2)
	cluster, planted := rafttest.NewCluster(raft), 0
	for seed := range *behaviours {
		behaviour := rafttest.Draw(t, raft, seed, 300)
		for _, style := range styles {
			got, detail := outcome(judge(t, write(stepsOf(cluster.Trace(behaviour)), style.line, seed%2 == 0), wholeRun))
			assert.Equal(t, "conforms", got, "seed %d, %s: %s", seed, style.name, detail)
		}
		r, left := rand.New(rand.NewPCG(seed, 3)), slices.DeleteFunc(slices.Clone(forbidden.Actions), isRead)
		for i := 40; i < len(behaviour); i += 1 + r.IntN(5) {
			left = slices.DeleteFunc(left, func(action string) bool {
				wrong := forbidden.Steps(behaviour[i].To, action)
				if len(wrong) > 0 {
					run := slices.Concat(behaviour[:i+1], []explore.Step{wrong[r.IntN(len(wrong))]})
					compareStyles(t, action, stepsOf(cluster.Trace(run)), seed%2 == 0)
					planted++
				}
				return len(wrong) > 0
			})
		}
	}
	require.Greater(t, planted, 20)
}

// compareStyles checks that each style with every message gets the verdict that --spec raft gives for the same values.
func compareStyles(t *testing.T, fault string, steps []step, firstLines bool) {
	withModule := wholeRun
	withModule.Module = true
	fullest, _ := outcome(judge(t, write(steps, ours, true), withModule))
	for _, pair := range [][2]int{{0, 2}, {1, 3}, {4, 5}} { // a native style, and the plain one with the same values
		want, why := outcome(judge(t, write(steps, styles[pair[0]].line, true), withModule))
		for _, i := range pair {
			got, detail := outcome(judge(t, write(steps, styles[i].line, firstLines), wholeRun))
			if got != want && got != fullest {
				t.Errorf("%s, %s: %s %s; want %s %s", fault, styles[i].name, got, detail, want, why)
			}
		}
	}
}
