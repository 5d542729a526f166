package ingest

import (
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
