package jsonline

import (
	"strconv"
	"strings"
)

// Paths finds the values at some paths, such as event.msg.to or peers.0, while it validates a line.
// It serves readers that only learn their paths at run time. Keys are compared as they are written.
type Paths struct {
	leaves []int // the paths that end here
	keys   []string
	below  []*Paths // by key
}

// NewPaths arranges paths as a tree.
func NewPaths(paths []string) *Paths {
	root := &Paths{}
	for i, path := range paths {
		p := root
		for key := range strings.SplitSeq(path, ".") {
			if p.child(key) == nil {
				p.keys, p.below = append(p.keys, key), append(p.below, &Paths{})
			}
			p = p.child(key)
		}
		p.leaves = append(p.leaves, i)
	}
	return root
}

func (p *Paths) child(key string) *Paths {
	for i, k := range p.keys {
		if len(k) == len(key) && at(k, 0) == at(key, 0) && k == key {
			return p.below[i]
		}
	}
	return nil
}

// Find reports whether a line is valid, as [IsValid] does. It sets found[i] to the text at path i,
// which points into the line, or to "" if there is none.
func (p *Paths) Find(line []byte, found []string) bool {
	clear(found)
	s := View(line)
	end := p.value(s, skipSpace(s, 0), maxDepth, found)
	if end == failed || skipSpace(s, end) != len(s) {
		clear(found)
		return false
	}
	return true
}

// value is [skipValue] for a value that a path leads to or through. p is nil for any other.
func (p *Paths) value(s string, i, depth int, found []string) (end int) {
	switch c := at(s, i); {
	case p == nil:
		return skipValue(s, i, depth)
	case c == '{' && depth > 0:
		end = p.nested(s, i, '}', depth, found)
	case c == '[' && depth > 0:
		end = p.nested(s, i, ']', depth, found)
	default:
		end = skipValue(s, i, depth)
	}
	for _, leaf := range p.leaves {
		if end != failed {
			found[leaf] = s[i:end]
		}
	}
	return end
}

func (p *Paths) nested(s string, i int, closing byte, depth int, found []string) int {
	if i = skipSpace(s, i+1); at(s, i) == closing {
		return i + 1
	}
	for n := 0; ; n++ {
		var key string
		if closing == '}' {
			end := skipString(s, i)
			colon := skipSpace(s, end)
			if at(s, colon) != ':' {
				return failed
			}
			key, i = s[i+1:end-1], skipSpace(s, colon+1)
		} else {
			key = strconv.Itoa(n)
		}
		switch i = skipSpace(s, p.child(key).value(s, i, depth-1, found)); at(s, i) {
		case closing:
			return i + 1
		case ',':
			i = skipSpace(s, i+1)
		default:
			return failed
		}
	}
}
