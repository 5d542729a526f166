package drive

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// Condition is how a live trace stands, besides its findings and leaders.
type Condition struct {
	// Resuming: it has yet to read what was written while nobody followed it, so a saved outage or silence may be over.
	Resuming bool

	NotChecked   bool              // too few of its lines are understood, or one of its logs cannot be read
	LastLine     time.Time         // when that was read
	SilenceLimit time.Duration     // a longer silence is unusual for it
	Accidents    map[string]uint64 // the incidents after which data may be gone, by kind
	Warnings     uint64            // different warnings and errors that nothing accounts for
	Data         *DataCondition    // nil unless the lines are about Kafka's partitions
}

// Condition returns how a live trace stands; nil for other traces.
func (d *Driver) Condition() *Condition {
	t := d.live
	if t == nil {
		return nil
	}
	t.listen()
	c := &Condition{
		Resuming: t.Resuming, NotChecked: t.carried.NotUnderstood || t.Unreadable, LastLine: t.carried.LastLine, SilenceLimit: t.silenceLimit(),
		Accidents: map[string]uint64{}, Warnings: t.carried.Warnings, Data: t.data,
	}
	for kind, n := range t.incidents {
		if story.IncidentKind(kind).Accident() {
			c.Accidents[kind] = n
		}
	}
	return c
}

// Some idle servers write a line every second, and others none for a day. So a silence is news once it has lasted twice as
// long as the longest one before it, within these bounds.
const shortSilence, longSilence = time.Minute, time.Hour

func (t *Monitor) silenceLimit() time.Duration {
	return min(max(2*t.carried.LongestSilence, shortSilence), longSilence)
}

// listen notes when the last line came, and tells when the logs go silent and when they go on.
func (t *Monitor) listen() {
	now, c := time.Now(), t.carried
	silence := now.Sub(c.LastLine)
	switch lines := t.Report.Lines.Read; {
	case lines != t.heard || c.LastLine.IsZero():
		if !t.Resuming && !c.LastLine.IsZero() { // otherwise nobody has listened
			c.LongestSilence = max(c.LongestSilence, silence)
		}
		if t.silent {
			t.publish(Event{Kind: SilenceEnds, Text: t.Report.Trace + ": there are new lines again"})
		}
		t.heard, t.silent, c.LastLine = lines, false, now
	case !t.silent && !t.Resuming && silence > t.silenceLimit():
		t.silent = true
		t.publish(Event{Kind: Silent, Text: fmt.Sprintf("%s: no line for %s; the servers may be idle, or all down", t.Report.Trace, silence.Round(time.Second))})
	}
}

// fewLines is how many unrecognised lines say nothing yet about a log.
const fewLines = 20

// tellUnread tells what keeps the trace from passing: damaged lines, or too many that the adapter does not know.
func (t *Monitor) tellUnread() {
	l, c := &t.Report.Lines, t.carried
	if l.Damaged > 0 && !c.Damaged {
		c.Damaged = true
		first := t.commonest("damaged")
		t.publish(Event{Kind: Damaged, Text: "a line cannot be read: " + first.Name, At: first.First}, reportedKey{what: string(Damaged), at: first.First})
	}
	notUnderstood := t.Report.Against == "" && l.Unrecognised >= fewLines && !replay.Understood(l.Checked, l.Unrecognised)
	if notUnderstood == c.NotUnderstood {
		return
	}
	e := Event{Kind: Checked, Text: t.Report.Trace + ": most lines are understood again"}
	if c.NotUnderstood = notUnderstood; notUnderstood {
		first := t.commonest("unrecognised")
		e = Event{Kind: NotChecked, At: first.First, Text: fmt.Sprintf("adapter %s does not understand %d of %d lines, so little is checked: %s",
			t.Report.Adapter, l.Unrecognised, l.Checked+l.Unrecognised, first.Name)}
	}
	t.publish(e, t.keysOfLogs(string(e.Kind))...)
}

// commonest returns the reason of a kind that the most lines have. There must be one.
func (t *Monitor) commonest(kind string) (most *report.Reason) {
	for _, r := range t.reasons {
		if r.Kind == kind && (most == nil || r.Count > most.Count || r.Count == most.Count && r.Name < most.Name) {
			most = r
		}
	}
	return most
}
