package mutate

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/simulate"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

var (
	healthyRuns = flag.Uint64("healthy-runs", 8, "how many simulated runs are reduced to their calls")
	moreTraces  = flag.String("traces", "", "a pattern for more traces to reduce to their calls")
)

// violationIn checks calls as a user would, and returns the first violation, or "".
func violationIn(t *testing.T, header map[string]any, calls []*call) string {
	path := filepath.Join(t.TempDir(), "calls.ndjson")
	require.NoError(t, os.WriteFile(path, writeCalls(header, calls).Bytes(), 0o644))
	o, err := check.NewOptions("rpc", "", false)
	require.NoError(t, err)
	reports, err := check.Files([]string{path}, o)
	require.NoError(t, err)
	require.Zero(t, reports[0].Lines.Damaged+reports[0].Lines.Unrecognised)
	for _, f := range reports[0].Summary.Findings {
		if !f.Open && !f.Rule.Quality() {
			return fmt.Sprintf("%s: %s", f.Rule.ID, f.Message)
		}
	}
	return ""
}

// disturbed repeats some calls, and lets others return up to 200 lines later. If lose is set, some are not written.
func disturbed(calls []*call, draw *rand.Rand, lose bool) []*call {
	type placed struct {
		*call
		at int
	}
	var all []placed
	for i, c := range calls {
		late := placed{c, i + draw.IntN(200)}
		switch n := draw.IntN(10); {
		case n == 0:
			all = append(all, placed{c, i}, late)
		case n <= 2:
			all = append(all, late)
		case n > 5 || !lose:
			all = append(all, placed{c, i})
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int { return a.at - b.at })
	calls = nil
	for _, p := range all {
		calls = append(calls, p.call)
	}
	return calls
}

// requireHealthy checks the calls of a correct cluster in several orders, and returns their number. whole says that the
// actions have every message.
func requireHealthy(t *testing.T, g *spec.Group, actions []spec.Action, whole bool) int {
	calls := callsOf(g, actions)
	if len(calls) == 0 {
		return 0
	}
	header, partial := headerOf(g, actions, whole), headerOf(g, actions, false)
	draw := rand.New(rand.NewPCG(uint64(len(calls)), 0))
	require.Empty(t, violationIn(t, header, calls), "in order")
	require.Empty(t, violationIn(t, header, disturbed(calls, draw, false)), "repeated and late")
	require.Empty(t, violationIn(t, partial, disturbed(calls, draw, true)), "lost, repeated and late")
	return len(calls)
}

// TestHealthyCalls: the calls of a simulated cluster raise no violation.
func TestHealthyCalls(t *testing.T) {
	for seed := range *healthyRuns {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			o := simulate.Random(seed, 1500)
			o.Bootstrap = seed%4 == 1
			if seed%3 > 0 {
				o.Changes = 0
				o.Learners = true
			}
			run := Simulated(o)
			require.NotZero(t, requireHealthy(t, run.Group, run.Actions, true))
		})
	}
}

// TestRecordedCalls: nor do the calls of any recording without a finding.
func TestRecordedCalls(t *testing.T) {
	traces, calls := 0, 0
	for _, pattern := range []string{"../../samples/*/*/trace*", "../../check/testdata/legal/*", *moreTraces} {
		paths, err := filepath.Glob(pattern)
		require.NoError(t, err)
		for _, path := range paths {
			t.Run(strings.TrimLeft(path, "./"), func(t *testing.T) {
				groups, actions := healthyActions(path)
				before := calls
				for _, g := range groups {
					calls += requireHealthy(t, g, actions, hasEveryMessage(g, actions))
				}
				traces += min(calls-before, 1)
			})
		}
	}
	t.Logf("%d traces have %d calls", traces, calls)
	require.GreaterOrEqual(t, traces, 50)
}

// healthyActions decodes a trace of Raft. It returns nothing for any other input, or if the trace has a finding.
func healthyActions(path string) (groups []*spec.Group, actions []spec.Action) {
	trace, err := check.Open(path, nil, nil)
	if err != nil {
		return nil, nil
	}
	defer trace.Close()
	c := replay.New(trace.Groups, replay.Options{Once: true})
	for {
		var a spec.Action
		var rec ingest.Record
		out, more := trace.Next(&rec, &a)
		if !more {
			break
		}
		trace.Groups.Follow(&a)
		if out.Verdict != adapters.Checked {
			continue
		}
		if a.Own != nil {
			return nil, nil
		}
		a.Ref = rec.Ref
		c.Step(&a)
		actions = append(actions, a)
	}
	if c.Undecided() || c.Finish().Mixed {
		return nil, nil
	}
	return trace.Groups.List, actions
}

// hasEveryMessage reports whether a trace promises both ends of each message, and each of its servers has lines.
func hasEveryMessage(g *spec.Group, actions []spec.Action) bool {
	const both = spec.ShowsSends | spec.ShowsReceives
	var acting spec.Set
	for i := range actions {
		if a := &actions[i]; a.Group == g.Index && a.Kind == spec.Restart {
			acting.Add(a.Server)
		}
	}
	return g.Shows&both == both && acting.Len() == g.Servers()
}

// bugRuns is how many runs with each bug are scored. In each of them, the whole trace has a violation.
const bugRuns = 10

// withBug returns a turbulent run. It is the same for every bug, except that only bugs of membership get changes of it.
func withBug(f *Fault, seed uint64) *Trace {
	o := simulate.Options{
		Seed: seed, Bug: simulate.Bug(f.ID), Servers: 3 + int(seed%3), Spare: 1, Learners: true, Steps: 2500, Batch: 1 + int(seed%4),
		Loss: 0.1, Duplicate: 0.1, Restarts: 0.01, Partitions: 0.01, Snapshots: 0.003, Transfers: 0.002, PreVote: seed%2 == 1,
	}
	if strings.HasPrefix(f.ID, "F8") {
		o.Learners = false
		o.Changes = 0.02
		o.Joint = seed%4 < 2
	}
	return Simulated(o)
}

// fromCalls returns in how many runs with a bug the calls alone prove a violation.
func fromCalls(t *testing.T, f *Fault) (found int) {
	shown := 0
	for seed := uint64(0); shown < bugRuns; seed++ {
		require.Less(t, seed, uint64(tries), "%s takes effect in too few runs", f.ID)
		run := withBug(f, seed)
		if firstViolation(run) == nil {
			continue
		}
		shown++
		if violationIn(t, headerOf(run.Group, run.Actions, true), callsOf(run.Group, run.Actions)) != "" {
			found++
		}
	}
	return found
}

// firstViolation returns the first rule that a whole trace breaks if it is declared complete, or nil.
func firstViolation(run *Trace) *spec.Rule {
	c := replay.New(run.Groups, replay.Options{Once: true})
	for _, a := range run.Actions {
		if c.Step(&a); c.Undecided() {
			return c.Finish().Findings[0].Rule
		}
	}
	return nil
}
