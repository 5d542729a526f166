package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/report"
)

// eventLine is an event in -o ndjson.
type eventLine struct {
	Type     string          `json:"type"`
	Trace    string          `json:"trace"`
	Event    check.EventKind `json:"event"`
	Incident string          `json:"incident,omitempty"`
	Group    string          `json:"group,omitempty"`
	Server   string          `json:"server"`
	Name     string          `json:"name"`
	Term     uint64          `json:"term,omitempty"`
	Time     time.Time       `json:"time,omitzero"`
	Position report.Position `json:"position"`
	Message  string          `json:"message"`
	Next     string          `json:"next,omitempty"`
	Planned  bool            `json:"planned,omitempty"`
}

// newsPrinter prints events on standard error, and with --events into -o ndjson.
type newsPrinter struct {
	run       *checkRun
	throttles [topics]throttle
}

func (r *checkRun) newsPrinter() *newsPrinter {
	p := &newsPrinter{run: r}
	for i := range p.throttles {
		p.throttles[i].print = r.tell
	}
	return p
}

// print takes an event of a trace.
func (p *newsPrinter) print(trace string, e check.Event) {
	if p.run.prints(e) {
		p.throttles[topicOf(e)].offer(sentenceOf(e)+p.run.traceOf(trace, e), advice.Numbered(e.Next), time.Now())
	}
	p.run.writeEvent(trace, e)
}

// traceOf names the trace of a health, once several traces have had one. The result begins with a space, or is empty.
func (r *checkRun) traceOf(trace string, e check.Event) string {
	if e.Kind != check.HealthChanged {
		return ""
	}
	r.firstHealth = cmp.Or(r.firstHealth, trace)
	if r.hasSeveralHealths = r.hasSeveralHealths || trace != r.firstHealth; !r.hasSeveralHealths {
		return ""
	}
	return " [" + trace + "]"
}

// flush prints the lines whose turn has come.
func (p *newsPrinter) flush() {
	for i := range p.throttles {
		if p.throttles[i].waiting != "" {
			p.throttles[i].flush(time.Now())
		}
	}
}

// newsWatcher prints the events of a live trace.
func (r *checkRun) newsWatcher(trace *report.Report) check.Watcher {
	p := r.newsPrinter()
	return check.Watcher{Event: func(e check.Event) { p.print(trace.Trace, e) }, After: p.flush}
}

// inputEvent takes news of a log that has no trace.
func (r *checkRun) inputEvent(log string, e check.Event) {
	if r.prints(e) {
		r.tell(sentenceOf(e), advice.Numbered(e.Next))
	}
	r.writeEvent(log, e)
	if r.metrics != nil {
		r.metrics.Event(log, e)
	}
}

// Without -v, three unexplained messages are printed at once, and then one in ten minutes. --events has all.
const warningBurst, perWarning = 3, 10 * time.Minute

// prints reports whether an event goes to standard error.
func (r *checkRun) prints(e check.Event) bool {
	if e.Kind != check.Unexplained || r.verbose {
		return true
	}
	now := time.Now()
	if r.warningsPaid.Before(now) {
		r.warningsPaid = now
	}
	if r.warningsPaid.Sub(now) > (warningBurst-1)*perWarning {
		return false
	}
	r.warningsPaid = r.warningsPaid.Add(perWarning)
	return true
}

// The topics of news. Each has a throttle of its own, so that a storm of one hides no other.
const (
	leaderNews = iota
	incidentNews
	lossNews
	healthNews // its last line must be the last that is printed
	rescueNews // what somebody must act on
	otherNews
	topics
)

func topicOf(e check.Event) int {
	switch {
	case e.Kind == check.HealthChanged:
		return healthNews
	case e.Next != "":
		return rescueNews
	case e.Kind == check.Elected, e.Kind == check.LeaderLost, e.Kind == check.LeaderStays:
		return leaderNews
	case e.Kind == check.Incident:
		return incidentNews
	case e.Kind == check.Loss, e.Kind == check.UncleanElection:
		return lossNews
	}
	return otherNews
}

// throttle keeps a storm of elections, or the past of a long log, from burying the findings. The newest line is never
// lost: it waits for its turn.
type throttle struct {
	print   func(sentence string, steps []string)
	paid    time.Time // until when the lines so far have used up the rate
	waiting string
	steps   []string // of that line
	skipped int      // lines before that one
}

// A throttle prints newsBurst lines at once, and then one in each perNews.
const newsBurst, perNews = 40, 5 * time.Second

func (t *throttle) offer(text string, steps []string, now time.Time) {
	if t.waiting != "" {
		t.skipped++
	}
	t.waiting, t.steps = text, steps
	t.flush(now)
}

func (t *throttle) flush(now time.Time) {
	if t.paid.Before(now) {
		t.paid = now
	}
	if t.waiting == "" || t.paid.Sub(now) > (newsBurst-1)*perNews {
		return
	}
	if t.skipped > 0 {
		t.waiting += fmt.Sprintf("; %d before it not shown, --events has all", t.skipped)
	}
	t.print(t.waiting, t.steps)
	*t = throttle{print: t.print, paid: t.paid.Add(perNews)}
}

func sentenceOf(e check.Event) string {
	text := e.Text
	if e.Group != "" {
		text = "group " + e.Group + ": " + text
	}
	if !e.Time.IsZero() {
		text = e.Time.Format("15:04:05.000 ") + text
	}
	if e.At.Line != 0 {
		text += " (" + e.At.String() + ")"
	}
	if e.Next != "" && advice.Numbered(e.Next) == nil {
		text += "; next: " + e.Next
	}
	return text
}

// tell prints an event. The steps of a repair get a line each.
func (r *checkRun) tell(sentence string, steps []string) {
	r.inform(sentence)
	for k, step := range steps {
		r.inform(fmt.Sprintf("  %d. %s", k+1, step))
	}
}

// writeEvent adds an event to -o ndjson. An output that cannot be written fails at the end of the trace.
func (r *checkRun) writeEvent(trace string, e check.Event) {
	for _, o := range r.outs {
		if r.events && o.format == "ndjson" {
			if e.Time.IsZero() { // no line dates it
				e.Time = time.Now().UTC()
			}
			line := json.NewEncoder(o.w)
			line.SetEscapeHTML(false)
			_ = line.Encode(eventLine{"event", trace, e.Kind, e.Incident, e.Group, e.Server, e.Name, e.Term, e.Time, e.At, e.Text, e.Next, e.Planned})
		}
	}
}
