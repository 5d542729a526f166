package check

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// BenchmarkEtcdraft holds real traces of etcd's raft against etcd's own specification, from their bytes
// to the verdict, without invariants and with four. LONG=FILE takes another trace, such as one with a
// million lines.
func BenchmarkEtcdraft(b *testing.B) {
	dir, err := exec.Command("go", "mod", "download", "-json", "go.etcd.io/raft/v3@v3.6.0").Output()
	if err != nil {
		b.Skip("the module of etcd's raft is not at hand")
	}
	_, path, _ := strings.Cut(string(dir), `"Dir": "`)
	path, _, _ = strings.Cut(path, `"`)
	trace := "../samples/etcd-raft/restarts/trace.ndjson"
	if long := os.Getenv("LONG"); long != "" {
		trace = long
	}
	log, err := os.ReadFile(trace)
	require.NoError(b, err)
	for _, invariants := range []string{"", "INVARIANTS LogInv MoreThanOneLeaderInv ElectionSafetyInv LogMatchingInv"} {
		b.Run(fmt.Sprint(len(strings.Fields(invariants))), func(b *testing.B) {
			config := filepath.Join(b.TempDir(), "etcdraft.cfg")
			require.NoError(b, os.WriteFile(config, []byte("INIT Init NEXT NextDynamic "+invariants), 0o600))
			s, err := ReadSpecification(filepath.Join(path, "tla", "etcdraft.tla"), "../samples/spec/etcd-raft/etcdraft.yaml", config)
			require.NoError(b, err)
			for b.Loop() {
				r, err := hold(s, log)
				require.NoError(b, err)
				require.NotEqual(b, replay.DamagedInput, r.Summary.Verdict)
			}
			b.ReportMetric(float64(bytes.Count(log, []byte("\n")))*float64(b.N)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
