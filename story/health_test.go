package story_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
)

type outcome struct {
	word  health.Word
	spare int // -1 if the cluster is down, or if no number is given
}

// lateLogs are recordings of the lab that begin just before their fault, with what its writes have shown.
var lateLogs = map[string]outcome{
	"consul-1.7.3-3-follower-cut-off":   {health.Degraded, 0},
	"consul-1.7.3-3-follower-killed":    {health.Degraded, 0},
	"consul-1.7.3-3-survivor-restarted": {health.Down, -1},
	"consul-1.7.3-5-one-way":            {health.Degraded, 1},
	"etcd-3.4.23-3-follower-cut-off":    {health.Degraded, 0},
	"etcd-3.4.23-3-follower-returns":    {health.Works, 1},
	"etcd-3.4.23-3-follower-stopped":    {health.Degraded, 0},
	"etcd-3.4.23-3-quota":               {health.Down, -1},
	"etcd-3.4.23-3-survivor-restarted":  {health.Down, -1},
	"etcd-3.4.23-5-one-way":             {health.Degraded, 1},
	"etcd-3.6.18-3-follower-killed":     {health.Degraded, 0},
	"etcd-3.6.18-3-followers-apart":     {health.Degraded, 0},
	"etcd-3.6.18-3-quota":               {health.Down, -1},
	"nats-2.15.3-3-follower-killed":     {health.Degraded, 0},
	"nats-2.15.3-3-leader-paused":       {health.Degraded, 0},
	"nats-2.15.3-3-majority-killed":     {health.Down, -1},
	"nats-2.15.3-3-survivor-no-routes":  {health.Down, -1},
	"nats-2.15.3-3-survivor-restarted":  {health.Down, -1},
	"nomad-1.11.3-3-disk-full":          {health.Degraded, 0},
	"nomad-1.11.3-3-follower-cut-off":   {health.Degraded, 0},
	"nomad-1.11.3-3-leader-paused":      {health.Degraded, 0},
	"nomad-1.11.3-3-majority-killed":    {health.Down, -1},
	"nomad-1.11.3-5-survivor-restarted": {health.Down, -1},
	"vault-2.0.1-3-follower-killed":     {health.Degraded, 0},
	"vault-2.0.1-3-leader-killed":       {health.Degraded, 0},
	"vault-2.0.1-5-follower-cut-off":    {health.Degraded, 1},
	"vault-2.0.1-5-sealed":              {health.Degraded, 1},
}

func outcomesOf(t *testing.T, logs []string) []outcome {
	reports, err := check.Files(logs, check.Options{})
	require.NoError(t, err)
	return outcomesIn(reports)
}

// outcomesIn returns those of the reports that know the health.
func outcomesIn(reports []*report.Report) (all []outcome) {
	for _, r := range reports {
		o := outcome{r.Health.Word(), -1}
		if o.word == health.Unknown {
			continue
		}
		if a := r.Health.Weakest(); a.Counted > 0 && o.word != health.Down {
			o.spare = a.Spare
		}
		all = append(all, o)
	}
	return all
}

// TestALeaderWhoseLogEndsIsNotBelieved: the leader and a follower were killed, and only n2 has written on.
func TestALeaderWhoseLogEndsIsNotBelieved(t *testing.T) {
	const folder = "testdata/states/etcd-majority-killed/"
	for _, other := range []string{"n1.log.gz", "n3.log.gz"} {
		for _, o := range outcomesOf(t, []string{folder + other, folder + "n2.log.gz"}) {
			require.Equal(t, health.Down, o.word, other)
		}
	}
}

// TestHealthOfLateLogs: all logs give the truth, and without one of them the answer may only be less exact.
func TestHealthOfLateLogs(t *testing.T) {
	for name, truth := range lateLogs {
		t.Run(name, func(t *testing.T) {
			logs, err := filepath.Glob(filepath.Join("testdata/late", name, "*"))
			require.NoError(t, err)
			if all := outcomesOf(t, logs); name == "nats-2.15.3-3-leader-paused" { // no server logs a peer that is paused
				require.Empty(t, all)
			} else {
				require.Equal(t, []outcome{truth}, slices.Compact(all))
			}
			for k := range logs {
				for _, o := range outcomesOf(t, slices.Delete(slices.Clone(logs), k, k+1)) {
					require.Equal(t, truth.word, o.word, "without %s", logs[k])
					require.LessOrEqual(t, o.spare, truth.spare, "without %s", logs[k])
				}
			}
		})
	}
}
