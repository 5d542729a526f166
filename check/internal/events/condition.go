package events

import (
	"fmt"
	"iter"
	"time"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/partitions"
	"github.com/tracecheck/tracecheck/story"
)

// Condition is how a live trace stands, besides its findings and leaders.
type Condition struct {
	// Resuming: it has yet to read what was written while nobody followed it, so a saved outage or silence may be over.
	Resuming bool

	NotChecked   bool              // too few of its lines are understood, or one of its logs cannot be read
	LastLine     time.Time         // when that was read
	SilenceLimit time.Duration     // a longer silence is unusual for it; 0 if none is
	Accidents    map[string]uint64 // the incidents after which data may be gone, by kind
	Warnings     uint64            // different warnings and errors that nothing accounts for
	Data         *DataCondition    // nil unless the lines are about Kafka's partitions
}

// Condition returns how the trace stands. resuming is as in the result.
func (p *Publisher) Condition(ledger *partitions.Ledger, resuming bool) *Condition {
	p.noteLines(resuming)
	if p.summed != ledger.Seen() {
		p.summed = ledger.Seen()
		if account := ledger.Account(); account != nil {
			p.data = sumUp(account)
		}
	}
	c := &Condition{
		Resuming: resuming, NotChecked: p.notUnderstood(), LastLine: p.saved.LastLine, SilenceLimit: p.silenceLimit(),
		Accidents: map[string]uint64{}, Warnings: p.saved.Warnings, Data: p.data,
	}
	for kind, n := range p.incidents {
		if story.IncidentKind(kind).Accident() {
			c.Accidents[kind] = n
		}
	}
	return c
}

// Some idle servers write a line every second, and others none for a day. So a silence is news once it has lasted twice as
// long as the longest one before it, within these bounds.
const shortSilence, longSilence = time.Minute, time.Hour

func (p *Publisher) silenceLimit() time.Duration {
	if p.trace.MayEnd {
		return 0
	}
	return min(max(2*p.saved.LongestSilence, shortSilence), longSilence)
}

// noteLines notes when the last line came.
func (p *Publisher) noteLines(resuming bool) {
	s, lines := p.saved, p.trace.Report.Lines.Read
	if lines == p.lines && !s.LastLine.IsZero() {
		return
	}
	now := time.Now()
	if !resuming && !s.LastLine.IsZero() { // otherwise nobody has listened
		s.LongestSilence = max(s.LongestSilence, now.Sub(s.LastLine))
	}
	if p.silent {
		p.deliver(Event{Kind: SilenceEnds, Time: now, Text: p.trace.Report.Trace + ": there are new lines again"})
	}
	p.lines, p.silent, s.LastLine = lines, false, now
}

// Silence publishes that the logs have gone silent, or that they go on. resuming is as in [Condition].
func (p *Publisher) Silence(resuming bool) {
	p.noteLines(resuming)
	silence := time.Since(p.saved.LastLine)
	if p.silent || resuming || p.trace.MayEnd || silence <= p.silenceLimit() {
		return
	}
	p.silent = true
	text := fmt.Sprintf("%s: no line for %s, since %s; the servers may be idle, or all down, so the last health may no longer hold",
		p.trace.Report.Trace, silence.Round(time.Second), p.saved.LastLine.Format(time.TimeOnly))
	p.deliver(Event{Kind: Silent, Text: text, Time: time.Now()})
}

// fewLines is how many unrecognised lines say nothing yet about a log.
const fewLines = 20

func (p *Publisher) notUnderstood() bool {
	r := p.trace.Report
	return r.Against == "" && r.Lines.Unrecognised >= fewLines && !replay.Understood(r.Lines.Checked, r.Lines.Unrecognised)
}

// Unread publishes what keeps the trace from passing: damaged lines, or too many that the adapter does not know. reasons
// says why lines were not checked.
func (p *Publisher) Unread(reasons iter.Seq[*report.Reason]) {
	r, s := p.trace.Report, p.saved
	l := &r.Lines
	if l.Damaged > 0 && !s.Damaged {
		s.Damaged = true
		first := commonest(reasons, "damaged")
		p.deliver(Event{Kind: Damaged, Text: "a line cannot be read: " + first.Name, At: first.First}, key{what: string(Damaged), at: first.First})
	}
	if p.notUnderstood() == s.NotUnderstood {
		return
	}
	e := Event{Kind: Checked, Text: r.Trace + ": most lines are understood again"}
	if s.NotUnderstood = !s.NotUnderstood; s.NotUnderstood {
		first := commonest(reasons, "unrecognised")
		e = Event{Kind: NotChecked, At: first.First, Text: fmt.Sprintf("adapter %s does not understand %d of %d lines, so little is checked: %s",
			r.Adapter, l.Unrecognised, l.Checked+l.Unrecognised, first.Name)}
	}
	p.deliver(e, p.keysOfLogs(string(e.Kind))...)
}

// commonest returns the reason of a kind that the most lines have. There must be one.
func commonest(reasons iter.Seq[*report.Reason], kind string) (most *report.Reason) {
	for r := range reasons {
		if r.Kind == kind && (most == nil || r.Count > most.Count || r.Count == most.Count && r.Name < most.Name) {
			most = r
		}
	}
	return most
}
