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
	hole   kind
	isLong bool // the hole has had a long value, such as a time stamp; this only chooses how a number is read
	fixed  string
	tail   words // the end of the same text

	holes    *node     // the first child that begins with a hole
	sibling  *node     // the next such child of the same parent
	children []edge    // the other children
	template *template // that ends here; nil if none does
	last     []byte    // the array or object that was in the hole last time; mostly it comes again
}

// edge leads to a child without a hole.
type edge struct {
	first byte // of its fixed text
	to    *node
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
// compiler cannot inline: a short number, a name without escapes, and fixed text.
func (t *trie) matchStart(line string) (fits *template, length int) {
	n, i, holes := &t.root, 0, uint8(0)
	for uint(i) < uint(len(line)) {
		next, end, v := n.holes, failed, &t.found[holes%mostHoles]
		switch {
		case next == nil:
		case next.hole == unsigned && next.isLong:
			v.number, end = scanLongUnsigned(line, i)
		case next.hole == unsigned:
			v.number, end = scanUnsigned(line, i)
		case next.hole == text:
			v.text, end = scanPlainText(line, i)
		case next.hole == rawNumber:
			if end = skipNumber(line, i); end != failed {
				v.text = line[i:end]
			}
		case next.repeatsLast(line, i): // each line may show the same configuration
			end = i + len(next.last)
			v.text = line[i:end]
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
		// Words that end with the text also fit near the end of the line, where most lines have several nodes.
		end = i + len(next.fixed)
		if wordsSize <= end && end <= len(line) {
			if !next.tail.endAt(line, end) || !next.headIsAt(line, i) {
				return nil, 0
			}
		} else if !strings.HasPrefix(line[i:], next.fixed) {
			return nil, 0
		}
		n, i = next, end
	}
	return n.template, i
}

// words is the end of a fixed text as two machine words, and a mask for each that has ones where the text is.
type words struct{ low, high, lowMask, highMask uint64 }

const wordsSize = 16

// endAt reports whether line[:end] ends with the words. That part of the line must have at least wordsSize bytes.
func (w *words) endAt(line string, end int) bool {
	return wordAt(line, end-wordsSize)&w.lowMask == w.low && wordAt(line, end-8)&w.highMask == w.high
}

// headIsAt reports whether line[i:] begins with the fixed text before [node.tail]. The line must have room for the whole text.
func (n *node) headIsAt(line string, i int) bool {
	for k := 0; k < len(n.fixed)-wordsSize; k += 8 { // the last word may reach into the tail
		if wordAt(line, i+k) != wordAt(n.fixed, k) {
			return false
		}
	}
	return true
}

// wordAt returns s[i:i+8] as a number. It does not check the bounds.
func wordAt(s string, i int) uint64 {
	return binary.LittleEndian.Uint64((*[8]byte)(unsafe.Add(unsafe.Pointer(unsafe.StringData(s)), i))[:])
}

func (n *node) setFixed(fixed string) {
	var text, mask [wordsSize]byte
	for k := 1; k <= min(len(fixed), wordsSize); k++ {
		text[wordsSize-k], mask[wordsSize-k] = fixed[len(fixed)-k], 0xff
	}
	word := binary.LittleEndian.Uint64
	n.fixed, n.tail = fixed, words{word(text[:]), word(text[8:]), word(mask[:]), word(mask[8:])}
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
	for _, e := range n.children {
		if e.first == first {
			return e.to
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

// repeatsLast reports whether line[i:] begins with the array or object that was in the hole last time.
func (n *node) repeatsLast(line string, i int) bool {
	return len(n.last) > 0 && strings.HasPrefix(line[i:], View(n.last))
}

func (n *node) scanNested(line string, i int) (end int) {
	if n.repeatsLast(line, i) {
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
	n, before := &t.root, hole{}
	for k, h := range holes {
		n = t.follow(n, before, line[before.end:h.start])
		before = h
		switch a := (assignment{uint32(k), uint32(h.field)}); {
		case h.kind == unsigned:
			learned.numbers = append(learned.numbers, a)
		case h.field != nowhere:
			learned.texts = append(learned.texts, a)
		}
	}
	if n = t.follow(n, before, line[before.end:]); n.template != nil {
		t.isAmbiguous = true
		return false
	}
	n.template = learned
	t.size += len(line)
	return true
}

// follow goes from n over a hole and the fixed text after it. It adds the nodes that are missing.
func (t *trie) follow(n *node, h hole, fixed string) *node {
	for h.kind != noHole || fixed != "" {
		n = t.step(n, h.kind, fixed)
		n.isLong = n.isLong || h.end-h.start >= 8
		same := 0
		for same < min(len(fixed), len(n.fixed)) && fixed[same] == n.fixed[same] {
			same++
		}
		if same < len(n.fixed) {
			t.split(n, same)
		}
		h, fixed = hole{}, fixed[same:]
	}
	return n
}

// step returns the child of n that begins with the hole, or without one with the same byte.
func (t *trie) step(n *node, hole kind, fixed string) *node {
	if hole == noHole {
		if n.child(fixed[0]) == nil {
			n.children = append(n.children, edge{fixed[0], t.newNode(noHole, fixed)})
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
	rest.holes, rest.children, rest.template = n.holes, n.children, n.template
	n.setFixed(n.fixed[:at])
	n.holes, n.children, n.template = nil, []edge{{rest.fixed[0], rest}}, nil
}

func (t *trie) newNode(hole kind, fixed string) *node {
	t.size += int(unsafe.Sizeof(node{}))
	n := &node{hole: hole}
	n.setFixed(fixed)
	return n
}
