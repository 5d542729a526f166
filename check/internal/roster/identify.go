package roster

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
)

// A log that starts late may never name its server, and the log of a dead member is empty. The other logs call that member by its id
// or its address, so a report would have two names for it:
//
//	n1.log  lost the connection with peer 3962e691709b45c2
//	n2.log  lost the connection with peer 3962e691709b45c2
//	n3.log  (empty)
//
// This file finds the member that such a log belongs to. It looks only at logs without a step, so a wrong guess cannot break a rule.

// anonymous is a log without a step, in which no line says who wrote it.
type anonymous struct {
	log    *Log
	name   string  // from its path
	server *Server // nil if the log is empty
}

// identify ties anonymous logs to the members that wrote them, and returns its guesses. Each empty log counts as a member.
func (c *Cluster) identify(empty []*Log) (guesses assume.List) {
	var logs []anonymous
	for _, l := range empty {
		logs = append(logs, anonymous{log: l, name: c.nameOfEmpty(l)})
	}
	c.unidentified, c.logs = len(empty), len(empty)+len(c.Servers)
	for _, s := range slices.DeleteFunc(slices.Clone(c.Servers), c.isIdentified) {
		c.unidentified++
		if s.sum.steps == 0 {
			logs = append(logs, anonymous{s.main(), s.Name, s})
		}
	}
	if logs == nil {
		return nil
	}
	strangers := c.strangers()
	members := make([]*stranger, len(logs))
	for k, l := range logs {
		members[k] = cmp.Or(c.missedByAllOthers(l, strangers), c.otherEndOfCut(l, strangers), c.ownLeader(l, strangers))
	}
	for k, l := range logs { // only now, so that no guess rests on another
		guesses = append(guesses, c.attribute(l, members[k], strangers)...)
	}
	return guesses
}

// isIdentified reports whether a server names itself, or Raft's own lines call it by the name of its log.
func (c *Cluster) isIdentified(s *Server) bool {
	callsIt := func(other *Server) bool { return other.sum.peers[s.Name] }
	return !decode.TraitsOf(s.Adapter()).Ordinary || s.sum.namesItself() || slices.ContainsFunc(c.Servers, callsIt)
}

// otherNames returns the guesses that a log of the user's own program, whose server is named only by its file, is not that of a
// member which the other logs name and which has no log.
func (c *Cluster) otherNames() (guesses assume.List) {
	for _, s := range c.Servers {
		isCalled := func(other *Server) bool { return other.sum.peers[s.Name] }
		if s.sum.steps == 0 || !s.Adapter().OwnLog || s.given != "" || s.sum.namesItself() || slices.ContainsFunc(c.Servers, isCalled) {
			continue
		}
		if member := c.memberWithoutLog(s); member != "" {
			logs := labels(s.Logs)
			guesses = append(guesses, assume.Assumption{
				Kind: assume.OwnNames, A: assume.In(logs...), B: assume.Outside(logs...),
				Text:   s.label() + " is not the log of server " + member,
				Unless: s.label() + " is the log of server " + member + "; --node NAME=FILE says whose log a file is",
			})
		}
	}
	return guesses
}

// memberWithoutLog returns a name that other servers than s use for a peer, and that no log has. It is empty if there is none.
func (c *Cluster) memberWithoutLog(s *Server) string {
	for _, other := range c.Servers {
		for _, name := range slices.Sorted(maps.Keys(other.sum.peers)) {
			hasIt := func(writer *Server) bool { return slices.Contains(writer.called(), name) }
			if !s.sum.peers[name] && !slices.ContainsFunc(c.Servers, hasIt) {
				return name
			}
		}
	}
	return ""
}

// nameOfEmpty returns the part of a path that tells it from those of the other logs: "n3" for n3/etcd.log beside n1/etcd.log.
func (c *Cluster) nameOfEmpty(l *Log) string {
	logs := logsOf(c.Servers)
	own, other := l.Path, logs[slices.IndexFunc(logs, l.isNamedLike)].Path
	for own != other && filepath.Base(own) == filepath.Base(other) {
		own, other = filepath.Dir(own), filepath.Dir(other)
	}
	return logname.WithoutSuffix(filepath.Base(own))
}

// missedByAllOthers returns the only member that every other log complains of, or nil. If the log belonged to a healthy member, it
// would have that complaint too. With an even number of logs, that of the missed member is more likely not among them.
func (c *Cluster) missedByAllOthers(l anonymous, strangers []*stranger) *stranger {
	others := slices.DeleteFunc(slices.Clone(c.Servers), func(s *Server) bool { return s == l.server })
	missed := slices.DeleteFunc(slices.Clone(strangers), func(m *stranger) bool { return m.contact != onlyMissed })
	unnamed := slices.DeleteFunc(slices.Clone(missed), l.isNamesake)
	isContent := func(s *Server) bool { return len(contactsOf(s, missed)) == 0 }
	isOnlyCandidate := len(unnamed) == 1 && len(contactsOf(l.server, missed)) == 0 && len(others)+1 == c.logs
	if !isOnlyCandidate || c.logs%2 == 0 || slices.ContainsFunc(others, isContent) {
		return nil
	}
	return unnamed[0]
}

// otherEndOfCut returns the member that another log misses, if only these two logs miss anybody, and each misses a different member.
// That is a cut link between them, since all logs would complain of a dead member. Otherwise it returns nil.
func (c *Cluster) otherEndOfCut(l anonymous, strangers []*stranger) *stranger {
	if len(strangers) != 2 || !(advice.System{Adapter: c.Servers[0].system()}).MissesPeers() {
		return nil
	}
	own := slices.IndexFunc(strangers, func(m *stranger) bool { return slices.Equal(m.by, []*Server{l.server}) })
	if own < 0 {
		return nil
	}
	if far := strangers[1-own]; len(far.by) == 1 && far.by[0] != l.server && !far.by[0].sum.namesItself() {
		return far
	}
	return nil
}

// ownLeader returns the leader that a log seems to be from, or nil. A log with only warnings does not show that a leader has stepped
// down, and now names its successor. So of two logs that seem to be that leader's, the one counts that still has a leader's lines.
func (c *Cluster) ownLeader(l anonymous, strangers []*stranger) *stranger {
	if l.server == nil {
		return nil
	}
	leader := l.server.namedLeader(strangers)
	stillLeads := func(s *Server) bool { return s.sum.lastLeader == unnamed && s.namedLeader(strangers) == leader }
	if !stillLeads(l.server) && slices.ContainsFunc(c.Servers, stillLeads) {
		return nil
	}
	return leader
}

// namedLeader returns the only leader that a log names, if it also has lines that only a leader writes. Otherwise it returns nil.
func (s *Server) namedLeader(strangers []*stranger) *stranger {
	if len(s.sum.leaders) != 2 || !s.sum.leaders[unnamed] {
		return nil
	}
	for _, m := range strangers {
		// A log with only warnings hides an election, but no server misses or hears itself.
		isPeer := max(s.sum.contacts[m.Address], s.sum.contacts[m.ID]) > named
		if s.sum.leaders[m.Address] && !isPeer {
			return m
		}
	}
	return nil
}

func (l anonymous) isNamesake(m *stranger) bool { return withoutDomain(m.label()) == l.name }

// attribute records that a member wrote a log. member is nil if no line leads to it, but it may still have the name of the log.
func (c *Cluster) attribute(l anonymous, member *stranger, strangers []*stranger) assume.List {
	guess := assume.Assumption{Kind: assume.WroteNothing, Local: true, A: assume.In(l.log.Label())}
	if member == nil && l.server == nil && slices.ContainsFunc(strangers, l.isNamesake) {
		member = &stranger{}
	}
	isLive := c.Servers[0].Logs[0].kept != nil // its next line may name the server
	if member == nil || isLive {
		if l.server != nil {
			return nil
		}
		guess.Text = l.log.Label() + " is the log of a member that has written nothing"
		return assume.List{guess}
	}
	names, name := member.Names, member.label()
	if name == "" || distinctPeer.MatchString(name) { // an operator knows the name of the file better
		name, names.Name = l.name, l.name
		guess.Sign = member.sign()
	}
	holder := c.Servers[0]
	if l.server == nil {
		guess.Text = l.log.Label() + " is empty because " + name + " has been silent"
		c.silent = append(c.silent, name)
	} else {
		guess.Kind, guess.Text = assume.OwnID, l.log.Label()+" is the log of "+name
		names.Log, holder = unnamed, l.server
		c.unidentified--
	}
	holder.sum.ties = append(holder.sum.ties, names)
	return assume.List{guess}
}

// WhyNoLog says why no line is from a member, to follow "its log". unlogged is the number of such members.
func (c Cluster) WhyNoLog(member string, unlogged int) string {
	switch {
	case slices.Contains(c.silent, strings.TrimPrefix(member, "server ")):
		return "is empty"
	case unlogged <= c.unidentified:
		return "is not identified"
	}
	return "is not among these"
}
