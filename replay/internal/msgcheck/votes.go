package msgcheck

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// Elections: Raft §5.2 and §5.4.1.

// offerIn returns the end of the log in a vote request. A candidate has no entry of its own term, so such a request was
// built after the election, and says nothing about it.
func (w *Checker) offerIn(m *spec.Message, at spec.Ref) offer {
	known := m.Has&position == position && m.LogTerm < m.Term && !w.group.Profile.SignedCommits
	return offer{known, int64(m.LogIndex), m.LogTerm, at}
}

// asks takes a vote request.
func (w *Checker) asks(t *term, m *spec.Message) {
	p := t.part(m.From)
	if p.askedAt == 0 {
		p.askedAt = w.at.ref
	}
	hasRestarted := p.offer.known && p.offer.at < w.server(m.From).restartedAt
	if hasRestarted && w.deliveries && w.group.Profile.AsksBeforeVoting && t.leader != m.From {
		w.asksAgain(p, w.offerIn(m, w.at.ref))
	}
	if p.answeredAt == 0 { // a killed instance may campaign in the same term with an older log, but gets no answer
		p.offer = w.offerIn(m, w.at.ref)
		p.asked = w.at
		p.asked.text = slices.Clone(w.at.text)
	}
}

// asksAgain takes the request of a candidate that had not stored its term, and campaigns in it once more.
func (w *Checker) asksAgain(p *part, o offer) {
	best := p.bestOffer()
	p.offer, p.lostOffer = o, offer{}
	if o.known && w.offered(o, p.id).behind(w.offered(best, p.id)) {
		p.lostOffer = best
	}
}

// bestOffer returns the most up-to-date log that a vote for p may be meant for.
func (p *part) bestOffer() offer {
	if p.lostOffer.known {
		return p.lostOffer
	}
	return p.offer
}

var winnerHasOfferedLog = ruleOf("V17")

// winsWithOfferedLog checks that a leader did not need the votes for a log that it has lost.
func (w *Checker) winsWithOfferedLog(c *claim, voters electorate) {
	p := c.term.part(c.server)
	if !p.lostOffer.known || !w.fails(winnerHasOfferedLog, spec.Is(voters.Quorum(with(p.regranted, c.server)))) {
		return
	}
	lost, kept := w.offered(p.lostOffer, c.server), w.offered(p.offer, c.server)
	f := w.report(winnerHasOfferedLog, c.server, c.term.number, &c.at, spec.FieldMessageTerm)
	f.ByAbsence = true
	f.Message = sprintf("server %s won term %d with a log that ends at %s; it needed a vote that was given for %s", w.name(c.server), c.term.number, kept, lost)
	f.Help = "send requests for votes only after the new term is on stable storage; this is issue 551 of etcd-io/raft with AsyncStorageWrites"
	w.because(f, lost.at, c.server, spec.Nil, "asks for votes with a log that ends at %s", lost)
	w.because(f, kept.at, c.server, spec.Nil, "has restarted, and asks in the same term with %s", kept)
	w.because(f, c.at.ref, c.server, c.at.to, "acts as leader of term %d", c.term.number)
}

// answered notes that a candidate's request has reached a voter, so it comes from a server that is really running.
func (w *Checker) answered(t *term, candidate spec.ID, o offer) {
	if p := t.part(candidate); p.answeredAt == 0 && p.askedAt != 0 {
		p.answeredAt = w.at.ref
		w.claim(claim{kind: campaigned, term: t, server: candidate, offer: o})
		if p.asked.ref == o.at && p.asked.text != nil { // the wrong value is in the request, also if the reply has a line of its own
			w.claims[len(w.claims)-1].at = p.asked
		}
		p.asked = sourceLine{}
	}
}

// refused takes a refusal without its request. If the candidate has asked in the term before too, it may be the late reply
// to that, and the request of this term may be a killed instance's.
func (w *Checker) refused(t *term, candidate spec.ID) {
	asked := func(p *part) bool { return p.id == candidate && p.askedAt != 0 }
	if before := w.find(t.number - 1); before != nil && slices.ContainsFunc(before.parts, asked) {
		return
	}
	w.answered(t, candidate, t.part(candidate).offer)
}

// mayVote notes a reply that a candidate may count. read says that it is known to grant the vote.
func (w *Checker) mayVote(t *term, voter, candidate spec.ID, read bool) {
	if w.at.undelivered {
		return
	}
	p := t.part(candidate)
	p.granted.Add(voter)
	if read {
		p.grantsRead.Add(voter)
	}
	w.elected = max(w.elected, t.number)
}

// countGrant notes a reply that grants a vote, before [Checker.mayVote] does.
func (t *term) countGrant(voter, candidate spec.ID) {
	if p := t.part(candidate); p.granted.Has(voter) {
		p.grantedAgain.Add(voter)
	}
}

// votes takes a vote, and checks that it is the voter's only one in the term.
func (w *Checker) votes(t *term, voter, candidate spec.ID, o offer) {
	w.agrees(Agreement{From: voter, To: candidate, Term: t.number, IsVote: true, MayBePreVote: w.messages[spec.PreVoteRequest] == 0})
	if asker := t.part(candidate); asker.lostOffer.known {
		asker.regranted.Add(voter)
	}
	p := t.part(voter)
	switch {
	case p.vote == candidate:
	case p.vote == spec.Nil:
		p.vote = candidate
		p.voteAt = w.at.ref
		w.claim(claim{kind: voted, term: t, server: voter, candidate: candidate, offer: o})
	default:
		f := w.secondVote(t, voter, candidate, &w.at, "it had already voted for "+w.name(p.vote))
		w.because(f, p.voteAt, voter, p.vote, "grants its vote of term %d", t.number)
		f.Help = w.whyVoteIsGone(voter, p.voteAt, f)
		if w.messages[spec.PreVoteRequest] == 0 {
			f.Help += "; a pre-vote that is not marked as one would also look like this"
		}
		w.explainVoteForLeader(f, t, candidate)
	}
}

// whyVoteIsGone returns the causes of a second vote that the lines since the first allow. It adds a restart to the evidence.
func (w *Checker) whyVoteIsGone(voter spec.ID, firstAt spec.Ref, f *Finding) (help string) {
	if restart := w.lastRestartIn(voter, firstAt, f.Ref); restart != 0 {
		w.because(f, restart, voter, spec.Nil, "restarts")
		return "it may not store or sync its vote before it answers, or not read it back after the restart"
	}
	return "it may not check votedFor, or clear it when it steps down within a term" +
		w.orRestart(voter, firstAt, f.Ref, ", or have lost it in a restart that the trace does not show")
}

func (w *Checker) secondVote(t *term, voter, candidate spec.ID, at *sourceLine, first string) *Finding {
	f := w.report(spec.OneVotePerTerm, voter, t.number, at, spec.FieldMessageTerm, spec.FieldMessageResult)
	f.Message = sprintf("server %s granted its vote to %s in term %d; %s", w.name(voter), w.name(candidate), t.number, first)
	f.Allowed = sprintf("%s → %s reject (term %d)", w.name(voter), w.name(candidate), t.number)
	w.because(f, at.ref, voter, candidate, "grants in the same term to another candidate")
	return f
}

// explainVoteForLeader gives another cause for a second vote, if it went to a server that was leading the term already.
func (w *Checker) explainVoteForLeader(f *Finding, t *term, candidate spec.ID) {
	if t.leader != candidate || t.ledAt > f.Ref || w.isApart() {
		return
	}
	f.Help = sprintf("the vote went to %s, which had already won, so it elected nobody. The voter may set votedFor to the leader "+
		"that it follows, or erase it then; if it erases it, a late rival can win the same term", w.name(candidate))
	w.because(f, t.ledAt, candidate, spec.Nil, "leads term %d", t.number)
}

// mayAppoint reports whether the voters show their logs, and those who ask do not. Then the server that asks may compare
// the logs and appoint another, so a reply is no vote for its receiver.
func (w *Checker) mayAppoint() bool {
	return w.unread.votersShowLogs && w.shown[spec.RequestVoteRequest]&position == 0
}

// keepsOwnVote checks that a voter has not given the same vote to itself.
func (w *Checker) keepsOwnVote(c *claim) {
	t := c.term
	own := c.term.partOf(c.server)
	profile := &w.group.Profile
	votesForItself := profile.SelfVoteOnTimeout && c.candidate != c.server
	hasStoredVote := own.answeredAt != 0 && !profile.AsksBeforeVoting // an unanswered request may be that of a killed instance
	remembersVote := own.askedAt != 0 && w.isOneProcess(c.server, own.askedAt, c.at.ref)
	switch {
	case w.mayAppoint():
		w.fails(spec.OneVotePerTerm, spec.Unknown)
	case votesForItself && t.leader == c.server && own.askedAt == 0:
		f := w.secondVote(t, c.server, c.candidate, &c.at, "it also acts as leader of that term, although no line shows it asking for votes")
		w.because(f, t.ledAt, c.server, spec.Nil, "leads term %d", t.number)
		f.Help = "the vote may be right, and the leading wrong: a former leader may still send heartbeats, with the term that it has just learned"
	case votesForItself && t.leader == c.server:
		f := w.secondVote(t, c.server, c.candidate, &c.at, "it leads that term itself, with its own vote")
		w.because(f, t.ledAt, c.server, spec.Nil, "leads term %d", t.number)
	case votesForItself && (hasStoredVote || remembersVote):
		f := w.secondVote(t, c.server, c.candidate, &c.at, "it is a candidate of that term itself")
		f.ByAbsence = !hasStoredVote
		w.because(f, cmp.Or(own.answeredAt, own.askedAt), c.server, spec.Nil, "asks for votes in term %d", t.number)
		f.Help = w.whyVoteIsGone(c.server, own.askedAt, f) + w.orRestart(c.server, own.askedAt, f.Ref,
			`. If it did restart, and stores that vote only after it has asked, write "profile":{"asksBeforeVoting":true} into the header`)
		w.explainVoteForLeader(f, t, c.candidate)
		w.mayBeKilledInstance(f)
	case votesForItself && own.askedAt != 0:
		w.fails(spec.OneVotePerTerm, spec.Unknown)
	default:
		w.fails(spec.OneVotePerTerm, spec.Holds)
	}
}

// hasMajority checks the votes of a leader.
func (w *Checker) hasMajority(c *claim) {
	t := c.term
	used := w.configsUsed(c.server, t, t.part(c.server).askedAt, c.at.ref)
	voters := w.electorateOf(used)
	granted := with(t.part(c.server).granted, c.server)
	truth := spec.Unknown
	switch {
	case voters == nil:
	case voters.Quorum(with(t.part(c.server).grantsRead, c.server)):
		truth = spec.Holds
		w.winsWithOfferedLog(c, voters)
	case voters.Quorum(granted), w.mayAppoint():
		w.unread.elections++
	case w.hearsAll(spec.RequestVoteResponse) && !w.predates(t.number):
		truth = spec.Fails
	}
	if !w.fails(spec.ElectionQuorum, truth) {
		return
	}
	all := w.describe(voters...)
	f := w.report(spec.ElectionQuorum, c.server, t.number, &c.at, spec.FieldMessageTerm)
	f.ByAbsence = true
	f.Message = sprintf("server %s acts as leader of term %d with the votes of %s; that is not a majority of %s", w.name(c.server), t.number, w.names(granted), all)
	f.Allowed = sprintf("staying candidate until a majority of %s has voted for it in term %d", all, t.number)
	f.Help = "it may count votes of an earlier term, or read its term for a request after it has stepped down"
	w.becauseUses(f, used...)
	for _, p := range t.parts {
		switch {
		case p.vote != c.server:
		case granted.Has(p.id):
			w.because(f, p.voteAt, p.id, c.server, "grants its vote of term %d", t.number)
		default:
			w.because(f, p.voteAt, p.id, c.server, "grants its vote of term %d, in a reply that never arrives", t.number)
		}
	}
	w.because(f, c.at.ref, c.server, c.at.to, "acts as leader of term %d", t.number)
}

// upToDate checks that a voter did not have a better log than its candidate.
func (w *Checker) upToDate(c *claim) {
	offered := w.offered(c.offer, c.candidate)
	held, truth := w.atLeast(c, offered)
	if truth != spec.Fails && c.offer.known {
		truth = spec.Holds
		if w.mayBeAhead(c, offered) {
			truth = spec.Unknown
		}
	}
	if !w.fails(spec.UpToDate, truth) {
		return
	}
	f := w.report(spec.UpToDate, c.server, c.term.number, &c.at, spec.FieldMessageIndex, spec.FieldMessageLogTerm, spec.FieldMessageResult)
	f.Message = sprintf("server %s granted its vote to %s in term %d; the candidate's log ends at %s, but its own has %s and is more up to date",
		w.name(c.server), w.name(c.candidate), c.term.number, offered, held.entry)
	f.Allowed = sprintf("%s → %s reject (term %d), or a grant to a candidate whose log ends at %s or later", w.name(c.server), w.name(c.candidate), c.term.number, held.entry)
	f.Help = "it may compare the logs wrongly, or have lost entries " + w.orRestart(c.server, held.at, f.Ref, "in a restart or ") + "by truncating without a conflict"
	w.becauseHeld(f, c.server, &held)
	if offered.at != c.at.ref {
		w.because(f, offered.at, c.candidate, spec.Nil, "asks for votes with a log that ends at %s", offered)
	}
	w.because(f, c.at.ref, c.server, c.candidate, "grants its vote to a log that ends at %s", offered)
}

// offersOwnLog checks that a candidate still has what it has acknowledged.
func (w *Checker) offersOwnLog(c *claim) {
	offered := w.offered(c.offer, c.server)
	held, truth := w.atLeast(c, offered)
	if w.fails(spec.CandidateOffersOwnLog, truth) {
		w.mayBeKilledInstance(w.reportLostEntry("votes", c.term.number, &c.at, offered, &held))
	}
}

// reportLostEntry reports a request for votes or pre-votes whose log ends before an entry that its sender had.
func (w *Checker) reportLostEntry(votes string, term uint64, at *sourceLine, offered entry, held *knownEntry) *Finding {
	id := offered.by
	asked := sprintf("server %s asked for %s in term %d with a log that ends at %s", w.name(id), votes, term, offered)
	f := w.report(spec.CandidateOffersOwnLog, id, term, at, spec.FieldMessageIndex, spec.FieldMessageLogTerm)
	f.Message = sprintf("%s; it had %s, and that entry is gone", asked, held.entry)
	f.Allowed = sprintf("a request with %s or later", held.entry)
	f.Help = "it may " + w.orRestart(id, held.at, f.Ref, "acknowledge entries before they are stored, ") + "truncate its log without a conflict"
	if offered.term < held.entry.term {
		f.Help += ", or forget the term of its snapshot"
	}
	if offered.term < held.entry.term && offered.index > held.entry.index {
		f.Help = "its log goes on beyond that entry, in an older term. It may keep conflicting entries after a snapshot, or forget the term of its snapshot"
	}
	if offered.term == 0 && offered.index > w.counting.empty() {
		f.Message = sprintf("%s; its lastLogTerm is 0, although it had %s", asked, held.entry)
		f.Help = "it may take the term of its last entry from a log that a snapshot has emptied"
	}
	w.becauseCut(f, held.in, id, offered.index)
	w.becauseInstalled(f, held, offered)
	w.becauseHeld(f, id, held)
	if restart := w.server(id).restartedAt; held.at < restart && restart < offered.at {
		w.because(f, restart, id, spec.Nil, "restarts")
	}
	w.because(f, offered.at, id, spec.Nil, "asks for %s with a log that ends at %s", votes, offered)
	return f
}
