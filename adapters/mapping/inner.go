package mapping

import (
	"bytes"
	"regexp"
	"strconv"
)

// Programs that embed an implementation write its lines with a logger of their own: logrus puts
// them into msg="…", and klog puts its header before them.

var (
	logrusText = regexp.MustCompile(`\blevel=\w+ .*?\bmsg=("(?:[^"\\]|\\.)*")`)
	klogHeader = regexp.MustCompile(`^[IWEF]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ [\w./-]+:\d+\] `)
)

// inner returns the line that another logger has wrapped; nil if none has.
func inner(line []byte) []byte {
	if bytes.Contains(line, []byte("level=")) {
		if m := logrusText.FindSubmatch(line); m != nil {
			if text, err := strconv.Unquote(string(m[1])); err == nil {
				return []byte(text)
			}
		}
	}
	if m := klogHeader.FindIndex(line); m != nil {
		return line[m[1]:]
	}
	if text := bytes.TrimLeft(line, " \t"); len(text) < len(line) { // pasted with an indent
		return text
	}
	return nil
}

// link matches an address that a web page turned into a Markdown link: [10.0.0.1:7848](http://10.0.0.1:7848/).
var link = regexp.MustCompile(`\[([^\[\]\s]+)\]\(https?://[^)\s]*\)`)

// unlinked takes the links out of a line that was copied from a page.
func unlinked(line []byte) []byte {
	if !bytes.Contains(line, []byte("](http")) {
		return line
	}
	return link.ReplaceAll(line, []byte("$1"))
}
