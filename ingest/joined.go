package ingest

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Some tools print the logs of several servers as one, with the name of its server on each line:
// `docker compose logs`, `kubectl logs --prefix`, stern and `journalctl`. A Joint is the way in
// which one of them does it.
type Joint struct {
	prefix *regexp.Regexp                 // captures the server's name, and anything else that distinguishes two logs
	timed  bool                           // it begins with a time, which stays on lines that have no other
	plain  func(name, beside string) bool // rejects false matches, such as "INFO |"
}

// colour matches ANSI colour codes.
const colour = `(?:\x1b\[[\d;]*m)*`

var joints = []*Joint{
	{prefix: regexp.MustCompile(`^` + colour + `([A-Za-z][\w.-]+)` + colour + ` +` + colour + `\|` + colour + ` ?` + colour), plain: noLevel},                             // docker compose
	{prefix: regexp.MustCompile(`^\[pod/([^/\]\s]+)/([^\]\s]+)\] `), plain: anyName},                                                                                      // kubectl
	{prefix: regexp.MustCompile(`^` + colour + `([a-z][a-z0-9.]*-[a-z0-9.-]*[a-z0-9])` + colour + ` ` + colour + `([a-z][a-z0-9-]*)` + colour + ` `), plain: anyName},     // stern
	{prefix: regexp.MustCompile(`^(?:[A-Z][a-z]{2} [ \d]\d [\d:]{8}|\d{4}-\d\d-\d\dT[\d:.]+[+-][\d:]+) ([\w.-]+) ([\w.@-]+)(?:\[\d+\])?: `), plain: anyName, timed: true}, // journalctl
}

func anyName(string, string) bool { return true }

// levels are log levels. Before a "|" they could be mistaken for a container's name.
var levels = []string{"trace", "debug", "info", "warn", "warning", "error", "fatal", "panic", "critical"}

func noLevel(name, _ string) bool {
	return !slices.Contains(levels, string(bytes.ToLower([]byte(name))))
}

// JointOf returns how the first lines of a source are joined; nil if they are the log of one server.
func JointOf(lines [][]byte) *Joint {
	for _, j := range joints {
		with, without := 0, 0
		for _, line := range lines {
			if _, _, ok := j.cut(line); ok {
				with++
			} else if len(bytes.TrimSpace(line)) > 0 {
				without++
			}
		}
		if with >= 2 && with >= 9*without { // at least nine lines in ten
			return j
		}
	}
	return nil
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
	if !j.plain(of.name, of.beside) {
		return whose{}, line, false
	}
	rest = line[at[1]:]
	if j.timed {
		if _, own := new(Stamps).Read(rest); !own {
			rest = append(line[:at[2]:at[2]], rest...) // the time alone
		}
	}
	return of, rest, true
}

// maxJoined is the most logs that one file is split into.
const maxJoined = 256

// Part is the log of one server among those that were joined into a file.
type Part struct {
	Name string // of the server; see [NameParts]
	File string // what the file is called in reports
	of   whose
	join *Joint
}

// Parts lists the logs that were joined into a file; none if it is the log of one server. It
// reads the whole file, since some tools print one log after the other.
func Parts(path string) (parts []*Part) {
	s, err := Open(path, 0)
	if err != nil {
		return nil
	}
	defer s.Close()
	j := JointOf(s.Head(64))
	if j == nil {
		return nil
	}
	seen := map[whose]bool{}
	var rec Record
	for s.Next(&rec) && len(parts) < maxJoined {
		of, _, ok := j.cut(rec.Data)
		if !ok || seen[of] {
			continue
		}
		seen[of] = true
		parts = append(parts, &Part{File: path, of: of, join: j})
	}
	slices.SortFunc(parts, func(a, b *Part) int {
		return cmp.Or(cmp.Compare(a.of.name, b.of.name), cmp.Compare(a.of.beside, b.of.beside))
	})
	return parts
}

// NameParts gives each part the shortest unique name: the pod or host, plus the container or program if needed. short
// also removes what all names share, so raft-n1-1 and raft-n2-1 become n1 and n2.
func NameParts(parts []*Part, short bool) {
	defer func() {
		if short {
			shorten(parts)
		}
	}()
	names := map[string]int{}
	for _, p := range parts {
		names[p.of.name]++
	}
	for _, p := range parts {
		switch {
		case names[p.of.name] == 1:
			p.Name = p.of.name
		case len(names) == 1: // several programs of one host
			p.Name = p.of.beside
		default:
			p.Name = p.of.name + "/" + p.of.beside
		}
	}
}

// shorten takes the words off that all names begin and end with.
func shorten(parts []*Part) {
	var names [][]string
	for _, p := range parts {
		names = append(names, strings.FieldsFunc(p.Name, func(c rune) bool { return strings.ContainsRune("-_./", c) }))
	}
	same := func(word func([]string) string) bool {
		return !slices.ContainsFunc(names, func(n []string) bool { return len(n) < 2 || word(n) != word(names[0]) })
	}
	for same(func(n []string) string { return n[0] }) {
		for i := range names {
			names[i] = names[i][1:]
		}
	}
	for same(func(n []string) string { return n[len(n)-1] }) {
		for i := range names {
			names[i] = names[i][:len(names[i])-1]
		}
	}
	for i, p := range parts {
		p.Name = strings.Join(names[i], "-")
	}
}

// Open returns the lines of one of the logs that were joined into a file. They keep their numbers.
func (p *Part) Open(path string, number int) (*Source, error) {
	all, err := Open(path, number)
	if err != nil {
		return nil, err
	}
	r := &partReader{part: p, all: all}
	s, err := NewReader(r, path, number)
	if err != nil {
		all.Close()
		return nil, err
	}
	s.closer, s.size, s.part = all, all.size, r
	return s, nil
}

// partReader reads the lines of one log out of those of all.
type partReader struct {
	part    *Part
	all     *Source
	mine    bool     // the last prefix named this log; lines without one continue it
	numbers []uint64 // of the lines that were read and not delivered
	out     []byte
}

// Read implements [io.Reader]. It brings as many lines as there is room for, since those are
// what [Source.Head] shows.
func (r *partReader) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if len(r.out) == 0 && !r.line() {
			break
		}
		k := copy(p[n:], r.out)
		r.out = r.out[k:]
		n += k
	}
	if n == 0 {
		return 0, r.all.ended()
	}
	return n, nil
}

// line makes the next line of the log ready. It returns false at the end.
func (r *partReader) line() bool {
	var rec Record
	for r.all.Next(&rec) {
		of, line, ok := r.part.join.cut(rec.Data)
		if ok {
			r.mine = of == r.part.of
		}
		if r.mine {
			_, number := SplitRef(rec.Ref)
			r.numbers = append(r.numbers, number)
			r.out = append(append(r.out[:0], line...), '\n')
			return true
		}
	}
	return false
}

// NextNumber implements [Numbered].
func (r *partReader) NextNumber() uint64 {
	n := r.numbers[0]
	r.numbers = r.numbers[1:]
	return n
}
