package rows

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// A pattern is a text with stars and holes in it, such as "* wins term {currentTerm}".
//
// Stars, and holes that take any text, are gaps. They cut the pattern into stretches, in which nothing is open: a number or a
// word ends where it ends, and a name as early as it can. A gap is as short as it can be, so each stretch is placed as early as it can be. No later stretch
// could profit from a later place, and so no choice is ever taken back. That keeps the time linear in the length of the text,
// however many gaps there are.
type pattern []stretch

// stretch is a gap, and the parts up to the next one.
type stretch struct {
	gap   *part // nil at the beginning of a pattern
	parts []part
}

// part is a literal text, a star or a hole.
type part struct {
	literal string
	isHole  bool
	hole    hole
	shift   int64 // 1 in {index+1}
}

// capture is what a line has in a hole.
type capture struct {
	*part
	text   string
	isJSON bool // the text is a value of JSON that is no string
	at     int  // where the line has the text; negative if that is not known
}

// Marks matches a star, and anything that is written like a hole.
var Marks = lazy.MustCompile(`\*|\{([A-Za-z][A-Za-z_]*)([+-]\d{1,9})?\}`)

func parsePattern(text string) (pattern, error) {
	p, end := pattern{{}}, 0
	add := func(next part) { p[len(p)-1].parts = append(p[len(p)-1].parts, next) }
	for _, m := range Marks().FindAllStringIndex(text, -1) {
		if m[0] > end {
			add(part{literal: text[end:m[0]]})
		}
		end = m[1]
		mark, err := parseMark(text[m[0]:m[1]])
		switch {
		case err != nil:
			return nil, err
		case mark.isHole && !mark.hole.takesAnyText():
			add(mark)
		case p.openHole() != nil:
			return nil, fmt.Errorf("nothing says where {%s} ends; write the text that follows it in the log", p.openHole().hole)
		case mark.isName():
			add(mark)
		default:
			p = append(p, stretch{gap: &mark})
		}
	}
	if end < len(text) {
		add(part{literal: text[end:]})
	}
	return p, nil
}

// openHole returns the hole at the end of a pattern, if only the text after it would say where its value ends. Otherwise it returns nil.
func (p pattern) openHole() *part {
	s := &p[len(p)-1]
	last := s.gap
	if s.parts != nil {
		last = &s.parts[len(s.parts)-1]
	}
	if last != nil && last.isHole && last.hole.takesAnyText() {
		return last
	}
	return nil
}

func (p pattern) beginsWithStar() bool { return len(p) > 1 && p[0].parts == nil && !p[1].gap.isHole }

func (p *part) isName() bool { return p.isHole && p.hole.kind() == aName }

func parseMark(text string) (part, error) {
	if text == "*" {
		return part{}, nil
	}
	m := Marks().FindStringSubmatch(text)
	h, known := holeNamed(m[1])
	if !known {
		return part{}, unknownHole(m[1])
	}
	if m[2] == "" {
		return part{isHole: true, hole: h}, nil
	}
	if !h.isNumeric() {
		return part{}, fmt.Errorf("%s cannot be shifted, since it is no number; write {%s}", text, h)
	}
	shift, err := strconv.ParseInt(m[2], 10, 64)
	return part{isHole: true, hole: h, shift: shift}, err
}

// whose has the holes for a word that leaves open whose value it is.
var whose = map[string]string{
	"term":         "{currentTerm} for the server's, {messageTerm} for that of a message, or {entryTerm}",
	"lastLogIndex": "{ownLastIndex} for the server's, or {candidateLastIndex}",
	"lastLogTerm":  "{ownLastTerm} for the server's, or {candidateLastTerm}",
	"node":         "{server} for the one that takes the step, or {peer}",
	"id":           "{server} for the one that takes the step, or {peer}",
}

func unknownHole(name string) error {
	if choices := whose[name]; choices != "" {
		return fmt.Errorf("{%s} does not say whose it is; write %s", name, choices)
	}
	if near := adapters.Nearest(name, allHoles.names()); near != "" {
		return fmt.Errorf("unknown hole {%s}; did you mean {%s}? If the log has these braces, write {*}", name, near)
	}
	return fmt.Errorf("unknown hole {%s}; write * for a value that does not matter, or one of %s", name, strings.Join(allHoles.names(), ", "))
}

// onlyHole returns the hole that is the whole pattern, or nil.
func (p pattern) onlyHole() *part {
	switch {
	case len(p) == 1 && len(p[0].parts) == 1 && p[0].parts[0].isHole:
		return &p[0].parts[0]
	case len(p) == 2 && p[0].parts == nil && p[1].parts == nil && p[1].gap.isHole:
		return p[1].gap
	}
	return nil
}

// all yields the gaps and the parts in their order.
func (p pattern) all(yield func(*part) bool) {
	for _, s := range p {
		if s.gap != nil && !yield(s.gap) {
			return
		}
		for i := range s.parts {
			if !yield(&s.parts[i]) {
				return
			}
		}
	}
}

// fit reports whether the whole text fits, and appends what is in the holes. If it does not fit, some may have been appended.
func (p pattern) fit(text string, found *[]capture) bool {
	at := 0
	for i := range p {
		var ok bool
		if at, ok = p[i].place(text, at, i == len(p)-1, found); !ok {
			return false
		}
	}
	return true
}

// place finds the earliest place for a stretch whose gap begins at some offset, and returns where it ends. The last stretch
// must end with the text.
func (s *stretch) place(text string, gapAt int, isLast bool, found *[]capture) (end int, ok bool) {
	start, before := gapAt, len(*found)
	if isLast && s.gap != nil {
		start = max(start, len(text)-s.longest())
	}
	for ; start <= len(text); start++ {
		if s.gap != nil && s.parts != nil && !s.parts[0].isHole {
			skip := strings.Index(text[start:], s.parts[0].literal)
			if skip < 0 {
				break
			}
			start += skip
		}
		*found = (*found)[:before]
		if s.gap != nil && s.gap.isHole {
			*found = append(*found, capture{part: s.gap, text: text[gapAt:start], at: gapAt})
		}
		if end, ok = s.fitAt(text, start, isLast, found); ok {
			return end, true
		}
		if s.gap == nil {
			break
		}
	}
	return 0, false
}

// The lengths of the longest number or word that a hole takes, and of the longest name.
const (
	longestValue = 64
	longestName  = 256
)

// longest returns how many bytes the parts of a stretch take at most.
func (s *stretch) longest() (n int) {
	for _, p := range s.parts {
		if n += len(p.literal); p.isName() {
			n += longestName
		} else if p.isHole {
			n += longestValue
		}
	}
	return n
}

// fitAt places the parts of a stretch at some offset. Each name is as short as the parts up to the next name allow.
func (s *stretch) fitAt(text string, at int, isLast bool, found *[]capture) (end int, ok bool) {
	followsGap := s.gap != nil
	for parts := s.parts; len(parts) > 0; followsGap = false {
		n := 1
		for n < len(parts) && !parts[n].isName() {
			n++
		}
		if parts[0].isName() {
			at, ok = fitName(parts[:n], text, at, followsGap, isLast && n == len(parts), found)
		} else {
			at, ok = fitFixed(parts[:n], text, at, followsGap, found)
		}
		if !ok {
			return 0, false
		}
		parts = parts[n:]
	}
	return at, !isLast || at == len(text)
}

// fitName places a name, and the parts that follow it. A name is one word. It may have brackets, as Some(1) does, if it closes them.
func fitName(parts []part, text string, at int, followsGap, endsText bool, found *[]capture) (end int, ok bool) {
	if followsGap && at > 0 && isWordByte(text[at-1]) {
		return 0, false
	}
	name, before, depth := &parts[0], len(*found), 0
	mayBeEmpty := name.hole == votedFor || name.hole == leaderID
	for to := at; depth >= 0 && to-at <= longestName; to++ {
		if depth == 0 && (to > at || mayBeEmpty) {
			*found = append((*found)[:before], capture{part: name, text: text[at:to], at: at})
			if end, ok = fitFixed(parts[1:], text, to, false, found); ok && (!endsText || end == len(text)) {
				return end, true
			}
		}
		if to == len(text) || text[to] <= ' ' || depth == 0 && strings.IndexByte("|,;", text[to]) >= 0 {
			break
		}
		switch text[to] {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		}
	}
	return 0, false
}

// fitFixed places some parts of which none is a name.
func fitFixed(parts []part, text string, at int, followsGap bool, found *[]capture) (end int, ok bool) {
	for i := range parts {
		p := &parts[i]
		length := len(p.literal)
		if p.isHole {
			if length = p.lengthAt(text, at, followsGap && i == 0); length == 0 {
				return 0, false
			}
			*found = append(*found, capture{part: p, text: text[at : at+length], at: at})
		} else if !strings.HasPrefix(text[at:], p.literal) {
			return 0, false
		}
		at += length
	}
	return at, true
}

// lengthAt returns the length of the number or the word that a hole takes at some offset, or 0. A gap before the hole may
// not take the beginning of that value.
func (p *part) lengthAt(text string, at int, followsGap bool) int {
	belongs := isWordByte
	if p.hole.isNumeric() {
		belongs = isDigit
	}
	if followsGap && at > 0 && belongs(text[at-1]) {
		return 0
	}
	rest := text[at:min(len(text), at+longestValue+1)]
	if !p.hole.isNumeric() {
		return p.hole.lengthOfWord(rest)
	}
	digits := strings.TrimPrefix(rest, "-")
	n := lengthOfRun(digits, isDigit)
	if n == 0 || n >= longestValue {
		return 0
	}
	return len(rest) - len(digits) + n
}

// qualifiedWord matches a word with what is joined to it, as in Role.LEADER, State::Leader or pre-candidate.
var qualifiedWord = lazy.MustCompile(`^\w+((\.|::|-)[A-Za-z]\w*)*`)

func (h hole) lengthOfWord(text string) int {
	whole, first := qualifiedWord().FindString(text), text[:lengthOfRun(text, isWordByte)]
	switch {
	case len(whole) > longestValue:
		return 0
	case h.knows(whole):
		return len(whole)
	case h.knows(first):
		return len(first)
	}
	return 0
}

func lengthOfRun(text string, belongs func(byte) bool) (n int) {
	for n < len(text) && belongs(text[n]) {
		n++
	}
	return n
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isWordByte(c byte) bool {
	small := c | 0x20
	return isDigit(c) || c == '_' || 'a' <= small && small <= 'z'
}

// eachFit yields the captures of each fit within a text, which may have anything between them.
func (p pattern) eachFit(text string, yield func([]capture)) {
	var found []capture
	for at := 0; at < len(text); yield(found) {
		found = found[:0]
		start := at
		for i, s := range p {
			if i == 0 {
				s.gap = &part{}
			}
			var ok bool
			endsInGap := i > 0 && s.parts == nil
			if at, ok = s.place(text, at, endsInGap, &found); !ok {
				return
			}
		}
		if at == start {
			return
		}
	}
}
