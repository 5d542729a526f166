package roster

import (
	"cmp"
	"slices"
	"time"
)

// One offset fits a clock only if it was never set. A late line does not show that it was, since its server may have been
// cut off. These do, in corrected times:
//
//   - the events of one log go back in time;
//   - a server learns of a term before any server campaigns for it;
//   - a server wins a term, and no other is in that term at the time, although it needed their votes.

// longestElection is how far apart the first line of a term, its votes and its victory may be.
const longestElection = int64(3 * time.Second)

// observation is the first line of one log about an event, with its corrected time.
type observation struct {
	event
	server *Server
}

// findJumps sets [Clock.Jump] of the servers. lists has the events of each.
func findJumps(servers []*Server, lists []map[eventKey][]event) {
	terms := map[eventKey][]observation{}
	for i, s := range servers {
		s.Clock.noteJump(s.sum.events.setBack())
		for what, events := range lists[i] {
			if what.kind <= termHasLeader && s.Clock.Measured {
				first := observation{events[0], s}
				first.time.Time -= s.Clock.Ahead
				what.kind = entersTerm
				terms[what] = append(terms[what], first)
			}
		}
	}
	for _, all := range terms {
		for _, one := range all {
			switch {
			case one.role == learns:
				one.server.Clock.noteJump(one.beforeCause(all))
			case one.what.kind == termHasLeader && !one.server.sum.events.repeats:
				one.server.Clock.noteJump(one.fromVoters(all))
			}
		}
	}
}

// findFirstAgreements sets [Clock.Since] of the servers.
func findFirstAgreements(servers []*Server, links []link) {
	for _, l := range links {
		a, b := &servers[l.a].Clock, &servers[l.b].Clock
		if !a.Measured || !b.Measured {
			continue
		}
		agree := func(differences []difference, within int64) {
			for _, d := range differences {
				if atA, atB := d.at+d.size-a.Ahead, d.at-b.Ahead; abs(atA-atB) <= within {
					a.Since = min(cmp.Or(a.Since, atA), atA)
					b.Since = min(cmp.Or(b.Since, atB), atB)
				}
			}
		}
		agree(l.differences, longestElection+min(max(a.Error, b.Error), largestError))
		agree(l.exchanges, sameClock)
	}
}

// noteJump takes by how much a line is out of step, unless an election or the error of the clock explains that.
func (c *Clock) noteJump(size int64) {
	if size > longestElection+c.Error {
		c.Jump = max(c.Jump, size)
	}
}

// setBack returns the longest step back in time from one event to the next.
func (e *events) setBack() (longest int64) {
	for i := 1; i < len(e.list); i++ {
		if was, now := e.list[i-1].time, e.list[i].time; was.HasYear() == now.HasYear() {
			longest = max(longest, was.Time-now.Time-now.Grain)
		}
	}
	return longest
}

// beforeCause returns how long before the first campaign for its term a line was written; 0 or less if it was not, or if
// no log shows a campaign.
func (s observation) beforeCause(all []observation) int64 {
	var leads []int64
	for _, other := range all {
		if other.role == causes && other.what.kind == entersTerm {
			leads = append(leads, other.time.Time-s.time.Time-s.time.Grain-other.server.Clock.Error)
		}
	}
	if len(leads) == 0 {
		return 0
	}
	return slices.Min(leads)
}

// fromVoters returns how far a victory is from the nearest line of another server about its term. It is 0 if just one
// other log has the term: that server may have been away, and the logs of the voters missing.
func (s observation) fromVoters(all []observation) int64 {
	var distances []int64
	witnesses := map[*Server]bool{}
	for _, other := range all {
		if other.server != s.server {
			if other.role == learns { // a rival may have asked for pre-votes long before, and have voted without a line
				witnesses[other.server] = true
			}
			distances = append(distances, abs(other.time.Time-s.time.Time)-max(other.time.Grain, s.time.Grain)-other.server.Clock.Error)
		}
	}
	if len(witnesses) < 2 {
		return 0
	}
	return slices.Min(distances)
}
