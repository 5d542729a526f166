package msgcheck

import (
	"cmp"
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// Commits: Raft §5.3 and §5.4.2.

// everything is above every index.
const everything = math.MaxInt64

// commit is an index that a leader has announced as committed, and the acknowledgements that it may rest on.
type commit struct {
	index   int64
	needed  int64 // what a majority must hold: the index, and an entry of the leader's own term
	logEnd  int64 // the last index that the leader had shown by then
	ownTerm bool  // the entry is known to be of that term, so no earlier leader has committed it

	// counted: it is a leaderCommit, and no later leader had announced as much. So if it has risen, its leader has raised it.
	counted bool

	learntAt spec.Ref // see [Checker.toldBySuccessor]

	read             spec.Set // the followers whose acknowledgement of needed was read in full
	leader           spec.ID
	acknowledgements []acknowledgement // of each follower, the highest that may have come before the announcement
	unfounded        []acknowledgement // the replies that had named the index although it was not sent

	// sent has, by follower, the highest index in the requests that did not announce the commit yet. Only their replies can be
	// its reason. It is nil unless the lines are calls.
	sent map[spec.ID]int64
}

type acknowledgement struct {
	follower spec.ID
	index    int64
	at       spec.Ref
}

// add notes an acknowledgement that the commit may rest on.
func (k *commit) add(a acknowledgement) {
	i := slices.IndexFunc(k.acknowledgements, func(known acknowledgement) bool { return known.follower == a.follower })
	switch {
	case i < 0:
		k.acknowledgements = append(k.acknowledgements, a)
	case a.index > k.acknowledgements[i].index:
		k.acknowledgements[i] = a
	}
}

// holders returns the leader, and who may have acknowledged an index in time.
func (k *commit) holders(index int64) spec.Set {
	set := spec.SetOf(k.leader)
	for _, a := range k.acknowledgements {
		if a.index >= index {
			set.Add(a.follower)
		}
	}
	return set
}

// maxUnproven is how many commits of a term wait for their majority. A leader that counts wrongly does so every time.
const maxUnproven = 16

// mayAcknowledge notes a reply that the leader may count up to an index. knewCommitted is the leaderCommit of the
// request, or none. read says that the reply is known to agree.
func (w *Checker) mayAcknowledge(t *term, follower spec.ID, index, knewCommitted int64, read bool) {
	if w.at.undelivered {
		return
	}
	read = read && index != everything
	p := t.part(follower)
	arrivesInLaterTerm := w.at.arrivesLate && t.number < w.elected // see [Checker.becauseOfOldAcknowledgements]
	if index > p.credit || index == p.credit && arrivesInLaterTerm {
		p.credit = index
		p.creditAt = w.at.ref
	}
	if read {
		p.creditRead = max(p.creditRead, index)
	}
	t.supportUnproven(acknowledgement{follower, index, w.at.ref}, knewCommitted, read)
}

// supportUnproven adds an acknowledgement to the commits that lack a majority, because its line may be late. But a
// request that announces a commit was built after it, so its reply is not the reason.
func (t *term) supportUnproven(reply acknowledgement, knewCommitted int64, read bool) {
	for _, k := range t.unproven {
		a := reply
		if end, isSent := k.sent[a.follower]; isSent { // a reply may not say which request it answers
			a.index = min(a.index, end)
		} else if k.sent != nil {
			continue
		}
		if knewCommitted < k.index && a.index != none {
			k.add(a)
			if read && a.index >= k.needed {
				k.read.Add(a.follower)
			}
		}
	}
}

// noteSentBefore takes a request that reaches up to an index, for the commits that it does not announce yet.
func (w *Checker) noteSentBefore(t *term, request *spec.Message, end int64) {
	for _, k := range t.unproven {
		if k.sent != nil && w.announcedIn(request) < k.index {
			k.sent[request.To] = max(k.sent[request.To], w.asCounted(end))
		}
	}
}

// announcedIn returns the leaderCommit of a request, or none.
func (w *Checker) announcedIn(request *spec.Message) int64 {
	if request.Has&spec.MsgCommit == 0 {
		return none
	}
	return w.counting.committed(int64(request.Commit))
}

// acknowledgesBlank notes a reply whose extent depends on keys that are left out, as the entries of a heartbeat are. If the
// trace never shows those keys, the reply may acknowledge anything. Once it does, they were just empty here.
func (w *Checker) acknowledgesBlank(t *term, follower spec.ID, omitted spec.MessageFields, knewCommitted int64) {
	if w.unread.knows(omitted) || w.at.undelivered {
		return
	}
	p := t.part(follower)
	p.omitted |= omitted
	p.omittedAt = w.at.ref
	t.supportUnproven(w.credit(p), knewCommitted, false)
}

// credit returns the most that a follower may have acknowledged.
func (w *Checker) credit(p *part) acknowledgement {
	if !w.unread.knows(p.omitted) {
		return acknowledgement{p.id, everything, p.omittedAt}
	}
	return acknowledgement{p.id, p.credit, p.creditAt}
}

// acknowledges notes that a follower has stored its leader's log up to an index.
func (w *Checker) acknowledges(t *term, follower spec.ID, index int64) {
	if p := t.part(follower); index > p.holds {
		p.holds = index
		p.holdsAt = w.at.ref
	}
}

// announces takes the commit index in a leader's request. A snapshot is committed, too.
func (w *Checker) announces(t *term, m *spec.Message) {
	index := w.announcedIn(m)
	if m.Type == spec.InstallSnapshotRequest && m.Has&spec.MsgLogIndex != 0 && m.LogTerm != 0 {
		index = max(index, int64(m.LogIndex))
	}
	if w.deliveries && !w.at.undelivered {
		if p := t.part(m.To); index > p.toldCommit {
			p.toldCommit, p.toldCommitAt = index, w.at.ref
		}
	}
	if index <= max(t.committed, w.counting.empty()) {
		return
	}
	was, wasAt := t.committed, t.committedAt
	t.committed = index
	t.committedAt = w.at.ref
	w.MaxCommit = max(w.MaxCommit, uint64(index))
	// No earlier request has announced this index, so every acknowledgement so far may be the reason.
	needed := max(index, w.inherited(t)+1)
	voters := w.electorateOf(w.configsUsed(t.leader, t, w.at.ref, w.at.ref))
	switch {
	case voters != nil && voters.Quorum(with(w.followersWith(t, needed), t.leader)):
		w.countMajority(voters, with(t.followersRead(needed), t.leader))
	case voters == nil, len(t.unproven) == maxUnproven, w.decidedEarlier(t, needed):
		w.countCommit(spec.Unknown)
	default:
		k := &commit{index: index, needed: needed, ownTerm: w.leadersEntry(t, index).term == t.number, leader: t.leader}
		k.logEnd = max(index, t.log.lastBefore(spec.Any).index)
		k.counted = m.Type != spec.InstallSnapshotRequest && !w.committedLater(t, index)
		if k.learntAt = w.toldBySuccessor(t, index); k.learntAt != 0 && w.hearsAcknowledgements() && !w.predates(t.number) {
			t.committed, t.committedAt = was, wasAt // or the successor would seem to lack a committed entry
		}
		k.read = with(t.followersRead(needed), t.leader)
		for _, p := range t.parts {
			if a := w.credit(p); a.index != none && p.id != t.leader {
				k.add(a)
			}
			if p.reach.named >= index {
				k.unfounded = append(k.unfounded, acknowledgement{p.id, p.reach.named, p.reach.namedAt})
			}
		}
		t.unproven = append(t.unproven, k)
		if isCall := w.at.text != nil; isCall {
			k.sent = w.sentSoFar(t)
		}
		w.claim(claim{kind: committed, term: t, server: t.leader, commit: k})
	}
}

// sentSoFar returns the first value of [commit.sent].
func (w *Checker) sentSoFar(t *term) map[spec.ID]int64 {
	sent := make(map[spec.ID]int64)
	for _, p := range t.parts {
		if p.reach.known {
			sent[p.id] = w.asCounted(p.reach.end)
		}
	}
	return sent
}

// decidedEarlier reports whether a leader may have committed an index with a configuration that it has left since.
func (w *Checker) decidedEarlier(t *term, index int64) bool {
	p := t.part(t.leader)
	wasAlone := w.soleVoter && w.votersIn(t, t.leader).Quorum(spec.SetOf(t.leader))
	return p.decided > 0 && index <= p.decided || wasAlone
}

// countMajority counts a commit that may have a majority. It is verified only if those whose replies were read are one.
func (w *Checker) countMajority(voters electorate, read spec.Set) {
	if voters.Quorum(read) {
		w.countCommit(spec.Holds)
		return
	}
	w.unread.commits++
	w.countCommit(spec.Unknown)
}

func (w *Checker) countCommit(truth spec.Truth) {
	w.fails(spec.CommitQuorum, truth)
	w.fails(spec.CommitCurrentTerm, truth)
}

// inherited returns the last index at which a leader is known to have an entry of an earlier term, or none.
func (w *Checker) inherited(t *term) int64 {
	index := t.log.lastBefore(t.number).index
	if last, known := w.offerOf(t, t.leader); known {
		index = max(index, last.index)
	}
	return index
}

// committedBefore reports whether an index was committed before the term of a leader that announces it.
func (w *Checker) committedBefore(t *term, k *commit) spec.Truth {
	own := w.logOf(t, t.leader)
	low, _ := w.around(own, k.index)
	if low.term == t.number {
		return spec.Fails
	}
	last := own.lastBefore(t.number)
	mayPredateTrace := w.predates(low.term) && !w.beginsEmpty() // or be a bootstrap entry
	mayBeInOtherFile := last.term != 0 && !w.hasWinner(last.term)
	truth := spec.Fails
	if w.soleVoter || mayPredateTrace || mayBeInOtherFile {
		truth = spec.Unknown
	}
	for _, u := range slices.Backward(w.terms[:w.below(t.number)]) {
		if u.leader == spec.Nil {
			continue
		}
		needed, voters := max(k.index, w.inherited(u)+1), w.votersIn(u, u.leader)
		if u.committed >= k.index || voters != nil && voters.Quorum(with(u.followersRead(needed), u.leader)) {
			return spec.Holds
		}
		if voters == nil || voters.Quorum(with(w.followersWith(u, needed), u.leader)) || w.predates(u.number) {
			truth = spec.Unknown
		}
	}
	return truth
}

// committedByMajority checks a commit that lacked a majority when it was announced.
func (w *Checker) committedByMajority(c *claim) {
	t := c.term
	k := c.commit
	used := w.configsOfCommit(c)
	voters := w.electorateOf(used)
	t.unproven = slices.DeleteFunc(t.unproven, func(other *commit) bool { return other == k })
	copies := k.holders(k.index)
	before, rose := w.risesFrom(t, k)
	isAnsweredLate := k.sent != nil && !w.isApart()
	switch {
	case voters != nil && voters.Quorum(k.read) && isAnsweredLate: // the line of the reply may be late, or the commit early
		w.countCommit(spec.Unknown)
		return
	case voters != nil && voters.Quorum(k.holders(k.needed)):
		w.countMajority(voters, k.read)
		return
	case voters == nil, !w.hearsAcknowledgements(), w.predates(t.number):
		w.countCommit(spec.Unknown)
		return
	case !rose && w.committedBefore(t, k) != spec.Fails:
		w.countCommit(w.committedBefore(t, k))
		return
	case voters.unanimous(copies): // then every later leader has it too (Raft §5.4.2)
		w.countCommit(spec.Unknown)
		return
	case k.learntAt != 0:
		w.reportSuccessorsCommit(c)
		return
	}
	leader := w.name(t.leader)
	rule := spec.CommitQuorum
	if voters.Quorum(copies) { // a majority has the entry, so the fault must be its term: Figure 8 of the paper
		rule = spec.CommitCurrentTerm
	}
	f := w.report(rule, t.leader, t.number, &c.at, spec.FieldMessageTerm, spec.FieldMessageCommit)
	f.ByAbsence = true
	if rule == spec.CommitQuorum {
		f.Message = sprintf("leader %s announced in term %d that %d is committed; only %s had that entry by then, which is not a majority of %s",
			leader, t.number, k.index, w.names(copies), w.describe(voters...))
		f.Allowed = sprintf("announcing %d after a majority has acknowledged it", k.index)
		f.Help = "it may count wrongly, or take matchIndex from its log as it is now instead of from the request"
	} else {
		e := w.leadersEntry(t, k.index)
		f.Message = sprintf("leader %s of term %d announced that %d is committed; that entry is of an earlier term, and no entry of its own term was held by a majority",
			leader, t.number, k.index)
		f.Allowed = sprintf("committing %d together with an entry of term %d (Raft Figure 8)", k.index, t.number)
		w.because(f, e.at, e.by, spec.Nil, "shows %s", e)
		if last, known := w.offerOf(t, t.leader); known && last.index+1 == k.needed {
			w.because(f, last.at, t.leader, spec.Nil, "asks for votes with a log that ends at %s, so its own entries begin at %d", last, k.needed)
		}
	}
	w.becauseUses(f, used...)
	if rose && !k.ownTerm {
		w.because(f, before.at, t.leader, spec.Nil, "says in the same term that only %d is committed", before.index)
	}
	for _, a := range k.unfounded {
		if !copies.Has(a.follower) {
			w.because(f, a.at, a.follower, t.leader, "answers with index %d, but no request had brought it that entry", a.index)
			f.Help = "it may take matchIndex from a reply that names the end of the follower's log, which may hold the entries of an " +
				"earlier leader, or entries that were appended twice"
		}
	}
	w.becauseOfOldAcknowledgements(f, c, voters)
	for _, a := range k.acknowledgements {
		if slices.ContainsFunc(f.Why, func(e spec.Evidence) bool { return e.Ref == a.at && e.Server == w.name(a.follower) }) {
			continue
		}
		if a.index == everything {
			w.because(f, a.at, a.follower, t.leader, "acknowledges, and does not say how much")
		} else {
			w.because(f, a.at, a.follower, t.leader, "acknowledges up to %d", a.index)
		}
	}
	w.because(f, c.at.ref, t.leader, c.at.to, "announces that %d is committed", k.index)
}

// becauseOfOldAcknowledgements cites what the leader was told when it led earlier terms, if that completes the majority which a
// commit lacks. Its log may have been replaced since, so that the same index now stands for another entry.
func (w *Checker) becauseOfOldAcknowledgements(f *Finding, c *claim, voters electorate) {
	type oldAcknowledgement struct {
		*part
		term uint64
	}
	k := c.commit
	var old []oldAcknowledgement
	for _, u := range w.terms[:w.below(c.term.number)] {
		for _, p := range u.parts {
			covers := k.needed <= p.credit && p.credit != everything
			if u.leader == k.leader && covers && p.creditAt < c.at.ref {
				old = append(old, oldAcknowledgement{p, u.number})
			}
		}
	}
	slices.SortFunc(old, func(a, b oldAcknowledgement) int { return cmp.Compare(b.creditAt, a.creditAt) })
	holders := k.holders(k.needed)
	var counted []oldAcknowledgement
	for _, a := range old {
		if !holders.Has(a.id) && !voters.Quorum(holders) {
			holders.Add(a.id)
			counted = append(counted, a)
		}
	}
	if !voters.Quorum(holders) {
		return
	}
	for _, a := range counted {
		w.because(f, a.creditAt, a.id, k.leader, "acknowledges up to %d, but in the earlier term %d", a.credit, a.term)
	}
	f.Help = sprintf("it has a majority only with an acknowledgement of an earlier term. It may count a reply without comparing "+
		"its term with %d, or keep matchIndex from the last time that it led", c.term.number)
}

// hearsAcknowledgements is [Checker.hearsAll] for the replies to entries. A leader may commit before the first of them,
// so it is enough if the trace has the replies to vote requests, and none to entries at all.
func (w *Checker) hearsAcknowledgements() bool {
	noneYet := w.messages[spec.AppendEntriesResponse] == 0 && w.hearsAll(spec.RequestVoteResponse)
	return noneYet || w.hearsAll(spec.AppendEntriesResponse)
}
