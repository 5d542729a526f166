package report

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// fullText returns the full text report of a trace. Formats with room for free text include it. Nobody can
// add -v there, so every finding and loss is written in full.
func (r *Report) fullText() string {
	if r.unreadable() && r.Story == nil && len(r.Notable()) == 0 {
		return clean("cannot be read: " + r.Incomplete + "\n")
	}
	var b strings.Builder // writing to it never fails
	all := TextOptions{Verbose: true}
	_ = FindingsText(&b, r, r.Findings, all)
	for _, f := range r.Findings {
		_ = Repeats(&b, f)
	}
	_ = LossesText(&b, r, all)
	_ = Summary(&b, r, TextOptions{AfterFindings: true})
	return clean(b.String())
}

// text is the text report of one finding.
func (f *Finding) text() string {
	var b strings.Builder
	_ = Text(&b, f, TextOptions{})
	_ = Repeats(&b, f)
	return clean(strings.TrimSpace(b.String()))
}

// clean replaces what XML cannot hold and what a terminal would obey: control
// characters, and bytes that are not UTF-8. A log line may have any of them.
func clean(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' || r == 0xFFFE || r == 0xFFFF {
			return utf8.RuneError
		}
		return r
	}, s)
}
