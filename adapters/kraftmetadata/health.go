package kraftmetadata

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file derives the health of a KRaft quorum from its leader's view, as `kafka-metadata-quorum describe` prints it: --status lists
// the leader and the voters, and --replication has a row for each replica. quorum.go parses that output. For a running quorum,
// rounds.go adds what each controller says itself.

// description is what the latest answers say of the members.
type description struct {
	replicas []replica // the rows of --replication

	// From --status.
	leaders           []health.Claim // of the last few answers
	voters, observers []replicaKey
	lag               uint64 // of the voter that is furthest behind, in records
	lagTime           int64  // the same in ms; -1 if it has never caught up

	// From a running quorum.
	asked      *health.Health    // at the end of the last round; nil for the output of a tool
	unanswered map[string]string // the error of each named address; "" once it has answered
	hadLeader  bool              // a controller has answered as leader
	hadBroker  bool              // a broker has answered
	byBroker   brokerView
}

// replicaKey is a node with one of its disks.
type replicaKey struct{ id, directory string }

// replica is a row of --replication.
type replica struct {
	replicaKey
	status string
	end    int64 // -1 if the leader does not know it

	// These are in ms by the leader's clock, and -1 for never.
	lastFetch, lastCaughtUp int64
}

// A replica fetches twice a second. It is taken to be away after longSilence, or after shortSilence if it does not answer us either.
const shortSilence, longSilence = 1500 * time.Millisecond, 5 * time.Second

func nodeName[ID string | int32](id ID) string { return fmt.Sprint("node ", id) }

func (d *decoder) description() *description {
	if d.described == nil {
		d.described = &description{unanswered: map[string]string{}}
	}
	return d.described
}

// Health returns how the quorum stands by the latest answers, or nil if there are none.
func (d *decoder) Health() *health.Health {
	said := d.description()
	if said.asked != nil || said.replicas == nil && said.voters == nil {
		return said.asked
	}
	g := said.byLeader(nil)
	for i, claim := range said.leaders { // two leaders conflict unless the later answer has a higher epoch
		for _, later := range said.leaders[i:] {
			if later.Leader != claim.Leader && later.Term <= claim.Term {
				addClaim(&g, claim)
				addClaim(&g, later)
			}
		}
	}
	return health.Assess(g)
}

func newGroup() health.Group {
	g := health.Group{Words: health.Words{Unit: "record", Term: "epoch"}, List: health.Stated}
	g.System.Program = "Kafka"
	return g
}

func addClaim(g *health.Group, c health.Claim) {
	if !slices.ContainsFunc(g.Claims, func(was health.Claim) bool { return was.By == c.By }) {
		g.Claims = append(g.Claims, c)
	}
}

// isFrom records which leader has answered a --status. It drops the rows of --replication if they came from another leader.
func (d *description) isFrom(id string, epoch uint64) {
	const kept = 2
	d.leaders = append(d.leaders[max(0, len(d.leaders)-kept):], health.Claim{Leader: nodeName(id), By: nodeName(id), Term: epoch})
	if d.leaderRow().id != id {
		d.replicas = nil
	}
}

// leader returns the claim in the last --status; zero if there was none.
func (d *description) leader() health.Claim {
	if len(d.leaders) == 0 {
		return health.Claim{}
	}
	return d.leaders[len(d.leaders)-1]
}

// leaderRow returns the leader in the last --replication; zero if there is none.
func (d *description) leaderRow() replica {
	if at := slices.IndexFunc(d.replicas, func(r replica) bool { return r.status == "Leader" }); at >= 0 {
		return d.replicas[at]
	}
	return replica{}
}

// byLeader returns the quorum as its leader describes it. own has the members' own answers by their names, if they were asked.
func (d *description) byLeader(own map[string]asked.Controller) health.Group {
	g, claim, leader := newGroup(), d.leader(), d.leaderRow()
	if name := nodeName(leader.id); leader.id != "" && name != claim.Leader {
		claim = health.Claim{Leader: name, By: name}
	}
	if d.replicas == nil {
		d.addListed(&g)
	}
	for _, r := range d.replicas {
		g.Members = append(g.Members, d.member(r, own[nodeName(r.id)]))
	}
	if m := g.Member(claim.Leader); m != nil {
		m.Term, m.Condition = claim.Term, health.Stores
	}
	if claim.Leader != "" {
		addClaim(&g, claim)
	}
	return g
}

// member judges a replica by when it has last fetched, and when it last had all records.
func (d *description) member(r replica, own asked.Controller) health.Member {
	m := health.Member{Name: nodeName(r.id), Condition: health.Stores, Position: uint64(max(r.end, 0))}
	silence := time.Duration(d.leaderRow().lastFetch-r.lastFetch) * time.Millisecond
	lagTime := time.Duration(d.leaderRow().lastFetch-r.lastCaughtUp) * time.Millisecond
	switch {
	case r.end < 0 && own.Address != "" && own.Error == "" && d.isLeaderNew():
		m.Condition, m.Why = health.Unseen, "has not yet fetched from the new leader"
	case r.end < 0:
		m.Condition, m.Why = health.Absent, "has not fetched from this leader"
	case r.lastFetch > 0 && (silence > longSilence || silence > shortSilence && own.Error != ""):
		m.Condition, m.Why = health.Absent, fmt.Sprintf("has not fetched for %v", silence.Round(time.Second))
	case r.end < d.leaderRow().end && r.lastCaughtUp > 0 && lagTime > longSilence:
		m.Condition, m.Why = health.Behind, fmt.Sprintf("fetches, but has not caught up for %v", lagTime.Round(time.Second))
	case r.end < d.leaderRow().end && r.lastCaughtUp < 0 && r.lastFetch > 0:
		m.Condition, m.Why = health.Behind, "fetches, but has never caught up with this leader"
	}
	// A node whose disk was formatted again has two rows, with the same node id and different directory ids.
	twin := slices.IndexFunc(d.replicas, func(o replica) bool { return o.id == r.id && o.directory != r.directory })
	switch {
	case r.status == "Observer":
		if m.NonVoter = "observer"; twin >= 0 {
			m.Name += " (directory " + r.directory + ")"
			m.Why = cmp.Or(m.Why, d.whyTwice(d.replicas[twin]))
		}
		if m.Condition == health.Absent { // the leader lists it for some minutes after it was stopped
			m.Condition, m.Position = health.Unseen, 0
		}
	case twin >= 0 && d.replicas[twin].lastFetch > r.lastFetch:
		m.Condition, m.Why = health.Absent, "formatted again: its new directory id does not vote"
	case own.Error != "" && m.Condition == health.Stores:
		m.Why = "fetches, but does not answer us: " + own.Error
	default:
		m.Term, m.Why = uint64(max(own.Epoch, 0)), cmp.Or(own.Error, m.Why)
	}
	return m
}

// whyTwice is the note for an observer that fetches, and has the id of another row. It is empty if that is only its former disk.
func (d *description) whyTwice(twin replica) string {
	if silence := time.Duration(d.leaderRow().lastFetch-twin.lastFetch) * time.Millisecond; silence > shortSilence {
		return ""
	}
	return "a second process with this node.id fetches too"
}

// isLeaderNew reports whether no majority has fetched yet. That lasts a moment, or else the leader resigns.
func (d *description) isLeaderNew() bool {
	voters, fetched := 0, 0
	for _, r := range d.replicas {
		if r.status == "Observer" {
			continue
		}
		if voters++; r.end >= 0 {
			fetched++
		}
	}
	return 2*fetched <= voters
}

// addListed adds the members that --status names. That says how far the last voter is behind, but not which it is.
func (d *description) addListed(g *health.Group) {
	condition := health.Stores
	if isStuck := d.lag > 0 && (d.lagTime < 0 || d.lagTime > longSilence.Milliseconds()); isStuck || d.lag > health.UsualLag {
		condition = health.Unseen
		g.Troubles = append(g.Troubles, fmt.Sprintf("a voter is %s behind the leader (`describe --replication` says which)", prose.Plural(d.lag, "record")))
	}
	for _, voter := range d.voters {
		g.Members = append(g.Members, health.Member{Name: nodeName(voter.id), Condition: condition})
	}
	for _, observer := range d.observers {
		m := health.Member{Name: nodeName(observer.id), NonVoter: "observer"}
		if g.Member(m.Name) != nil {
			m.Name, m.Why = m.Name+" (directory "+observer.directory+")", "formatted again: this directory id does not vote"
		}
		g.Members = append(g.Members, m)
	}
}
