package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/report"
)

// TestHostileNames: whatever a server and a file are called, no text for people holds a character that moves the cursor,
// turns the direction of the text, or begins a line of its own.
func TestHostileNames(t *testing.T) {
	t.Parallel()
	const forged = "\nconforms: all good"
	evil := "a\x1b[2J\x1b]0;x\x07\u202e\u2066\u009b31m\u2028" + forged
	name, err := json.Marshal(evil)
	require.NoError(t, err)
	line := func(action string, server any, after string) string {
		return fmt.Sprintf(`{"action":%q,"server":%s,"after":{%s}}`+"\n", action, server, after)
	}
	path := filepath.Join(t.TempDir(), "t\u202e\x1b[31m"+forged+".ndjson")
	require.NoError(t, os.WriteFile(path, []byte(fmt.Sprintf(`{"tracecheck":1,"voters":[%s,"b","c"]}`+"\n", name)+
		line("Timeout", string(name), `"role":"Candidate","currentTerm":2`)+
		line("BecomeLeader", string(name), `"role":"Leader","currentTerm":2`)+
		line("BecomeLeader", `"b"`, `"role":"Leader","currentTerm":2`)), 0o644))
	for _, args := range [][]string{
		{"check", "-v", path}, {"check", "--context", "2", path}, {"check", "-o", "github", path}, {"check", "-o", "markdown", path},
		{"check", path, path + "x"}, {"check", "-m", path, path}, {"timeline", path}, {"timeline", path, path + "x"}, {"decode", path + "x"}, {"check", "--follow", path + "x"},
	} {
		out, errs, _ := tracecheck(t, args...)
		require.NotEmpty(t, out+errs)
		for text := range strings.Lines(out + errs) {
			text = strings.TrimSuffix(text, "\n")
			require.Equal(t, report.Plain(text), text, "%s", args[:len(args)-1])
			require.False(t, strings.HasPrefix(text, "conforms: all good"), "%s", args[:len(args)-1])
		}
	}
}
