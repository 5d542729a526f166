package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A forced cluster, a merger or a restore may cost nothing or everything. This file finds the lines that settle it.

// LostEntries is the committed entries that an accident has cost. There may be more.
type LostEntries struct {
	First, Last uint64
	Holders     []string // the servers that show them to be committed
	Dropped     bool     // the holders have dropped them. Otherwise the new cluster never had them

	proof []Clue
}

// findLostEntries gives each accident its lost entries, if the lines prove one without a guess.
func (q *analysis) findLostEntries() {
	for _, i := range q.incidents {
		var lost *LostEntries
		switch i.Kind {
		case Forced:
			lost = cmp.Or(q.droppedByMajority(i), q.committedBeyond(i.origin))
		case Merged:
			lost = q.droppedByMajority(i)
		case Restored:
			if i.Contained = q.wasTurnedAway(i); i.Contained {
				i.Next.Task = WhyRestoredAlone
			}
		}
		if lost != nil && i.assumed == nil {
			q.addLoss(i, lost)
		}
	}
}

// addLoss adds its lost entries to an accident, unless a guess joins their lines.
func (q *analysis) addLoss(i *Incident, lost *LostEntries) {
	lines := i.lines()
	for _, clue := range lost.proof {
		lines = append(lines, clue.Ref)
	}
	if q.basis.Under(lines...).MayInvent() != nil {
		return
	}
	i.LostEntries = lost
	for _, clue := range lost.proof {
		i.add(clue)
	}
}

// committedBeyond returns what the old cluster has committed beyond the log of a forced server, or nil.
func (q *analysis) committedBeyond(forcing *event) *LostEntries {
	start := forcing.incarnationsFrom()[0].find(record.RaftStarted)
	if !slices.Contains(forcing.onwards(), start) { // a running server was forced, so no line shows where its log ended
		return nil
	}
	if start.Stored.LastIndex == 0 || q.now().HasSeveralGroups() || !q.prevails(forcing) {
		return nil
	}
	var furthest *event
	kept := start.Stored.LastIndex
	for _, s := range q.servers {
		for _, old := range s.startsInOldCluster(start) {
			if old.Stored.Commit > kept && (furthest == nil || old.Stored.Commit > furthest.Stored.Commit) {
				furthest = old
			}
		}
	}
	if furthest == nil {
		return nil
	}
	return &LostEntries{
		First: kept + 1, Last: furthest.Stored.Commit, Holders: []string{furthest.by.name},
		proof: []Clue{
			{Place: start.Place, Sign: ShowsLastEntry, Number: kept},
			{Place: furthest.Place, Sign: ShowsCommit, Number: furthest.Stored.Commit},
		},
	}
}

// startsInOldCluster returns the starts of a server with a log to which the cluster of a forced start has added nothing.
// That cluster writes only in later terms, and not to a member that it has removed. So this needs no clock.
func (s *server) startsInOldCluster(forced *event) (starts events) {
	isOldTerm := func(term uint64) bool { return term > 0 && term <= forced.Stored.Term }
	change := forced.lastChangeOf(s)
	isExpelled := change != nil && change.removes()
	var oldMember record.ServerRef // as which it has taken part in an old term
	for _, e := range s.own {
		switch {
		case e.Kind == record.WasForced: // etcd makes up entries of the old term for that
			return starts
		case e.Kind == record.HeldData && isOldTerm(e.Note.Term):
			oldMember = e.By
		case e.replacesLog():
			oldMember = record.ServerRef{}
		case e.Kind != record.RaftStarted || e.Group != forced.Group:
		case isOldTerm(e.Stored.LastTerm), isExpelled && e.By == oldMember:
			starts = append(starts, e)
		}
	}
	return starts
}

// onwards returns a line and all later ones of its writer.
func (e *event) onwards() events { return e.by.own[slices.Index(e.by.own, e):] }

// lastChangeOf returns the last of the later lines of a writer that adds or removes a server, or nil.
func (e *event) lastChangeOf(s *server) *event {
	for _, later := range slices.Backward(e.onwards()) {
		if later.peer == s && (later.Kind == record.Added || later.removes()) {
			return later
		}
	}
	return nil
}

// prevails reports whether the cluster of a forced server is the only one with a leader at the end. While the old one runs, it
// has lost nothing.
func (q *analysis) prevails(forcing *event) bool {
	later, claims := forcing.onwards(), q.now().Claimants()
	mayLeadUnseen := func(s *server) bool { return s.log == nil && q.formerIDs[s.name].server == "" }
	if len(claims) != 1 || slices.ContainsFunc(q.servers, mayLeadUnseen) {
		return false
	}
	if !slices.ContainsFunc(later, forcing.by.wins) || slices.ContainsFunc(later, (*event).replacesLog) {
		return false
	}
	leader := q.named[claims[0].Server]
	mayLeadOn := func(old present.Standing) bool {
		s := q.named[old.Server]
		return s != leader && s != forcing.by && !old.Removed && s.log != nil && timeOf(s.log.Last) >= forcing.at().minus(limit.ClockSlack)
	}
	if slices.ContainsFunc(q.now().Standings(present.Leading), mayLeadOn) { // the logs may end before it writes again
		return false
	}
	change := forcing.lastChangeOf(leader)
	return leader == forcing.by || change != nil && !change.removes()
}

// droppedByMajority returns the entries that a leader and a majority with it have dropped after an accident, or nil.
func (q *analysis) droppedByMajority(i *Incident) *LostEntries {
	for _, s := range q.servers {
		for _, drop := range s.drops {
			if drop.at() < timeOf(i.From).minus(limit.ClockSlack) {
				continue
			}
			if lost := sharedDrop(drop, drop.lastFollowers()); lost != nil {
				return lost
			}
		}
	}
	return nil
}

// lastFollowers returns the followers that the writer of a line had when it last led, or nil if its log lacks that election.
// A leader says of each that it replicates to it, or that it cannot.
func (e *event) lastFollowers() (followers []*server) {
	for _, earlier := range slices.Backward(e.by.own[:slices.Index(e.by.own, e)]) {
		isToFollower := earlier.Note.Kind == spec.Replicates || earlier.Note.Kind == spec.CannotReach
		switch {
		case earlier.replacesLog():
			return nil
		case earlier.Kind == record.BecameLeader && earlier.Group == e.Group:
			if earlier.peer != e.by {
				return nil
			}
			return followers
		case isToFollower && earlier.peer != nil && earlier.peer != e.by && !slices.Contains(followers, earlier.peer):
			followers = append(followers, earlier.peer)
		}
	}
	return nil
}

// sharedDrop returns those of the entries that a former leader drops which a majority had stored, or nil. Logs that part from
// the new leader's at the same entry have had the same entries from there on.
func sharedDrop(ofLeader *event, followers []*server) *LostEntries {
	drops := events{ofLeader}
	for _, s := range followers {
		if k := slices.IndexFunc(s.drops, ofLeader.dropsTheSame); k >= 0 {
			drops = append(drops, s.drops[k])
		}
	}
	majority := max(len(followers)+1, 3)/2 + 1
	if len(drops) < majority {
		return nil
	}
	slices.SortStableFunc(drops, func(a, b *event) int { return cmp.Compare(b.Dropped.Last, a.Dropped.Last) })
	lost := &LostEntries{First: ofLeader.Dropped.First, Last: drops[majority-1].Dropped.Last, Dropped: true}
	for _, drop := range drops {
		if drop.Dropped.Last >= lost.Last {
			lost.Holders = append(lost.Holders, drop.by.name)
			lost.proof = append(lost.proof, Clue{Place: drop.Place, Sign: DropsEntries})
		}
	}
	slices.Sort(lost.Holders)
	return lost
}

func (e *event) dropsTheSame(other *event) bool {
	return other.Group == e.Group && other.Dropped.First == e.Dropped.First
}

// replacesLog reports whether a server gives up its log in a line, or the end of it.
func (e *event) replacesLog() bool {
	return e.Kind == record.FoundNoData || e.Kind == record.WasRestored || e.Kind == record.DroppedEntries
}

// wasTurnedAway reports whether a restore of one server has changed nothing for the others, which lead on. Each of its processes
// must have found that it lacks entries. One that catches up applies the old cluster's log to the data of the snapshot.
func (q *analysis) wasTurnedAway(restore *Incident) bool {
	s, claims := restore.origin.by, q.now().Claimants()
	if restore.With != nil || !restore.origin.restoresDisk() || len(claims) != 1 {
		return false
	}
	for _, l := range restore.origin.incarnationsFrom() {
		if l.find(record.FoundNoData) != nil { // it was replaced
			break
		}
		if l.find(record.LogLost) == nil || slices.ContainsFunc(l.events, s.wins) {
			return false
		}
	}
	return true
}

// wins reports whether a line names the server as a leader.
func (s *server) wins(e *event) bool {
	return e.Kind == record.BecameLeader && cmp.Or(e.peer, e.by) == s
}
