package rafttest

import (
	_ "embed"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/spec/formal"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

//go:embed testdata/Forbidden.tla
var forbiddenModule []byte

// LoadForbidden compiles Forbidden.tla with the constants of a variant. Each action of that model breaks one rule of Raft on purpose:
// V05_Timeout is a Timeout that breaks the rule V05. Tests plant such a step in a legal run, and expect the checker to report it.
func LoadForbidden(t *testing.T, v Variant) *explore.Model {
	m, err := syntax.Parse("Forbidden.tla", forbiddenModule, func(module string) (string, []byte) {
		text, _ := formal.Files.ReadFile("raft/" + module + ".tla") // nil for a standard module
		return module + ".tla", text
	})
	require.NoError(t, err)
	config, err := formal.Files.ReadFile("raft/long.cfg")
	require.NoError(t, err)
	return explore.Compile(t, m, strings.Replace(string(config), "SPECIFICATION Spec", "INIT Init NEXT Wrong", 1), v.Constants...)
}
