package main

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/check"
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
}

// newsWatcher prints the news of a live trace on standard error, and with --events into -o ndjson.
func (r *checkRun) newsWatcher(trace *report.Report) check.Watcher {
	leaders, incidents := &throttle{print: r.inform}, &throttle{print: r.inform}
	return check.Watcher{
		Event: func(e check.Event) {
			if e.Kind == check.Incident {
				incidents.offer(sentenceOf(e), time.Now())
			} else {
				leaders.offer(sentenceOf(e), time.Now())
			}
			r.writeEvent(trace, e)
		},
		After: func() {
			if leaders.waiting != "" || incidents.waiting != "" {
				leaders.flush(time.Now())
				incidents.flush(time.Now())
			}
		},
	}
}

// throttle keeps a storm of elections, or the past of a long log, from burying the findings. The newest line is never
// lost: it waits for its turn.
type throttle struct {
	print   func(string)
	paid    time.Time // until when the lines so far have used up the rate
	waiting string
	skipped int // lines before that one
}

// A throttle prints newsBurst lines at once, and then one in each perNews.
const newsBurst, perNews = 40, 5 * time.Second

func (t *throttle) offer(text string, now time.Time) {
	if t.waiting != "" {
		t.skipped++
	}
	t.waiting = text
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
	t.print(t.waiting)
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
	return text + " (" + e.At.String() + ")"
}

// writeEvent adds an event to -o ndjson. An output that cannot be written fails at the end of the trace.
func (r *checkRun) writeEvent(trace *report.Report, e check.Event) {
	for _, o := range r.outs {
		if r.events && o.format == "ndjson" {
			line := json.NewEncoder(o.w)
			line.SetEscapeHTML(false)
			_ = line.Encode(eventLine{"event", trace.Trace, e.Kind, e.Incident, e.Group, e.Server, e.Name, e.Term, e.Time, e.At, e.Text})
		}
	}
}
