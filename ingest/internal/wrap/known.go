package wrap

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Most wrappers put the same few texts before all lines, and only the digits of a time differ. A stack remembers such
// prefixes with what its layers made of them, so that later lines need only be compared.

// onlyInFront are the kinds that leave the text of a line as it is, behind a prefix that means the same on every line.
var onlyInFront = []*kind{&cri, &compose, &kubectl, &syslog, &stamped, &tagged}

const (
	mostKnown = 16 // more take longer to compare than to peel

	// forgetAfter is how many lines may have other prefixes before the known ones make room. Process ids change.
	forgetAfter = 1000

	wordSize = 8
)

// known is the prefixes that a stack remembers.
type known struct {
	usable   bool // see [Stack.Cuts]
	escapes  bool // a layer restores escaped bytes in the text
	prefixes []prefix
	missed   int  // lines without a known prefix, since there is no room for more
	learns   bool // the next line that is peeled had none
}

func (f Form) known() known {
	changesText := func(k *kind) bool { return !slices.Contains(onlyInFront, k) }
	return known{usable: !slices.ContainsFunc(f.kinds, changesText), escapes: slices.Contains(f.kinds, &syslog)}
}

// Cuts reports whether the wrappers are only text before the lines. Those can be searched before they are unwrapped.
func (s *Stack) Cuts() bool { return s.known.usable }

// prefix is all that stands before the text of a line.
type prefix struct {
	words            []word // the last one first, since origins differ there
	length           int
	timeFrom, timeTo int     // equal if it has no time
	origin           *Origin // nil if it names none
}

// word is eight bytes of a prefix. A byte is a digit if it has 3 in its upper half, also after adding 6.
type word struct {
	at                int
	bits, mask, sixes uint64
}

func (p *prefix) begins(line []byte) bool {
	for i := range p.words {
		w := &p.words[i]
		if w.at+wordSize > len(line) {
			return false
		}
		x := binary.LittleEndian.Uint64(line[w.at:])
		if x&w.mask != w.bits || (x+w.sixes)&w.mask != w.bits {
			return false
		}
	}
	return true
}

// Cut is a shortcut for [Stack.Peel] and [Stack.Timed], except that it leaves the colours in the text. ok is false if the
// line needs more than to lose a known prefix. The same line may be cut or peeled again.
func (s *Stack) Cut(line []byte) (text, time []byte, ok bool) {
	if !s.known.usable || len(s.begun) > 0 {
		return nil, nil, false
	}
	p := s.known.find(line)
	if p == nil {
		return nil, nil, false
	}
	text, time = line[p.length:], line[p.timeFrom:p.timeTo]
	if len(time) > 0 && s.needsTime(text) || s.known.escapes && hasOctal(text) {
		return nil, nil, false
	}
	s.line.placed = false
	if p.origin != nil {
		s.origin = p.origin
	}
	return text, time, true
}

// find returns the prefix of a line, or nil.
func (k *known) find(line []byte) *prefix {
	for i := range k.prefixes {
		if p := &k.prefixes[i]; p.begins(line) {
			return p
		}
	}
	if len(k.prefixes) == mostKnown {
		if k.missed++; k.missed == forgetAfter {
			k.prefixes, k.missed = nil, 0
		}
	}
	k.learns = len(k.prefixes) < mostKnown
	return nil
}

// learn remembers the prefix of a line from which every layer has just taken its part.
func (s *Stack) learn(line []byte) {
	l := &s.line
	before, unchanged := bytes.CutSuffix(line, l.Text)
	canBeFound := len(l.Text) >= wordSize && (l.Time == nil || bytes.Count(before, l.Time) == 1)
	if !unchanged || !canBeFound || !isComplete(before) || l.byText {
		return
	}
	p := prefix{length: len(before), timeFrom: bytes.Index(before, l.Time)}
	p.timeTo = p.timeFrom + len(l.Time)
	if l.placed {
		p.origin = s.Origin()
	}
	for end := p.length; end > 0; end -= wordSize {
		p.words = append(p.words, p.wordOf(before, max(end-wordSize, 0), end))
	}
	s.known.prefixes = append(s.known.prefixes, p)
}

// isComplete reports whether a prefix ends with a blank, and perhaps with whole colour codes. Any other may be the beginning
// of a longer one.
func isComplete(prefix []byte) bool {
	if bytes.HasSuffix(prefix, []byte("m")) {
		prefix = shape.Uncoloured(prefix)
	}
	return bytes.HasSuffix(prefix, []byte(" "))
}

// wordOf returns the word for up to eight bytes of the text of a prefix.
func (p *prefix) wordOf(text []byte, from, to int) word {
	w := word{at: from}
	for at := from; at < to; at++ {
		shift, mask := 8*(at-from), uint64(0xff)
		if p.timeFrom <= at && at < p.timeTo && shape.Digit(text[at]) {
			mask = 0xf0
			w.sixes |= 6 << shift
		}
		w.mask |= mask << shift
		w.bits |= (uint64(text[at]) & mask) << shift
	}
	return w
}
