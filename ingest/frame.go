package ingest

import (
	"bytes"
	"encoding/json"
	"regexp"
	"time"

	"github.com/tidwall/gjson"
)

// Container runtimes and journald wrap each line in a frame. This file removes it. A line without a time stamp gets
// the frame's.

// unwrapper extracts the log line from a wrapped line, or says why there is none.
type unwrapper interface {
	unwrap(line []byte) (inner []byte, aside string)
}

// wrapping is a way to wrap lines.
type wrapping struct {
	// cut returns the time, the line, and whether the line continues in the next frame.
	cut func(line []byte) (time, inner []byte, part, ok bool)
}

var wrappings = []*wrapping{{cutCRI}, {cutDocker}, {cutJournal}, {cutStamped}}

// frameOf returns how the first lines of a source are wrapped; nil if they are not.
func frameOf(lines [][]byte) unwrapper {
	for _, f := range wrappings {
		in, out := 0, 0
		for _, line := range lines {
			if _, _, _, ok := f.cut(line); ok {
				in++
			} else if len(bytes.TrimSpace(line)) > 0 {
				out++
			}
		}
		if in > 0 && in >= 9*out { // at least nine lines in ten
			return &framed{wrapping: f}
		}
	}
	return nil
}

// framed unwraps the lines of one source.
type framed struct {
	*wrapping
	begun []byte // a line that continues in the next frame
}

func (f *framed) unwrap(line []byte) ([]byte, string) {
	time, inner, part, ok := f.cut(line)
	if !ok {
		return line, ""
	}
	if len(f.begun) > 0 {
		inner = append(f.begun, inner...)
		f.begun = nil
	}
	if part && len(inner) < MaxLine {
		f.begun = bytes.Clone(inner)
		return nil, whyPart
	}
	inner = bytes.TrimRight(inner, "\r\n")
	if !continues(inner) && !hasClock(inner) {
		inner = append(append(bytes.Clone(time), ' '), inner...)
	}
	return inner, ""
}

// continues reports whether a line is empty or indented with a tab, as in Kafka's list of its settings. Such a line
// belongs to the one before it, and a time in front would hide that.
func continues(line []byte) bool { return len(line) == 0 || line[0] == '\t' }

var clockTime = regexp.MustCompile(`\d\d:\d\d:\d\d|"ts":|"time":|"@timestamp":`)

// hasClock reports whether a line begins with a time of its own.
func hasClock(line []byte) bool { return clockTime.Match(line[:min(len(line), searched)]) }

var cri = regexp.MustCompile(`^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) std(?:out|err) ([FP]) ?`)

// cutCRI reads what containerd and CRI-O write for Kubernetes:
//
//	2026-03-01T10:00:00.123456789Z stderr F line
func cutCRI(line []byte) (time, inner []byte, part, ok bool) {
	m := cri.FindSubmatchIndex(line)
	if m == nil {
		return nil, nil, false, false
	}
	return line[m[2]:m[3]], line[m[1]:], line[m[4]] == 'P', true
}

// cutDocker reads the files of Docker's driver json-file:
//
//	{"log":"line\n","stream":"stderr","time":"2026-03-01T10:00:00.123456789Z"}
func cutDocker(line []byte) (time, inner []byte, part, ok bool) {
	if !bytes.HasPrefix(line, []byte(`{"log":"`)) || !gjson.ValidBytes(line) {
		return nil, nil, false, false
	}
	v := gjson.GetManyBytes(line, "log", "stream", "time")
	text := []byte(v[0].String())
	return []byte(v[2].String()), text, !bytes.HasSuffix(text, []byte("\n")), v[1].Exists() && v[2].Exists()
}

// cutJournal reads `journalctl -o json`. A message that is not text is a list of bytes.
func cutJournal(line []byte) (stamp, inner []byte, part, ok bool) {
	if !bytes.HasPrefix(line, []byte("{")) || !bytes.Contains(line, []byte(`"MESSAGE"`)) || !gjson.ValidBytes(line) {
		return nil, nil, false, false
	}
	v := gjson.GetManyBytes(line, "MESSAGE", "__REALTIME_TIMESTAMP", "_HOSTNAME")
	if !v[1].Exists() && !v[2].Exists() {
		return nil, nil, false, false
	}
	text := []byte(v[0].String())
	if numbers := []uint16(nil); v[0].IsArray() && json.Unmarshal([]byte(v[0].Raw), &numbers) == nil {
		text = text[:0]
		for _, n := range numbers {
			text = append(text, byte(n))
		}
	}
	return time.UnixMicro(v[1].Int()).UTC().AppendFormat(nil, time.RFC3339Nano), text, false, true
}

var stamped = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{7,9}Z `)

// cutStamped reads `docker logs -t` and `kubectl logs --timestamps`, if the lines have another time.
func cutStamped(line []byte) (time, inner []byte, part, ok bool) {
	m := stamped.FindIndex(line)
	if m == nil || !hasClock(line[m[1]:]) {
		return nil, nil, false, false
	}
	return line[:m[1]-1], line[m[1]:], false, true
}
