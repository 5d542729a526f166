package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file derives the health of NATS JetStream from the servers' /jsz output. Each stream is a Raft group, and so is the meta group
// that manages the cluster. A server goes on answering, and naming its leader, long after it has stopped replicating. So the leader's
// view of a follower counts for more than the follower's own.

// streams returns the replicas of each stream.
func (o *Output) streams() (all []health.Group) {
	present := slices.DeleteFunc(o.nameServers(), o.missesLastRound)
	for _, replicas := range lists.GroupBy(present, func(r replica) stream { return r.stream }) {
		byServer := lists.GroupBy(replicas, func(r replica) string { return cmp.Or(r.server.name, r.server.id) })
		view := leadersView(byServer, latest(replicas))
		g := health.Group{Name: "stream " + view.stream.name}
		for _, own := range byServer {
			view.addAnswered(&g, own)
		}
		if view.addUnasked(&g); len(g.Members) == len(view.peers)+1 {
			g.List = health.Stated
		}
		all = append(all, g)
	}
	return all
}

// missesLastRound reports whether the server of a replica has answered only in earlier rounds of a survey. Its role may have changed
// since: a leader that stops answering is soon deposed.
func (o *Output) missesLastRound(r replica) bool {
	return len(o.surveys) > 0 && !o.surveys[len(o.surveys)-1].hasAnswerOf(r.server.name)
}

func (s *survey) hasAnswerOf(name string) bool {
	return slices.ContainsFunc(s.Members, func(m asked.Member) bool { return m.Name == name })
}

// leadersView returns the latest answer of a replica that leads, or else the given one.
func leadersView(byServer [][]replica, view replica) replica {
	for _, own := range byServer {
		if r := latest(own); r.leads() {
			view = r
		}
	}
	return view
}

// leads reports whether a replica is the leader that it names. A server lists all replicas but its own.
func (r replica) leads() bool {
	_, isPeer := r.peers[r.leader]
	return r.leader != "" && !isPeer && cmp.Or(r.server.name, r.leader) == r.leader
}

// addAnswered adds the replica that has given answers to g. r is the view from [leadersView]; if r leads, its view of that replica wins.
func (r replica) addAnswered(g *health.Group, answers []replica) {
	own := latest(answers)
	m := health.Member{Name: own.server.title(), Condition: health.Stores, Position: own.last, Size: own.size, At: own.server.at.String()}
	switch {
	case own.leader == "":
		m.Condition, m.Errors = health.Adrift, "no leader"
	case own.leads():
		g.Claims = append(g.Claims, health.Claim{Leader: m.Name, By: m.Name})
	default:
		g.Claims = append(g.Claims, health.Claim{Leader: own.leader, By: m.Name})
		isStalled := len(answers) > 1 && standsStill(answers) && own.last < r.last
		if p, isPeer := r.peers[m.Name]; r.leads() && isPeer && (isStalled || !p.mayCatchUp()) {
			m.Condition, m.Why = p.condition()
		}
	}
	g.Members = append(g.Members, m)
}

// addUnasked adds what a replica says of those that have not answered.
func (r replica) addUnasked(g *health.Group) {
	if len(g.Members) > len(r.peers) || len(g.Members) > 1 && r.server.name == "" { // they cannot be told from those that were asked
		return
	}
	for _, name := range slices.Sorted(maps.Keys(r.peers)) {
		m := health.Member{Name: name, At: r.server.at.String()}
		if r.leads() {
			m.Condition, m.Why = r.peers[name].condition()
		}
		if g.Member(name) == nil {
			g.Members = append(g.Members, m)
		}
	}
}

// missedHeartbeats is longer than a working follower is ever silent, since it answers its leader every second.
const missedHeartbeats = 5 * time.Second

// condition returns the condition of a follower, given its leader's view of it.
func (p peer) condition() (c health.Condition, why string) {
	switch {
	case p.offline:
		return health.Absent, "offline"
	case p.silence > missedHeartbeats:
		return health.Behind, fmt.Sprintf("its leader has not heard from it for %v", p.silence.Round(time.Second))
	case !p.current:
		return health.Behind, "not current"
	}
	return health.Stores, ""
}

// mayCatchUp reports whether a follower is in contact and lags only a little. On a busy stream, NATS often calls such a follower "not
// current" for a moment.
func (p peer) mayCatchUp() bool {
	isHeard := p.silence > 0 && p.silence <= missedHeartbeats
	return isHeard && !p.offline && p.lag <= health.UsualLag
}

// judgeMetaGroup corrects what a survey says of the servers with the view of the leader of the meta group. A route to a server shows
// little, since it outlasts a frozen process.
func (o *Output) judgeMetaGroup(s *survey, g *health.Group) {
	var followers map[string]peer
	for _, server := range o.servers {
		if server.name == s.Leader && server.meta.leader == s.Leader {
			followers = server.meta.peers
		}
	}
	for k := range g.Members {
		m := &g.Members[k]
		switch p, isJudged := followers[m.Name]; {
		case m.Condition != health.Stores, m.Name == s.Leader, isJudged && p.mayCatchUp():
		case isJudged && s.Leader != "":
			m.Condition, m.Why = p.condition()
		case s.hasAnswerOf(m.Name):
		case s.Leader == "":
			m.Condition = health.Silent
		default:
			m.Condition = health.Unseen
		}
	}
}
