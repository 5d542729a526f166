package main

import (
	"encoding/json"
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
	Term     uint64          `json:"term,omitempty"`
	Time     time.Time       `json:"time,omitzero"`
	Position report.Position `json:"position"`
	Message  string          `json:"message"`
}

// tell prints the news of a live trace on standard error, and with --events into -o ndjson. An output that cannot be
// written fails at the end of the trace.
func (r *checkRun) tell(trace *report.Report, e check.Event) {
	text := e.Text
	if e.Group != "" {
		text = "group " + e.Group + ": " + text
	}
	if !e.Time.IsZero() {
		text = e.Time.Format("15:04:05.000 ") + text
	}
	r.inform(text + " (" + e.At.String() + ")")
	for _, o := range r.outs {
		if r.events && o.format == "ndjson" {
			line := json.NewEncoder(o.w)
			line.SetEscapeHTML(false)
			_ = line.Encode(eventLine{"event", trace.Trace, e.Kind, e.Incident, e.Group, e.Server, e.Term, e.Time, e.At, e.Text})
		}
	}
}
