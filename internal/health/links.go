package health

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file works out how broken links between members ([Cut]) affect the health of a group, and describes them for the report.
// A cluster takes writes as long as its leader reaches a majority. But two followers that do not reach each other cannot elect the
// next leader, so only one of them counts when we work out how many more voters may fail.

// linksAssumed is the condition of a count whose evidence does not show the links between followers.
const linksAssumed = "the followers reach each other"

// followersAssumed is that of a count whose evidence need not even show a follower that has failed.
const followersAssumed = "the followers still run, and reach each other"

// unblamed are the conditions of a member that has no known fault, apart from its links.
var unblamed = []Condition{Stores, Unseen}

func (a *Assessment) isUnblamed(name string) bool {
	return slices.Contains(unblamed, a.Member(name).Condition)
}

// markPartitioned marks members as partitioned until the rest all reach each other. It begins with the one that has the most cuts.
func (a *Assessment) markPartitioned() {
	a.findStrayCuts()
	sound := a.voters(unblamed...)
	// A cut to a member that is out for another reason adds nothing.
	a.Cuts = slices.DeleteFunc(slices.Clone(a.Cuts), func(c Cut) bool { return !slices.Contains(sound, c.From) || !slices.Contains(sound, c.To) })
	followers := slices.DeleteFunc(sound, func(name string) bool { return name == a.Leader.Leader })
	for range followers {
		worst := slices.MaxFunc(followers, func(x, y string) int { return len(a.cutOffFrom(x)) - len(a.cutOffFrom(y)) })
		peers := a.cutOffFrom(worst)
		if len(peers) == 0 {
			return
		}
		m := a.Member(worst)
		m.Condition, m.Why = Partitioned, "no working link to "+prose.List(peers)
	}
}

// findStrayCuts collects the cuts whose far end matches no member. Logs whose beginning is missing may name a peer only by its id, and
// never show which member has that id. If some voter is failing already, we assume that the cuts lead to it, and collect none.
func (a *Assessment) findStrayCuts() {
	if a.voters(failing...) == nil {
		a.strayCuts = slices.DeleteFunc(slices.Clone(a.Cuts), func(c Cut) bool { return a.Member(c.To) != nil || a.Member(c.From) == nil })
	}
}

func (a *Assessment) strayCutsByPeer() [][]Cut {
	return lists.GroupBy(a.strayCuts, func(c Cut) string { return c.To })
}

// cutOffFrom returns the voters that still count and have a cut to a member, in either direction. It is nil if that member does not count.
func (a *Assessment) cutOffFrom(name string) []string {
	if !a.isUnblamed(name) {
		return nil
	}
	return slices.DeleteFunc(a.peersAcrossCuts(name), func(peer string) bool { return !a.isUnblamed(peer) })
}

// peersAcrossCuts returns the members at the other ends of the cuts of one.
func (a *Assessment) peersAcrossCuts(name string) []string {
	return namesOf(a.Members, func(m Member) bool {
		return slices.Contains(a.Cuts, Cut{name, m.Name}) || slices.Contains(a.Cuts, Cut{m.Name, name})
	})
}

// lacksOnlyLinks reports whether some voters are [Partitioned], and no other is in trouble.
func (a *Assessment) lacksOnlyLinks() bool {
	partitioned := a.voters(Partitioned)
	return partitioned != nil && len(partitioned) == len(a.voters(failing...))
}

func (a *Assessment) endsOfCuts() []string {
	return namesOf(a.Members, func(m Member) bool { return a.peersAcrossCuts(m.Name) != nil })
}

// brokenLinks returns a remark for each member that is [Partitioned], and for each peer of a stray cut.
func (a *Assessment) brokenLinks() (all []remark) {
	for _, name := range a.voters(Partitioned) {
		peers := a.peersAcrossCuts(name)
		all = append(all, remark{name + " has no working link to " + prose.List(peers), append(peers, name)})
	}
	for _, cuts := range a.strayCutsByPeer() {
		names := namesOf(a.Members, func(m Member) bool { return slices.Contains(cuts, Cut{m.Name, cuts[0].To}) })
		all = append(all, remark{prose.List(names) + prose.Choose(len(names), " does", " do") + " not reach the member " + cuts[0].To, names})
	}
	return all
}

// Assumes returns what the number of spare voters takes for granted, as a clause. It is empty if that is nothing.
func (a *Assessment) Assumes() string {
	switch {
	case a.Spare <= 0, a.Word == Down:
	case a.MayMissFailure:
		return followersAssumed
	case !a.SeesLinks:
		return linksAssumed
	}
	return ""
}
