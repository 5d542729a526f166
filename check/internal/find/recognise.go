package find

import (
	"math"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
)

// preamble is the lines that a search has gone past.
type preamble struct {
	lines   int
	tooLong uint64 // the number of the first that could not be searched for its length; 0 if there is none
}

// recognise returns the adapter of a finished log, or nil. It searches the whole log if it must, and then consumes lines:
// after is what comes before the first ones that the adapter knows. A given adapter reads any log, so its search is short.
func recognise(src *ingest.Source, given *decode.Choice) (a *decode.Choice, after preamble) {
	head := src.Head(decode.SniffLines)
	a, err := decode.ChooseByHead(src, given)
	switch {
	case err != nil:
		return recogniseWell(src)
	case given != nil && decode.TraitsOf(given).Ordinary && given.Sniff(head) == 0:
		after = scan(src, decode.MaxSearchBytes, func(lines [][]byte) bool { return given.Sniff(lines) > 0 })
	}
	return a, after
}

// recogniseWell reads a log up to its first alarm, or to the first lines that an adapter knows well.
func recogniseWell(src *ingest.Source) (a *decode.Choice, after preamble) {
	d := decode.Detector{Strict: true}
	after = scan(src, math.MaxInt, func(lines [][]byte) bool {
		a = d.See(lines)
		return a != nil
	})
	return a, after
}

// scan reads a few lines at a time, until they match or most bytes are read. It returns what came before.
func scan(src *ingest.Source, most int, matches func(lines [][]byte) bool) (seen preamble) {
	var rec ingest.Record
	var text []byte
	var lines [][]byte
	for ; most > 0; most -= len(text) {
		text, lines = text[:0], lines[:0]
		for len(lines) < decode.SniffLines && len(text) < decode.MaxSearchBytes && src.Next(&rec) {
			if rec.Flaws&ingest.TooLong != 0 && seen.tooLong == 0 {
				_, seen.tooLong = ingest.SplitRef(rec.Ref)
			}
			text = append(text, rec.Data...)
			lines = append(lines, text[len(text)-len(rec.Data):])
		}
		if len(lines) == 0 || matches(lines) {
			break
		}
		seen.lines += len(lines)
	}
	return seen
}
