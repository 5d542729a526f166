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
	if !t.reported.add(findingKey(f), t) {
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

// Reported is what watchers have been given, and by which trace. Lines that are checked a second time do not repeat it. Nil
// remembers nothing.
type Reported struct{ young, old map[reportedKey]*Monitor }

// reportedKey identifies a finding or an event.
type reportedKey struct {
	what string
	at   report.Position
	open bool
}

func findingKey(f *report.Finding) reportedKey { return reportedKey{f.Rule.ID, f.Pos, f.Open} }

// maxReported bounds the memory of an endless run.
const maxReported = 1 << 13

func (t *Reported) by(key reportedKey) *Monitor {
	if by := t.young[key]; by != nil {
		return by
	}
	return t.old[key]
}

// add reports whether something is news. One line may break a rule twice, so a trace may repeat itself.
func (t *Reported) add(key reportedKey, by *Monitor) bool {
	if t == nil {
		return true
	}
	if first := t.by(key); first != nil {
		return first == by
	}
	if t.young == nil || len(t.young) == maxReported {
		t.old, t.young = t.young, map[reportedKey]*Monitor{}
	}
	t.young[key] = by
	return true
}

// Has reports whether watchers have been given a finding.
func (t *Reported) Has(f *report.Finding) bool { return t.by(findingKey(f)) != nil }
