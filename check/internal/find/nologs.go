package find

import (
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// headLines is how many lines show whether a file is a log at all.
const headLines = 200

// reportLine matches a line that only our own reports have.
var reportLine = lazy.MustCompile(`^(?:` + strings.Join([]string{
	`(?:conforms|violation|inconclusive|alarm|damaged|flawed|loss): \S`, // a verdict
	`(?:violation|inconclusive|warning|alarm) [A-Z]\d\d [a-z-]+: `,      // a finding
	`## tracecheck$`,
	`::(?:error|warning|notice) .*title=[A-Z]\d\d `,
	`\s*<testsuite name="tracecheck"`,
	`(?:\{"schema":\d+,)?\s*"tool": ?"tracecheck"`,
	`\{"type":"(?:finding|end)","trace":`,
	`<title>.*tracecheck`,
}, "|") + `)`)

// isReport reports whether the first lines of a file are those of a saved report. It quotes logs, which must not count
// again. A long log with a report behind it is none.
func isReport(head [][]byte) bool {
	const soon = 20 // notes and causes may come first
	for _, line := range head[:min(len(head), soon)] {
		if reportLine().Match(line[:min(len(line), 400)]) {
			return true
		}
	}
	return false
}
