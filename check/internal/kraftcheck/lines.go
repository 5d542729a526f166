package kraftcheck

import "cmp"

// controllers proposes a behaviour for the lines of all servers. Its logs have only LeaderChange records and changes of voters.
type controllers struct {
	*Follower
	ahead   map[int]outlook
	changes map[uint64][]uint64 // the offsets of the changes of voters in each epoch
}

// Lines follows the events of a quorum from its first start.
func (f *Follower) Lines(events []Event) {
	if len(events) == 0 {
		return
	}
	var servers, founders []int
	after, versions, needed := outlooks(events), map[int]int{}, mentions{last: map[uint64]int{}}
	for n, e := range events {
		servers = append(append(servers, e.Server), e.Voters...)
		versions[e.Server] = cmp.Or(versions[e.Server], after[n].version, 3)
		if e.Founder != nil {
			founders = append(founders, e.Server)
		}
		if e.To != nil {
			needed.last[e.To.Epoch] = n
		}
		if r := e.Request; r != nil {
			needed.last[r.Epoch], needed.last[r.LastEpoch] = n, n
		}
	}
	f.source = events[0].Source
	f.begin(servers, founders, versions)
	c := controllers{f, map[int]outlook{}, map[uint64][]uint64{}}
	for n, e := range events {
		f.step(e.Source, func() {
			if e.To != nil {
				f.forget(&needed, n, e.To.Epoch, e.Server)
			}
			c.ahead[e.Server] = after[n]
			c.act(&e)
			c.compare(&e)
			c.replicate(e.Server)
		})
	}
}

// act takes the action that a line shows.
func (c *controllers) act(e *Event) {
	switch i := e.Server; {
	case e.Request != nil:
		c.grant(i, *e.Request, int(e.Request.LastEpoch))
	case e.Action == "FirstCommit":
		c.firstCommit(i)
	case e.Action == "NewVoters":
		c.newVoters(e)
	case e.To == nil:
		c.stop("the line does not show the new state")
	case e.Action == "Start":
		c.restart(i, cmp.Or(c.ahead[i].version, c.number("version", i)), c.limitOf(i))
	default:
		c.transition(i, e.To)
	}
}

func (c *controllers) firstCommit(l int) {
	c.expect("HasRole", l, "Leader")
	c.try("AppendLeaderChange", l)
	c.commitUntil("HasHighWatermark", l)
	if !c.holds("HasHighWatermark", l) {
		c.take("AdvanceHighWatermark", l) // for the refusal
	}
}

func (c *controllers) newVoters(e *Event) {
	i := e.Server
	if c.holds("HasRole", i, "Leader") && !c.holds("HasVoters", i, e.Voters) {
		c.commitUntil("MayChangeVoters", i)
		epoch := uint64(c.number("epoch", i))
		c.changes[epoch] = append(c.changes[epoch], e.VotersOffset)
		c.take("ChangeVoters", i, e.Voters)
	}
	c.expect("HasReadVoters", i, e.Voters)
}

func (c *controllers) transition(i int, to *State) {
	keepsEpoch := c.holds("HasEpoch", i, to.Epoch)
	keepsRole := keepsEpoch && c.holds("HasRole", i, to.Role)
	switch {
	case to.Role == "Candidate":
		c.take("BecomeCandidate", i)
	case to.Role == "Leader":
		c.take("BecomeLeader", i)
	case to.Role == "Resigned":
		c.take("Resign", i)
	case to.Role == "Follower" && keepsRole: // it has learnt another address of its leader
	case to.Role == "Follower":
		c.take("Follow", i, to.Epoch, orNil(to.Leader))
	case keepsRole:
		c.grant(i, Request{Candidate: orNil(to.VotedFor), Epoch: to.Epoch}, -1)
	case to.Role == "Prospective":
		c.take("BecomeProspective", i)
	case keepsEpoch:
		c.take("GiveUp", i)
	case c.holds("HasRole", i, "Resigned") && !c.holds("IsKnownEpoch", to.Epoch):
		c.take("LeaveEpoch", i)
	default:
		c.take("LearnEpoch", i, to.Epoch)
	}
}

func orNil(server *int) int { return *cmp.Or(server, new(-1)) }

// compare demands the state that a transition prints.
func (c *controllers) compare(e *Event) {
	if e.To == nil {
		return
	}
	c.expect("HasEpoch", e.Server, e.To.Epoch)
	c.expect("HasRole", e.Server, e.To.Role)
	if e.To.Leader != nil {
		c.expect("HasLeader", e.Server, *e.To.Leader)
	}
	if e.To.VotedFor != nil {
		c.expect("HasVote", e.Server, *e.To.VotedFor)
	}
	if e.Version != 0 {
		c.expect("HasVersion", e.Server, e.Version)
	}
	if e.Voters != nil {
		c.expect("HasVoters", e.Server, e.Voters)
	}
}

// replicate takes the actions without a line that a line of server i has made possible.
func (c *controllers) replicate(i int) {
	// A leader that later shows no record of its epoch has either lost it in a crash, or never written it.
	if o := c.ahead[i]; o.restarts || o.maxEpoch >= uint64(c.number("epoch", i)) {
		c.try("AppendLeaderChange", i)
	}
	for _, j := range c.servers {
		isConcerned := j == i || c.number("leader", j) == i
		if isConcerned && !c.ahead[j].grantsPreVote {
			c.fetch(j, c.limitOf(j))
		}
	}
}

func (c *controllers) limitOf(i int) limit {
	return func(log []record) int {
		o, passed := c.ahead[i], map[uint64]int{}
		for n, r := range log {
			isUnread := r.isVoters && c.changes[r.epoch][passed[r.epoch]] > o.votersOffset
			if isUnread || r.epoch > o.maxEpoch {
				return n
			}
			if r.isVoters {
				passed[r.epoch]++
			}
		}
		return len(log)
	}
}
