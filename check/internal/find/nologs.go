package find

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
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
	`\{"type":"[a-z-]+","trace":`,
	`<title>.*tracecheck`,
}, "|") + `)`)

// isReport reports whether the first lines of a file are those of a saved report. It quotes logs, which must not count
// again. A log with a report before or behind it is none: a report quotes a line only behind its number.
func isReport(head [][]byte) bool {
	const soon = 20 // notes and causes may come first
	return slices.ContainsFunc(head[:min(len(head), soon)], isOfReport) && !hasLog(head)
}

func isOfReport(line []byte) bool { return reportLine().Match(line[:min(len(line), 400)]) }

// hasLog reports whether many of some lines are those of a log.
func hasLog(lines [][]byte) bool {
	const many = 10
	n := 0
	for _, line := range lines {
		if ingest.BeginsLog(line) && !isOfReport(line) {
			n++
		}
	}
	return n >= many
}
