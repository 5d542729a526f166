package entry

import (
	"strings"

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
	Beginning          // it is cut without a mark, which a faulty program may do as well as a logger
	Printed            // it lacks only zeros, ends in an ellipsis, or is text that stands for another type
)

// Note remembers the first copy of an entry, and compares nothing.
func (all *Copies) Note(e spec.Entry, c *Contents) { all.findOrAddCopy(&e, c) }

// At returns the contents of the latest first copy at an index. They are empty if none is kept.
func (all *Copies) At(index uint64) *Contents {
	if first := all.placeOfCopy(index); first.index == index {
		return &first.contents
	}
	return new(Contents)
}

// LikenessOf compares a printed command with that of c.
func (c *Contents) LikenessOf(printed *Contents) Likeness {
	if c.command == "" || c.key+c.value != "" {
		return Unlike
	}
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
	case whole.Type != gjson.String:
		return Printed
	}
	stem, _, isMarked := strings.Cut(strings.Replace(printed.Str, "…", "...", 1), "...")
	mayGoOn := len(whole.Raw) >= maxText && strings.HasPrefix(stem, whole.Str) // only its beginning is kept
	switch {
	case !strings.HasPrefix(whole.Str, stem) && !mayGoOn:
		return Unlike
	case isMarked:
		return Printed
	}
	return Beginning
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
