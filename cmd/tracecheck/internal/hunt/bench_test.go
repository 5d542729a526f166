package hunt

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/internal/dev/toyraft"
)

func buildToy(b *testing.B) (path string) {
	path = filepath.Join(b.TempDir(), "toyraft.exe")
	built, err := exec.Command("go", "build", "-o", path, "../../../../internal/dev/toyraft/cmd/toyraft").CombinedOutput()
	require.NoError(b, err, "%s", built)
	return path
}

// BenchmarkFinding reports how long a hunt with real processes takes to find each bug of toyraft, and how many runs. It does not shrink.
func BenchmarkFinding(b *testing.B) {
	raft := buildToy(b)
	needPower := []toyraft.Bug{toyraft.VoteNotSynced, toyraft.LogNotSynced, toyraft.RenameNotSynced}
	for seed := uint64(1); seed <= 4; seed++ {
		for _, bug := range slices.Concat(toyraft.Bugs, toyraft.FurtherBugs) {
			b.Run(fmt.Sprintf("%s/seed=%d", bug, seed), func(b *testing.B) {
				launch, err := child.Command([]string{raft, string(bug)})
				require.NoError(b, err)
				o := Options{Launch: launch, For: 5 * time.Minute, Durable: true, PowerLoss: slices.Contains(needPower, bug), Seed: seed, Faults: Steered}
				for b.Loop() {
					o.Folder = b.TempDir()
					h := &hunt{Options: o, scratch: b.TempDir(), began: time.Now()}
					found, total, _ := h.find(b.Context(), h.playFirst(b.Context()))
					require.True(b, found.proved, "not found in %d runs", total.runs)
					b.ReportMetric(float64(total.runs), "runs")
				}
			})
		}
	}
}

// BenchmarkClocks reports how many times as many election timeouts the virtual clock plays as the real one, with real processes.
func BenchmarkClocks(b *testing.B) {
	launch, err := child.Command([]string{buildToy(b)})
	require.NoError(b, err)
	perMinute := func(realClock bool) float64 {
		o, err := Run(b.Context(), Options{Launch: launch, Folder: b.TempDir(), For: 15 * time.Second, Durable: true, RealClock: realClock})
		require.NoError(b, err)
		return float64(o.played) / float64(o.timeout) / o.Elapsed.Minutes()
	}
	for b.Loop() {
		virtual := perMinute(false)
		b.ReportMetric(virtual, "timeouts/min")
		b.ReportMetric(virtual/perMinute(true), "virtual/real")
	}
}
