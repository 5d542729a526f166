package find

import (
	"bytes"
	"slices"
	"strconv"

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
