package drive

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// warnings returns the tallies of the trace's logs. An input that is no text has none.
func (d *Driver) warnings() []unexplained.Log {
	if in, ok := d.trace.Input.(interface{ Warnings() []unexplained.Log }); ok {
		return in.Warnings()
	}
	return nil
}

// unexplained returns the warnings and errors so far that nothing accounts for. s may be nil.
func (d *Driver) unexplained(s *story.Story) []report.Unexplained {
	duringIncident := func(time int64) bool { return s != nil && s.During(story.Place{Time: time}) != nil }
	return unexplained.Report(d.warnings(), duringIncident, d.trace.Place)
}

// WarningNews picks the unexplained messages of live logs that are news.
type WarningNews struct {
	opened uint64          // how many messages the logs had had at the last call
	told   map[uint64]bool // by their keys
}

// maxToldWarnings bounds the memory of an endless run. After that many, a message may be told again.
const maxToldWarnings = 4096

// Tell passes on the notable messages that it has not passed on before. No incident is known yet when its first symptoms
// are logged, so these wait for the report.
func (n *WarningNews) Tell(logs []unexplained.Log, place func(spec.Ref) report.Position, tell func(key uint64, e Event)) {
	var opened uint64
	for _, l := range logs {
		opened += l.Opened()
	}
	if opened == n.opened {
		return
	}
	n.opened = opened
	for _, m := range unexplained.Rank(logs, func(int64) bool { return true }) {
		if m.Ordinary || n.told[m.Key] {
			continue
		}
		if n.told == nil || len(n.told) == maxToldWarnings {
			n.told = make(map[uint64]bool)
		}
		n.told[m.Key] = true
		e := Event{Kind: Unexplained, Text: "unexplained: " + m.Sentence(), At: place(m.Ref), Time: timeOf(m.Time)}
		if len(m.Servers) == 1 {
			e.Name = m.Servers[0]
		}
		tell(m.Key, e)
	}
}

// tellWarnings passes on the new unexplained messages of a live trace.
func (t *Monitor) tellWarnings() {
	if t.events == nil {
		return
	}
	t.carried.WarningNews.Tell(t.warnings(), t.trace.Place, func(key uint64, e Event) {
		t.carried.Warnings++
		e.Server = t.serverCalled(e.Name)
		t.publish(e, t.keysOfLogs(fmt.Sprint(e.Kind, key))...)
	})
}

// carryWarnings puts the tallies of the logs into what is saved.
func (t *Monitor) carryWarnings() {
	t.carried.Tallies = nil
	for _, l := range t.warnings() {
		t.carried.Tallies = append(t.carried.Tallies, l.Tally)
	}
}

// resumeWarnings makes the tallies of the logs go on from the saved ones.
func (t *Monitor) resumeWarnings() {
	for i, l := range t.warnings() {
		if saved := t.carried.Tallies; i < len(saved) && saved[i] != nil && l.Tally != nil {
			*l.Tally = *saved[i]
		}
	}
}
