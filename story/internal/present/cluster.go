package present

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Setting is what the lines themselves do not say.
type Setting struct {
	System advice.System
	Basis  assume.Basis
	Skewed bool // the clocks of the logs disagree, so their times are not compared

	// Silence is how far the clock of a live check has run past the last line. It is 0 for finished logs.
	Silence limit.Span
}

// Cluster is the present with its names resolved.
type Cluster struct {
	Setting
	watch    *record.Watch
	isShared bool // several servers write into one log

	servers []*server // those with a log first
	named   map[string]*server
	leads   []*lead      // the latest of each group, the earliest first
	group   *spec.Group  // nil unless the lines have exactly one
	first   record.Place // the earliest line of all logs
	end     record.Place // the latest

	addresses map[string]string // by the name of the server
}

// server is the latest on one server, from all logs.
type server struct {
	name string
	record.Member
	log *record.Process // nil if it has none, or shares one with others

	links []*link // of others to it
	own   []*link // its own

	hasID       bool // the lines give it an id or an address
	isOnlyNamed bool // no line says more of it than its name

	mayHaveExited bool // the log that has its lines, which others may share, ends with the end of a process
}

// lead is the latest election of a group.
type lead struct {
	*record.Lead
	leader, previous *server // previous is nil if no earlier leader is known
}

// Read resolves the names of the present.
func Read(w *record.Watch, s Setting) *Cluster {
	c := &Cluster{Setting: s, watch: w, isShared: w.SharedLog(), named: make(map[string]*server), addresses: w.LatestAddresses()}
	c.readWriters()
	for _, s := range slices.Clone(c.servers) {
		c.readLinks(s)
	}
	c.readLeads()
	c.readGroup()
	c.joinNameless()
	return c
}

func (c *Cluster) server(name string) *server {
	if c.named[name] == nil {
		c.named[name] = &server{name: name}
		c.servers = append(c.servers, c.named[name])
	}
	return c.named[name]
}

// readWriters finds the servers that have lines of their own.
func (c *Cluster) readWriters() {
	w := c.watch
	for _, p := range w.Logs() {
		c.end = record.Later(c.end, p.Last)
		if p.First.Known() && (!c.first.Known() || p.First.Time < c.first.Time) {
			c.first = p.First
		}
		if s := c.named[w.NameOfLog(p)]; !c.isShared && (s == nil || s.log.Last.Time <= p.Last.Time) {
			s = c.server(w.NameOfLog(p))
			s.log, s.Member, s.mayHaveExited = p, p.Now.Dated(), record.EndsWithExit(p)
		}
	}
	if c.isShared {
		for _, writer := range w.Present().Writers {
			s := c.server(w.Label(writer.Name))
			s.Member, s.mayHaveExited = writer.Member, slices.ContainsFunc(w.Logs(), record.EndsWithExit)
		}
	}
}

// readLeads finds the latest election of each group, or else a leader whose election lies before the logs.
func (c *Cluster) readLeads() {
	now := c.watch.Present()
	all := slices.Collect(maps.Values(now.Leads))
	mayShowLeader := c.watch.Groups != nil && len(c.watch.Groups.List) == 1 && !c.Skewed
	if all == nil && now.Shown != nil && mayShowLeader {
		shown := *now.Shown
		shown.Group = c.watch.Groups.List[0]
		all = append(all, &shown)
	}
	slices.SortFunc(all, func(a, b *record.Lead) int {
		return cmp.Or(cmp.Compare(a.Elected.Time, b.Elected.Time), cmp.Compare(a.Elected.Ref, b.Elected.Ref))
	})
	for _, l := range all {
		next := &lead{Lead: l, leader: c.leaderOf(l)}
		if l.Previous != nil {
			next.previous = c.leaderOf(l.Previous)
		}
		c.leads = append(c.leads, next)
	}
}

// leaderOf returns the winner of an election. It may have won under a former id.
func (c *Cluster) leaderOf(l *record.Lead) *server {
	name := c.watch.LeaderOf(l)
	successor := c.named[record.BareName(name)]
	switch {
	case l.IsOwn && !c.isShared:
		return c.server(c.watch.NameOfLog(l.Log))
	case successor != nil && successor.log != nil && c.server(name).isRemoved():
		return successor
	}
	return c.server(name)
}

// readGroup finds the only group, the rest of its servers, and those that the lines know by an id or an address.
func (c *Cluster) readGroup() {
	groups := c.watch.Groups
	if groups == nil {
		return
	}
	if len(groups.List) == 1 {
		c.group = groups.List[0]
		for k := range c.group.Servers() {
			id := spec.ID(k + 1)
			name := c.watch.Label(record.ServerRef{Group: c.group, ID: id})
			switch s := c.named[name]; {
			case s == nil && c.group.Current(id) == id:
				c.server(name).isOnlyNamed = true
			case s != nil && c.hasObservers(): // each step of KRaft has the id of its node
				s.hasID = true
			}
		}
	}
	for _, tie := range groups.Ties() {
		if s := c.named[groups.Label(cmp.Or(tie.ID, tie.Address))]; s != nil {
			s.hasID = true
		}
	}
}

// emptyLogs returns the empty files that are named like the logs.
func (c *Cluster) emptyLogs() (paths []string) {
	for _, a := range c.Basis.List.Of(assume.WroteNothing) {
		paths = append(paths, a.A.Logs...)
	}
	return paths
}

// isPeerLogGiven reports whether the log of any other server is given, even an empty one.
func (c *Cluster) isPeerLogGiven(s *server) bool {
	return c.emptyLogs() != nil || c.any(func(peer *server) bool { return peer != s && peer.log != nil })
}

// isLogGiven reports whether the lines of a server would be here if it had written any. Only then does its silence mean something.
func (c *Cluster) isLogGiven(s *server) bool {
	if s.log != nil || s.HasSpoken {
		return true
	}
	withoutLog := c.where(func(member *server) bool { return member.log == nil && !member.isRemoved() })
	nameless := c.where(func(writer *server) bool { return writer.mayBe(s) })
	return len(c.emptyLogs())+len(nameless) >= len(withoutLog) // so one of those logs is its own
}

// age returns how long ago a line was written. A live check's clock runs on after the last line.
func (c *Cluster) age(line record.Place) limit.Span { return record.Between(line, c.end) + c.Silence }

// where returns the servers that meet a condition, or nil.
func (c *Cluster) where(is func(*server) bool) (some []*server) {
	for _, s := range c.servers {
		if is(s) {
			some = append(some, s)
		}
	}
	return some
}

func (c *Cluster) any(is func(*server) bool) bool { return slices.ContainsFunc(c.servers, is) }

// majority reports whether more than half of the members meet a condition. A cluster has at least three, whether the lines name
// them or not.
func (c *Cluster) majority(meets func(*server) bool) bool {
	counts := func(s *server) bool { return !s.isRemoved() && !s.isOnlyNamed }
	some := c.where(func(s *server) bool { return counts(s) && meets(s) })
	return 2*len(some) > max(len(c.where(counts)), 3)
}

// names returns those of some servers, sorted.
func names(servers []*server) (all []string) {
	for _, s := range servers {
		all = append(all, s.name)
	}
	slices.Sort(all)
	return all
}

// isAfter reports whether a line is known, and was written after another one or with it.
func isAfter(line, other record.Place) bool { return line.Known() && line.Time >= other.Time }

// shifted returns a line with another time.
func shifted(line record.Place, by limit.Span) record.Place {
	line.Time += int64(by)
	return line
}
