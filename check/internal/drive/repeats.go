package drive

import (
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/recording"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Only times can prove that a batch was sent twice. Without that proof, a server may really have gone back and taken the same
// steps again, so the lines are replayed. If they break a rule, that finding and all later ones rest on a guess.
//
// A batch that comes again equals earlier lines, one after the other, until its server is back at the line that it had reached.
// A server that goes back and then takes another way has not been repeated by its producer.

// repeats finds out whether a line that breaks a rule is part of such a batch.
type repeats struct {
	lines    []hashedLine // the latest, oldest first
	suspects []suspect    // oldest first
	first    spec.Ref     // the first line that has broken a rule within a whole batch; 0 if none has
}

type hashedLine struct {
	text   uint32
	server spec.ID
}

// suspect is a line that has broken a rule, while the lines since then repeat earlier ones.
type suspect struct {
	ref      spec.Ref
	distance int // in lines, from each copy to its original
	missing  int // how many more copies make the batch whole
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// isCompared reports whether a record has a text that is read even if its log is skimmed.
func isCompared(rec *ingest.Record) bool { return len(rec.Data) > 0 && !rec.Quiet }

// see takes the next line.
func (r *repeats) see(rec *ingest.Record, server spec.ID) {
	if !isCompared(rec) {
		return
	}
	if len(r.lines) == 2*decode.MaxResent {
		r.lines = slices.Delete(r.lines, 0, decode.MaxResent)
	}
	text := crc32.Checksum(rec.Data, castagnoli)
	suspects := r.suspects
	r.suspects = nil
	for _, s := range suspects {
		if r.lines[len(r.lines)-s.distance].text == text {
			s.missing--
			r.add(s)
		}
	}
	r.lines = append(r.lines, hashedLine{text, server})
}

func (r *repeats) add(s suspect) {
	if s.missing > 0 {
		r.suspects = append(r.suspects, s)
	} else if r.first == 0 || s.ref < r.first {
		r.first = s.ref
	}
}

// suspectLast takes the last line, which has broken a rule. Its original is at least so many lines back, and so many lines
// before it must be copies too.
func (r *repeats) suspectLast(ref spec.Ref, nearest, copies int) {
	last := len(r.lines) - 1
	for distance := nearest; distance <= min(last-copies, decode.MaxResent) && r.first == 0; distance++ {
		isKnown := func(s suspect) bool { return s.distance == distance }
		original := last - distance
		if slices.Equal(r.lines[original-copies:original+1], r.lines[last-copies:]) && !slices.ContainsFunc(r.suspects, isKnown) {
			r.add(suspect{ref, distance, r.missing(distance)})
		}
	}
}

// missing returns how many further copies bring the server of the last line back to where it was before the copies began.
func (r *repeats) missing(distance int) int {
	last := len(r.lines) - 1
	original, reached := last-distance, last
	for reached >= distance && r.lines[reached].text == r.lines[reached-distance].text {
		reached--
	}
	for reached > original && r.lines[reached].server != r.lines[last].server {
		reached--
	}
	return reached - original
}

// earlierInPiece returns how many lines of its file precede the last, which has a number there. A header does not count.
func (r *repeats) earlierInPiece(number int) int {
	if first := len(r.lines) - number; first >= 0 && number > 1 && r.lines[first].server == spec.Nil {
		return number - 2
	}
	return number - 1
}

// doubtRepeat takes a finding about the last line.
func (d *Driver) doubtRepeat(rec *ingest.Record, f *replay.Finding) {
	if f.Rule.Quality() || !isCompared(rec) || !d.mayBeResent() {
		return
	}
	if d.skipsRepeats {
		d.needsRepeats = true
		return
	}
	nearest, copies := 1, 0
	switch {
	case d.trace.adapter.Against != "": // a step that is taken twice is the very fault that many specifications look for
		nearest = 2
	case d.trace.resends != nil: // a topic may repeat any batch
	case f.Doubtful:
		return
	case recording.TimeOf(rec.Data) == 0: // without equal times, only a piece that begins with the end of the last suggests a copy
		nearest = max(int(d.trace.Place(rec.Ref).Line), 1)
		copies = d.repeats.earlierInPiece(nearest)
	default: // within one tick of a coarse clock, a faulty server may go back and forth between two states
		nearest = 3
	}
	d.repeats.suspectLast(rec.Ref, nearest, copies)
}

// mayBeResent reports whether the lines come from a topic, or have whole states, which a shipper may have collected. Any other file or
// pipe is what its program wrote.
func (d *Driver) mayBeResent() bool {
	groups := d.trace.Groups.List
	return d.trace.resends != nil || len(groups) > 0 && (groups[0].OfStates || conventions.HasWholeStates(&groups[0].Recording))
}

const noneSentTwice = "no lines were sent twice"

// sentOnce returns the guess that repeated lines are no copies, if a finding rests on it.
func (d *Driver) sentOnce() assume.List {
	from := d.repeats.first
	if from == 0 && d.repeats.suspects != nil {
		from = d.repeats.suspects[0].ref
	}
	if from == 0 {
		return nil
	}
	at := d.trace.Place(from)
	return assume.List{{
		Kind: assume.InOrder, A: assume.Lines{From: from}, Text: noneSentTwice,
		Unless: fmt.Sprintf("a batch was sent twice, since the lines around %s equal earlier ones; check the server's own file, or make the producer idempotent", at),
	}}
}
