package jsonline

import (
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/tidwall/gjson"
)

// Plans is [Format] for a reader that has no fixed struct, because it must work out what the keys mean. The reader makes a plan P
// of the first object of each shape. A later object of that shape gets the same plan, with its own values moved into it.
//
// Every number, string and array may vary within a shape. Plans serves one goroutine, so a plan may cache what it likes.
type Plans[P any] struct {
	// Make overwrites a plan with that of a valid object. It may look at keys and types, and at the values of the keys that steer.
	Make func(plan *P, object gjson.Result)

	// Values lists all the values that a plan has taken from its object.
	Values func(plan *P) []*gjson.Result

	// Steers reports whether the value of a key is part of the shape, as the name of a call is.
	Steers func(key string) bool

	trie   trie
	known  []bound[P] // by template
	missed int        // objects that fit no template since the trie became full
	spare  P          // for an object whose shape is not learned
	marker Recorder
	ahead  map[*template]int // the number of our own template for each of those of [MatchAhead]
}

// bound is a plan, and where its values come from.
type bound[P any] struct {
	plan    *P
	leaves  []leaf
	objects []extent
}

// leaf is a value that fills a hole.
type leaf struct {
	to   *gjson.Result
	hole uint8
}

// extent is a value that has holes in it. It reaches so many bytes beyond the first and the last of them.
type extent struct {
	to            *gjson.Result
	first, last   uint8
	before, after int
}

// sizeOfValue is about how many bytes a plan needs for each of its values.
const sizeOfValue = 256

// Of returns the plan of a text, or nil if that is no valid object. The values in it last until the next call.
func (p *Plans[P]) Of(text string) *P {
	if t := p.trie.match(text); t != nil && !ignoreTemplates {
		return p.known[t.number].fill(&p.trie, text)
	}
	object := gjson.Parse(text)
	if !object.IsObject() || !IsValid(Bytes(text)) {
		return nil
	}
	p.marker.begin(text, nil, 0)
	if p.hasRoom() && len(text) <= longestTemplate && p.markValues(&p.marker, object, 0) {
		return p.learn(strings.Clone(text), p.marker.holes)
	}
	p.Make(&p.spare, object)
	return &p.spare
}

// Items calls each with the items of a valid array, and their plans. An item that is no object has none.
func (p *Plans[P]) Items(array string, each func(item string, plan *P)) {
	for i := skipSpace(array, 1); i < len(array)-1; {
		rest := array[i:]
		t, length := p.trie.matchStart(rest)
		if t != nil && !ignoreTemplates {
			each(rest[:length], p.known[t.number].fill(&p.trie, rest))
		} else {
			length = skipValue(rest, 0, maxDepth)
			each(rest[:length], p.Of(rest[:length]))
		}
		i = skipSpace(array, skipSpace(array, i+length)+1)
	}
}

func (p *Plans[P]) hasRoom() bool {
	if p.trie.size < largestTrie {
		return true
	}
	if p.missed++; p.missed == patience {
		p.trie, p.known, p.ahead, p.missed = trie{}, nil, nil, 0
	}
	return false
}

func (p *Plans[P]) learn(text string, holes []hole) *P {
	plan := new(P)
	if p.Make(plan, gjson.Parse(text)); !p.trie.insert(text, holes, len(p.known)) {
		return plan
	}
	b, values := bound[P]{plan: plan}, p.Values(plan)
	for _, v := range values {
		b.bind(v, offsetIn(text, v.Raw), holes)
	}
	p.known = append(p.known, b)
	p.trie.size += len(values) * sizeOfValue
	return plan
}

// markValues makes the holes of an object. It reports false if that nests too deeply, or has too many.
func (p *Plans[P]) markValues(r *Recorder, object gjson.Result, depth int) bool {
	for key, v := range object.ForEach {
		switch {
		case len(r.holes) == mostHoles:
			return false
		case v.IsObject():
			if depth == holeDepth || !p.markValues(r, v, depth+1) {
				return false
			}
		case !p.Steers(key.Str):
			r.markRaw(v, nowhere)
		}
	}
	return true
}

// bind notes which holes a value has. One without any is the same in all objects of the shape.
func (b *bound[P]) bind(v *gjson.Result, start int, holes []hole) {
	end := start + len(v.Raw)
	isInside := func(h hole) bool { return start <= h.start && h.end <= end }
	first := slices.IndexFunc(holes, isInside)
	switch {
	case first < 0:
	case !v.IsObject():
		b.leaves = append(b.leaves, leaf{v, uint8(first)})
	default:
		last := first
		for last+1 < len(holes) && isInside(holes[last+1]) {
			last++
		}
		b.objects = append(b.objects, extent{v, uint8(first), uint8(last), holes[first].start - start, end - holes[last].end})
	}
}

// fill moves the values of the last match into the plan.
func (b *bound[P]) fill(t *trie, text string) *P {
	for _, l := range b.leaves {
		v, raw := l.to, t.found[l.hole%mostHoles].text
		switch v.Raw = raw; v.Type {
		case gjson.Number:
			v.Num = numberOf(raw)
		case gjson.String:
			if v.Str = raw[1 : len(raw)-1]; strings.IndexByte(raw, '\\') >= 0 {
				v.Str = gjson.Parse(raw).Str
			}
		}
	}
	for _, o := range b.objects {
		first, last := t.found[o.first%mostHoles].text, t.found[o.last%mostHoles].text
		o.to.Raw = text[offsetIn(text, first)-o.before : offsetIn(text, last)+len(last)+o.after]
	}
	return b.plan
}

func numberOf(raw string) float64 {
	if n, end := scanUnsigned(raw, 0); end == len(raw) {
		return float64(n)
	}
	n, _ := strconv.ParseFloat(raw, 64)
	return n
}

// offsetIn returns where a piece of a text begins. For any other string, the result lies outside the text.
func offsetIn(text, piece string) int {
	return int(uintptr(unsafe.Pointer(unsafe.StringData(piece))) - uintptr(unsafe.Pointer(unsafe.StringData(text))))
}
