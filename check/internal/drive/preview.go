package drive

import (
	"cmp"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// What a call claims is judged many lines later, and a live trace may take long to bring those. So its watchers get a preview.
// That is no part of the report, which therefore does not depend on when the input pauses.

// previews is what the watchers were shown ahead of the report.
type previews struct {
	shown map[previewKey]spec.Ref
	lines uint64 // how many were checked at the last preview
}

type previewKey struct {
	rule   *spec.Rule
	group  uint32
	server spec.ID
	term   uint64
	open   bool
}

// maxPreviews bounds the memory of an endless run.
const maxPreviews = 1 << 14

func previewKeyOf(f *report.Finding) previewKey {
	return previewKey{f.Rule, f.Group, f.Server, f.Term, f.Open}
}

// has reports whether the watchers know a finding from a preview.
func (p *previews) has(f *report.Finding) bool {
	ref, isShown := p.shown[previewKeyOf(f)]
	return isShown && ref == f.Ref
}

// preview shows what would be a violation if the trace ended here.
func (m *Monitor) preview() {
	d, p := m.driver, &m.previews
	if p.lines == d.Report.Lines.Checked {
		return
	}
	p.lines = d.Report.Lines.Checked
	if p.shown == nil || len(p.shown) > maxPreviews {
		p.shown = map[previewKey]spec.Ref{}
	}
	_, isKey := d.trace.Input.(*records)
	mayBeLate := isKey || d.trace.hasSeveralLogs() // the lines of another server, so that an absence is no news
	for _, found := range d.Checker.Preview() {
		f := d.describe(&ingest.Record{}, found)
		if p.shown[previewKeyOf(f)] != 0 || f.Open && mayBeLate || m.guesses(f) != nil {
			continue
		}
		m.pending.failed = cmp.Or(m.pending.failed, m.show(f))
		p.shown[previewKeyOf(f)] = f.Ref
	}
}
