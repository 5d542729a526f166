package main

import (
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBuild(t *testing.T) {
	commit := debug.BuildSetting{Key: "vcs.revision", Value: "3bf1d20aa7c14c9cb7c2a4f1b2d3e4f5a6b7c8d9"}
	changed := debug.BuildSetting{Key: "vcs.modified", Value: "true"}
	for want, settings := range map[string][]debug.BuildSetting{
		"(commit 3bf1d20aa7c1, go1.26.0)":              {commit},
		"(commit 3bf1d20aa7c1 with changes, go1.26.0)": {commit, changed},
		"(go1.26.0)": nil,
	} {
		require.Equal(t, want, buildDetails(&debug.BuildInfo{GoVersion: "go1.26.0", Settings: settings}))
	}
	out, _, code := tracecheck(t, "version")
	require.Zero(t, code)
	require.Contains(t, out, runtime.Version()+")\n")
}
