package find

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// This file recognises logs that were treated in such a way that reading them would give a wrong answer.

// inBatches reports whether each of some lines is JSON with a list of many objects.
func inBatches(lines [][]byte) bool {
	const many = 8
	single := func(line []byte) bool {
		objects := bytes.Count(line, []byte("},{")) + bytes.Count(line, []byte("}, {"))
		return len(line) > 0 && (line[0] != '{' || objects < many)
	}
	return len(lines) > 0 && len(lines[0]) > 0 && !slices.ContainsFunc(lines, single)
}

// crowdedLine returns the number of the first line that holds several lines of a log, if a quarter of the text is in such lines.
// That happens when line ends are lost or escaped, or when logs are pasted side by side. Otherwise it returns 0.
func crowdedLine(head [][]byte) (first int) {
	var crowded, all int
	for i, line := range head[:min(len(head), decode.SniffLines)] {
		if all += len(line); ingest.HoldsSeveral(line) {
			first, crowded = cmp.Or(first, i+1), crowded+len(line)
		}
	}
	if 4*crowded < all {
		return 0
	}
	return first
}

// count matches the column that uniq -c puts before a line: seven wide, or four on BSD.
var count = lazy.MustCompile(`^ +\d+ `)

// isCounted reports whether lines begin with how often each has occurred. Unlike the numbers of lines, counts repeat, and unlike
// the id of a process, they are mostly small.
//
//	2 ==> Starting Consul agent...
//	1 2026-03-01T10:00:09.000Z [INFO]  agent: Synced node info
func isCounted(head [][]byte) bool {
	const small = 99
	var last []byte
	repeats := false
	for _, line := range head {
		if len(line) == 0 || line[0] != ' ' {
			return false
		}
		column := count().Find(line)
		if len(column) != len("      1 ") && len(column) != len("   1 ") {
			return false
		}
		n, _ := strconv.Atoi(string(bytes.TrimSpace(column))) // it has only digits
		repeats, last = repeats || n <= small && bytes.Equal(column, last), column
	}
	return repeats
}
