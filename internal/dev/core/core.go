// Package core loads the modules of spec/formal/core for tests, and checks that behaviours of Raft.tla refine Core.tla.
package core

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/formal"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// Parse reads a module of spec/formal/core.
func Parse(t testing.TB, module string) *syntax.Module {
	_, text := open(module)
	return ParseText(t, module, string(text))
}

// ParseText reads a module that may extend those of spec/formal/core.
func ParseText(t testing.TB, module, text string) *syntax.Module {
	m, err := syntax.Parse(module+".tla", []byte(text), open)
	require.NoError(t, err)
	require.Empty(t, m.Unread)
	return m
}

// Guards returns the names of the guards of Core.tla.
func Guards() (names []string) {
	_, text := open("Core")
	for _, match := range regexp.MustCompile(`Guard\("([^"]+)"`).FindAllSubmatch(text, -1) {
		names = append(names, string(match[1]))
	}
	return names
}

func open(module string) (file string, text []byte) {
	file = module + ".tla"
	text, _ = formal.Files.ReadFile("core/" + file) // nil for a standard module
	return file, text
}
