package plaintest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/dev/simulate"
)

// TestOneFileOrSeveral: the same lines get the same verdict as one file, and as one for each server.
func TestOneFileOrSeveral(t *testing.T) {
	faulty := 0
	for seed, bug := range []simulate.Bug{"", "", simulate.VotesTwice, simulate.AnyLogWins, simulate.AppliesOtherCommand, simulate.StoresNoTerm} {
		steps := draw(uint64(seed), 400, bug)
		for _, style := range styles {
			if !slices.Contains([]string{"nested", "flat, least", "effects", "states"}, style.name) {
				continue
			}
			joined, apart := writeBothWays(t, steps, style.line)
			want, why := outcomeOf(t, joined)
			got, detail := outcomeOf(t, apart)
			assert.Equal(t, want, got, "seed %d, %s: as one file %s; as several %s", seed, style.name, why, detail)
			if want == "violation" {
				faulty++
			}
		}
	}
	require.NotZero(t, faulty)
}

func outcomeOf(t *testing.T, directory string) (verdict, detail string) {
	r := checkRun(t, directory, check.Options{})
	_, detail = outcome(r)
	return string(r.Summary.Verdict), detail
}

// writeBothWays returns a directory with one file of dated lines, and another with a file for each server.
func writeBothWays(t *testing.T, steps []step, line func(*step) object) (joined, apart string) {
	joined, apart = t.TempDir(), t.TempDir()
	files := map[string][]byte{}
	began := time.Date(2027, 1, 5, 10, 0, 0, 0, time.UTC)
	for i := range steps {
		o := line(&steps[i])
		if o == nil {
			continue
		}
		o["time"] = began.Add(time.Duration(i) * time.Millisecond).Format("2006-01-02T15:04:05.000Z")
		text, err := json.Marshal(o)
		require.NoError(t, err)
		for _, path := range []string{filepath.Join(joined, "all.log"), filepath.Join(apart, name(steps[i].Server).(string)+".log")} {
			files[path] = append(append(files[path], text...), '\n')
		}
	}
	for path, text := range files {
		require.NoError(t, os.WriteFile(path, text, 0o600))
	}
	return joined, apart
}
