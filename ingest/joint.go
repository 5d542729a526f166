package ingest

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// Joint is the way in which a tool, such as `docker compose logs`, prints the logs of several servers as one.
type Joint struct {
	prefix   *regexp.Regexp // captures the server's name, and anything else that distinguishes two logs
	timed    bool           // the prefix begins with a time, which stays on lines that have no other
	heading  bool           // the prefix is a line of its own, above the log
	files    bool           // the prefix names a file, not a server
	numbered bool           // the prefix has a line number, so it never repeats
}

const (
	colour     = `(?:\x1b\[[\d;]*m)*` // ANSI colour codes
	logFile    = `([\w./-]+\.(?:log|out|txt|ndjson|jsonl?)(?:\.[\d-]*?\d)?(?:\.gz)?)`
	syslogTime = `(?:[A-Z][a-z]{2} [ \d]\d [\d:]{8}(?:\.\d+)?|\d{4}-\d\d-\d\dT[\d:.]+[+-][\d:]+)`
)

// joints are tried in this order.
var joints = []*Joint{
	// tail and head: "==> n1.log <=="
	{prefix: regexp.MustCompile(`^==> (.+) <==`), heading: true, files: true},
	// ansible: "n1 | CHANGED | rc=0 >>"
	{prefix: regexp.MustCompile(`^([\w.-]+) \| [A-Z]+ \| rc=\d+ >>`), heading: true},
	// docker compose and docker service: "n1-1  | "
	{prefix: regexp.MustCompile(`^` + colour + `([A-Za-z][\w.@-]+)` + colour + ` +` + colour + `\|` + colour + ` ?` + colour)},
	// kubectl: "[pod/db-0/db] "
	{prefix: regexp.MustCompile(`^\[pod/([^/\]\s]+)/([^\]\s]+)\] `)},
	// grep -n: "n1.log:12:", or "n1.log-13-" for context
	{prefix: regexp.MustCompile(`^` + logFile + `(?::\d+:|-\d+-)`), numbered: true, files: true},
	// grep: "n1.log:"
	{prefix: regexp.MustCompile(`^` + logFile + `[:-]`), files: true},
	// stern: "db-0 db "
	{prefix: regexp.MustCompile(`^` + colour + `([a-z][a-z0-9.]*-[a-z0-9.-]*[a-z0-9])` + colour + ` ` + colour + `([a-z][a-z0-9-]*)` + colour + ` `)},
	// journalctl: "Mar 01 10:00:01 n1 db[7]: "
	{prefix: regexp.MustCompile(`^` + syslogTime + ` ([\w.-]+) ([\w.@-]+)(?:\[\d+\])?: `), timed: true},
}

// levels are log levels. "INFO | " must not be mistaken for a container's name.
var levels = []string{"trace", "debug", "info", "warn", "warning", "error", "fatal", "panic", "critical"}

// JointOf returns how the first lines of a source are joined; nil if they are the log of one server.
func JointOf(lines [][]byte) *Joint {
	for _, j := range joints {
		if j.fits(lines) {
			return j
		}
	}
	return nil
}

// fits reports whether the lines begin with the heading, or whether at least nine in ten have the prefix.
func (j *Joint) fits(lines [][]byte) bool {
	with, without := 0, 0
	var last []byte
	for _, line := range lines {
		// journalctl and grep begin their own remarks with two dashes.
		if len(bytes.TrimSpace(line)) == 0 || bytes.HasPrefix(line, []byte("--")) {
			continue
		}
		switch _, _, ok := j.cut(line); {
		case j.heading:
			return ok
		case ok && j.numbered && bytes.Equal(j.prefix.Find(line), last):
			return false // the number belongs to the line: an hour, or a process id
		case ok:
			with, last = with+1, j.prefix.Find(line)
		default:
			without++
		}
	}
	return with >= 2 && with >= 9*without
}

// Prefixed reports whether a line may be one of joined logs.
func Prefixed(line []byte) bool { return JointOf([][]byte{line, line}) != nil }

// whose identifies one of the joined logs: a pod and its container, or a host and its program. beside may be empty.
type whose struct{ name, beside string }

// cut splits a line into its origin and the text that the server wrote.
func (j *Joint) cut(line []byte) (of whose, rest []byte, ok bool) {
	at := j.prefix.FindSubmatchIndex(line)
	if at == nil {
		return of, line, false
	}
	of.name = string(line[at[2]:at[3]])
	if len(at) > 4 {
		of.beside = string(line[at[4]:at[5]])
	}
	if slices.Contains(levels, strings.ToLower(of.name)) {
		return whose{}, line, false
	}
	rest = line[at[1]:]
	if j.timed && !continues(rest) {
		if _, own := new(Stamps).Read(rest); !own {
			rest = append(line[:at[2]:at[2]], rest...) // the time alone
		}
	}
	return of, rest, true
}
