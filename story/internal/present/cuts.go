package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file finds the network links that are still broken. A link counts as cut if complaints about it are recent, have lasted for a
// while, and no contact or restart has followed. etcd logs no contact if its streams survive the cut, so any message over the link
// counts too, and so does the end of its probes' complaints.

// listCuts fills in now.Cuts. In most systems only a leader or a candidate talks to its peers, so their logs say nothing of the link
// between two followers.
func (c *Cluster) listCuts(now *State) {
	if !c.System.MissesPeers() || c.Skewed {
		return
	}
	for _, s := range c.servers {
		for _, l := range s.own {
			if c.isCut(l) {
				now.Cuts = append(now.Cuts, health.Cut{From: s.name, To: l.peer})
			}
		}
	}
	logs := len(c.where(c.isLogged)) + len(c.emptyLogs())
	now.SeesLinks = logs >= len(now.Members)-1 // each link is seen from either end
}

// isCut reports whether a server still has no connection to a peer.
func (c *Cluster) isCut(l *link) bool {
	last, since := l.Broken.Last, record.Later(l.from.Started(), l.Reached)
	if peer := l.to; peer != nil {
		if peer.isRemoved() || max(c.lastMessage(l.from, peer).Time, c.lastMessage(peer, l.from).Time) > last.Time {
			return false
		}
		since = record.Later(since, peer.Started())
	}
	pause := limit.Probing
	if l.Repeats {
		pause = limit.Retrying
	}
	lasts := record.Between(record.Later(since, l.Broken.First), last) >= limit.Settling
	// A time-out has lasted for seconds by itself. Soon after a contact, it may be that of an older connection.
	timesOut := l.TimesOut && record.Between(since, last) > limit.Settling
	return last.Known() && c.age(last) <= pause && (lasts || timesOut)
}

// lastMessage returns the last line in which a server gets a vote from a peer, the refusal of one, or news of a later term.
func (c *Cluster) lastMessage(s, peer *server) record.Place {
	last := s.linkTo(peer).Taught
	if s.log == nil {
		return last
	}
	for from, line := range s.log.Answers {
		if c.watch.Label(from) == peer.name {
			last = record.Later(last, line)
		}
	}
	return last
}

// beginsWithTimeOut reports whether the first line of the logs comes with the time-out of a link that has carried nothing for seconds.
func (c *Cluster) beginsWithTimeOut() bool {
	isTimeOut := func(l *link) bool { return l.TimesOut && record.Between(c.first, l.Broken.First) <= limit.Waking }
	return c.System.MissesPeers() && c.any(func(s *server) bool { return slices.ContainsFunc(s.own, isTimeOut) })
}

// unreached returns a link over which complaints go on, even if they blame no member; or nil.
func (c *Cluster) unreached() *health.Cut {
	for _, s := range c.servers {
		if k := slices.IndexFunc(s.own, c.keepsFailing); k >= 0 {
			return &health.Cut{From: s.name, To: s.own[k].peer}
		}
	}
	return nil
}

// keepsFailing reports whether the complaints over a link last to the end of the logs. Silence does not end them, because
// their writer may have died too.
func (c *Cluster) keepsFailing(l *link) bool {
	last := l.Missed.Last
	if record.Between(last, c.end) > max(limit.Settling, intervalsMissed*l.Missed.Interval()) {
		return false
	}
	if l.to == nil { // only an address
		return isAfter(last, record.Later(l.from.Started(), l.from.Followed))
	}
	repeats := record.Between(c.missedSince(l), last) >= max(c.timeToBlame(l), l.Missed.Pauses[0])
	return c.isOpen(l) && !l.to.isRemoved() && (repeats || l.to.log == nil)
}
