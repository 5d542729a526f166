package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds that two clusters were joined.

// mergedClusters opens an incident if a server is added to one cluster while it leads another. Raft takes two entries with the same
// index and term for equal, so one log then overwrites the other, or the two are mixed.
// The log of the other cluster's leader may be missing, so an earlier leader that still has its data shows the same.
func (q *analysis) mergedClusters() {
	if !q.findMerger((*server).leadershipAt, false) {
		q.findMerger((*server).leadershipBefore, true)
	}
}

// findMerger reports whether it has opened the incident. led returns the leadership of an added server, or nil.
func (q *analysis) findMerger(led func(s *server, add *event) *leadership, ended bool) bool {
	for _, s := range q.servers {
		for _, add := range s.members {
			if !s.isNewTo(add) {
				continue
			}
			o := led(s, add)
			if o == nil || !s.ledStrangers(o, add) {
				continue
			}
			own := o.from
			i := q.open(Merged, s, add.Place, Proved)
			if !s.adds(add.by) && q.unordered(own, add) {
				i.assumed = assume.List{{Kind: assume.ClocksAgree}}
			}
			i.Detail = Merger{AddedBy: add.by.name, LedEarlier: ended}
			i.Next.Task = CopyBothClusters
			i.cite(own.Place, LeadsOthers)
			i.cite(add.Place, AddsIt)
			return true // the other additions belong to the same join
		}
	}
	return false
}

// isNewTo reports whether another server adds this one in a line, and no line shows that it was removed before.
func (s *server) isNewTo(add *event) bool {
	isAddedByPeer := add.Kind == record.Added && add.by != s
	isFresh := isAddedByPeer && add.at() != 0 && !add.replayed()
	return isFresh && !s.wasRemovedBefore(add)
}

// leadershipAt returns the leadership that the server's own log shows at the time of a line, or nil.
func (s *server) leadershipAt(line *event) *leadership {
	for _, o := range s.leaderships {
		lasts := (o.left == nil || o.left.at() >= line.at().minus(limit.ClockSlack)) && !s.starts.anyBetween(o.from.at(), line.at())
		if o.from.by == s && o.from.at() < line.at() && lasts {
			return o
		}
	}
	return nil
}

// leadershipBefore returns a leadership that the server's own log shows before it is added, or nil. It must have kept its data
// ever since. And the one that adds it must have led in the same term, which two members of one cluster never do.
func (s *server) leadershipBefore(add *event) *leadership {
	for _, o := range s.leaderships {
		emptied := slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.FoundNoData && e.at() > o.from.at() })
		sameTerm := func(other *leadership) bool { return other.from.Note.Term == o.from.Note.Term && o.from.Note.Term != 0 }
		if o.from.by == s && o.from.at() < add.at() && !emptied && slices.ContainsFunc(add.by.leaderships, sameTerm) {
			return o
		}
	}
	return nil
}

// ledStrangers reports whether a leadership was of another cluster than the one that adds the server. Both must have followers,
// and the two sides must have had nothing to do with each other.
func (s *server) ledStrangers(o *leadership, add *event) bool {
	before := add.at().minus(limit.ClockSlack)
	if !s.runsAt(o.from.at(), before) {
		return false
	}
	own, theirs := s.peersUntil(before), append(add.by.peersUntil(before), add.by)
	// A log that begins after its server's election need not name a follower. Then it is enough that each leader adds the other.
	electionUnseen := !slices.ContainsFunc(add.by.leaderships, func(o *leadership) bool { return o.from.by == add.by && o.from.at() <= add.at() })
	bothHaveFollowers := len(own) > 0 && (len(theirs) > 1 || electionUnseen && s.adds(add.by))
	acquainted := slices.Contains(theirs, s) || slices.ContainsFunc(own, func(peer *server) bool { return slices.Contains(theirs, peer) })
	return bothHaveFollowers && !acquainted
}

// adds reports whether the log of a server shows that it adds another one to its cluster.
func (s *server) adds(other *server) bool {
	return slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.Added && e.peer == other && !e.replayed() })
}

func (s *server) wasRemovedBefore(line *event) bool {
	return slices.ContainsFunc(s.members.between(0, line.at()), (*event).removes)
}

// peersUntil returns the other servers that the log of a server names up to an instant.
func (s *server) peersUntil(t instant) (peers []*server) {
	for _, e := range s.timed.between(0, t) {
		if e.peer != nil && e.peer != s && e.Kind != record.NamedError && !slices.Contains(peers, e.peer) {
			peers = append(peers, e.peer)
		}
	}
	return peers
}

// foreignLog opens an incident if a newcomer has to drop entries. That shows a merger without the log of the other cluster's leader.
// A former member that comes back may drop entries too, and its removal may be in a log that is missing. So this is a guess.
func (q *analysis) foreignLog() {
	if slices.ContainsFunc(q.incidents, (*Incident).LossIfTrue) {
		return
	}
	for _, s := range q.servers {
		add, drop := q.dropOnJoining(s)
		if drop == nil {
			continue
		}
		comesAlong := func(other *server) bool {
			_, same := q.dropOnJoining(other)
			return other != s && same != nil && drop.dropsTheSame(same)
		}
		wouldRememberIt := add.by.foundingStart() != nil
		if !wouldRememberIt && !slices.ContainsFunc(q.servers, comesAlong) {
			continue
		}
		i := q.open(Merged, s, add.Place, Proved)
		i.assumed = assume.List{{Kind: assume.NewMember}}
		i.Detail = ForeignLog{AddedBy: add.by.name, Entries: drop.Dropped}
		i.Next.Task = CopyBothClusters
		i.cite(add.Place, AddsIt)
		i.cite(drop.Place, DropsEntries)
		return
	}
}

// dropOnJoining returns the line that adds a stranger, and that in which the stranger then drops entries. Both are nil if either is
// missing. [analysis.founder] explains a server that has led.
func (q *analysis) dropOnJoining(s *server) (add, drop *event) {
	add = s.members.first()
	if add == nil || !s.isNewTo(add) || len(s.drops) == 0 {
		return nil, nil
	}
	before := add.at().minus(limit.ClockSlack)
	hasLed := len(s.leaderships) > 0 && s.leaderships[0].from.at() < add.at()
	if hasLed || slices.Contains(add.by.peersUntil(before), s) {
		return nil, nil
	}
	drop = s.drops.between(before, add.at().plus(limit.Joining)).first()
	if drop == nil {
		return nil, nil
	}
	// Once it has taken entries of this cluster, it may have to drop those for the next leader.
	if accepted, _ := s.lastAccepted(drop.at().minus(limit.ClockSlack)); accepted != nil && accepted.at() >= add.at() {
		return nil, nil
	}
	if len(q.leadershipsBetween(add.at(), drop.at())) > 1 {
		return nil, nil
	}
	return add, drop
}
