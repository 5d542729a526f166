package drive

import (
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// A cluster that is built again under the same names looks like one that has lost its disks, until its servers go through
// the early terms again. The report of a file withdraws such findings, but nobody can take back an alarm. So while a server
// is back without its data, watchers get a violation as inconclusive. They get it again if the cluster is the old one.
// The same holds for as long as a violation rests on any other guess.

// pendingFindings stands between a driver and the watchers of its findings.
type pendingFindings struct {
	watchers func(*report.Finding) error
	findings []*report.Finding     // violations that watchers know as inconclusive
	counted  map[*spec.Rule]uint64 // how many there are, with their repeats
	cleared  []*report.Finding     // held ones that proved to be none
	failed   error                 // of a watcher; returned with the next finding, or at the end
	pausing  bool                  // the trace ends only for this process
}

// notBuiltAgain is what a live trace guesses while a server is back without its data.
var notBuiltAgain = assume.Assumption{
	Kind: assume.OneGeneration, Text: "the cluster was not built again", Unless: "the cluster was built again; later lines will tell",
}

// maxHeld is how many violations are held back. Further ones are only counted.
const maxHeld = 64

// holdBack puts the monitor in front of the watchers so far.
func (m *Monitor) holdBack() {
	d, h := m.driver, &m.pending
	h.watchers, d.Found = d.Found, m.found
	h.counted = map[*spec.Rule]uint64{}
	for _, f := range h.findings {
		h.counted[f.Rule]++
	}
	d.Watch(Watcher{After: m.reconsider})
}

func (m *Monitor) found(f *report.Finding) error {
	h := &m.pending
	if h.failed != nil {
		return h.failed
	}
	if h.pausing && (f.Open || f.Rule.Quality()) { // it is about the end of the trace, and the next run goes on
		return nil
	}
	guesses := m.guesses(f)
	if guesses == nil {
		return m.show(f)
	}
	if len(h.findings) < maxHeld {
		h.findings = append(h.findings, f)
	}
	h.counted[f.Rule]++
	open, finding := *f, *f.Finding
	open.Finding = &finding
	verdict.Doubt(&open, guesses)
	return m.show(&open)
}

// guesses returns those that keep a finding from being a violation for now.
func (m *Monitor) guesses(f *report.Finding) assume.List {
	if f.Verdict() != replay.Violation {
		return nil
	}
	if m.driver.Checker.StartedEmpty(f.Group) {
		return assume.List{notBuiltAgain}
	}
	return verdict.Guesses(f, m.driver.basis())
}

// show gives a finding to the watchers, unless another trace of the same lines has.
func (m *Monitor) show(f *report.Finding) error {
	if m.previews.has(f) || !m.publisher.IsNew(f) {
		return nil
	}
	return m.pending.watchers(f)
}

// reconsider releases the held findings once it is known which cluster it is.
func (m *Monitor) reconsider() {
	for _, f := range m.pending.findings {
		if m.guesses(f) != nil {
			return
		}
	}
	if m.pending.findings != nil {
		m.pending.failed = m.settle()
	}
}

// settle shows the violations that still stand.
func (m *Monitor) settle() error {
	h := &m.pending
	held := h.findings
	h.findings = nil
	clear(h.counted)
	for _, f := range held {
		certain := !f.Open && verdict.Guesses(f, m.driver.basis()) == nil
		if h.failed == nil && certain && m.driver.Checker.Stands(f.Finding) {
			h.failed = m.show(f)
		} else if !f.Unlisted {
			h.cleared = append(h.cleared, f)
		}
	}
	for _, f := range h.cleared {
		f.Withdrawn = false // it was never shown as a violation
	}
	return h.failed
}

// Broken is [replay.Checker.Broken], as the watchers of the findings know it.
func (d *Driver) Broken(each func(r *spec.Rule, certain, open uint64)) {
	doubted := map[*spec.Rule]uint64{}
	d.Checker.Broken(func(r *spec.Rule, certain, open uint64) {
		var n uint64
		if d.live != nil {
			n = min(certain, d.live.pending.counted[r]-doubted[r])
			doubted[r] += n
		}
		each(r, certain-n, open+n)
	})
}
