package report

import (
	"time"

	"github.com/tracecheck/tracecheck/story"
)

// Dates names the day and the zone of the times in a report: "26 December 2026, times in UTC". It is empty if the story has
// no times.
func (r *Report) Dates() string {
	if r.Story == nil {
		return ""
	}
	var first, last int64
	include := func(p story.Place) {
		if p.Time != 0 && (first == 0 || p.Time < first) {
			first = p.Time
		}
		last = max(last, p.Time)
	}
	for _, m := range r.Story.Moments {
		include(m.Place)
	}
	for _, i := range r.Story.Incidents {
		include(i.From)
	}
	if first == 0 {
		return ""
	}
	days := day(first)
	if day(last) != days {
		days += " to " + day(last)
	}
	return days + ", times in UTC"
}

func day(ns int64) string {
	date, layout := time.Unix(0, ns).UTC(), "2 January 2006"
	if date.Year() <= 1971 { // a log without years begins in 1970, and may pass New Year
		layout = "2 January"
	}
	return date.Format(layout)
}
