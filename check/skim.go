package check

import (
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
)

// skimmable is an [Input] that can pass over the quiet lines of its files. The report is the same either way.
type skimmable interface {
	skim()
}

// skim lets the input pass over quiet lines, unless a watcher wants them. Call it before the first line.
func (d *Driver) skim() {
	if in, ok := d.trace.Input.(skimmable); ok && !d.everyLine {
		in.skim()
	}
}

func (s *stream) skim() { s.skimEvery(0) }

func (c *cluster) skim() {
	c.skims = true
	for _, m := range c.members {
		m.skim()
	}
}

// signOfLife is how often a log of a cluster delivers a quiet line. It stays below minRest in package story, the
// shortest pause that counts.
const signOfLife = 450 * time.Millisecond

func (m *member) skim() {
	if m.stamps == nil {
		m.skimEvery(0)
	} else {
		m.skimEvery(signOfLife)
	}
}

func (s *stream) skimEvery(every time.Duration) {
	if d, ok := s.decoder.(adapters.Skimmed); ok {
		words := d.Words()
		s.Skim(ingest.Skim{Words: words, Following: words.Following, Every: every})
	}
}
