package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
	"github.com/tracecheck/tracecheck/story/internal/present"
)

// healthOf assesses what the logs show at their end. A cluster is not known to work while a server complains of any peer or group.
func healthOf(found *find.State) *health.Health {
	h := health.Assess(groupsOf(found)...)
	if cut := found.Unreached; cut != nil && h.Word() == health.Works {
		return h.If("it does no harm that " + phrase.Subject(cut.From) + " does not reach " + phrase.Subject(cut.To))
	}
	if groups := present.Stalled(found.State); groups != nil && h.Word() == health.Works {
		return h.If("the quorum of " + groups[0] + " is back")
	}
	return h
}

// groupsOf converts what the logs show at their end into the observations of package health.
func groupsOf(found *find.State) (all []health.Group) {
	g := health.Group{
		Source: health.Logs, System: found.System, Words: health.Words{Term: found.Word},
		Members: slices.Clone(found.Members), List: found.List, Voters: found.Voters, Expected: found.Expected, SeesLinks: found.SeesLinks,
		MayMissFailure: found.MayMissFailure, LacksLogs: len(found.WithoutLog)+len(found.EndedLogs) > 0 || len(found.Members) < 3,
	}
	for k, m := range g.Members {
		g.Members[k].Name, g.Members[k].Why = phrase.Subject(m.Name), reasonFor(m, found)
	}
	for _, c := range found.Cuts {
		g.Cuts = append(g.Cuts, health.Cut{From: phrase.Subject(c.From), To: phrase.Subject(c.To)})
	}
	for _, guess := range found.RestsOn {
		g.Guesses = append(g.Guesses, cmp.Or(guess.Text, guessWords[guess.Kind]))
	}
	if found.Full.Known() {
		g.Alarms = []health.Alarm{{Text: "the database of " + phrase.Subject(found.FullAt) + " has reached its quota, and may still be full", Line: found.Full.Ref}}
		g.Alarms[0].IsInRepair = found.IsInRepair
	}
	if found.MayBeFull && !found.Leaderless.Known() {
		g.Guesses = append(g.Guesses, health.AlarmIsOver)
	}
	if found.Apart != "" {
		g.Troubles = []string{"2 servers may lead at the end"}
	}
	if found.EndedLogs != nil {
		g.Gaps = append(g.Gaps, "the "+endedLogs(found.EndedLogs))
	}
	if question := whoIsWho(found); question != "" {
		g.Gaps = append(g.Gaps, "the "+question)
	}
	if found.Skewed {
		g.Gaps = append(g.Gaps, "the clocks of the logs may disagree, so their times are not compared")
	}
	unseen := slices.DeleteFunc(slices.Clone(g.Members), func(m health.Member) bool { return m.Condition == health.Absent })
	if found.Stopped && 2*len(unseen) <= len(g.Members) {
		g.Outage = &health.Outage{Text: "all servers were told to stop", IsPlanned: true}
	}
	if found.Follower != "" {
		g.Claims = []health.Claim{{By: phrase.Subject(found.Follower)}}
	}
	for _, x := range found.Rivals {
		g.Claims = append(g.Claims, claimOf(x.Server, x.Term, x.Since))
	}
	if found.Groups == nil {
		return []health.Group{withLeader(g, found.GroupState, found)}
	}
	for _, each := range found.Groups {
		g.Name = cmp.Or(each.Group, unnamedGroup)
		all = append(all, withLeader(g, each, found))
	}
	return all
}

// reasonFor says what shows the condition of a member.
func reasonFor(m health.Member, found *find.State) string {
	switch {
	case m.Condition == health.Crashing:
		return "went down " + phrase.Times(found.Crashes[m.Name])
	case m.Condition == health.Slow:
		return "waited " + found.DiskWaits[m.Name].String() + " for its disk"
	case m.Condition == health.Unseen && slices.Contains(found.EndedLogs, m.Name):
		return "its log has ended"
	}
	return m.Why
}

func withLeader(g health.Group, end GroupState, found *find.State) health.Group {
	if end.Leaderless.Known() {
		since := cmp.Or(phrase.ClockAt("since", end.Leaderless, Place{Time: found.End}), " at the end")
		g.Outage = &health.Outage{Text: "no leader" + since, Line: end.Leaderless.Ref}
	} else if end.Leader != "" {
		g.Claims = []health.Claim{claimOf(end.Leader, end.Term, found.Elected)}
	}
	return g
}

func claimOf(leader string, term uint64, at Place) health.Claim {
	return health.Claim{Leader: phrase.Subject(leader), By: phrase.Subject(leader), Term: term, Line: at.Ref}
}

// whoIsWho asks for the names of logs that may belong to members without one, in a clause that lacks its first
// article. It is empty if there are none.
func whoIsWho(found *find.State) string {
	if found.Nameless == nil {
		return ""
	}
	n := len(found.Nameless)
	return fmt.Sprintf("%s of %s %s may be %s of %s; --node NAME=FILE says whose log a file is",
		prose.Choose(n, "log", "logs"), phrase.Listed(found.Nameless), prose.Choose(n, "does not name its server, and", "do not name their servers, and"),
		prose.Choose(n, "that", "those"), phrase.Listed(found.WithoutLog))
}

// endedLogs says that some logs are out of date, in a clause that lacks its first article.
func endedLogs(servers []string) string {
	if len(servers) == 1 {
		return "log of " + phrase.Subject(servers[0]) + " has ended with its process, and does not show the next one"
	}
	return "logs of " + phrase.Listed(servers) + " have ended with their processes, and do not show the next ones"
}

// Addresses lists the addresses of the members, if one is missed at the end or if they look wrong. Otherwise it is empty.
func (s *Story) Addresses() string {
	members := slices.Clone(s.found.Addressed)
	for k, m := range members {
		members[k].Name = phrase.Subject(m.Name)
	}
	isMissed := s.found.MissesPeer
	if s.State != nil {
		isMissed = !s.State.Stopped && len(s.State.Away) > 0
	}
	odd := health.OddAddresses(members)
	if odd == nil && !isMissed {
		return ""
	}
	return strings.Join(append(odd, health.Addresses(members)...), "; ")
}

// IsRepaired reports whether the lines after an alarm show the repair that it calls for. needsNewMember says that a restart is none.
func (s *Story) IsRepaired(alarm spec.Ref, needsNewMember bool) bool {
	return s.found.IsAlarmOver(alarm, needsNewMember, s.State != nil && s.State.Health.Word() == health.Works)
}
