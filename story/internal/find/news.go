package find

import (
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// News returns the incidents that are understood by now and that no earlier call has returned.
func News(w *record.Watch) (news []*Incident) {
	before := w.Reported()
	if !w.Printed || w.Changes() == before.Changes {
		return nil
	}
	q := analyse(w, false)
	reported := make(map[record.ReportedIncident]bool)
	for _, i := range q.incidents {
		key := record.ReportedIncident{Kind: string(i.Kind), From: i.From.Ref}
		if !before.Incidents[key] && q.mayChange(i) {
			continue
		}
		if !before.Incidents[key] && i.From.Ref >= before.Since {
			news = append(news, i)
		}
		reported[key] = true
	}
	before.Changes, before.Incidents = w.Changes(), reported
	if all := w.Observations(); len(all) > record.MaxObservations/2 { // what is older will soon be forgotten in part, and may then look new
		before.Since = all[len(all)-record.MaxObservations/2].Ref
	}
	return news
}

// mayChange reports whether further lines may still give an incident another kind.
func (q *analysis) mayChange(i *Incident) bool {
	age := q.end.since(timeOf(i.From))
	isVague := i.Kind == Unreachable || i.Kind == Suspended && i.Ground == Inferred && age < limit.LateRaft
	return isVague && !i.To.Known() && age < limit.Patience
}
