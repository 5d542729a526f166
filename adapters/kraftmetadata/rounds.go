package kraftmetadata

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
)

// With a kraft:// address, tracecheck polls the controllers of a running quorum in rounds. Each round ends with one line of JSON that
// has the answer or the error of every address. This file reads that line, and derives the health of the quorum from it.

// controllers reads that line. It starts from the leader's view if the round has one, and adds every controller that claims to lead.
func (d *decoder) controllers(rest []byte, a *spec.Action) adapters.Outcome {
	var all []asked.Controller
	if json.Unmarshal(rest, &all) != nil || len(all) > maxVoters {
		return cut
	}
	said, own := d.described, map[string]asked.Controller{}
	for _, c := range all {
		if was, known := said.unanswered[c.Address]; c.Named && (!known || was != "") {
			said.unanswered[c.Address] = c.Error
		}
		if was, known := own[nameOf(c)]; !c.Broker && (!known || was.Error != "") { // a node may have two addresses
			own[nameOf(c)] = c
		}
		said.hadLeader = said.hadLeader || c.Leads
		said.hadBroker = said.hadBroker || c.Broker && c.Error == ""
	}
	g := said.withoutLeader(own)
	if said.replicas != nil {
		g = said.byLeader(own)
	}
	for _, c := range all {
		if c.Leads && g.Member(nameOf(c)) == nil {
			g.Members = append(g.Members, health.Member{Name: nameOf(c), Condition: health.Stores, Term: uint64(c.Epoch), Why: "leads another quorum"})
		}
		if m := g.Member(nameOf(c)); c.Leads {
			m.Condition = health.Stores
			addClaim(&g, health.Claim{Leader: m.Name, By: m.Name, Term: uint64(c.Epoch)})
		}
	}
	g.Source, g.Census = health.Answers, said.byBroker.endRound()
	said.asked, said.replicas = health.Assess(g), nil
	d.noteLeader(all, a)
	return scan.Ignored(asked.WhyRound)
}

func nameOf(c asked.Controller) string {
	if c.ID < 0 {
		return c.Address
	}
	return nodeName(c.ID)
}

// withoutLeader returns the quorum as the controllers' own answers show it. Unless a leader has listed the voters before, all
// controllers are presumed to vote.
func (d *description) withoutLeader(own map[string]asked.Controller) health.Group {
	g := newGroup()
	var names, nameless []string
	for _, voter := range d.voters {
		names = append(names, nodeName(voter.id))
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if own[name].ID < 0 {
			nameless = append(nameless, name)
		} else if d.voters == nil {
			names, g.List = append(names, name), health.Presumed
		}
	}
	isUnasked := func(name string) bool { return own[name].Address == "" }
	if len(names) <= 1 || nameless != nil && slices.ContainsFunc(names, isUnasked) { // the cluster does not list its controllers
		names, g.List = slices.Sorted(maps.Keys(own)), health.Presumed
	}
	if len(names) <= 1 {
		g.List = health.Partial
	}
	// The addresses that the cluster lists may mean nothing on our side of the network.
	areReachable := slices.ContainsFunc(names, func(name string) bool { return !isUnasked(name) && own[name].Error == "" })
	for _, name := range names {
		c := own[name]
		m := health.Member{Name: name, Why: c.Error, Term: uint64(max(c.Epoch, 0))}
		switch leader := own[nodeName(c.Leader)]; {
		case isUnasked(name):
		case c.Error == asked.Refused && (c.Named || areReachable):
			m.Condition = health.Absent
		case c.Error != "":
			m.Condition = health.Silent
		case c.Leader < 0, leader.Address != "" && (leader.Error == "" || leader.Error == asked.Refused):
			m.Condition = health.Adrift // Kafka 4 names its last leader until it knows another
		default:
			addClaim(&g, health.Claim{Leader: nodeName(c.Leader), By: name, Term: m.Term})
		}
		g.Members = append(g.Members, m)
	}
	return g
}

// noteLeader adds a note for watchers to the action when the quorum loses its leader, and when it has one again.
func (d *decoder) noteLeader(all []asked.Controller, a *spec.Action) {
	server := func(id int32) spec.ID { return d.group.Server(fmt.Append(nil, id)) }
	now := d.described.asked.Groups[0]
	for _, c := range all {
		m := now.Member(nameOf(c))
		knowsNoLeader := c.ID >= 0 && m != nil && m.Condition == health.Adrift // a note needs the controller's id
		switch {
		case c.Leads && d.leaderless != spec.Nil:
			a.Server, a.Note = d.leaderless, spec.Note{Kind: spec.LeadsTerm, Peer: server(c.Leader), Term: uint64(c.Epoch)}
			d.leaderless = spec.Nil
		case d.leaderless == spec.Nil && now.Claims == nil && knowsNoLeader: // one note is enough, and only if nobody names a leader
			d.leaderless = server(c.ID)
			a.Server, a.Note.Kind = d.leaderless, spec.Leaderless
		}
	}
}

// Left returns what was not read of a running quorum.
func (d *decoder) Left() (left assume.Omissions) {
	said := d.description()
	switch {
	case said.asked == nil, said.hadLeader:
	case said.byBroker.isEmpty:
		left.Add(assume.Unchecked, "the metadata log was not read, because a broker does not serve it, and this user sees 0 partitions: there is no topic, or an ACL hides them")
	case said.hadBroker && said.asked.Census() == nil:
		left.Add(assume.Unchecked, "the metadata log and the partitions were not read, because a broker does not serve that log, and its Metadata answer is missing")
	case said.hadBroker:
		left.Add(assume.Unchecked, "the metadata log was not read, because a broker does not serve it")
	default:
		left.Add(assume.Unchecked, "the metadata log was not read, because no controller has answered as leader")
	}
	for _, address := range slices.Sorted(maps.Keys(said.unanswered)) {
		if why := said.unanswered[address]; why != "" {
			left.Add(assume.Unchecked, address+" was named, and not checked: "+why)
		}
	}
	return left
}
