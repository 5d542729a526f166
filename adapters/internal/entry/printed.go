package entry

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

// The line of a message or of an applied entry is often written for people. This file tells a command that a logger has shortened
// or printed as text from another command.

// Likeness says how a command on such a line relates to the one in the log.
type Likeness uint8

// The likenesses, from the weakest.
const (
	Unlike    Likeness = iota
	Cut                // it ends in an ellipsis, and differs in a mark, a prefix or the case, as when a logger quotes or trims it
	Beginning          // it is cut without a mark, which a faulty program may do as well as a logger
	Printed            // it lacks only zeros, ends in an ellipsis, or is text that stands for another type
)

// WhyCut says why a command of the likeness [Cut] prevents a pass.
const WhyCut = "this line has a shortened command, and that in the log begins otherwise; write both alike"

// HasEllipsis reports whether a text may have a command that a logger has cut and marked.
func HasEllipsis(text string) bool { return lastEllipsis(text) >= 0 }

func lastEllipsis(text string) int {
	return max(strings.LastIndex(text, "..."), strings.LastIndex(text, "…"))
}

// Note remembers the first copy of an entry, unless a later leader has one at its index. It compares nothing.
func (all *Copies) Note(e spec.Entry, c *Contents) {
	if known := all.placeOfCopy(e.Index); known.index != e.Index || known.term <= e.Term {
		all.findOrAddCopy(&e, c)
	}
}

// At returns the contents of the latest first copy at an index. They are empty if none is kept.
func (all *Copies) At(index uint64) *Contents {
	if first := all.placeOfCopy(index); first.index == index {
		return &first.contents
	}
	return new(Contents)
}

// Of is [Copies.At] for an entry whose term may be known. Another leader's entry at that index says nothing about it.
func (all *Copies) Of(e spec.Entry) *Contents {
	if e.Term != 0 && all.placeOfCopy(e.Index).term != e.Term {
		return new(Contents)
	}
	return all.At(e.Index)
}

// LikenessOf compares a printed command with that of c.
func (c *Contents) LikenessOf(printed *Contents) Likeness {
	return likeness(gjson.Parse(c.command), gjson.Parse(printed.command))
}

func likeness(whole, printed gjson.Result) Likeness {
	switch {
	case HashOfValue(whole.Raw) == HashOfValue(printed.Raw), isZero(whole) && !printed.Exists():
		return Printed
	case whole.IsObject() && printed.IsObject():
		return likenessOfFields(whole.Map(), printed.Map())
	case printed.Type != gjson.String:
		return Unlike
	case whole.Exists() && whole.Type != gjson.String:
		return Printed
	}
	stem, isMarked := beforeEllipsis(printed.Str, whole.Str)
	mayGoOn := len(whole.Raw) >= maxText && strings.HasPrefix(stem, whole.Str) // only its beginning is kept
	isBeginning := whole.Exists() && (strings.HasPrefix(whole.Str, stem) || mayGoOn)
	switch end := strings.TrimRight(printed.Str, "'\"`])"); {
	case isMarked && isBeginning:
		return Printed
	case isBeginning:
		return Beginning
	case differsInLetter(whole.Str, stem) && !hasShifted(whole.Str, stem) && !hasShifted(stem, whole.Str): // it is plainly another
	case strings.HasSuffix(end, "..."), strings.HasSuffix(end, "…"):
		return Cut
	}
	return Unlike
}

// differsInLetter reports whether two texts part at a letter or a digit of each, or at two signs. A logger changes only other marks, spaces and the case.
func differsInLetter(a, b string) bool {
	x, y := []rune(strings.ToLower(a)), []rune(strings.ToLower(b))
	isPlain := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	isSign := func(r rune) bool { return r == '+' || r == '-' }
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] {
			return isPlain(x[i]) && isPlain(y[i]) || isSign(x[i]) && isSign(y[i])
		}
	}
	return false
}

// hasShifted reports whether a text has the beginning of another behind a prefix, as in b'put or Command{put.
func hasShifted(text, other string) bool {
	const beginning = 4 // bytes; fewer would often match by chance
	return len(other) >= beginning && strings.Index(text, other[:beginning]) > 0
}

// beforeEllipsis returns what a logger has kept of the beginning of a whole text, and whether it has marked a cut.
func beforeEllipsis(printed, whole string) (stem string, isMarked bool) {
	at := lastEllipsis(printed)
	if at < 0 || strings.HasPrefix(whole, printed[:at+len("...")]) { // the whole text may have an ellipsis itself; either kind has three bytes
		return printed, false
	}
	return strings.TrimRight(printed[:at], " [("+string(utf8.RuneError)), true // the mark may stand in brackets, and a cut may split a character
}

func likenessOfFields(whole, printed map[string]gjson.Result) Likeness {
	weakest := Printed
	for name, v := range whole {
		weakest = min(weakest, likeness(v, printed[name]))
		delete(printed, name)
	}
	for _, v := range printed { // the log may be the one that lacks a zero
		weakest = min(weakest, likeness(v, gjson.Result{}))
	}
	return weakest
}
