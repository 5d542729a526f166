package jsonline

import (
	"encoding/binary"
	"strings"
	"unsafe"

	"github.com/tidwall/gjson"
)

// trie holds templates. Those that begin alike share their first nodes, so a line is compared
// with all of them in one pass from left to right:
//
//	{"ev":" ─┬─ commit","i": ── □}
//	         └─ term","term": ── □}
//
// That pass never goes back. Only if it fails does [trie.search] try the other ways that the line could have gone.
type trie struct {
	root  node
	size  int              // in bytes, roughly
	found [mostHoles]value // what the last line had in its holes

	isAmbiguous bool // the first pass has missed a line whose template it had
}

const (
	mostHoles = 128 // of one template
	holeDepth = 32  // how deeply the value in a hole may nest
)

// value is what stood in a hole.
type value struct {
	number uint64 // of the kind unsigned
	text   string // of the other kinds
	list   *list  // nil until the hole has had an array on a long line
}

// node is a hole and the fixed text after it. Either may be missing.
type node struct {
	hole  kind
	fixed string
	words words // the same text, if it is short

	holes    *node     // the first child that begins with a hole
	sibling  *node     // the next such child of the same parent
	firsts   string    // the first byte of each of the other children
	children []*node   // those children
	template *template // that ends here; nil if none does
	last     []byte    // the array or object that was in the hole last time; mostly it comes again
}

// template says which hole goes into which field.
type template struct {
	number         int
	holes          int
	numbers, texts []assignment
}

type assignment struct{ hole, field uint32 }

// match returns the template that a line fits, or nil. The values are in t.found.
func (t *trie) match(line string) *template {
	if fits, end := t.matchStart(line); end == len(line) && fits != nil {
		return fits
	}
	if !t.isAmbiguous {
		return nil
	}
	return t.search(&t.root, line, 0, 0)
}

// search returns the template that line[i:] fits below n, or nil. It visits each node at most once.
func (t *trie) search(n *node, line string, i int, holes uint8) *template {
	if !strings.HasPrefix(line[i:], n.fixed) {
		return nil
	}
	if i += len(n.fixed); i == len(line) {
		return n.template
	}
	if next := n.child(line[i]); next != nil { // the first pass has preferred the holes
		if fits := t.search(next, line, i, holes); fits != nil {
			return fits
		}
	}
	for next, end := n.holes.firstThatFits(line, i, &t.found[holes%mostHoles]); next != nil; {
		if fits := t.search(next, line, end, holes+1); fits != nil {
			return fits
		}
		next, end = next.sibling.firstThatFits(line, i, &t.found[holes%mostHoles])
	}
	return nil
}

// matchStart is [trie.match] for a text that may go on after its first object.
//
// A check spends more time here than anywhere else. So the common cases call nothing that the
// compiler cannot inline: a number, a name without escapes, and short fixed text.
func (t *trie) matchStart(line string) (fits *template, length int) {
	n, i, holes := &t.root, 0, uint8(0)
	for uint(i) < uint(len(line)) {
		next, end, v := n.holes, failed, &t.found[holes%mostHoles]
		switch {
		case next == nil:
		case next.hole == unsigned:
			v.number, end = scanUnsigned(line, i)
		case next.hole == text:
			v.text, end = scanPlainText(line, i)
		case next.hole == rawNumber:
			if end = skipNumber(line, i); end != failed {
				v.text = line[i:end]
			}
		}
		if end == failed && next != nil {
			next, end = next.firstThatFits(line, i, v)
		}
		if end != failed {
			i = end
			holes++
		} else if next = n.child(line[i]); next == nil {
			return n.template, i
		}
		if len(next.fixed) <= wordsSize && i+wordsSize <= len(line) {
			if !next.words.areAt(line, i) {
				return nil, 0
			}
		} else if !strings.HasPrefix(line[i:], next.fixed) {
			return nil, 0
		}
		n, i = next, i+len(next.fixed)
	}
	return n.template, i
}

// words is short fixed text as two machine words, and a mask for each that has ones where the text is.
type words struct{ low, high, lowMask, highMask uint64 }

const wordsSize = 16

// areAt reports whether line[i:] begins with the text. The line must have wordsSize bytes from there on.
func (w *words) areAt(line string, i int) bool {
	b := (*[wordsSize]byte)(unsafe.Add(unsafe.Pointer(unsafe.StringData(line)), i))
	return binary.LittleEndian.Uint64(b[:])&w.lowMask == w.low && binary.LittleEndian.Uint64(b[8:])&w.highMask == w.high
}

func (n *node) setFixed(fixed string) {
	var text, mask [wordsSize]byte
	for i := range copy(text[:], fixed) {
		mask[i] = 0xff
	}
	word := binary.LittleEndian.Uint64
	n.fixed, n.words = fixed, words{word(text[:]), word(text[8:]), word(mask[:]), word(mask[8:])}
}

// firstThatFits tries the holes of n and its siblings on line[i:].
func (n *node) firstThatFits(line string, i int, v *value) (fits *node, end int) {
	for ; n != nil; n = n.sibling {
		if n.hole == unsigned {
			v.number, end = scanUnsigned(line, i)
		} else if n.hole == rawArray && line[i] == '[' && len(line)-i > longestLast {
			end = v.scanList(line, i)
		} else {
			v.text, end = n.scan(line, i)
		}
		if end != failed {
			return n, end
		}
	}
	return nil, failed
}

func (v *value) scanList(line string, i int) (end int) {
	if v.list == nil {
		v.list = new(list)
	}
	if end = v.list.skip(line[i:]); end == failed {
		return failed
	}
	v.text = line[i : i+end]
	return i + end
}

// child returns the child whose fixed text begins with a byte, or nil.
func (n *node) child(first byte) *node {
	for k := range len(n.firsts) {
		if n.firsts[k] == first {
			return n.children[k]
		}
	}
	return nil
}

// scan reads what line[i:] has in the hole of n, and returns where that ends.
func (n *node) scan(line string, i int) (found string, end int) {
	switch first := line[i]; {
	case n.hole == text, n.hole == sentence:
		end, escaped := skipText(line, i)
		switch {
		case end <= i, n.hole == sentence && !strings.Contains(line[i:end], " "):
			return "", failed
		case escaped:
			if found = gjson.Parse(line[i-1 : end+1]).Str; found == "" {
				return "", failed
			}
			return found, end
		}
		return line[i:end], end
	case n.hole == digits:
		end = scanDigits(line, i)
	case n.hole == rawNumber:
		end = skipNumber(line, i)
	case n.hole == rawString:
		end = skipString(line, i)
	case n.hole == rawArray && first == '[', n.hole == rawObject && first == '{':
		end = n.scanNested(line, i)
	}
	if end <= i {
		return "", failed
	}
	return line[i:end], end
}

// longestLast bounds [node.last].
const longestLast = 512

func (n *node) scanNested(line string, i int) (end int) {
	if len(n.last) > 0 && strings.HasPrefix(line[i:], View(n.last)) {
		return i + len(n.last)
	}
	if end = skipValue(line, i, holeDepth); end != failed && end-i <= longestLast {
		n.last = append(n.last[:0], line[i:end]...)
	}
	return end
}

// fill writes the values of the last match into the struct at base. The offsets are safe to use:
// the Recorder took each from a typed pointer into a struct of the same type.
func (t *trie) fill(with *template, base unsafe.Pointer) {
	for _, a := range with.numbers {
		*(*uint64)(unsafe.Add(base, a.field)) = t.found[a.hole%mostHoles].number
	}
	for _, a := range with.texts {
		*(*string)(unsafe.Add(base, a.field)) = t.found[a.hole%mostHoles].text
	}
}

// insert adds the template of a line, and reports whether it is new. The trie keeps the line.
func (t *trie) insert(line string, holes []hole, number int) bool {
	learned := &template{number: number, holes: len(holes)}
	n, before, from := &t.root, noHole, 0
	for k, h := range holes {
		n = t.follow(n, before, line[from:h.start])
		before, from = h.kind, h.end
		switch a := (assignment{uint32(k), uint32(h.field)}); {
		case h.kind == unsigned:
			learned.numbers = append(learned.numbers, a)
		case h.field != nowhere:
			learned.texts = append(learned.texts, a)
		}
	}
	if n = t.follow(n, before, line[from:]); n.template != nil {
		t.isAmbiguous = true
		return false
	}
	n.template = learned
	t.size += len(line)
	return true
}

// follow goes from n over a hole and the fixed text after it. It adds the nodes that are missing.
func (t *trie) follow(n *node, hole kind, fixed string) *node {
	for hole != noHole || fixed != "" {
		n = t.step(n, hole, fixed)
		same := 0
		for same < min(len(fixed), len(n.fixed)) && fixed[same] == n.fixed[same] {
			same++
		}
		if same < len(n.fixed) {
			t.split(n, same)
		}
		hole, fixed = noHole, fixed[same:]
	}
	return n
}

// step returns the child of n that begins with the hole, or without one with the same byte.
func (t *trie) step(n *node, hole kind, fixed string) *node {
	if hole == noHole {
		if n.child(fixed[0]) == nil {
			n.firsts, n.children = n.firsts+fixed[:1], append(n.children, t.newNode(noHole, fixed))
		}
		return n.child(fixed[0])
	}
	link := &n.holes
	for *link != nil && (*link).hole != hole {
		link = &(*link).sibling
	}
	if *link == nil {
		*link = t.newNode(hole, fixed)
	}
	return *link
}

// split cuts the fixed text of n in two. A new child gets the second part and all that followed n.
func (t *trie) split(n *node, at int) {
	rest := t.newNode(noHole, n.fixed[at:])
	rest.holes, rest.firsts, rest.children, rest.template = n.holes, n.firsts, n.children, n.template
	n.setFixed(n.fixed[:at])
	n.holes, n.firsts, n.children, n.template = nil, rest.fixed[:1], []*node{rest}, nil
}

func (t *trie) newNode(hole kind, fixed string) *node {
	t.size += int(unsafe.Sizeof(node{}))
	n := &node{hole: hole}
	n.setFixed(fixed)
	return n
}
