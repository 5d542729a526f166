package wrap

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/tidwall/gjson"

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
		sharesLabel := func(line []byte) bool { return hasRecord(line) && labelBeforeObject(line) == label }
		mayBeOrigin := slices.ContainsFunc(head, sharesLabel) && !namesThreads(head, label)
		if mayBeOrigin || hasUnknownOrder(head[at+1:], f) {
			return nil
		}
		return detectRunner(head, f)
	}}

	// testRunner comes after them.
	testRunner = kind{"the output of a test", false, detectRunner}
)

// hasHeader looks for the end of the key first. A search that begins with a quotation mark is slow in JSON.
func hasHeader(line []byte) bool {
	return bytes.Contains(line, []byte(`k":`)) && bytes.Contains(line, []byte(`"tracecheck":`))
}

func hasRecord(line []byte) bool { return bytes.Contains(line, []byte(`{"`)) && !hasHeader(line) }

// namesThreads reports whether one server writes behind several labels. Tests that run in parallel may share the names of their
// servers too, but each has a header behind its own label.
func namesThreads(head [][]byte, labelOfHeader string) (hasSeveral bool) {
	labels := map[string]string{} // by server
	for _, line := range head {
		label, object := labelBeforeObject(line), gjson.ParseBytes(line[objectStart(line):])
		if hasHeader(line) && label != labelOfHeader {
			return false
		}
		if server := cmp.Or(object.Get("server").Raw, object.Get("restart").Raw, object.Get("from").Raw); server != "" {
			earlier, isKnown := labels[server]
			labels[server], hasSeveral = label, hasSeveral || isKnown && earlier != label
		}
	}
	return hasSeveral
}

// hasUnknownOrder reports whether a tool has joined the lines of several processes, and they have no times. It may print one process
// after the other, so that a win would seem to come before its votes.
func hasUnknownOrder(head [][]byte, f export.Fields) bool {
	hasTime := func(line []byte) bool { return bytes.Contains(line, []byte(`"time":`)) }
	hasJoined := func(tool *kind) bool { return tool.detect(head, f) != nil }
	tools := []*kind{&compose, &kubectl, &grep, &syslog, &syslog5424}
	return !slices.ContainsFunc(head, hasTime) && (slices.ContainsFunc(tools, hasJoined) || standsInBlocks(head))
}

// standsInBlocks reports whether the states of each server stand together, behind different labels.
func standsInBlocks(head [][]byte) bool {
	var servers, labels []string
	for _, line := range head {
		if server := gjson.GetBytes(line[objectStart(line):], "server"); server.Exists() {
			servers, labels = append(servers, server.Raw), append(labels, labelBeforeObject(line))
		}
	}
	blocks := slices.Compact(servers)
	distinct := len(slices.Compact(slices.Sorted(slices.Values(blocks))))
	return distinct > 1 && len(blocks) == distinct && len(slices.Compact(labels)) == distinct
}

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
	inner, hasBrace := bytes.CutPrefix(bytes.TrimLeft(line, " \t[,"), []byte("{"))
	if hasBrace && bytes.HasPrefix(bytes.TrimSpace(inner), []byte(`"`)) { // a logger's context, such as {test=x}, is no object
		return 0
	}
	return max(0, bytes.Index(line, []byte(`{"`)))
}
