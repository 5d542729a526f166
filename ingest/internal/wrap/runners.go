package wrap

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
)

// A test may print a recording in our own format through its runner. The text before each line then names a place in the source, a
// logger or a thread. That is no origin, and dividing the lines by it would part them from their header.
//
//	raft_test.go:20: {"tracecheck":1,"voters":["a","b","c"]}
//	net.go:131: {"from":"c","to":"a",…}
var (
	// loneHeader comes before the prefixes that name origins. A server's log would have further lines under its header's label.
	loneHeader = kind{"the output of a test", false, func(head [][]byte, f export.Fields) func(*Stack) layer {
		at := slices.IndexFunc(head, hasHeader)
		if at < 0 {
			return nil
		}
		label := labelBeforeObject(head[at])
		sharesLabel := func(line []byte) bool { return !hasHeader(line) && labelBeforeObject(line) == label }
		if label == "" || slices.ContainsFunc(head, sharesLabel) {
			return nil
		}
		return detectRunner(head, f)
	}}

	// testRunner comes after them.
	testRunner = kind{"the output of a test", false, detectRunner}
)

func hasHeader(line []byte) bool { return bytes.Contains(line, []byte(`"tracecheck":`)) }

func labelBeforeObject(line []byte) string { return string(labelBehind(line[:objectStart(line)])) }

// detectRunner needs a header, and text before most of the objects that name their server.
func detectRunner(head [][]byte, _ export.Fields) func(*Stack) layer {
	if !slices.ContainsFunc(head, hasHeader) {
		return nil
	}
	ours := slices.DeleteFunc(slices.Clone(head), func(line []byte) bool {
		return !bytes.Contains(line, []byte(`"server":`)) && !bytes.Contains(line, []byte(`"from":`))
	})
	return most(2, cutBeforeObject)(ours, export.Fields{})
}

func cutBeforeObject(l *Line) bool {
	n := objectStart(l.Text)
	l.Text = l.Text[n:]
	return n > 0
}

// objectStart returns where the first JSON object of a line begins, or 0 if no words stand before it.
func objectStart(line []byte) int {
	if bytes.HasPrefix(bytes.TrimLeft(line, " \t[,"), []byte("{")) {
		return 0
	}
	return max(0, bytes.Index(line, []byte(`{"`)))
}
