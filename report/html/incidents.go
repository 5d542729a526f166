package html

import (
	"slices"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// band is a stretch of the strip: an outage across all lanes, or an incident on one.
type band struct {
	From point  `json:"from"`
	To   *point `json:"to"` // null if it lasts, or has no length
}

// point is a place on both axes of the strip.
type point struct {
	Time  float64 `json:"t"` // ms since Start
	Order uint64  `json:"o"`
}

// incident is where an incident is drawn. Its text is in the report, under the same number.
type incident struct {
	band
	Lane int    `json:"lane"`
	Gist string `json:"gist"`

	Accident bool `json:"accident,omitempty"` // data may be gone because of it
}

func (p *page) band(from, to story.Place) band {
	b := band{From: point{p.since(from.Time), from.Event}}
	if to.Time != 0 {
		b.To = &point{p.since(to.Time), to.Event}
	}
	return b
}

// addIncidents places the incidents and outages. A server that has no lane yet gets an empty one, as
// all do in a trace of several groups.
func (p *page) addIncidents(r *report.Report) {
	p.Incidents, p.Outages = []incident{}, []band{}
	if r.Story == nil {
		return
	}
	var missing []string
	for _, i := range r.Story.Incidents {
		if p.lane(i.Server) < 0 {
			missing = append(missing, i.Server)
		}
	}
	slices.Sort(missing)
	for _, name := range slices.Compact(missing) {
		p.Servers = append(p.Servers, server{Name: name})
	}
	for _, i := range r.Story.Incidents {
		p.Incidents = append(p.Incidents, incident{p.band(i.From, i.To), p.lane(i.Server), i.Gist(), i.Kind.Accident()})
	}
	for _, o := range r.Story.Outages {
		p.Outages = append(p.Outages, p.band(o.From, o.To))
	}
}

// lane returns the number of a server's lane, or -1.
func (p *page) lane(name string) int {
	return slices.IndexFunc(p.Servers, func(s server) bool { return s.Name == name })
}

// relate says which incident a row is, or follows from.
func (p *page) relate(from *report.Row, to *row) {
	to.Incident = -1
	switch {
	case from.Incident != nil:
		to.Kind = "incident"
		to.Incident = slices.Index(p.story.Incidents, from.Incident)
		to.On = [][2]int{{p.lane(from.Incident.Server), begins}}
	case from.Moment != nil && p.story.Consequence(from.Moment):
		to.Incident = slices.Index(p.story.Incidents, p.story.During(from.At))
	}
}
