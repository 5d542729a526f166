package status

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// This file derives the health of each member from its latest sample. A sample is the output of a system's own tool, such as
// `etcdctl endpoint status`. A survey is what tracecheck has learned by asking a running cluster itself. The code here fills in a
// [health.Group] with the condition of each member and the claims about who leads, and [health.Assess] draws the conclusions.

// Health returns what the samples show of the cluster's health, or nil if they show no member. userName replaces temporary paths.
func (o *Output) Health(userName func(string) string) *health.Health {
	var groups []health.Group
	words, source := health.Words{Unit: "entry", Term: "term"}, health.Status
	if reader, has := readers[o.System()]; has {
		groups, words.Unit = reader.members(o), o.System().Status.Unit
	}
	if n := len(o.surveys); n > 0 {
		groups, source = o.complete(o.surveys[n-1], groups), health.Answers
	}
	groups = slices.DeleteFunc(groups, func(g health.Group) bool { return len(g.Members) == 0 })
	for k := range groups {
		g := &groups[k]
		g.Words, g.Source, g.System.Program, g.Alarms = words, source, o.System().Name, alarmsOf(g.Members)
		for i, m := range g.Members {
			g.Members[i].At = userName(m.At)
		}
	}
	return health.Assess(groups...)
}

// alarmsOf returns the alarms of etcd. Each holds for the whole cluster.
func alarmsOf(members []health.Member) (all []health.Alarm) {
	add := func(name, means string, repair spec.Repair) {
		who := slices.DeleteFunc(slices.Clone(members), func(m health.Member) bool { return !strings.Contains(m.Errors, name) })
		if len(who) > 1 && len(who) == len(members) {
			who[0].Name = "every member"
		}
		if len(who) > 0 {
			all = append(all, health.Alarm{Text: who[0].Name + " reports the alarm " + name + ", so the cluster " + means, Repair: repair})
		}
	}
	add("CORRUPT", "rejects requests", spec.RepairDiverged)
	add("NOSPACE", "takes no writes", spec.RepairQuota)
	return all
}

// etcdClusters returns the members by their cluster. A table shows no cluster, so its rows go with the first.
func (o *Output) etcdClusters() (all []health.Group) {
	var latest []endpoint
	firstCluster := ""
	for _, answers := range lists.GroupBy(o.statuses, endpoint.who) {
		e := answers[len(answers)-1]
		latest, firstCluster = append(latest, e), cmp.Or(firstCluster, e.cluster)
	}
	clusters := lists.GroupBy(latest, func(e endpoint) string { return cmp.Or(e.cluster, firstCluster) })
	if len(clusters) == 0 && o.probes != nil {
		clusters = [][]endpoint{nil}
	}
	for _, cluster := range clusters {
		var g health.Group
		for _, e := range cluster {
			o.addEndpoint(&g, e, cluster)
		}
		if len(clusters) > 1 {
			g.Name = "cluster " + cmp.Or(cluster[0].cluster, firstCluster)
		} else {
			o.addUnanswered(&g)
			o.addProbes(&g)
			if o.lists == nil && len(g.Members) >= 3 { // fewer are more likely a part of a cluster
				g.List = health.Presumed
			}
		}
		all = append(all, g)
	}
	return all
}

func (o *Output) addEndpoint(g *health.Group, e endpoint, cluster []endpoint) {
	m := health.Member{
		Name: o.name(e.answer), NonVoter: learnerIf(e.learns), Condition: health.Stores, At: e.at.String(),
		Term: e.term, Position: cmp.Or(e.applied, e.index), Size: e.size, Errors: strings.Trim(strings.Join(strings.Fields(e.errors), " "), ", "),
	}
	failsLater := func(s silence) bool { return s.ofStatus && e.isAt(s.url) && s.call >= e.call }
	switch {
	case slices.ContainsFunc(o.silent, failsLater):
		m.Condition = health.Silent
	case e.leads:
		g.Claims = append(g.Claims, health.Claim{Leader: m.Name, By: m.Name, Term: e.term})
	case e.leader == "0" || strings.Contains(m.Errors, "no leader"):
		m.Condition = health.Adrift
	case e.leader != "" && !e.learns && !slices.ContainsFunc(cluster, func(other endpoint) bool { return other.id == e.leader }):
		g.Claims = append(g.Claims, health.Claim{Leader: o.name(answer{id: e.leader}), By: m.Name, Term: e.term})
	}
	g.Members = append(g.Members, m)
}

func learnerIf(learns bool) string {
	if learns {
		return "learner"
	}
	return ""
}

// addUnanswered adds the members that have given no status: those of the latest list, or else the endpoints that were asked in vain.
func (o *Output) addUnanswered(g *health.Group) {
	if len(o.lists) == 0 {
		for _, s := range o.silent {
			hasAnswered := slices.ContainsFunc(o.statuses, func(e endpoint) bool { return e.isAt(s.url) })
			if !hasAnswered && g.Member(s.url) == nil {
				g.Members = append(g.Members, health.Member{Name: s.url, Condition: health.Silent, Why: s.why, At: s.at.String()})
			}
		}
		return
	}
	list := o.lists[len(o.lists)-1]
	for _, listed := range list.members {
		m := health.Member{Name: o.name(answer{id: listed.id}), NonVoter: learnerIf(listed.learner), At: list.at.String()}
		if k := slices.IndexFunc(o.silent, func(s silence) bool { return slices.ContainsFunc(listed.clients, s.isAt) }); k >= 0 {
			m.Condition, m.Why = health.Silent, o.silent[k].why
		} else if listed.name == "" {
			m.Condition, m.Why = health.Absent, "has never started"
		}
		if !slices.ContainsFunc(o.statuses, func(e endpoint) bool { return e.id == listed.id }) {
			g.Members = append(g.Members, m)
		}
		if known := g.Member(o.memberWithID(listed.id)); known != nil {
			known.Address = strings.Join(listed.peers, ",")
		}
	}
	if len(g.Members) == len(list.members) { // otherwise the members have changed between the commands
		g.List = health.Stated
	}
}

var conditions = map[asked.State]health.Condition{
	asked.TakesPart: health.Stores, asked.Behind: health.Behind, asked.Leaderless: health.Adrift, asked.Silent: health.Silent, asked.Lost: health.Absent,
}

// complete merges a survey with the groups that were derived from the samples that came with it.
func (o *Output) complete(s *survey, sampled []health.Group) []health.Group {
	own := s.group()
	if o.servers != nil {
		o.judgeMetaGroup(s, &own)
	}
	for _, g := range sampled {
		for k, m := range g.Members {
			if met := own.Member(m.Name); met != nil && (met.Condition == health.Silent || m.Condition == health.Unseen) {
				g.Members[k].Condition = met.Condition
			}
		}
	}
	switch name := s.system.Collector.Group; {
	case sampled != nil && s.Met == nil:
		return sampled
	case sampled != nil && name != "":
		own.Name, own.Internal = name, true
		return append(sampled, own)
	}
	return []health.Group{own}
}

func (s *survey) group() health.Group {
	g := health.Group{Expected: s.Expected}
	if s.Leader != s.Witness && s.Leader != "" {
		g.Claims = []health.Claim{{Leader: s.Leader, By: s.Witness}}
	}
	for _, m := range s.met() {
		if m.State == asked.Stranger {
			if m.Leads {
				g.Troubles = append(g.Troubles, m.Name+" leads another cluster")
			}
			continue
		}
		why, _, _ := strings.Cut(m.Why, " (") // the report lists the rest under "not checked"
		if m.State == asked.TakesPart && s.failedThroughRaft(m.Name) {
			m.State, why = asked.Behind, "a request through its Raft timed out"
		}
		g.Members = append(g.Members, health.Member{
			Name: m.Name, Address: m.Peer, NonVoter: learnerIf(m.Learner), Condition: conditions[m.State], Why: why, Errors: strings.Join(m.Alarms, ", "),
			Term: m.Term, Position: m.Applied, Size: m.Size, At: s.at.String(),
		})
		if m.Leads {
			g.Claims = append(g.Claims, health.Claim{Leader: m.Name, By: m.Name, Term: m.Term})
		}
	}
	s.addLinks(&g)
	if !s.Partial && (s.Met != nil || len(g.Members) == len(s.Members)+len(s.Left)) {
		g.List = health.Stated
	}
	return g
}

// addLinks adds what the members say of their connections. A link is seen from either end, so one voter may fail to show its own.
func (s *survey) addLinks(g *health.Group) {
	unseen := 0
	for _, m := range s.met() {
		if m.Peers == nil && !m.Learner {
			unseen++
		}
		for _, peer := range slices.Sorted(maps.Keys(m.Peers)) {
			if !m.Peers[peer] {
				g.Cuts = append(g.Cuts, health.Cut{From: m.Name, To: peer})
			}
		}
	}
	g.SeesLinks = unseen <= 1
}

// failedThroughRaft reports whether a member of etcd has timed out on a question that it must pass through the Raft log.
func (s *survey) failedThroughRaft(name string) bool {
	return slices.ContainsFunc(s.Left, func(text string) bool {
		rest, isOwn := strings.CutPrefix(text, name+" did not answer with its ")
		return isOwn && accountsTimeOut.MatchString(rest)
	})
}

var accountsTimeOut = regexp.MustCompile(`^(?:users|roles) \(.*(?:no answer within|timed out|deadline exceeded)`)

// met returns [asked.Survey.Met]. Answers that release 6df456f9 saved lack that list, so it is rebuilt from their other fields.
func (s *survey) met() (all []asked.Member) {
	if s.Met != nil {
		return s.Met
	}
	for _, m := range s.Members {
		m.State = asked.TakesPart
		all = append(all, m)
	}
	for _, name := range s.Absent {
		all = append(all, asked.Member{Name: name, State: asked.Silent})
	}
	for _, text := range s.Left {
		if name, _, is := strings.Cut(text, " is behind: "); is {
			all = append(all, asked.Member{Name: name, State: asked.Behind})
		}
	}
	return all
}
