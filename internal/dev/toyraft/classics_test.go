package toyraft

import (
	"slices"
	"testing"
)

// classic plants one of the classic bugs. acts says whether it has acted in the last step of a cluster; it looks at all servers, and
// uses nothing of the checker.
type classic struct {
	bug  Bug
	acts func(c *cluster, e *step) bool
}

var classics = map[string]classic{
	"double-vote": {VotesTwice, func(_ *cluster, e *step) bool {
		return e.votes() && e.before.Term == e.after.Term && e.before.Vote != ""
	}},
	"vote-ignores-log": {LongerLogWins, func(_ *cluster, e *step) bool {
		return e.votes() && e.before.last().term > e.got.LastLogTerm
	}},
	"minority-wins": {LateVote, func(c *cluster, e *step) bool {
		return e.before.role != leader && e.after.role == leader && !c.wasMajority(func(v *view) bool { return v.Term == e.after.Term && v.Vote == e.server })
	}},
	"leader-stays": {LeaderStays, func(_ *cluster, e *step) bool { return e.after.role == leader && e.after.Term > e.before.Term }},
	"minority-commits": {MatchFromOwnLog, func(c *cluster, e *step) bool {
		return e.commitsAsLeader() && !c.wasMajority(func(v *view) bool { return v.holds(e.committed()) })
	}},
	"old-term-commit": {Figure8, func(c *cluster, e *step) bool {
		return e.commitsAsLeader() && e.committed().term < e.after.Term && c.committedTerm(e.after.commit) == 0
	}},
	"false-ack": {AcknowledgesWholeLog, func(_ *cluster, e *step) bool { return e.accepts() && e.sent[0].Match > e.matched() }},
	"prev-unchecked": {PrevTermIgnored, func(_ *cluster, e *step) bool {
		return e.accepts() && !e.before.holds(position{e.got.PrevLogIndex, e.got.PrevLogTerm})
	}},
	"stale-truncation": {AlwaysTruncates, func(_ *cluster, e *step) bool {
		return e.accepts() && e.after.lastIndex() < e.before.lastIndex() && e.before.holds(e.after.last())
	}},
	"commit-uncapped": {CommitUncapped, func(c *cluster, e *step) bool {
		return e.accepts() && e.after.commit > max(e.before.commit, e.matched()) && c.committedTerm(e.after.commit) != e.committed().term
	}},
	"commit-falls": {CommitFalls, func(_ *cluster, e *step) bool { return e.accepts() && e.after.commit < e.before.commit }},
	"early-apply":  {AppliesEarly, func(_ *cluster, e *step) bool { return e.after.applied > e.after.commit }},
	"old-snapshot": {StaleSnapshot, func(_ *cluster, e *step) bool { return !e.isStart && e.after.applied < e.before.applied }},
	"term-lost":    {TermZero, func(_ *cluster, e *step) bool { return e.isRestart && e.after.Term < e.before.Term }},
	"vote-lost": {VoteNotStored, func(_ *cluster, e *step) bool {
		return e.isRestart && e.before.Vote != "" && e.before.Vote != e.server
	}},
	"entries-lost": {LogNotStored, func(_ *cluster, e *step) bool {
		return e.isRestart && e.before.role == follower && e.before.lastIndex() > 0
	}},
}

func (e *step) votes() bool {
	return e.got.Type == "request_vote" && e.sent[0].Granted && (e.before.Vote != e.after.Vote || e.before.Term != e.after.Term)
}

func (e *step) accepts() bool { return e.got.Type == "append_entries" && e.sent[0].Success }

// matched returns the end of the request.
func (e *step) matched() int { return e.got.PrevLogIndex + len(e.got.Entries) }

func (e *step) commitsAsLeader() bool {
	return e.after.role == leader && e.after.commit > e.before.commit
}

func (e *step) committed() position { return position{e.after.commit, e.after.termAt(e.after.commit)} }

// wasMajority reports whether most servers have been in some state at some time.
func (c *cluster) wasMajority(holds func(*view) bool) bool {
	servers := map[string]bool{}
	for i := range c.steps {
		if holds(&c.steps[i].after) {
			servers[c.steps[i].server] = true
		}
	}
	return 2*len(servers) > len(c.voters)
}

// committedTerm returns the term of the entry that was first committed at an index before the last step, or 0.
func (c *cluster) committedTerm(index int) int {
	i := slices.IndexFunc(c.steps[:len(c.steps)-1], func(e step) bool { return e.after.commit >= index })
	if i < 0 {
		return 0
	}
	return c.steps[i].after.termAt(index)
}

const movesOfRun = 800

// legalRun plays a cluster without a bug.
func legalRun(t *testing.T, seed uint64) *cluster {
	c := newCluster(t, seed, seed%4 == 3)
	defer c.close()
	for range movesOfRun {
		c.move()
	}
	return c
}

// run plays a cluster until the bug acts, or returns nil if it never does. The run ends there, so that no later harm gives the bug
// away. A leader only sends one more heartbeat, since nothing else tells the others of its win or its commit.
func (k classic) run(t *testing.T, seed uint64) *cluster {
	bug := k.bug
	if bug == TermZero && seed%4 > 1 { // this loses only a term in which the server has neither voted nor written
		bug = TermNotStored
	}
	c := newCluster(t, seed, bug == StaleSnapshot, bug)
	defer c.close()
	for range movesOfRun {
		steps := len(c.steps)
		if c.move(); len(c.steps) > steps && k.acts(c, &c.steps[steps]) {
			if e := c.steps[steps]; e.after.role == leader {
				c.do(e.server, message{}, (*server).timeOut)
			}
			return c
		}
	}
	return nil
}
