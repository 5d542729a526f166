package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// This file checks that a server keeps its term and its log, above all across a restart. A server that has granted a vote or accepted
// entries in term 5 must never act in term 4 again.
//
// The rest of the package orders messages by their terms, which cannot reveal a term that falls. So these checks use the order of the
// lines. They trust it only across a restart, or from a request to its reply, because a thread may send what it has built long before.
// They are skipped if each server has its own file ([spec.Group.Apart]).

var termMonotonicity = &invariants.TermMonotonicity.Rule

// server is what one server has shown across terms.
type server struct {
	led     uint64       // the highest term in which it has sent a request as leader
	configs []usedConfig // in the order of their lines

	promise promise // the one with the highest term

	restartedAt          spec.Ref // 0 if no line shows a restart
	promiseBeforeRestart promise
	heldBeforeRestart    knownEntry
	termSinceRestart     uint64 // the highest in its messages

	heldAtPreVote map[spec.ID]knownEntry // by the receiver of its last pre-vote since that restart

	restarts []spec.Ref // the lines of all its restarts
	startAt  spec.Ref   // the last of those that came before any message named the server; 0 if none did
	outdated outdatedReply
}

// promise is a term that a server must have stored, because it has granted a real vote or accepted entries in it.
type promise struct {
	term   uint64
	at     spec.Ref
	to     spec.ID
	isVote bool
}

func (w *Checker) server(id spec.ID) *server {
	for int(id) >= len(w.servers) {
		w.servers = append(w.servers, new(server))
	}
	return w.servers[id]
}

// Restart takes a line that says that a server has started again from its disk.
func (w *Checker) Restart(a *spec.Action) {
	s := w.server(a.Server)
	s.outdated = outdatedReply{}
	if !w.isApart() {
		s.restarts = append(s.restarts, a.Ref)
		s.restartedAt, s.promiseBeforeRestart, s.heldBeforeRestart = a.Ref, s.promise, w.heldLast(a.Server)
		s.termSinceRestart, s.heldAtPreVote = 0, nil
	}
	if !w.named.Has(a.Server) {
		s.startAt = a.Ref
	}
}

// lastRestartIn returns the line of a server's last restart between two lines, or 0.
func (w *Checker) lastRestartIn(id spec.ID, after, before spec.Ref) spec.Ref {
	s := w.server(id)
	for _, at := range slices.Backward(slices.Concat(s.restarts, []spec.Ref{s.restartedAt})) { // older saved states have only the last
		if after < at && at < before {
			return at
		}
	}
	return 0
}

// hasRestarts reports whether any line shows a restart.
func (w *Checker) hasRestarts() bool {
	return slices.ContainsFunc(w.servers, func(s *server) bool { return s.restartedAt != 0 })
}

// orRestart returns words, the part of a help text that blames a restart between two lines, or "" if the trace rules that restart out.
// A trace can do so if it shows other restarts, or if the test's own network has written it.
func (w *Checker) orRestart(id spec.ID, after, before spec.Ref, words string) string {
	showsRestarts := !w.isApart() && (w.deliveries || w.hasRestarts())
	if showsRestarts && w.lastRestartIn(id, after, before) == 0 {
		return ""
	}
	return words
}

// isOneProcess reports whether the trace proves that one process of a server has sent the messages of two lines. What the first
// message shows then binds the server, even if it was never stored.
func (w *Checker) isOneProcess(id spec.ID, a, b spec.Ref) bool {
	after, before := min(a, b), max(a, b)
	recordsWhenSent := w.deliveries && !w.wholeCalls
	if !recordsWhenSent {
		after = w.server(id).startAt // the call of a killed process may return, and get its line, long after the restart
	}
	// For a server that asks before it stores, the verdict would rest on the exact place of a restart among such late lines.
	showsRestarts := recordsWhenSent || w.hasRestarts() && !w.group.Profile.AsksBeforeVoting
	isWhole := w.promised() && !w.lost && !w.isApart()
	return showsRestarts && isWhole && w.lastRestartIn(id, after, before) == 0
}

// heldLast returns the last entry that the lines so far show in a server's log. Its term is 0 if there is none.
func (w *Checker) heldLast(id spec.ID) knownEntry {
	for h := range w.heldBefore(id, spec.Any) {
		return h
	}
	return knownEntry{}
}

// promises takes a reply that binds its sender to a term. askedAt is the line of its request, or 0.
func (w *Checker) promises(reply *spec.Message, term uint64, askedAt spec.Ref) {
	if w.isApart() {
		return
	}
	s := w.server(reply.From)
	var earlier promise
	switch {
	case askedAt == w.at.ref: // a whole call may have been handled long ago
	case askedAt > s.promise.at:
		earlier = s.promise
	case w.deliveries && w.at.ref > s.restartedAt:
		earlier = s.promiseBeforeRestart
	}
	if earlier.at != 0 && w.fails(termMonotonicity, spec.Is(term >= earlier.term)) {
		w.reportFall(reply, term, earlier, "agrees to a request")
	}
	if term > s.promise.term {
		s.promise = promise{term, w.at.ref, reply.To, aboutVotes(reply)}
	}
}

// campaigns takes a request for votes or pre-votes that comes from a running server. reply may have no type.
func (w *Checker) campaigns(request *sent, reply *spec.Message) {
	s, whole := w.server(request.From), reply.Type != spec.NoMessage && request.at == w.at.ref
	if w.isApart() || request.at < s.restartedAt {
		return
	}
	promised, isPreVote := s.promiseBeforeRestart, request.Type == spec.PreVoteRequest
	deed, least := "asks for votes", promised.term
	switch {
	case isPreVote:
		deed = "asks for pre-votes"
		w.showsOwnLog(s, request, whole)
	case w.term(request.Term).part(request.From).askedAt < s.restartedAt:
		return // it may be a late request of its earlier life
	case !whole && w.deliveries && !promised.isVote:
		least++ // a candidate has just raised its term
	}
	if promised.at == 0 || request.Term == 0 || !w.fails(termMonotonicity, spec.Is(request.Term >= least)) {
		return
	}
	mayBeOlder := whole && (isPreVote || reply.Term < promised.term || s.termSinceRestart >= promised.term)
	f := w.reportFall(&request.Message, request.Term, promised, deed)
	if mayBeOlder {
		f.Unless = returnedLate
	}
	w.mayBeKilledInstance(f)
}

// returnedLate is the doubt about a request whose line is written after the call.
const returnedLate = "the call was made before the restart, and returned late; stop recording for a server when the test kills it"

func (w *Checker) reportFall(m *spec.Message, term uint64, p promise, deed string) *Finding {
	promised := "accepted a request of leader " + w.name(p.to)
	if p.isVote {
		promised = "voted for " + w.name(p.to)
	}
	f := w.report(termMonotonicity, m.From, term, &w.at, spec.FieldMessageTerm)
	f.Message = sprintf("the term of server %s has fallen: it %s in term %d, although it had %s in term %d", w.name(m.From), deed, term, promised, p.term)
	f.Allowed = sprintf("staying in term %d, or going on to a later one", p.term)
	f.Help = "it may take the term of a request without comparing it with its own"
	w.because(f, p.at, m.From, p.to, "agrees to a request of term %d", p.term)
	if at := w.server(m.From).restartedAt; at > p.at {
		w.because(f, at, m.From, spec.Nil, "restarts")
		f.Help = "it may answer before its term is on disk, store the term only with a vote, or not read it back at the start"
	}
	w.because(f, w.at.ref, m.From, m.To, "%s in term %d", deed, term)
	return f
}

// heldBeforePreVote returns an entry that a server had before it built a pre-vote: before its restart, before the term that
// it is in, or when it sent its previous pre-vote to the same receiver.
func (w *Checker) heldBeforePreVote(s *server, request *sent, whole bool) knownEntry {
	if request.at != w.at.ref { // it may have got entries since that line
		return s.heldBeforeRestart
	}
	if s.heldAtPreVote == nil {
		s.heldAtPreVote = make(map[spec.ID]knownEntry)
	}
	now := w.heldLast(request.From)
	before, asksAgain := s.heldAtPreVote[request.To]
	s.heldAtPreVote[request.To] = now
	switch {
	case now.in != nil && now.in.number+1 < request.Term:
		return now
	case asksAgain && !whole:
		return before
	}
	return s.heldBeforeRestart
}

// showsOwnLog checks the log in a pre-vote against what its sender had before it built that request.
func (w *Checker) showsOwnLog(s *server, request *sent, whole bool) {
	had := w.heldBeforePreVote(s, request, whole)
	shown := w.shown[spec.PreVoteRequest]&position == position && (w.unread.preVotesShowLogs || !w.unread.omitsZeros)
	if had.in == nil || !shown || request.Has&position != position || w.group.Profile.SignedCommits {
		return
	}
	offered := w.offered(offer{true, int64(request.LogIndex), request.LogTerm, request.at}, request.From)
	lasts := false
	if offered.behind(had.entry) {
		had, lasts = w.lasting(had, &claim{term: w.terms[len(w.terms)-1], server: request.From}, offered)
	}
	if !w.fails(spec.CandidateOffersOwnLog, spec.Is(!lasts)) {
		return
	}
	if f := w.reportLostEntry("pre-votes", request.Term, &w.at, offered, &had); whole && had.in.number+1 >= request.Term {
		f.Unless = returnedLate
	}
}
