package health

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// This file decides whether a cluster works, is degraded or is down, and how many more voters may fail. Its input is a [Group] for each
// Raft group, which holds what logs, status output or a live query have shown. tell.go puts the result into words.

// Word is the answer to "does the cluster work?". Its value is the word in reports.
type Word string

// The words.
const (
	Works    Word = "works"    // it has a leader, and every voter can store an entry
	Degraded Word = "degraded" // it takes writes, but something is wrong, such as a missing voter
	Down     Word = "down"     // it takes no writes
	Unknown  Word = "unknown"
)

// WorstFirst has all words.
var WorstFirst = []Word{Down, Degraded, Unknown, Works}

// Health is the observations of a cluster with what follows from them. A nil Health is [Unknown].
type Health struct {
	Groups []*Assessment // at least one
}

// Assessment is what follows for one group.
type Assessment struct {
	Group
	Word Word

	Leader Claim    // the one that counts; zero if there is none
	Rivals []string // those that each say that they lead; usually nil

	// Counted is the number of voters, or 0 if Spare is not known. Spare is how many more may fail, and below 0 if the majority is gone.
	Counted, Spare int

	strayCuts []Cut // see [Assessment.findStrayCuts]
}

// Assess draws the conclusions. It returns nil if there is no group.
func Assess(groups ...Group) *Health {
	if len(groups) == 0 {
		return nil
	}
	h := &Health{}
	for _, g := range groups {
		a := &Assessment{Group: g}
		a.Members = slices.Clone(g.Members)
		isLed := a.chooseLeader()
		a.markLaggards()
		a.markPartitioned()
		a.Word = a.decide(isLed)
		a.count()
		a.judgePartitions()
		a.describeService()
		h.Groups = append(h.Groups, a)
	}
	return h
}

// UsualLag is how far the members of a busy cluster may be apart only because they answer at different moments.
const UsualLag = 1000

// markLaggards compares with the leader too, since most followers may lag at once.
func (a *Assessment) markLaggards() {
	front := median(a.Members, func(m Member) uint64 { return m.Position }).Position
	if leader := a.Member(a.Leader.Leader); leader != nil {
		front = max(front, leader.Position)
	}
	for k, m := range a.Members {
		if m.Condition == Stores && m.Position > 0 && m.Position+UsualLag < front {
			a.Members[k].Condition = Behind
		}
	}
}

// chooseLeader reports whether anybody leads. A leader's own claim outranks a follower's, which may not have noticed a loss yet.
func (a *Assessment) chooseLeader() (isLed bool) {
	claims := slices.DeleteFunc(slices.Clone(a.Claims), func(c Claim) bool { return slices.Contains(a.voters(Absent, Adrift), c.Leader) })
	own := slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return c.By != c.Leader })
	if len(claims) == 0 || a.Outage != nil {
		return false
	}
	if len(own) > 0 {
		claims = own
	}
	a.Leader = slices.MaxFunc(claims, func(x, y Claim) int { return cmp.Compare(x.Term, y.Term) })
	for _, c := range own {
		if m := a.Member(c.Leader); m != nil && a.isDeposed(m) {
			m.Condition = Deposed
		} else {
			a.Rivals = append(a.Rivals, c.Leader)
		}
	}
	if len(a.Rivals) < 2 {
		a.Rivals = nil
	}
	return true
}

// isDeposed reports whether a member that answers as leader only has yet to notice its successor, as one does whose disk hangs. A
// majority has left its term, so it commits nothing. A member that is ahead of the new leader may have a cluster of its own.
func (a *Assessment) isDeposed(m *Member) bool {
	successor := a.Member(a.Leader.Leader)
	if successor == nil || m.Term == 0 || m.Term >= successor.Term || m.Position > successor.Position {
		return false
	}
	inNewTerm := namesOf(a.Members, func(other Member) bool { return other.NonVoter == "" && other.Term == successor.Term })
	return 2*len(inNewTerm) > a.size()
}

func (a *Assessment) size() int { return cmp.Or(a.Voters, len(a.voters())) }

// spareWithout returns how many voters may fail besides those in some conditions.
func (a *Assessment) spareWithout(in ...Condition) int { return (a.size()-1)/2 - len(a.voters(in...)) }

// lacksMajorityWithout reports whether the voters in some conditions leave no majority, even if all others run.
func (a *Assessment) lacksMajorityWithout(in ...Condition) bool {
	mayHaveNoVote := max(0, len(a.voters())-a.size())
	return a.List >= Presumed && a.spareWithout(in...)+mayHaveNoVote < 0
}

// failing are the conditions in which nobody should count on a member.
var failing = []Condition{Behind, Silent, Absent, Adrift, Full, Partitioned, Slow, Crashing, Deposed}

// decide returns the health of the group. isLed says that some member is known to lead. The first case that applies wins.
func (a *Assessment) decide(isLed bool) Word {
	majorityIsLost := a.lacksMajorityWithout(Absent, Adrift, Full)
	majorityIsSilent := a.lacksMajorityWithout(Absent, Adrift, Full, Silent)
	switch {
	case a.Guesses != nil:
		return Unknown
	case a.isSeenToRejectWrites():
		return Down
	case a.Rivals != nil:
		return Degraded
	case majorityIsLost && (!isLed || a.List == Stated):
		return Down
	case majorityIsLost: // either the leader has stepped down unseen, or some of the others have no vote
		a.Leader = Claim{}
		return Unknown
	case majorityIsSilent && !isLed && a.voters(Adrift) != nil: // those that answer have no leader, so the silent ones have none either
		return Down
	case majorityIsSilent, !isLed, a.mayLackMajority():
		return Unknown
	case a.hasWeakness():
		return Degraded
	case !a.seesAllVotersStore():
		return Unknown
	}
	return Works
}

// isSeenToRejectWrites reports whether the evidence itself says that the group is down, whatever the count of its voters.
func (a *Assessment) isSeenToRejectWrites() bool {
	hasNoLeader := a.Outage != nil && !a.mayHideLeader()
	return a.Alarms != nil || hasNoLeader || a.lacksMajorityWithout(Full)
}

// mayLackMajority reports whether most of the members seen are out, while no list shows who else may vote.
func (a *Assessment) mayLackMajority() bool {
	return a.List < Presumed && 2*len(a.voters(Absent, Adrift)) > len(a.Members)
}

// hasWeakness reports whether something is wrong with a group that still takes writes.
func (a *Assessment) hasWeakness() bool {
	lacksVoter := a.voters(failing...) != nil || a.size() < a.Expected
	hasTrouble := a.Troubles != nil || len(a.strayCuts) > 0
	return lacksVoter || hasTrouble
}

// seesAllVotersStore reports whether every voter is known, and is seen to store entries.
func (a *Assessment) seesAllVotersStore() bool {
	return a.List != Partial && len(a.voters(Stores)) >= a.size() && a.voters(Unseen) == nil
}

// mayHideLeader reports whether a voter whose log is missing may have been elected. In some systems only the winner logs that.
func (a *Assessment) mayHideLeader() bool {
	lacksLog := a.Source == Logs && len(a.Members) > 0 && (a.List == Partial || a.voters(Unseen) != nil)
	return lacksLog && 2*len(a.voters(failing...)) < max(a.size(), 3)
}

// count finds how many more voters may fail. Only one that is seen to store entries is relied on.
func (a *Assessment) count() {
	if a.List < Presumed || a.Word == Unknown || a.Rivals != nil || a.Troubles != nil {
		return
	}
	a.Counted = a.size()
	if a.Word == Down {
		a.Spare = min(0, a.spareWithout(Silent, Absent, Full))
		return
	}
	unnamed := max(0, a.size()-len(a.voters()))
	doubtful := len(a.voters(Unseen)) + len(a.strayCutsByPeer()) // a stray cut may lead to any member
	a.Spare = max(0, a.spareWithout(failing...)-doubtful-unnamed)
}

// Word returns the health of the whole cluster. A cluster in which only some groups are down is degraded.
func (h *Health) Word() Word {
	if h == nil {
		return Unknown
	}
	takesWrites := slices.ContainsFunc(h.Groups, func(a *Assessment) bool { return !a.Internal && (a.Word == Works || a.Word == Degraded) })
	if worst := h.Weakest().Word; worst != Down || !takesWrites {
		return worst
	}
	return Degraded
}

// Weakest returns the group with the worst word, and among those with the fewest voters to spare.
func (h *Health) Weakest() *Assessment {
	return slices.MinFunc(h.Groups, func(a, b *Assessment) int { return cmp.Or(Compare(a.Word, b.Word), a.Spare-b.Spare) })
}

// Compare orders words as [WorstFirst] does.
func Compare(a, b Word) int { return slices.Index(WorstFirst, a) - slices.Index(WorstFirst, b) }

// Join returns the health of a cluster of which there are both logs and a status; either may be nil. The [Answers] of a live cluster are
// taken to be newer than the logs. Saved status output has no time, so it does not overrule logs that end in a worse state.
func Join(logs, status *Health) *Health {
	if logs == nil || status == nil {
		return cmp.Or(logs, status)
	}
	var groups []Group
	for _, a := range status.Groups {
		groups = append(groups, a.withLogs(&logs.Groups[0].Group))
	}
	joined := Assess(groups...)
	endWorse := groups[0].Source != Answers && Compare(logs.Word(), joined.Word()) < 0
	if logs.Word() != Unknown && (joined.Word() == Unknown || endWorse) {
		return logs
	}
	return joined
}

// If returns the health, marked as resting on a guess.
func (h *Health) If(guess string) *Health {
	var groups []Group
	for _, a := range h.Groups {
		g := a.Group
		g.Guesses = []string{guess}
		groups = append(groups, g)
	}
	return Assess(groups...)
}

// alarmPause is how long a cluster whose clients write may take to log the next write that it refuses.
const alarmPause = 30 * time.Second

// After returns the health once the logs have been silent for some time. Silence alone changes nothing, because an idle cluster logs
// nothing. But it is all that shows the end of a repair in some releases.
func (h *Health) After(silence time.Duration) *Health {
	isInRepair := func(alarm Alarm) bool { return alarm.IsInRepair }
	if a := h.Weakest(); silence > alarmPause && a.Outage == nil && slices.ContainsFunc(a.Alarms, isInRepair) {
		return h.If(AlarmIsOver)
	}
	return h
}

// withLogs adds what no status shows: that a member's disk is full or slow, or that it keeps crashing.
func (a *Assessment) withLogs(logs *Group) Group {
	g := a.Group
	g.Members = slices.Clone(g.Members)
	for k := range g.Members {
		m := &g.Members[k]
		if m.Condition == Partitioned || m.Condition == Deposed { // those are assessed again
			m.Condition = Stores
		}
		name, _, _ := strings.Cut(m.Name, " (") // its endpoint may follow
		if logged := logs.Member(name); logged != nil && logs.Guesses == nil && m.mayHide(logged.Condition) {
			m.Condition, m.Why, m.Line = Full, logged.Why, logged.Line
		}
	}
	return g
}

// mayHide reports whether a member may answer as it has, and yet be in a condition that its log shows.
func (m *Member) mayHide(logged Condition) bool {
	return logged == Full || m.Condition == Stores && (logged == Slow || logged == Crashing)
}

// median returns the middle one of the members that show a number, or the higher of two. It is zero if none does.
func median(members []Member, of func(Member) uint64) Member {
	shown := slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return of(m) == 0 })
	if len(shown) == 0 {
		return Member{}
	}
	slices.SortStableFunc(shown, func(a, b Member) int { return cmp.Compare(of(a), of(b)) })
	return shown[len(shown)/2]
}
