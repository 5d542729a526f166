package report

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/prose"
)

type hazardDocument struct {
	Name     string   `json:"name"`
	Position Position `json:"position"`
	Count    uint64   `json:"count"`
	Message  string   `json:"message"`
	Issue    string   `json:"issue"`
	Remedy   string   `json:"remedy"`
}

func (r *Report) hazardDocuments() (all []hazardDocument) {
	for _, h := range r.Summary.Hazards {
		d := hazardDocument{Name: h.Name, Count: h.Count, Message: h.Message, Issue: h.Issue, Remedy: h.Remedy}
		if r.Place != nil {
			d.Position = r.Place(h.Ref)
		}
		all = append(all, d)
	}
	return all
}

// hazards writes each kind of hazard once.
func (w *writer) hazards(r *Report) {
	for _, h := range r.hazardDocuments() {
		at := r.at(h.Position)
		if h.Count > 1 {
			at += " and " + prose.Plural(h.Count-1, "more line")
		}
		w.field("hazard", fmt.Sprintf("%s, at %s: %s. That breaks no rule, but it is safe only by luck.", h.Issue, at, h.Message))
		w.field("remedy", h.Remedy)
		if r.failsOn("hazard") {
			w.field("", "To accept this hazard and fail on the others, add --skip "+h.Name)
		}
	}
}

// unproved returns what the safety of the trace's steps rests on. Nearly every cluster is bootstrapped, so only -v and --spec say that.
func (r *Report) unproved(verbose bool) (texts []string) {
	for _, a := range r.Summary.Unproved {
		if verbose || r.Summary.Module != nil || a.Kind != assume.Bootstrap {
			texts = append(texts, "that "+a.Text)
		}
	}
	return texts
}
