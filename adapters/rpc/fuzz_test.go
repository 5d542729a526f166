package rpc

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// FuzzCalls: any lines can be decoded and judged, and a line that is checked has both its ends.
func FuzzCalls(f *testing.F) {
	paths, err := filepath.Glob("testdata/*.txt")
	require.NoError(f, err)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(f, err)
		for _, block := range strings.Split(string(text), "decode\n")[1:] {
			lines, _, _ := strings.Cut(block, "----")
			f.Add(`{"tracecheck":1,"voters":[0,1,2],"complete":true}` + "\n" + lines)
		}
	}
	f.Fuzz(func(t *testing.T, trace string) {
		groups := &spec.Groups{}
		d, c := Adapter.New(groups), replay.New(groups, replay.Options{})
		for i, line := range strings.Split(trace, "\n") {
			var a spec.Action
			if d.Decode(&ingest.Record{Data: []byte(line)}, &a).Verdict != adapters.Checked {
				continue
			}
			if call := a.Own.(*spec.Call); call.Unfinished+call.TestResult == "" {
				require.NotEqual(t, spec.Nil, a.Server)
				require.True(t, call.Restart || call.Applies || call.Configures || call.Unblocked || call.Stuck+call.LockedAt != "" || call.Crash != "" || a.Message.To != spec.Nil)
			}
			a.Ref = spec.Ref(i + 1)
			c.Step(&a)
		}
		c.AtEnd()
		c.Finish()
	})
}
