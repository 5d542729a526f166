package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file explains the outages in which nothing happened to the leader itself: it lost its majority.

// lostMajority reports whether the leader says that it stepped down for lack of a majority.
func (o *leadership) lostMajority() bool { return o.left != nil && o.left.Note.Kind == spec.QuorumLost }

// absentNewcomers opens an incident for each member that was added and never seen, if a leader then lost its majority.
// Until then it is only a member that has yet to start.
func (q *analysis) absentNewcomers() {
	for _, s := range q.servers {
		if len(s.members) == 0 || len(s.own) > 0 || len(s.reached) > 0 || len(s.absences) > 0 {
			continue
		}
		add := s.members[0]
		missedBy := slices.IndexFunc(q.leaderships, func(o *leadership) bool {
			return o.lostMajority() && o.heldAt(add.at()) && !s.removedAt(o.left.at())
		})
		if add.Kind != record.Added || missedBy < 0 {
			continue
		}
		i := q.open(Unreachable, s, add.Place, Inferred)
		i.Detail = NeverAnswered{}
		i.Next.Task = FindNewcomer
		i.cite(add.Place, AddsIt)
		i.settled = add.at()
	}
}

// blameLastAbsence notes which absence took the leader's majority: the last one to begin before it stepped down.
func (q *analysis) blameLastAbsence(o *leadership, outage Outage) {
	if o.lostTo != nil || !o.lostMajority() || q.groups > 1 {
		return
	}
	for _, k := range slices.Backward(outage.Incidents) {
		i := q.incidents[k]
		if i.Kind.absence() && i.Server != o.leader.name && !i.vague && timeOf(i.From) <= o.left.at() {
			isRecent := o.left.at().since(timeOf(i.From)) <= limit.Quiet
			if isRecent || i.Ground != Inferred { // a leader may wait longer, and no other sentence would tell the outage
				i.lostMajority = cmp.Or(i.lostMajority, o)
			}
			return
		}
	}
}
