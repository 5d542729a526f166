package ingest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMarksGap(t *testing.T) {
	for _, line := range []string{
		"...", "[...]", "  (…)", ". . .", "<snip>", "--- snip ---", "... [1,204 lines truncated] ...", "Skipping 1,234 KB.. Full Log",
		"[output cut]", "... 300 more lines",
	} {
		assert.True(t, MarksGap([]byte(line)), line)
	}
	for _, line := range []string{
		"", "-----", "................", "\t... 12 more", "    ... 23 common frames omitted", "...additional frames elided...",
		"Starting broker... completed", "truncated the log to entry 5", "[INFO] dropped 3 messages", "2026-03-01 10:00:00 ... 5 lines cut",
		"-- Logs begin at Sun 2026-03-01 --",
	} {
		assert.False(t, MarksGap([]byte(line)), line)
	}
}

func TestGlued(t *testing.T) {
	const line = "2026-03-01T10:00:00.000Z [INFO]  raft: entering follower state"
	for _, between := range []string{"\t", "   │ ", `\r\n`} {
		assert.True(t, Glued([]byte(line+between+line)), between)
	}
	datedKeys := "I260301 10:00:00.000001 7 kv/split.go:9 splitting at " + strings.Repeat(`/Table/5/"2026-02-01T10:00:00Z"/info `, 30)
	assert.False(t, Glued([]byte(datedKeys)))
	for _, text := range []string{line, "| 2026-03-01T10:00:00Z | a host with a very long name | " + line, line + " since 2026-03-01T09:00:00Z"} {
		assert.False(t, Glued([]byte(text)), text)
	}
}
