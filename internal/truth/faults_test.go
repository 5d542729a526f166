package truth

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJudgeIncidents(t *testing.T) {
	path := filepath.Join(t.TempDir(), Name)
	require.NoError(t, os.WriteFile(path, []byte(`23:59:30.000    status API: n1 leads term 2
23:59:40.000  kill -9 n1
23:59:42.000    status API: n2 leads term 3
23:59:50.000  start n1 (127.0.0.11)
00:00:10.000  SIGSTOP n2
00:00:20.000  SIGCONT n2
00:00:30.000  partition: n3 is cut off from the others
00:00:40.000  partition healed
00:01:00.000  end of the run
`), 0o644))
	run, err := Read(path)
	require.NoError(t, err)
	leaders, followers, wrong := run.JudgeIncidents([]byte(`{"traces": [{"story": {"incidents": [
		{"server": "n1", "kind": "down", "from": "2026-01-01T23:59:41Z", "to": "2026-01-01T23:59:50Z"},
		{"server": "127.0.0.12:8300", "kind": "unreachable", "from": "2026-01-02T00:00:11Z"},
		{"server": "n3", "kind": "slow-disk", "from": "2026-01-02T00:00:11Z"},
		{"server": "n3", "kind": "paused", "from": "2026-01-02T00:00:31Z"},
		{"server": "n1", "kind": "cut-off", "from": "2026-01-02T00:00:31Z"},
		{"server": "n3", "kind": "cut-off", "from": "2026-01-02T00:00:50Z"}]}}]}`))
	require.Equal(t, Share{Done: 2, Told: 1, Vague: 1}, leaders)
	require.Equal(t, Share{Done: 1}, followers)
	require.Equal(t, []string{"n3 was not paused at 00:00:31", "n1 was not cut-off at 00:00:31", "n3 was not cut-off at 00:00:50"}, wrong)
}
