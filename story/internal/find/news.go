package find

import (
	"maps"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// News returns the incidents that are understood by now and that no earlier call has returned.
func News(w *record.Watch) (news []*Incident) {
	before := w.Reported()
	if !w.Printed || w.Changes() == before.Changes {
		return nil
	}
	recent, since := w.Recent(int(w.Changes() - before.Changes))
	q := analyse(recent, false)
	if before.Incidents == nil {
		before.Incidents = make(map[record.ReportedIncident]bool)
	}
	for _, i := range q.incidents {
		key := record.ReportedIncident{Kind: string(i.Kind), From: i.From.Ref}
		if before.Incidents[key] || q.mayChange(i) || i.From.Ref < max(since, before.Since) {
			continue
		}
		news, before.Incidents[key] = append(news, i), true
	}
	before.Changes = w.Changes()
	if all := w.Observations(); len(all) > record.MaxObservations/2 { // what is older will soon be forgotten in part, and may then look new
		before.Since = all[len(all)-record.MaxObservations/2].Ref
	}
	maps.DeleteFunc(before.Incidents, func(key record.ReportedIncident, _ bool) bool { return key.From < before.Since })
	return news
}

// mayChange reports whether further lines may still give an incident another kind.
func (q *analysis) mayChange(i *Incident) bool {
	age := q.end.since(timeOf(i.From))
	isVague := i.Kind == Unreachable || i.Kind == Suspended && i.Ground == Inferred && age < limit.LateRaft
	return isVague && !i.To.Known() && age < limit.Patience
}
