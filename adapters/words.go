package adapters

import (
	"slices"
	"strings"
)

// Skimmed is a [Decoder] for a log in which most lines say nothing about consensus. Such lines are counted, and not decoded.
type Skimmed interface {
	// Words returns the same for every call.
	Words() *Words
}

// Vocabulary lists the texts that a decoder looks for.
type Vocabulary struct {
	Always []string // a line with one of these matters
	Framed []string // so does one with one of these, and with one of Frame
	Frame  []string // empty if Framed needs no other text

	// Following is how many quiet lines after one that matters may still be needed, since they may continue its message.
	Following int
}

// Words tell the lines of a log that may matter from the quiet ones. A decoder gives every quiet line the same outcome,
// and learns nothing from it.
type Words struct {
	Following int // see [Vocabulary]

	all    *Keywords
	always int       // how many of all need no frame; they come first
	frame  *Keywords // nil if none does
}

// NewWords prepares the search for a decoder's own words, and for those of all alarms and troubles.
func NewWords(v Vocabulary) *Words {
	always, framed := slices.Clone(v.Always), v.Framed
	for _, a := range alarms {
		always = append(always, a.key)
	}
	for _, t := range troubles {
		always = append(always, t.key)
	}
	always = append(always, `\u`) // in a quoted line, any character may be written as a number
	w := &Words{Following: v.Following}
	if len(v.Frame) > 0 {
		w.frame = NewKeywords(withEscapes(v.Frame))
	} else {
		always, framed = append(always, framed...), nil
	}
	always = withEscapes(always)
	w.always = len(always)
	w.all = NewKeywords(append(always, withEscapes(framed)...))
	return w
}

// Matter reports whether a line is not quiet.
func (w *Words) Matter(line []byte) bool {
	first := w.all.search(line, w.always)
	return first < w.always || first < len(w.all.all) && w.frame.In(line)
}

// escapers are the ways in which a logger may write a text that it quotes.
var escapers = []*strings.Replacer{
	strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\t", `\t`),
	strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\t", `\t`, `/`, `\/`),
}

// withEscapes adds each text as it stands in a quoted line.
func withEscapes(texts []string) []string {
	all := slices.Clone(texts)
	for _, text := range texts {
		if !strings.ContainsAny(text, "\\\"\t/") {
			continue
		}
		for _, escaper := range escapers {
			all = append(all, escaper.Replace(text))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
