package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds a leader whose election lies before the logs.

// shownLeader returns the server that a line shows to lead, or to have led until then; or nil.
func (q *analysis) shownLeader(e *event) *server {
	switch {
	case e.Note.Kind == spec.Replicates, e.Note.Kind == spec.QuorumLost:
		return e.by
	case e.losesLeader():
		return e.peer
	case e.Note.Leader != spec.Nil && e.Group != nil:
		return q.named[q.label(record.ServerRef{Group: e.Group, ID: e.Note.Leader})]
	}
	return nil
}

// earlierLeader returns an event that stands for the election of the last server which is seen to lead before any election does, or
// nil. changes are sorted by time.
func (q *analysis) earlierLeader(changes events, group *spec.Group) *event {
	until := forever
	var elected *event
	if k := slices.IndexFunc(changes, func(e *event) bool { return e.Kind == record.BecameLeader }); k >= 0 {
		elected, until = changes[k], changes[k].at()
	}
	var signs events
	for _, s := range q.servers {
		for _, e := range s.timed.between(1, until) {
			isWinner := func(leader *server) bool {
				return elected != nil && (leader == elected.peer || elected.peer == nil && leader == elected.by)
			}
			if leader := q.shownLeader(e); leader != nil && (!isWinner(leader) || e.Note.Kind == spec.QuorumLost) {
				signs = append(signs, e)
			}
		}
	}
	if signs.sort(); len(signs) == 0 {
		return nil
	}
	leader := q.shownLeader(signs[len(signs)-1])
	first := signs[slices.IndexFunc(signs, func(e *event) bool { return q.shownLeader(e) == leader })]
	at := first.Place
	if first.by != leader { // it is missed only some time after its fault
		at.Time = int64(first.at().minus(limit.Quiet))
	}
	return &event{Observation: &record.Observation{Place: at, Last: first.Place, Kind: record.BecameLeader, Group: group, Log: first.Log}, by: first.by, peer: leader}
}
