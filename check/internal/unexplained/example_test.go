package unexplained_test

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/ingest"
)

// Lines that differ only in their numbers are one message. Those below the level of a warning are none.
func Example() {
	var tally unexplained.Tally
	for i, line := range []string{
		"2026-03-01T10:00:00.000Z [INFO]  core: unsealed",
		"2026-03-01T10:00:01.000Z [WARN]  core: cannot reach key service: attempt=1",
		"2026-03-01T10:00:06.000Z [WARN]  core: cannot reach key service: attempt=2",
	} {
		tally.See([]byte(line), ingest.MakeRef(0, uint64(i+1)))
	}
	for _, m := range unexplained.Rank([]unexplained.Log{{Tally: &tally}}, func(int64) bool { return false }) {
		fmt.Println(m.Count, m.Level, m.Text)
	}
	// Output: 2 warning core: cannot reach key service: attempt=1
}
