package drive

import (
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// A cluster that is built again under the same names looks like one that has lost its disks, until its servers go through
// the early terms again. The report of a file withdraws such findings, but nobody can take back an alarm. So while a server
// is back without its data, watchers get a violation as inconclusive. They get it again if the cluster is the old one.

// heldFindings stands between a driver and the watchers of its findings.
type heldFindings struct {
	watchers func(*report.Finding) error
	held     []*report.Finding     // violations that watchers know as inconclusive
	counted  map[*spec.Rule]uint64 // how many there are, with their repeats
	cleared  []*report.Finding     // held ones that proved to be none
	failed   error                 // of a watcher; returned with the next finding, or at the end
	wipes    map[string]*wipes     // by the name of the group, which its successors keep
}

const builtAgain = "the cluster was built again; later lines will tell"

// maxHeld is how many violations are held back. Further ones are only counted.
const maxHeld = 64

// holdBack puts the doubts in front of the watchers so far.
func (t *Monitor) holdBack() {
	t.watchers, t.Found = t.Found, t.found
	t.counted = map[*spec.Rule]uint64{}
	for _, f := range t.held {
		t.counted[f.Rule]++
	}
	t.Watch(Watcher{After: t.reconsider})
}

func (t *Monitor) found(f *report.Finding) error {
	if t.failed != nil {
		return t.failed
	}
	if t.pausing && (f.Open || f.Rule.Quality()) { // it is about the end of the trace, and the next run goes on
		return nil
	}
	if f.Open || f.Rule.Quality() || f.Rule.Alarm() || !t.Checker.StartedEmpty(f.Group) {
		return t.show(f)
	}
	if len(t.held) < maxHeld {
		t.held = append(t.held, f)
	}
	t.counted[f.Rule]++
	open, finding := *f, *f.Finding
	finding.Open, finding.Unless = true, builtAgain
	open.Finding = &finding
	return t.show(&open)
}

// show gives a finding to the watchers, unless another trace of the same lines has.
func (t *Monitor) show(f *report.Finding) error {
	if !t.reported.add(findingKey(f).digest(), t.number) {
		return nil
	}
	return t.watchers(f)
}

// reconsider ends the doubts once it is known which cluster it is.
func (t *Monitor) reconsider() {
	for _, f := range t.held {
		if t.Checker.StartedEmpty(f.Group) {
			return
		}
	}
	if t.held != nil {
		t.failed = t.Settle()
	}
}

// Settle shows the violations that still stand.
func (t *Monitor) Settle() error {
	held := t.held
	t.held = nil
	clear(t.counted)
	for _, f := range held {
		if t.failed == nil && !f.Open && t.Checker.Stands(f.Finding) {
			t.failed = t.show(f)
		} else if !f.Unlisted {
			t.cleared = append(t.cleared, f)
		}
	}
	for _, f := range t.cleared {
		f.Withdrawn = false // it was never shown as a violation
	}
	return t.failed
}

// Broken is [replay.Checker.Broken], as the watchers of the findings know it.
func (d *Driver) Broken(each func(r *spec.Rule, certain, open uint64)) {
	doubted := map[*spec.Rule]uint64{}
	d.Checker.Broken(func(r *spec.Rule, certain, open uint64) {
		var n uint64
		if d.live != nil {
			n = min(certain, d.live.counted[r]-doubted[r])
			doubted[r] += n
		}
		each(r, certain-n, open+n)
	})
}
