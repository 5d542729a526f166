package observer

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// progress tells somebody how far a long fetch has come.
type progress struct {
	note func(text string)
	told time.Time // when the last note was given, or the fetch fell behind; zero while it keeps up
}

// progressInterval is the time before the first note, and between two.
const progressInterval = 2 * time.Second

// ShowProgress has note told every few seconds how far the copy has come, while it is behind the leader. note may be nil.
func (m *Mirror) ShowProgress(note func(text string)) {
	if note != nil {
		m.progress = &progress{note: note}
	}
}

// reach takes the offset of the copy, and the leader's high watermark. p may be nil.
func (p *progress) reach(offset, high int64, now time.Time) {
	switch {
	case p == nil:
	case offset >= high:
		p.told = time.Time{}
	case p.told.IsZero():
		p.told = now
	case now.Sub(p.told) >= progressInterval:
		p.told = now
		p.note(fmt.Sprintf("fetched the metadata log up to offset %s of %s", prose.Thousands(offset), prose.Thousands(high)))
	}
}
