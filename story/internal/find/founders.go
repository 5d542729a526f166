package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// founder opens an incident if a server led a cluster of its own before it was added to this one. A new server does that if it is
// told to bootstrap. Both clusters count their terms from the beginning, so one term then has two leaders.
func (q *analysis) founder(s *server) {
	if len(s.members) == 0 || len(s.leaderships) == 0 || len(s.forcings) > 0 {
		return
	}
	add, own := s.members[0], s.leaderships[0]
	addedLater := add.Kind == record.Added && add.by != s && own.from.at() < add.at().minus(limit.ClockSlack)
	if !addedLater || own.from.Note.Term == 0 || s.knewOthers(add.at().minus(limit.ClockSlack)) {
		return
	}
	k := slices.IndexFunc(add.by.leaderships, func(o *leadership) bool { return o.group == own.group && o.from.Note.Term == own.from.Note.Term })
	if k < 0 {
		return
	}
	i := q.open(Misconfigured, s, own.from.Place, Inferred)
	i.Detail = OwnCluster{AddedBy: add.by.name, Added: add.Place}
	i.Next.Task = WhyBootstrap
	i.cite(add.by.leaderships[k].from.Place, LeadsOtherCluster)
	i.cite(own.from.Place, WinsAlone)
	i.cite(add.Place, AddsIt)
}

// knewOthers reports whether a line up to an instant connects the server with another one.
func (s *server) knewOthers(t instant) bool {
	return len(s.contacts(0, t))+len(s.complaints.between(0, t))+len(s.lost.between(0, t)) > 0
}
