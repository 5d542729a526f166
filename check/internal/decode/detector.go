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
	Strict bool // a weak match does not count even in the first lines

	seen   int      // lines
	recent [][]byte // the last of them, if there were too few to judge them alone
	text   bool     // some line was not blank
}

// See takes the next lines, and returns nil until an adapter fits. A weak match counts only in the first lines.
func (d *Detector) See(lines [][]byte) *Choice {
	for some := range slices.Chunk(lines, SniffLines) {
		isFirst := !d.Strict && !d.text && d.seen < SniffLines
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

// chooseLater searches beyond some first lines without consuming any. On a pipe it waits for more. It returns nil if no
// adapter matches.
func chooseLater(src *ingest.Source, seen int) *Choice {
	d := Detector{Strict: true, seen: seen}
	for {
		lines := src.Head(math.MaxInt)
		if a := d.See(lines[min(d.seen, len(lines)):]); a != nil || !src.More(MaxSearchBytes) {
			return a
		}
	}
}
