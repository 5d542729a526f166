package unexplained

import (
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// This file finds the message that makes up most of a log without being a warning. A server that retries in a tight loop often logs the
// reason at INFO. Skimming skips nearly all such lines, so their number is estimated from those around each gap.

// floods finds that message in constant memory. Each message has its place among some candidates, where it competes with the few others
// of that place, by the majority vote of Boyer and Moore. One that is most of the log wins that early, and is counted from then on.
type floods struct {
	candidates [16]candidate

	previous uint64 // the key of the last line that was seen; 0 if that was a step or a warning
	unseen   uint64 // how many lines were skipped since then
	offered  uint64 // how many lines were not skipped
}

type candidate struct {
	key         uint64
	lead, count uint64 // in halves of a line: by how much it is ahead of its rivals, and how much it has had since it took their place

	line     []byte // the beginning of its first line since then
	levelEnd int
	ref      spec.Ref
}

const (
	// fewestOfFlood is how many lines make a flood. In a shorter excerpt, nobody overlooks them.
	fewestOfFlood = 20
	// keptOfLine is how many bytes of a line a candidate keeps.
	keptOfLine = 1024
)

// see counts a line that is no warning. The lines that were skipped before it count half for it, and half for the one before them.
func (f *floods) see(line []byte, levelEnd int, ref spec.Ref) {
	const enough, thenOneIn = 2000, 31 // a prime, so that it keeps no step with a log that repeats itself
	if f.offered++; f.offered > enough && f.offered%thenOneIn != 0 {
		f.unseen++
		return
	}
	weight := 2 + f.unseen
	f.interrupt()
	if len(line) == 0 || line[0] <= ' ' { // it continues a message
		return
	}
	f.previous = messageOf(line, levelEnd).key()
	switch c := f.candidateFor(f.previous); {
	case c.key == f.previous:
		c.lead, c.count = c.lead+weight, c.count+weight
	case c.lead > weight:
		c.lead -= weight
	default:
		kept := append(c.line[:0], line[:min(len(line), keptOfLine)]...)
		*c = candidate{key: f.previous, lead: weight - c.lead, count: weight, line: kept, levelEnd: levelEnd, ref: ref}
	}
}

// interrupt ends a gap, and gives the line before it its half.
func (f *floods) interrupt() {
	if c := f.candidateFor(f.previous); f.previous != 0 && c.key == f.previous {
		c.lead, c.count = c.lead+f.unseen, c.count+f.unseen
	}
	f.previous, f.unseen = 0, 0
}

func (f *floods) candidateFor(key uint64) *candidate {
	return &f.candidates[(key>>32)%uint64(len(f.candidates))]
}

// verbose matches the end of a level at which any log is mostly one message, such as a heartbeat.
var verbose = lazy.MustCompile(`(?i)(?:trace|trc|debu?g|dbg|\bD)$`)

// flood returns the message that is more than half of the log, or nil.
func (t *Tally) flood() (key uint64, g *group) {
	for _, c := range t.floods.candidates {
		if lines := c.count / 2; 2*lines > t.lines && lines >= fewestOfFlood && c.levelEnd <= len(c.line) {
			g = &group{quoted: quote(messageOf(c.line, c.levelEnd).String()), level: calm, count: lines, ref: c.ref, running: t.lines}
			g.stamp, _ = new(ingest.Stamps).Read(c.line)
			g.symptom = false // whatever it follows from, so many lines have more to say
			g.ordinary = g.ordinary || verbose().Match(c.line[:c.levelEnd])
			return c.key, g
		}
	}
	return 0, nil
}

// A sampler picks lines from those that are skipped, so that no gap is long beside the log. It takes about 2,000 of a million.
type sampler struct{ seen, next uint64 }

func (s *sampler) picks() bool {
	if s.seen++; s.seen < s.next {
		return false
	}
	s.next = s.seen + 13 + s.seen/256
	return true
}
