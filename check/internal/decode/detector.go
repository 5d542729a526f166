package decode

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
)

// Detector finds the adapter of a log, however late the first line about a cluster comes. Finished files, pipes and
// followed files all use it. Its zero value has seen nothing.
type Detector struct {
	seen   int      // lines
	recent [][]byte // the last of them, if there were too few to judge them alone
	text   bool     // some line was not blank
}

// See takes the next lines, and returns nil until an adapter fits. A weak match counts only in the first lines.
func (d *Detector) See(lines [][]byte) *Choice {
	for some := range slices.Chunk(lines, SniffLines) {
		isFirst := !d.text && d.seen < SniffLines
		if d.text = d.text || len(bytes.TrimSpace(bytes.Join(some, nil))) > 0; isFirst && d.text {
			if a, err := Choose(some, nil); err == nil {
				return a
			}
		}
		if a := goodMatch(some); a != nil {
			return d.found(a)
		}
		if len(d.recent) > 0 { // the new lines alone may give a clearer match, but a few lines may give none
			if a := goodMatch(slices.Concat(d.recent, some)); a != nil {
				d.seen -= len(d.recent)
				return d.found(a)
			}
		}
		d.remember(some)
	}
	return nil
}

func (d *Detector) found(a *adapters.Adapter) *Choice {
	return &Choice{Adapter: a, How: fmt.Sprintf("detected from the lines after line %d; -a NAME chooses another", d.seen)}
}

func (d *Detector) remember(lines [][]byte) {
	d.seen += len(lines)
	if len(d.recent)+len(lines) >= SniffLines {
		d.recent = nil
		return
	}
	for _, line := range lines {
		d.recent = append(d.recent, bytes.Clone(line))
	}
}

// Passed is the lines that a search has gone past.
type Passed struct {
	Lines   int
	TooLong uint64 // the number of the first that could not be searched for its length; 0 if there is none
}

// Recognise returns the adapter of a finished log, or nil. It searches the whole log if it must, and then consumes lines:
// after is what comes before the first ones that the adapter knows. A given adapter reads any log, so its search is short.
func Recognise(src *ingest.Source, given *Choice) (a *Choice, after Passed) {
	head := src.Head(SniffLines)
	a, err := Choose(head, given)
	switch {
	case err != nil:
		d := Detector{text: true}
		after = search(src, math.MaxInt, func(lines [][]byte) bool {
			a = d.See(lines)
			return a != nil
		})
	case given != nil && Ordinary(given) && given.Sniff(head) == 0:
		after = search(src, MaxSearchBytes, func(lines [][]byte) bool { return given.Sniff(lines) > 0 })
	}
	return a, after
}

// LacksServerLines reads a log to its end, and reports whether it has no alarm and no line that an adapter knows well.
func LacksServerLines(src *ingest.Source) bool {
	found := false
	passed := search(src, math.MaxInt, func(lines [][]byte) bool {
		found = goodMatch(lines) != nil
		return found
	})
	return !found && passed.TooLong == 0 && src.Err() == nil
}

// search reads a few lines at a time, until they match or most bytes are read. It returns what came before.
func search(src *ingest.Source, most int, matches func(lines [][]byte) bool) (seen Passed) {
	var rec ingest.Record
	var text []byte
	var lines [][]byte
	for ; most > 0; most -= len(text) {
		text, lines = text[:0], lines[:0]
		for len(lines) < SniffLines && len(text) < MaxSearchBytes && src.Next(&rec) {
			if rec.Flaws&ingest.TooLong != 0 && seen.TooLong == 0 {
				_, seen.TooLong = ingest.SplitRef(rec.Ref)
			}
			text = append(text, rec.Data...)
			lines = append(lines, text[len(text)-len(rec.Data):])
		}
		if len(lines) == 0 || matches(lines) {
			break
		}
		seen.Lines += len(lines)
	}
	return seen
}

// chooseLater searches beyond some first lines without consuming any. On a pipe it waits for more. It returns nil if no
// adapter matches.
func chooseLater(src *ingest.Source, seen int) *Choice {
	d := Detector{seen: seen, text: true}
	for {
		lines := src.Head(math.MaxInt)
		if a := d.See(lines[min(d.seen, len(lines)):]); a != nil || !src.More(MaxSearchBytes) {
			return a
		}
	}
}
