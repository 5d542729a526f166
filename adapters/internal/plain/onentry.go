package plain

import (
	"cmp"
	"hash/crc32"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may log each function with the state on its entry. The line of a handler then precedes that of the step down which it calls, and
// both show the same state. If the handler also hides its request, no line tells in which term it has voted, or whether it has taken entries.

// enteredHandler is the last line of a server, if that handles a request, and may precede its step.
type enteredHandler struct {
	isSet        bool
	state        shownState
	hidesRequest bool // in a whole run whose Timeout precedes its step
	mayHideVote  bool // its state has nothing new
	hasNewVote   bool // for another server
	showsAfter   bool // an earlier line of that action has shown its new term or vote
}

const termOrVote = spec.HasTerm | spec.HasVote

// shownState tells two states apart without parsing their logs.
type shownState struct {
	spec.State
	lastIndex uint64
	logSum    uint32
}

func (d *decoder) shownState() shownState {
	c := d.state()
	defaultTerm(&c, d.l.recordedTerm())
	d.showsBareCommit(&c)
	return shownState{c, d.l.number[names.LastIndex], crc32.ChecksumIEEE([]byte(d.l.text(names.Log)))}
}

// followHandler takes each line, and reports whether it is such a step down whose effect the line of the handler has had already.
func (d *decoder) followHandler() (isWithin bool) {
	l, s := d.l, d.s
	if !d.c.timeoutPrecedes && !s.handler.isSet && !d.showsStateToLeave() {
		return false
	}
	h := s.handler
	if s.handler.isSet = false; !l.hasAny(names.OwnTerm, names.Term) || !l.namesAction() || l.isAfterStep() || l.pre {
		return false
	}
	isRequest := l.event.Step == names.RequestVote || l.event.Step == names.AppendEntries || l.event.Step == names.Heartbeat
	switch {
	case isRequest && l.event.Receives && !l.event.Response:
		d.enterHandler()
	case h.isSet && l.stepsDown() && !l.event.Resigns:
		return d.stepsDownWithin(h)
	}
	return false
}

// showsStateToLeave reports whether the line has a message, and a term or a role that the message may end.
func (d *decoder) showsStateToLeave() bool {
	l := d.l
	return l.event.Receives && (l.role == spec.Candidate || l.number[names.OwnTerm] < d.messageTerm()) && l.showsMessage()
}

func (d *decoder) enterHandler() {
	s, c := d.s, d.shownState()
	hides := d.c.timeoutPrecedes && d.c.WholeRun && !d.l.showsMessage()
	hidesVote := hides && d.l.event.Step == names.RequestVote
	hasNewVote := c.VotedFor != s.vote && cmp.Or(c.VotedFor, s.id) != s.id
	if isFirst := s.handler.state.Has == 0; isFirst && hidesVote && hasNewVote { // no other step can have cast it
		d.use.showsAfter |= spec.HasVote
	}
	s.handler = enteredHandler{
		isSet: true, state: c, hidesRequest: hides, mayHideVote: hidesVote && c.CurrentTerm == s.term && c.VotedFor == s.vote,
		hasNewVote: hasNewVote, showsAfter: d.use.showsAfter&termOrVote != 0,
	}
}

// stepsDownWithin takes a step down that follows the line of a handler.
func (d *decoder) stepsDownWithin(h enteredHandler) bool {
	s, shown := d.s, d.shownState()
	hasNewTerm, hasYielded := h.state.CurrentTerm < s.term, h.state.Role == spec.Candidate && s.role == spec.Follower
	showsGrant := h.hasNewVote && h.state.VotedFor == s.vote                             // so it is no state on entry
	mayLag := d.l.has(names.Vote) && s.vote != spec.Nil && hasNewTerm || d.showsLogEnd() // otherwise the line needs no excuse
	switch {
	case h.showsAfter:
	case (hasNewTerm || hasYielded) && mayLag && !showsGrant && d.messageTerm() == s.term && shown == h.state.asFollowerIn(s.term): // it follows its own step, but not the vote or the write
		d.confirmEffect(shown.State)
		return true
	case shown != h.state, !d.c.timeoutPrecedes, d.c.showsAfter&termOrVote != 0:
	case hasNewTerm, hasYielded && mayLag:
		return true
	case h.mayHideVote && h.state.Role <= spec.Follower && s.role <= spec.Follower && d.isElectionAhead():
		d.c.logsOnEntry = true
		d.doubtEffect(h.state.State)
	}
	return false
}

// asFollowerIn returns the state after a step down in a term.
func (c shownState) asFollowerIn(term uint64) shownState {
	if term > c.CurrentTerm {
		c.CurrentTerm, c.VotedFor = term, spec.Nil
	}
	c.Role = min(c.Role, spec.Follower)
	return c
}

// hidesTermOfRequest reports whether the current line is of a handler that logs on entry, and does not show the term of its request.
func (d *decoder) hidesTermOfRequest() bool {
	return d.c.logsOnEntry && d.s.handler.isSet && d.s.handler.hidesRequest
}

// isElectionAhead reports whether another server has begun an election in a term that the current one has not shown.
func (d *decoder) isElectionAhead() bool {
	for _, other := range d.c.servers {
		if other.latestElection() > d.s.term {
			return true
		}
	}
	return false
}

// latestElection returns the last term in which s has campaigned, or is about to.
func (s *server) latestElection() uint64 {
	if s.timedOut {
		return s.term + 1
	}
	return s.stood
}

// doubtHiddenRequest makes the steps of such a handler likely, unless its line places its answer. A yes to a server that cannot have asked
// in the term on that line is likely for its latest election.
func (d *decoder) doubtHiddenRequest(x exchange) {
	h, c := &d.s.handler, &d.s.handler.state
	switch {
	case !h.isSet, !h.hidesRequest, x.result == spec.Fails:
	case d.use.showsAfter&termOrVote != 0, c.LastTerm > c.CurrentTerm: // it follows its step, since no earlier state has an entry of a later term
	case x.result == spec.Unknown, x.peer == nil:
		if d.c.logsOnEntry || d.c.logsEarly {
			d.doubtEffect(c.State)
		}
	case x.request == spec.RequestVoteRequest && c.VotedFor == x.peer.id && !d.c.logsOnEntry: // it shows its effect
	case c.CurrentTerm < x.peer.latestElection():
		isBeforeFirst := c.CurrentTerm < cmp.Or(x.peer.firstStood, x.peer.latestElection())
		lacksVote := x.request == spec.RequestVoteRequest && has(&c.State, spec.HasVote) && c.VotedFor != x.peer.id
		if d.c.logsOnEntry = d.c.logsOnEntry || isBeforeFirst && d.c.showsAfter&termOrVote == 0; !d.c.logsOnEntry {
			return
		}
		hasOneElection := x.peer.firstStood == 0 || x.peer.firstStood == x.peer.latestElection()
		if hasOneElection && x.request == spec.RequestVoteRequest && d.knowsOrder() { // in any other term, this vote is a fault
			d.proveCampaign(x.peer, x.peer.latestElection())
		} else {
			d.doubtEffect(c.State)
		}
		if isBeforeFirst || lacksVote {
			d.l.setNumber(names.MessageTerm, x.peer.latestElection())
		}
	}
}

// doubtEffect guesses that the handlers have done no more than the lines show. The vote in the state c of this line needs no guess.
func (d *decoder) doubtEffect(c spec.State) {
	isNew := c.CurrentTerm > d.s.term || c.CurrentTerm == d.s.term && c.VotedFor != d.s.vote
	if has(&c, spec.HasVote) && isNew && c.VotedFor != d.s.id {
		c.Has &= termOrVote | spec.HasRole
		d.observeVote(c)
	}
	g := d.eventAsRead()
	g.Text = "each vote and each copy is shown in time, although the handlers log before their steps"
	d.guess(g)
}
