package present

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// link is what one server says about another, under all its names. to is nil if the lines know no server by that name.
type link struct {
	record.Link
	from, to *server
	peer     string
	voted    record.Place // the peer last answered a request for its vote
}

// readLinks files what a server says about its peers. A name that no line explains counts as a further server, unless it may be that
// of one whose log is given.
func (c *Cluster) readLinks(s *server) {
	w := c.watch
	inOrder := func(a, b record.ServerRef) int {
		return cmp.Or(cmp.Compare(w.Label(a), w.Label(b)), cmp.Compare(s.Links[a].Missed.Last.Ref, s.Links[b].Missed.Last.Ref))
	}
	var l *link
	for _, peer := range slices.SortedFunc(maps.Keys(s.Links), inOrder) {
		if name := w.Label(peer); l == nil || l.peer != name {
			l = &link{from: s, to: c.named[name], peer: name}
			s.own = append(s.own, l)
		}
		l.Join(s.Links[peer])
		if s.log != nil {
			l.voted = record.Later(l.voted, s.log.Answers[peer])
		}
		if w.Knows(peer) || !c.isPeerLogGiven(s) {
			l.to = c.server(l.peer)
		}
	}
	for _, l := range s.own {
		if l.to != nil {
			l.to.links = append(l.to.links, l)
		}
	}
}

// linkTo returns what a server says about a peer. All its lines are unknown if that is nothing.
func (s *server) linkTo(peer *server) *link {
	if k := slices.IndexFunc(s.own, func(l *link) bool { return l.to == peer }); k >= 0 {
		return s.own[k]
	}
	return &link{}
}

// latest returns the last line of one kind among some links.
func latest(links []*link, of func(*link) record.Place) (last record.Place) {
	for _, l := range links {
		if l.from != l.to {
			last = record.Later(last, of(l))
		}
	}
	return last
}

// joinNameless makes one server of a nameless log that shuts down, and of the only member without a log that the others begin to
// miss just then.
func (c *Cluster) joinNameless() {
	endsAs := func(writer, member *server) bool {
		return writer.Ending != nil && writer.mayBe(member) && slices.ContainsFunc(member.links, func(l *link) bool {
			gap := record.Between(writer.Ending.Place, l.Missed.First)
			return max(gap, -gap) <= limit.ClockSlack
		})
	}
	for _, writer := range c.where((*server).isNameless) {
		members := c.where(func(s *server) bool { return endsAs(writer, s) })
		if c.Skewed || len(members) != 1 || len(c.where(func(s *server) bool { return endsAs(s, members[0]) })) != 1 {
			continue
		}
		c.replace(members[0], writer)
	}
}

// replace gives all that is said about a member to the writer of a log.
func (c *Cluster) replace(member, writer *server) {
	for _, l := range member.links {
		l.to, l.peer = writer, writer.name
	}
	for _, l := range c.leads {
		if l.leader == member {
			l.leader = writer
		}
	}
	writer.links, writer.hasID = append(writer.links, member.links...), true
	c.servers = slices.DeleteFunc(c.servers, func(s *server) bool { return s == member })
}
