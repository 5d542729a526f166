//go:build !short

package adapters_test

import (
	"context"
	"flag"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

var recordings = flag.String("recordings", "testdata/faults", "TestUnknownTroubles: a folder with a folder for each system, and in those one for each fault")

// deciding has, for the name of a fault, the words of the line that names it.
var deciding = map[string]string{
	"all-certs": "certificate", "cert": "certificate",
	"bad-wal": "crc mismatch", "badwal": "crc mismatch",
	"diskfull":   "no space left|disk is full",
	"diverged":   "corrupt cluster|hashes must match|CORRUPT|expected hash",
	"eio":        "input/output error",
	"gossip-key": "could decrypt",
	"nospace":    "no space",
	"slowdisk":   "sync duration|slow fdatasync",
	"starved":    "heartbeat on time|sync duration|took too long",
}

// TestUnknownTroubles is a trial of what happens with a system or a version whose messages nobody has listed. The summary
// must still quote the line that names the fault, in four of five recordings.
func TestUnknownTroubles(t *testing.T) {
	adapters.SwitchOffTroubles(t)
	folders, err := filepath.Glob(filepath.Join(*recordings, "*", "*"))
	require.NoError(t, err)
	tried, quoted := 0, 0
	for _, folder := range folders {
		words := deciding[filepath.Base(folder)]
		if words == "" {
			continue
		}
		logs, err := filepath.Glob(filepath.Join(folder, "*.log*"))
		require.NoError(t, err)
		var sources []check.Source
		for _, log := range logs {
			sources = append(sources, check.Source{Path: log})
		}
		reports, err := check.All(context.Background(), sources, check.Options{})
		require.NoError(t, err)
		require.Len(t, reports, 1)
		r := reports[0]
		var summary strings.Builder
		require.Zero(t, r.Summary.Alarms, "the troubles are not switched off")
		require.NoError(t, report.Summary(&summary, r, report.TextOptions{}))
		tried++
		if regexp.MustCompile(words).MatchString(strings.Join(strings.Fields(summary.String()), " ")) {
			quoted++
		} else {
			t.Logf("%s lacks /%s/:\n%s", folder, words, &summary)
		}
	}
	t.Logf("%d of %d summaries quote the deciding line", quoted, tried)
	require.GreaterOrEqual(t, tried, 5)
	require.GreaterOrEqual(t, 5*quoted, 4*tried)
}
