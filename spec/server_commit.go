package spec

// This file has the commit index of a server. Take a follower that has shown commit index 5, and then receives entries up to 7 with
// leaderCommit 9. Its commit index is then 5 to 7, and told is 7. If it restarts now, beforeRestart becomes 7: the commit index may
// then be 0, while the state machine still has entry 7.

// commitIndex holds the possible values of that variable, and where they come from.
type commitIndex struct {
	Range

	// told is the highest value that received messages allow. The server may act on them after a line has narrowed the range.
	told        Bound
	toldInTerm  uint64 // the term of the latest leader among their senders
	toldEarlier uint64 // the value of told before that leader
	matched     uint64 // told, if no request counted beyond its end; only with [Profile.CommitsPastRequest]
	fromVotes   uint64 // the highest that came with a vote; see [Message.relaysCommit]

	counted       uint64 // the highest that it may have reached by counting, since it last won
	beforeRestart uint64 // the highest that it may have known before its last restart
	leaderTerm    uint64 // the log of this term's leader has all that it may know to be committed; 0 if unknown
	fall          fall   // only with [Profile.CommitMayFall]
}

func (c *commitIndex) startEmpty(by Mark) { c.Range, c.beforeRestart = exactly(0, by), 0 }
func (c *commitIndex) forget()            { c.Range, c.beforeRestart, c.leaderTerm = unbounded, Any, 0 }

// advance takes a higher commit index that a line shows or implies.
func (c *commitIndex) advance(n uint64, by Mark) {
	c.upTo(n, by)
	c.Lo = Bound{n, by}
}

// limitTo rules out all values above hi, except those that received messages still allow.
func (c *commitIndex) limitTo(hi Bound) {
	c.Hi = hi
	c.upTo(c.told.N, c.told.By)
}

// hearLeader takes a leader's request, by which Figure 2 allows a commit index. It returns what the profile allows.
func (c *commitIndex) hearLeader(msg *Message, allowed uint64, p *Profile, by Mark) uint64 {
	if p.CommitsPastRequest {
		c.matched = max(c.matched, allowed)
		allowed = max(allowed, msg.Commit)
	}
	c.upTo(allowed, by)
	if p.CommitMayFall && msg.Type != InstallSnapshotRequest {
		c.fall.noteRequest(leastCommit(msg))
	}
	if msg.Term > c.toldInTerm { // the first request of a new leader
		c.toldInTerm, c.toldEarlier = msg.Term, c.told.N
		c.leaderTerm = max(c.leaderTerm, msg.Term)
	}
	c.told.raise(allowed, by)
	return allowed
}

// hearVote takes the commit index in a message of an election.
func (c *commitIndex) hearVote(n uint64, by Mark) {
	c.noteRelayed(n)
	c.upTo(n, by)
	c.told.raise(n, by)
}

// noteRelayed notes that the commits up to n may be from a term that the server has not entered.
func (c *commitIndex) noteRelayed(n uint64) { c.fromVotes = max(c.fromVotes, n) }

// lead begins a leadership, in which the server counts for itself. knownTerm is Any if it may have won a later term.
func (c *commitIndex) lead(term, knownTerm uint64) {
	c.leaderTerm, c.counted = max(c.leaderTerm, knownTerm), 0
	if c.toldInTerm <= term {
		c.told = Bound{}
	}
}

// allowCounted widens the range by what the leader may have counted.
func (c *commitIndex) allowCounted(n uint64, by Mark) {
	c.upTo(n, by)
	c.counted = max(c.counted, n)
}

// ignoreLaterLeader takes back what a later leader's request has allowed of the server's own term, which begins at an index.
func (c *commitIndex) ignoreLaterLeader(firstOfTerm uint64) {
	c.Hi.N = min(c.Hi.N, max(c.Lo.N, firstOfTerm-1, c.counted))
}

// restart lets the commit index fall to 0, since it is volatile. isNew means that nothing was known of the server.
func (c *commitIndex) restart(isNew bool, by Mark) {
	c.Lo = Bound{0, by}
	if isNew {
		c.Hi = Bound{Any, by}
	}
}

// recallBeforeRestart takes the most that the server may have committed before its last restart.
func (c *commitIndex) recallBeforeRestart(n uint64) { c.beforeRestart = n }

// forgetLeader notes that the commit index may have come from any leader.
func (c *commitIndex) forgetLeader() { c.leaderTerm = 0 }

// dropMessages forgets what received messages allow.
func (c *commitIndex) dropMessages() {
	c.told, c.toldInTerm, c.toldEarlier, c.matched, c.fall = Bound{}, 0, 0, 0, fall{}
}

// commitHistory is what lines have shown of a server's commits. Unlike [commitIndex], it does not fall to 0 wherever a restart may
// lack its line; see infer_log_length.go.
type commitHistory struct {
	highest   Bound // since its last restart
	former    Bound // before that restart
	lacksTerm bool  // no line has shown in which term it had highest. A commit binds only the leaders of later terms

	recorded commitment   // the last commit at a known entry, which has become a fact
	newest   entryID      // the first such entry of the latest term among them, also before a restart
	asLeader leaderCommit // only where messages are implied
}

type entryID struct{ index, term uint64 }

// restart makes the highest commit index the former one.
func (h *commitHistory) restart() {
	h.former.raise(h.highest.N, h.highest.By)
	h.dropHighest()
}

// forget is for lost lines and for a wiped disk.
func (h *commitHistory) forget() { h.highest, h.former, h.newest = Bound{}, Bound{}, entryID{} }

// dropHighest and dropFormer follow a finding, so that later lines do not repeat it.
func (h *commitHistory) dropHighest() { h.highest = Bound{} }
func (h *commitHistory) dropFormer()  { h.former = Bound{} }

// note takes the commit index after a line. showsHighest says that this very line shows it, and that none was higher.
func (h *commitHistory) note(commit Bound, showsHighest, termIsKnown bool) {
	h.lacksTerm = !termIsKnown && (h.lacksTerm || showsHighest)
	h.highest.raise(commit.N, commit.By)
}

// record takes a commit whose last entry has some term.
func (h *commitHistory) record(c commitment, entryTerm uint64) {
	if h.recorded = c; entryTerm > h.newest.term {
		h.newest = entryID{c.index, entryTerm}
	}
}

// noteAsLeader takes a leader's commit index, unless the server has had it before.
func (h *commitHistory) noteAsLeader(c leaderCommit) {
	if c.N > max(h.highest.N, h.former.N) {
		h.asLeader = c
	}
}

// settleRise notes that the leader's last commit needs no further check.
func (h *commitHistory) settleRise() { h.asLeader.isRise = false }
