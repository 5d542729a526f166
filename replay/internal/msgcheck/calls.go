package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// Call takes a line that shows a whole call.
func (w *Checker) Call(a *spec.Action, c *spec.Call) {
	w.begin(a, c.Line)
	w.at.undelivered, w.at.arrivesLate = c.Undelivered, c.ArrivesLate
	w.deliveries = w.deliveries || c.ShowsDelivery
	w.unread.seeLine(c)
	if c.GuessedKind {
		w.noteGuess(&c.Request)
	}
	w.impliesYes = w.impliesYes || c.ImpliedResult
	w.noteRelayedCommit(&c.Reply)
	if c.Request.Type == spec.NoMessage {
		w.noteReport(&c.Reply)
		w.adoptsTermAlone(&c.Reply)
		w.pairReply(&c.Reply, int64(c.LogEnd))
		return
	}
	request := sent{Message: c.Request, at: a.Ref, omits: c.Omits}
	if c.FromStart {
		w.counting.unwritten = true
		request.fromStart()
	}
	if c.Reply.Type == spec.NoMessage && !c.Undelivered {
		w.pairs.notePreVote(&request.Message)
	}
	if c.ArrivesLate {
		w.reaches(&request)
		return
	}
	w.counting.seeKey(c)
	w.unread.see(c, a.Entries)
	w.ranksLeaders = w.ranksLeaders || c.RanksLeaders
	// Unless the network has written the line, it was written after the call. If its sender has been deposed since, and the request shares memory with the
	// log, the entries on the line may be the next leader's.
	entries := a.Entries
	if request.Term < w.elected && !c.ShowsDelivery {
		entries = nil
	}
	shown := w.shown[request.Type]
	w.request(&request.Message, entries)
	w.inRange(&request.Message, c.BelowZero)
	w.noteLowCommit(&request.Message, c.Reply.Type != spec.NoMessage)
	if !c.Undelivered {
		w.reaches(&request)
	}
	if c.FromStart { // that does not show that the keys of a position can be read
		w.shown[request.Type] = shown | request.Has&^position
	}
	if c.ShowsDelivery && !c.Undelivered && aboutVotes(&request.Message) {
		request.judged = true
		w.campaigns(&request, &c.Reply)
	}
	if c.Reply.Type == spec.NoMessage {
		w.noteSent(&request.Message)
		w.awaitReply(&request)
		return
	}
	w.wholeCalls = w.wholeCalls || request.Type == spec.AppendEntriesRequest
	w.adoptsTerm(&request, &c.Reply)
	w.answers(&request, &c.Reply, int64(c.LogEnd))
}

// sent is a request, with what was known when its line was read.
type sent struct {
	spec.Message
	at    spec.Ref
	omits spec.MessageFields // see [spec.Call.Omits]

	// acknowledged is what its receiver had acknowledged before it was sent; 0 if the order of the lines does not show that.
	acknowledged int64

	judged   bool // [Checker.campaigns] has taken it
	uniqueID bool // no earlier request on its link is known to have had its id
}

// fromStart gives a request that begins at the start of the log a position, if that needs no index of an entry.
func (s *sent) fromStart() {
	if s.Has&spec.MsgLogIndex == 0 {
		start := int64(none)
		s.LogIndex = uint64(start)
		s.Has |= position
	}
}

// lacks returns the keys of its extent that a leader's request does not show. blank says that they may just be empty.
func (s *sent) lacks() (missing spec.MessageFields, blank bool) {
	missing = (spec.MsgLogIndex | spec.MsgEntries) &^ s.Has
	return missing, missing != 0 && missing&^s.omits == 0 && s.Entries == 0
}

// extent returns the lowest and the highest index at which the entries of a request may end.
func (s *sent) extent() (least, most int64) {
	least = int64(s.LogIndex + s.Entries)
	most = least
	if int64(s.LogIndex) == none && s.Entries > 0 { // the log may begin at 0 or at 1
		most = int64(s.Entries)
		least = most - 1
	}
	switch missing, blank := s.lacks(); {
	case blank && s.Has&spec.MsgLogIndex == 0:
		most = none
	case !blank && missing != 0:
		most = everything
	}
	return least, most
}

// answers takes a reply whose request is known. logEnd is [spec.Call.LogEnd].
func (w *Checker) answers(request *sent, reply *spec.Message, logEnd int64) {
	w.count(reply)
	if aboutVotes(reply) && !request.judged && (reply.Success || reply.Term != 0) {
		request.judged = true
		w.campaigns(request, reply)
	}
	switch request.Type {
	case spec.RequestVoteRequest:
		w.answersCandidate(request, reply)
	case spec.AppendEntriesRequest, spec.InstallSnapshotRequest:
		w.answersLeader(request, reply)
		if !w.at.arrivesLate {
			w.keepsAcknowledged(request, reply, logEnd)
			w.watchSnapshots(request, reply)
		}
	}
}

// request takes a request, whether or not it arrives.
func (w *Checker) request(m *spec.Message, entries []spec.Entry) {
	w.count(m)
	w.counting.see(m)
	if m.Has&spec.MsgTerm == 0 {
		return
	}
	switch m.Type {
	case spec.RequestVoteRequest:
		w.callers.Add(m.From)
		w.asks(w.term(m.Term), m)
	case spec.AppendEntriesRequest, spec.HeartbeatRequest:
		w.callers.Add(m.From)
		if t := w.term(m.Term); w.leads(t, m.From) {
			w.takeRequest(t, m, entries)
		}
	case spec.InstallSnapshotRequest:
		if !w.at.undelivered {
			w.noteSnapshot(m)
		}
		if t := w.term(m.Term); t.leader == m.From { // a follower may send a snapshot on behalf of its leader
			w.takeRequest(t, m, nil)
		}
	}
}

// takeRequest takes the entries and the commit index of a leader's request. One that was built after its sender had stepped
// down says nothing about that term.
func (w *Checker) takeRequest(t *term, m *spec.Message, entries []spec.Entry) {
	before := len(w.found)
	w.showsLog(t, m, entries)
	if len(w.found) == before || w.found[before].Rule != lateRequestFromOwnTerm && w.found[before].Rule != spec.EntryOrigin {
		w.announces(t, m)
	}
}

// mayAgree reports whether a reply agrees, or does not say.
func mayAgree(reply *spec.Message) bool { return reply.Success || reply.Has&spec.MsgSuccess == 0 }

// refuses reports whether a reply certainly gives its caller nothing to count.
func refuses(request, reply *spec.Message) bool {
	return !mayAgree(reply) || !reply.Success && reply.Term > request.Term
}

// answersCandidate takes the reply to a vote request.
func (w *Checker) answersCandidate(asked *sent, reply *spec.Message) {
	request := &asked.Message
	offer := w.offerIn(request, asked.at)
	t := w.term(request.Term)
	// Any other reply may be an error, or what the caller had put there.
	if reply.Success || reply.Term >= request.Term {
		w.answered(t, request.From, offer)
	}
	if refuses(request, reply) {
		return
	}
	if !reply.Success {
		w.mayVote(t, request.To, request.From, false)
		return
	}
	if w.at.arrivesLate {
		w.mayVote(t, request.To, request.From, true)
		return
	}
	t.countGrant(request.To, request.From)
	w.mayVote(t, request.To, request.From, true)
	// A lower term may be that of a pre-vote, which binds nobody.
	mayBePreVote := reply.Term != 0 && reply.Term < request.Term
	if w.inTermOf(request, reply, spec.VoteInCurrentTerm) && !mayBePreVote {
		w.votes(t, request.To, request.From, offer)
		w.promises(reply, t.number, asked.at)
	}
}

// answersLeader takes the reply to entries or to a snapshot.
func (w *Checker) answersLeader(asked *sent, reply *spec.Message) {
	request := &asked.Message
	t := w.term(request.Term)
	if t.leader != request.From || refuses(request, reply) {
		return
	}
	end := int64(request.LogIndex + request.Entries)
	endKnown := request.Has&spec.MsgLogIndex != 0
	if request.Type == spec.InstallSnapshotRequest {
		w.mayAcknowledge(t, request.To, end, end, endKnown) // its entries were committed before it was sent
		return
	}
	bareHeartbeat := !endKnown && request.Has&spec.MsgEntries != 0 && request.Entries == 0
	if bareHeartbeat && reply.Has&result == 0 {
		return
	}
	// The leader may count what it sent, or what the reply says. The follower vouches for the lower of the two.
	least, most := asked.extent()
	read := reply.Has&result != 0
	missing, blank := asked.lacks()
	if reply.Has&spec.MsgLogIndex != 0 {
		most = max(most, w.believed(t, request.To, int64(reply.LogIndex), asked.at == w.at.ref))
	}
	if reply.Has&spec.MsgMatch != 0 {
		most = max(most, w.believed(t, request.To, int64(reply.Match), asked.at == w.at.ref))
		least = min(least, int64(reply.Match))
	}
	knewCommitted := w.announcedIn(request)
	if most == everything && reply.Has&spec.MsgMatch != 0 { // the leader may count more, but this much is certain
		w.mayAcknowledge(t, request.To, int64(reply.Match), knewCommitted, true)
	}
	if blank {
		w.acknowledgesBlank(t, request.To, missing, knewCommitted)
	}
	w.mayAcknowledge(t, request.To, most, knewCommitted, read)
	accepted := reply.Success && !w.at.arrivesLate && w.inTermOf(request, reply, StaleRequestRefused)
	if accepted && endKnown && request.Has&spec.MsgEntries != 0 {
		w.accepts(t, request.To, least, request.Entries == 0)
		w.acceptsLate(t, request.To, least)
		w.promises(reply, t.number, asked.at)
	}
	if accepted && endKnown && request.Entries > 0 {
		w.hasBasis(t, request.To, least, true)
		w.acknowledges(t, request.To, least)
	}
}

// inTermOf checks that a server which agrees to a request is not in a later term, and reports whether it is not.
func (w *Checker) inTermOf(request, reply *spec.Message, rule *spec.Rule) bool {
	truth := spec.Is(reply.Term <= request.Term)
	if reply.Term == 0 {
		truth = spec.Unknown
	}
	if !w.fails(rule, truth) {
		return true
	}
	deed := "accepted entries of %s"
	if request.Type == spec.RequestVoteRequest {
		deed = "granted %s its vote"
	}
	f := w.report(rule, request.To, request.Term, &w.at, spec.FieldMessageTerm, spec.FieldTerm, spec.FieldMessageResult)
	f.Message = sprintf("server %s "+deed+" for term %d; its own term is %d", w.name(request.To), w.name(request.From), request.Term, reply.Term)
	f.Allowed = sprintf("a rejection with term %d", reply.Term)
	w.because(f, w.at.ref, request.To, request.From, "agrees in term %d to a request of term %d", reply.Term, request.Term)
	return false
}

// doubtImpliedResults makes all findings inconclusive if the header says that every reply agrees, and one is of a later term
// than its request. That is how a refusal looks, so other replies may be refusals too.
func (w *Checker) doubtImpliedResults(found []Finding) {
	ofLaterTerm := func(f Finding) bool { return f.Rule == StaleRequestRefused || f.Rule == spec.VoteInCurrentTerm }
	if !w.impliesYes || !slices.ContainsFunc(found, ofLaterTerm) {
		return
	}
	for i := range found {
		found[i].Unless = `the header is wrong to name the result as "true": a server also answers when it refuses. ` +
			`Add a field to the reply in your hook that says whether it agrees`
	}
}

// reply takes a reply without its request. It counts towards a majority if counts is set, and binds its sender if binds
// is.
func (w *Checker) reply(m *spec.Message, counts, binds bool) {
	w.count(m)
	if m.Has&spec.MsgTerm == 0 {
		w.termless = w.termless || mayAgree(m)
		return
	}
	switch m.Type {
	case spec.RequestVoteResponse:
		t := w.term(m.Term)
		if counts && mayAgree(m) {
			w.mayVote(t, m.From, m.To, m.Success)
		}
		if !mayAgree(m) {
			w.refused(t, m.To)
		}
		if binds && m.Success {
			w.answered(t, m.To, t.part(m.To).offer)
			w.votes(t, m.From, m.To, t.part(m.To).bestOffer())
			w.promises(m, t.number, 0)
		}
	case spec.AppendEntriesResponse, spec.InstallSnapshotResponse:
		t := w.term(m.Term)
		match := int64(m.Match)
		matchShown := m.Has&spec.MsgMatch != 0
		switch {
		case matchShown:
		case m.Has&spec.MsgLogIndex != 0 && w.at.text != nil: // a follower acknowledges no more than it has
			match = int64(m.LogIndex)
		case m.Type == spec.AppendEntriesResponse && m.Success && w.unread.omitsZeros:
			match = none
			w.unread.blankReply = true
			w.acknowledgesBlank(t, m.From, spec.MsgMatch, none)
		default:
			match = everything
		}
		if isCall := w.at.text != nil; isCall && match != everything && mayAgree(m) {
			match = w.believed(t, m.From, match, false)
		}
		if m.Type == spec.AppendEntriesResponse && m.Success && !matchShown && match != none {
			w.unread.unmeasured = w.unread.unmeasured || match == everything
			w.unread.unbound = true
		}
		if m.Type == spec.InstallSnapshotResponse {
			match = t.committed // a snapshot holds only what is committed
		}
		if counts && mayAgree(m) {
			w.mayAcknowledge(t, m.From, match, none, m.Has&result != 0 || m.Type == spec.InstallSnapshotResponse)
		}
		// Its leader is known only if a request shows it. A refusal of an older leader has this term, too.
		toLeader := t.leader == m.To && m.From != m.To
		acknowledges := m.Success && matchShown
		if binds && m.Success && toLeader && m.Has&(spec.MsgMatch|spec.MsgLogIndex) != 0 {
			w.promises(m, t.number, 0)
		}
		if binds && acknowledges && toLeader {
			w.accepts(t, m.From, match, false)
			w.acceptsLate(t, m.From, match)
			w.acknowledges(t, m.From, match)
		}
	}
}

// Line takes a line of a trace in which a message has a line at each end, or at one. The lines of a server are in the
// order of its steps, so what a claim needs is there already, and the claim is judged at once.
func (w *Checker) Line(a *spec.Action) {
	w.begin(a, nil)
	m := &a.Message
	g := w.group
	receipts := g.Shows&spec.ShowsReceives != 0
	isMessage := a.Kind == spec.Send || a.Kind == spec.Receive
	showsState := (a.Before.Has|a.After.Has)&^spec.HasConfig != 0
	showsNothingElse := a.Kind == spec.Restart || isMessage && !showsState
	w.onlyMessages = (w.onlyMessages || w.lines == 1) && showsNothingElse
	switch {
	case a.Kind == spec.Restart:
		w.restarts(a.Server, receipts)
	case !isMessage:
	case !isReply(m.Type):
		w.request(m, a.Entries)
	case a.Kind == spec.Receive:
		w.reply(m, true, true)
	default:
		// If a missing receipt would be noticed, only receipts count. And where there are receipts, a reply that was only
		// sent binds nobody: it may have waited for the disk, and been lost in a crash.
		w.reply(m, !receipts || !g.Counted, !receipts && !g.Profile.AsksBeforeVoting)
	}
	// A server's own receipts are in order. All else is in order only if there is one log.
	w.settle(func(c *claim) bool {
		restsOnReplies := c.kind == elected || c.kind == committed && c.commit.ownTerm
		inOrder := !g.Apart || receipts && restsOnReplies
		return c.kind != replicated && inOrder
	})
}

func isReply(t spec.MessageType) bool {
	return slices.Contains([]spec.MessageType{
		spec.RequestVoteResponse, spec.PreVoteResponse, spec.AppendEntriesResponse, spec.HeartbeatResponse, spec.InstallSnapshotResponse,
	}, t)
}

// restarts takes a restart. Without receipts, nothing shows whether the server's last replies had left it.
func (w *Checker) restarts(id spec.ID, receipts bool) {
	if receipts {
		return
	}
	for _, t := range w.terms {
		if p := t.partOf(id); p != nil {
			p.vote = spec.Nil
			p.holds = none
		}
	}
}
