package core

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// three are the first voters of most recordings.
const three = "{1, 2, 3}"

// TestKRaftRecordingsRefine: the behaviour with which KRaft.tla explains a recording of real Kafka is one of Pull.tla.
func TestKRaftRecordingsRefine(t *testing.T) {
	if testing.Short() {
		t.Skip("naming the step between each two states is too slow for -short")
	}
	taken := map[string]bool{}
	for logs, founders := range map[string]string{
		"3.9-static/trace.log": three, "3.9-majority-lost/trace.log": three, "3.9-truncation/nodes": three,
		"3.9-to-4.4-upgrade/nodes":    three,
		"4.4-leader-killed/trace.log": three, "4.4-leader-killed-trace/nodes": three, "4.4-leader-paused/nodes": three,
		"4.4-membership/trace.log": three, "4.4-membership-nodes/nodes": three, "4.4-snapshots/trace.log": three,
		"4.4-truncation-trace/trace.log": three, "4.4-unclean-election/nodes": "{1}",
	} {
		t.Run(logs, func(t *testing.T) {
			r := checked(t, "../../../samples/kraft/"+logs)
			require.False(t, r.Summary.Module.Unchecked)
			require.Empty(t, r.Summary.Findings)
			m, steps := stepsOf(t, r.Path, founders)
			require.NoError(t, followAll(t, m, steps))
			for _, s := range steps {
				taken[s.Action] = true
			}
			t.Logf("%d steps", len(steps))
		})
	}
	for _, action := range []string{"GrantVote", "BecomeLeader", "CopyRecords", "AdvanceHighWatermark", "ChangeVoters", "Resign", "Restart"} {
		assert.True(t, taken[action], "no recording takes %s", action)
	}
}

// TestTwoLeadersLeaveTheProof: KRaft.tla explains how real Kafka 4.4.0 has elected two leaders, and Pull.tla refuses the restart.
func TestTwoLeadersLeaveTheProof(t *testing.T) {
	m, steps := stepsOf(t, checked(t, "testdata/candidate-again").Path, three)
	assert.EqualError(t, followAll(t, m, steps), "Restart(1, 4): Pull.tla refuses Starts")
}

// checked runs `check --spec kraft` on the files of a pattern, and keeps the states that explain them.
func checked(t *testing.T, pattern string) *report.Report {
	s, err := check.ReadSpecification("kraft", "", "")
	require.NoError(t, err)
	s.Keep = true
	files, err := filepath.Glob(pattern)
	require.NoError(t, err)
	reports, err := check.Files(files, check.Options{Spec: s})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	return reports[0]
}

// stepsOf finds the step of KRaft.tla that leads from each state of a path to the next.
func stepsOf(t *testing.T, path *report.Path, founders string) (m *explore.Model, steps []explore.Step) {
	servers := value.Domain(path.States[0][slices.Index(path.Names, "epoch")])
	m = explore.Compile(t, explore.Parse(t, "kraft", "KRaft", explore.Mistake{}), fmt.Sprintf(
		"INIT Init NEXT Next CONSTANTS Server = %s InitialVoters = %s Brokers = {} Versions = {3, 4} DynamicQuorum = TRUE", servers.Whole(), founders))
	states := make([]explore.State, len(path.States))
	for i, values := range path.States {
		states[i] = m.Initial()[0]
		for k, name := range path.Names {
			states[i] = states[i].With(name, values[k])
		}
	}
	for i, to := range states[1:] {
		if to.Hash() == states[i].Hash() {
			continue
		}
		possible := m.Steps(states[i])
		found := slices.IndexFunc(possible, func(s explore.Step) bool { return s.To.Hash() == to.Hash() })
		require.GreaterOrEqual(t, found, 0, "no step leads from\n%s\nto\n%s", states[i], to)
		steps = append(steps, possible[found])
	}
	return m, steps
}

func followAll(t *testing.T, m *explore.Model, steps []explore.Step) error {
	p := newPulled(t, m)
	for _, s := range steps {
		if err := p.follow(s); err != nil {
			return err
		}
	}
	return nil
}
