package ingest

import (
	"cmp"
	"slices"
	"strings"
)

// maxJoined is the most logs that one file is split into.
const maxJoined = 256

// Part is the log of one server among those that were joined into a file.
type Part struct {
	Name string // of the server; see [NameParts]
	File string // what the file is called in reports

	// Whole keeps the other lines of the file too, as they are. They are then counted as lines of this log.
	Whole bool

	of   whose
	join *Joint
}

// Path returns the file that the log came from, if the tool names files as grep does; otherwise "".
func (p *Part) Path() string {
	if !p.join.files {
		return ""
	}
	return p.of.name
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
		if !r.mine {
			line = rec.Data
		}
		if r.mine || r.part.Whole {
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
