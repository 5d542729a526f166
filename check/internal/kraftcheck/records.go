package kraftcheck

import (
	"maps"
	"slices"
	"sort"
)

// Disks follows the replicas of a metadata log. They show no pre-votes, so all servers stand for election as in Kafka 3.
func (f *Follower) Disks(d *Disks) {
	for _, tree := range d.trees() {
		f.followTree(tree)
	}
}

func (f *Follower) followTree(tree []*leadership) {
	var servers []int
	needed := mentions{last: map[uint64]int{}}
	for n, l := range tree {
		if l.election == nil {
			l.election = l.assumedElection()
			f.Assumed++
		}
		servers = append(servers, slices.Concat(l.election.voters, l.election.granting, []int{l.election.leader})...)
		for _, w := range l.writes {
			servers = append(servers, w.voters...)
		}
		needed.last[l.epoch], needed.last[l.electedWith().epoch()] = n, n
		for _, p := range l.held {
			needed.last[p.epoch()] = n
		}
	}
	f.source = tree[0].first
	f.begin(servers, tree[0].election.voters, nil)
	for n, limits := range ceilingsOf(tree) {
		l := tree[n]
		f.step(l.first, func() {
			f.forget(&needed, n, l.epoch, l.election.leader)
			f.elect(l)
			f.announce(l, tree[n+1:])
			if l.hasLeaderChange || l.isCut() {
				f.take("AppendLeaderChange", l.election.leader)
			}
			f.spread(l, limits)
		})
		for _, offset := range l.offsets() {
			f.step(l.writes[offset].Source, func() {
				f.write(l.election.leader, l.writes[offset])
				f.spread(l, limits)
			})
		}
		if !f.hasEnded() {
			f.retire(l, limits)
		}
	}
}

// electedWith returns the end of the leader's log at its election.
func (l *leadership) electedWith() position { return position{l.parent, l.start} }

// ceilings has the furthest position of each server that takes part in a later election.
type ceilings map[int]position

// ceilingsOf returns the ceilings during each leadership. A winner had exactly the log that it continues, and its voters no more.
func ceilingsOf(tree []*leadership) []ceilings {
	all, ahead := make([]ceilings, len(tree)), ceilings{}
	for n, l := range slices.Backward(tree) {
		all[n] = maps.Clone(ahead)
		for i, held := range l.held {
			if ceiling, has := ahead[i]; has && held.compare(ceiling) > 0 {
				all[n][i] = held // the disk is a fact, so the module has to judge the vote
			}
		}
		for _, i := range l.election.granting {
			if ceiling, has := ahead[i]; !has || l.electedWith().compare(ceiling) < 0 {
				ahead[i] = l.electedWith()
			}
		}
		ahead[l.election.leader] = l.electedWith()
	}
	return all
}

func (c ceilings) limitOf(i int) limit {
	p, has := c[i]
	if !has {
		return unlimited
	}
	return func(log []record) int { return min(p.length(log), recordsBefore(log, p.epoch()+1)) }
}

// length returns how long a log of the module is when it has reached p.
func (p position) length(log []record) int {
	if p.of == nil {
		return 0
	}
	writes, _ := slices.BinarySearch(p.of.offsets(), p.end)
	return recordsBefore(log, p.of.epoch) + 1 + writes
}

func recordsBefore(log []record, epoch uint64) int {
	return sort.Search(len(log), func(n int) bool { return log[n].epoch >= epoch })
}

// elect holds the election that a LeaderChange record describes.
func (f *Follower) elect(l *leadership) {
	c := l.election.leader
	f.try("LoseElections", c, int(l.epoch)-1)
	f.take("BecomeCandidate", c)
	f.expect("HasEpoch", c, l.epoch)
	for _, i := range l.election.granting {
		if i != c {
			f.try("LearnEpoch", i, l.epoch)
			f.grant(i, Request{Candidate: c, Epoch: l.epoch}, -1)
		}
	}
	f.expect("HasVoters", c, l.election.voters)
	f.take("BecomeLeader", c)
	f.expect("HasLastEpoch", c, l.electedWith().epoch())
	f.expect("HasLength", c, l.electedWith().length(f.logIn(f.state, c)))
}

// announce lets all servers follow a new leader, except one that claims the same epoch.
func (f *Follower) announce(l *leadership, later []*leadership) {
	for _, i := range f.servers {
		isRival := len(later) > 0 && later[0].epoch == l.epoch && later[0].election.leader == i
		if !isRival {
			f.try("Follow", i, l.epoch, l.election.leader)
		}
	}
}

func (f *Follower) write(leader int, w write) {
	switch {
	case w.voters == nil:
		f.take("AppendData", leader)
	case f.holds("HasVoters", leader, w.voters):
		f.commitUntil("RepeatVoters", leader)
		f.take("RepeatVoters", leader)
	default:
		f.commitUntil("MayChangeVoters", leader)
		f.take("ChangeVoters", leader, w.voters)
	}
}

// spread lets all servers fetch. The leader commits what it can, unless that would flush records which it is to lose.
func (f *Follower) spread(l *leadership, c ceilings) {
	for _, i := range f.servers {
		f.fetch(i, c.limitOf(i))
	}
	if f.isWithin(l.election.leader, c) {
		f.try("AdvanceHighWatermark", l.election.leader)
	}
}

func (f *Follower) isWithin(i int, c ceilings) bool {
	log := f.logIn(f.state, i)
	return c.limitOf(i)(log) == len(log)
}

// retire ends a leadership.
func (f *Follower) retire(l *leadership, c ceilings) {
	leader := l.election.leader
	if l.committed != nil {
		f.source = *l.committed
		f.commitUntil("HasCommittedAll", leader)
		f.expect("HasCommittedAll", leader)
	}
	if f.isWithin(leader, c) {
		f.take("Resign", leader)
	} else {
		f.restart(leader, 3, c.limitOf(leader))
	}
}
