package holes

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// slip is a mistake that a random walk injects into the simulated cluster: server s votes unasked, say, or commits without a majority.
// peer is the other server, if the step needs one. Most slips are illegal in most states, and the reference machine must then reject them.
// Together with the other moves, they try to break each guard (precondition) of the proved specification Core.tla.
type slip struct {
	name string
	take func(c *cluster, s, peer *server)
}

var slips = []slip{
	{"resigns", func(c *cluster, s, _ *server) { c.follow(s, s.term) }},
	{"lowers-term", func(c *cluster, s, _ *server) { c.follow(s, max(s.term, 1)-1) }},
	{"stands-in-its-term", func(c *cluster, s, _ *server) { c.stand(s, s.term) }},
	{"votes-unasked", func(c *cluster, s, peer *server) { c.receive(c.grant(s, peer, peer.log)) }},

	{"asks-unstored", unstored(func(c *cluster, s, peer *server) {
		c.stand(s, s.term+1)
		c.receive(c.ask(s, peer))
	})},
	{"votes-unstored", unstored(func(c *cluster, s, peer *server) { c.deliver(c.ask(peer, s), 0) })},
	{"acknowledges-unstored", unstored(func(c *cluster, s, peer *server) { c.deliver(c.replicate(peer, s, false), 0) })},

	{"wins", wins},
	{"wins-by-first-voters", counting(wins, firstVotersOf)},
	{"wins-by-last-voters", counting(wins, lastVotersOf)},
	{"wins-by-voters-of-peer", counting(wins, votersOfPeer)},
	{"commits", commits},
	{"commits-by-first-voters", counting(commits, firstVotersOf)},
	{"commits-by-last-voters", counting(commits, lastVotersOf)},
	{"commits-by-voters-of-peer", counting(commits, votersOfPeer)},
	{"commits-as-peer", func(c *cluster, s, peer *server) {
		s.committed = peer.committed
		c.write(spec.AdvanceCommitIndex, s)
	}},

	{"applies-early", func(c *cluster, s, _ *server) {
		if c.profile.ConfigOnApply {
			s.applied = min(s.applied+1, len(s.log))
			c.write(spec.ApplyConfiguration, s)
		}
	}},

	{"appends", func(c *cluster, s, _ *server) { c.appendEntries(s, max(s.term, 1), 0) }},
	{"appends-older-term", func(c *cluster, s, _ *server) { c.appendEntries(s, max(s.term, 2)-1, 0) }},
	{"overwrites", func(c *cluster, s, _ *server) {
		if _, term := end(s.log); term < s.term { // otherwise the entry would be the same
			s.log = prefix(s.log, len(s.log)-1)
			c.appendEntries(s, s.term, 0)
		}
	}},
	{"truncates", func(c *cluster, s, _ *server) {
		s.log = prefix(s.log, len(s.log)-1)
		c.write(spec.Observe, s)
	}},
	{"copies", func(c *cluster, s, peer *server) {
		s.log = peer.log
		c.write(spec.Observe, s)
	}},
	{"acknowledges", func(c *cluster, s, peer *server) {
		if peer.role == spec.Leader && peer.term == s.term { // otherwise the number in the answer stands for another log
			c.receive(c.acknowledge(s, peer, peer.log))
		}
	}},

	{"tells", func(c *cluster, s, peer *server) {
		c.deliver(c.send(s, peer, s.term, appendRequest(nil, 0, s.committed)), 0)
	}},
	{"tells-too-much", func(c *cluster, s, peer *server) {
		c.deliver(c.send(s, peer, s.term, appendRequest(s.log, 0, s.log)), 0)
	}},

	{"restarts-with-more", func(c *cluster, s, _ *server) {
		s.log = append(slices.Clip(s.log), c.entryAt(len(s.log)+1, max(s.term, 1)))
		c.restart(s, nil)
	}},
	{"applies-at-restart", func(c *cluster, s, _ *server) {
		c.miscounts = &s.log
		c.restart(s, nil)
		s.applied = len(s.log)
	}},
	{"restarts-committed", func(c *cluster, s, _ *server) { c.restart(s, s.log) }},
	{"restarts-committed-as-peer", func(c *cluster, s, peer *server) { c.restart(s, peer.committed) }},
}

// entryAt returns the entry that a leader has sent with an index and a term, or else a new command. A restart shows no contents, so
// no guard could reject one that forges them.
func (c *cluster) entryAt(index int, term uint64) spec.Entry {
	for _, p := range c.sent {
		if index <= len(p.log) && p.log[index-1].Term == term {
			return p.log[index-1]
		}
	}
	return spec.Entry{Kind: spec.Command, Index: uint64(index), Term: term}
}

type steps = func(c *cluster, s, peer *server)

func wins(c *cluster, s, _ *server) { c.win(s) }

func commits(c *cluster, s, _ *server) { c.advance(s, len(s.log)) }

// unstored takes some steps in which s does not write its term and its vote before it sends them.
func unstored(take steps) steps {
	return func(c *cluster, s, peer *server) {
		c.skipsWrites = true
		take(c, s, peer)
	}
}

// counting takes some steps with the last configuration of another log than the right one.
func counting(take steps, logOf func(s, peer *server) []spec.Entry) steps {
	return func(c *cluster, s, peer *server) {
		c.miscounts = new(logOf(s, peer))
		take(c, s, peer)
	}
}

func firstVotersOf(_, _ *server) []spec.Entry   { return nil }
func lastVotersOf(s, _ *server) []spec.Entry    { return s.log }
func votersOfPeer(_, peer *server) []spec.Entry { return peer.log }
