package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/states"
)

// This file takes from the samples the latest that they say of each member.

// Standing returns how the members stand, or nil if no output shows that.
func (o *Output) Standing() *states.Standing {
	words := states.Words{Unit: "entry", Term: "term"}
	if reader, has := readers[o.System()]; has {
		words.Unit = o.System().Status.Unit
		if groups := reader.members(o); groups != nil {
			if isWholeCluster := groups[0][0].Group == ""; isWholeCluster {
				groups[0] = append(groups[0], o.absentMembers()...)
			}
			return states.Stand(words, groups...)
		}
	}
	if n := len(o.surveys); n > 0 && len(o.surveys[n-1].Members) > 0 {
		return states.Stand(words, append(o.surveys[n-1].members(), o.absentMembers()...))
	}
	return nil
}

// absentMembers returns those that the latest survey has asked in vain.
func (o *Output) absentMembers() (all []states.Member) {
	if n := len(o.surveys); n > 0 {
		for _, name := range o.surveys[n-1].Absent {
			all = append(all, states.Member{Name: name, Role: states.Absent})
		}
	}
	return all
}

// etcdClusters returns the members by their cluster. A table shows no cluster, so its rows go with the first.
func (o *Output) etcdClusters() (all [][]states.Member) {
	var latest []endpoint
	firstCluster := ""
	for _, answers := range groupBy(o.statuses, endpoint.who) {
		e := answers[len(answers)-1]
		latest, firstCluster = append(latest, e), cmp.Or(firstCluster, e.cluster)
	}
	clusters := groupBy(latest, func(e endpoint) string { return cmp.Or(e.cluster, firstCluster) })
	for _, cluster := range clusters {
		var members []states.Member
		for _, e := range cluster {
			m := o.etcdMember(e)
			if len(clusters) > 1 {
				m.Group = "cluster " + cmp.Or(e.cluster, firstCluster)
			}
			members = append(members, m)
		}
		all = append(all, members)
	}
	if len(all) == 1 {
		all[0] = append(all[0], o.silentMembers()...)
	}
	return all
}

func (o *Output) etcdMember(e endpoint) states.Member {
	errors := strings.Trim(strings.Join(strings.Fields(e.errors), " "), ", ")
	m := states.Member{Name: o.name(e.answer), Role: roleOf(e.leads), Term: e.term, Position: cmp.Or(e.applied, e.index), Errors: errors}
	if e.learns {
		m.Role = states.Learner
	}
	return m
}

// silentMembers returns the endpoints that were asked in vain, and have never answered with their status.
func (o *Output) silentMembers() (all []states.Member) {
	for _, attempts := range groupBy(o.silent, func(s silence) string { return s.url }) {
		s := attempts[len(attempts)-1]
		if !slices.ContainsFunc(o.statuses, func(e endpoint) bool { return e.isAt(s.url) }) {
			all = append(all, states.Member{Name: o.name(s.answer), Role: states.Absent, Errors: s.why})
		}
	}
	return all
}

// streams returns the replicas of each stream of NATS.
func (o *Output) streams() (all [][]states.Member) {
	for _, replicas := range groupBy(o.nameServers(), func(r replica) stream { return r.stream }) {
		var members []states.Member
		witness := latest(replicas)
		for _, answers := range groupBy(replicas, func(r replica) string { return cmp.Or(r.server.name, r.server.id) }) {
			r := latest(answers)
			m := states.Member{Name: r.server.title(), Role: roleOf(r.leads()), Position: r.last}
			if r.leader == "" {
				m.Errors = "no leader"
			}
			if r.leads() {
				witness = r
			}
			members = append(members, m)
		}
		members = append(members, witness.unaskedPeers(members)...)
		for i := range members {
			members[i].Group = "stream " + witness.stream.name
		}
		all = append(all, members)
	}
	return all
}

// leads reports whether a replica is the leader that it names. A server lists all replicas but its own.
func (r replica) leads() bool {
	_, isPeer := r.peers[r.leader]
	return r.leader != "" && !isPeer && cmp.Or(r.server.name, r.leader) == r.leader
}

// unaskedPeers returns what a replica says of those that are not among some members. Only a leader knows how they stand.
func (r replica) unaskedPeers(asked []states.Member) (all []states.Member) {
	if len(asked) > len(r.peers) || len(asked) > 1 && r.server.name == "" { // they cannot be told from those that were asked
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(r.peers)) {
		if slices.ContainsFunc(asked, func(m states.Member) bool { return m.Name == name }) {
			continue
		}
		m, p := states.Member{Name: name, Role: roleOf(name == r.leader)}, r.peers[name]
		switch {
		case r.leads() && p.offline:
			m.Role, m.Errors = states.Absent, "offline"
		case r.leads() && !p.current:
			m.Errors = "not current"
		}
		all = append(all, m)
	}
	return all
}

func (s *survey) members() (all []states.Member) {
	for _, m := range s.Members {
		all = append(all, states.Member{Name: m.Name, Role: roleOf(m.Leads), Term: m.Term, Position: m.Applied, Errors: strings.Join(m.Alarms, ", ")})
	}
	return all
}

func roleOf(leads bool) states.Role {
	if leads {
		return states.Leader
	}
	return states.Follower
}
