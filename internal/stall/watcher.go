package stall

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// Watcher follows the states and the calls of one group, in constant memory for each server. It needs every line, in order.
// The zero value is ready, and may begin in the middle of a run.
type Watcher struct {
	servers []server // by ID
	config  spec.ConfigID
	reign   reign

	answers    int // how many calls were answered; it serves as the clock
	lastAnswer spec.Ref

	separateReplies bool // a reply has a line of its own, so it may never have arrived
	sendsCommit     bool // requests show the commit index of their leader
	hasTimes        bool

	// The lines of a service about the entries that it applies.
	showsApplied       bool // each applied entry has a line
	skipsApplied       bool // those lines leave out entries, such as no-ops
	firstAppliedIsZero bool
	mostApplied        int64 // by any server
	possibleNoOps      int64 // how many leaders wrote an entry before any follower had answered them

	firstTerm, lastTerm uint64 // of those that had a candidate
	hasTransfers        bool   // of leadership
	wasted              [numReasons]tally
}

// reign is the latest term that had a leader, and the elections since.
type reign struct {
	leader  spec.ID
	term    uint64
	newest  int64 // where its log ends
	ownFrom int64 // the lowest index that is known to be of this term; 0 if there is none

	replicated   int64 // the highest index that a majority holds
	copiesNeeded int   // at least so many followers must pass that index before it can rise

	isAnswered       bool   // by any follower
	lastTermAtAnswer uint64 // the highest term of a candidate at the latest such answer

	campaigns    wait // counts the later terms in which a vote request was answered
	campaignTerm uint64
	candidate    spec.ID
	voteGranted  bool
}

type server struct {
	Progress
	waits [numSymptoms]wait

	heard         spec.Ref // its last sign of life; 0 if it had none, or has crashed
	answersBefore int      // the clock at that line

	shows   spec.StateFields // what its states have had since its last start
	stateAt spec.Ref         // the last of them

	conduct      conduct
	request      voteRequest // the last one that it was sent before it entered its term
	nextRequest  voteRequest // the last one of a later term than its own
	campaignTerm uint64      // the last one in which it was a candidate
	answeredTerm uint64      // the highest term in which it has answered any request

	// The requests of the current leader that it has rejected in a row.
	probes      int
	lowestProbe int64 // their lowest prevLogIndex
	sinceLower  int   // how many came after that one
}

// wait counts the answered calls that a symptom has lasted.
type wait struct {
	first, last spec.Ref
	calls       int
}

func (w *wait) extend(at spec.Ref) {
	if w.calls == 0 {
		w.first = at
	}
	w.last = at
	w.calls++
}

// end forgets symptoms, because the server has made progress.
func (s *server) end(symptoms ...Symptom) {
	for _, symptom := range symptoms {
		s.waits[symptom] = wait{}
	}
}

func (s *server) commit(index int64) {
	if index > s.Committed {
		s.Committed = index
		s.end(DoesNotCommit)
	}
}

func (s *server) apply(index int64) {
	if index > s.Applied {
		s.Applied = index
		s.end(DoesNotApply)
	}
}

// SeeState takes an action that shows a state, before the machine does.
func (w *Watcher) SeeState(v *View, a *spec.Action) {
	w.begin(v.Group, a)
	if a.Kind == spec.Restart {
		w.restart(a)
	}
	s, state := &w.servers[a.Server], &a.After
	if mayHaveCalls := v.Group.Recording.HasCalls || w.reign.term == 0; mayHaveCalls {
		w.compareStates(v, a)
	}
	s.shows |= state.Has
	s.stateAt = a.Ref
	w.hear(a.Server, a.Ref)
	if state.Role == spec.Candidate {
		w.campaigns(a.Server, state.CurrentTerm)
	}
	if state.Role == spec.Leader {
		w.elect(a.Server, state.CurrentTerm)
	} else if s.Leads && state.Role != spec.UnknownRole {
		s.Leads, s.Committable = false, 0
		s.end(DoesNotCommit)
	}
	s.apply(int64(state.SnapshotIndex))
	if s.Leads {
		w.holds(int64(state.LastIndex), state.LastTerm)
	}
	w.configure(a)
}

// SeeCall takes an action that has a call. request and reply are its messages, as the checker has paired and numbered them.
func (w *Watcher) SeeCall(v *View, a *spec.Action, call *spec.Call, request, reply *spec.Message) {
	w.begin(v.Group, a)
	switch {
	case call.Restart:
		w.restart(a)
	case call.Crash != "":
		w.servers[a.Server] = server{}
	case call.Applies:
		w.applies(a)
	case !call.ArrivesLate:
		if call.Request.Type != spec.NoMessage {
			w.request(v, request, a)
		}
		if reply.Type != spec.NoMessage {
			w.separateReplies = w.separateReplies || call.Request.Type == spec.NoMessage
			w.reply(v, &exchange{request, reply, a.Ref, call.Undelivered})
		}
	}
	w.configure(a)
}

func (w *Watcher) begin(g *spec.Group, a *spec.Action) {
	for len(w.servers) <= max(g.Servers(), int(a.After.VotedFor)) {
		w.servers = append(w.servers, server{})
	}
	w.config = cmp.Or(w.config, a.Before.Config, g.Voters)
}

// configure follows the configuration of the leader.
func (w *Watcher) configure(a *spec.Action) {
	isNew := a.After.Has&spec.HasConfig != 0 && a.After.Config != w.config
	if isNew && a.Server == w.reign.leader {
		w.config, w.reign.copiesNeeded = a.After.Config, 0
	}
}

func (w *Watcher) hear(id spec.ID, at spec.Ref) {
	w.servers[id].heard, w.servers[id].answersBefore = at, w.answers
}

// restart keeps the applied index, because a snapshot may restore it without a line.
func (w *Watcher) restart(a *spec.Action) {
	s := &w.servers[a.Server]
	*s = server{Progress: Progress{Applied: s.Applied, Offered: s.Offered, Matched: s.Matched}, campaignTerm: s.campaignTerm}
	w.hear(a.Server, a.Ref)
}

// compareStates ends the waits in which a state shows progress.
func (w *Watcher) compareStates(v *View, a *spec.Action) {
	s, old, state := &w.servers[a.Server], w.lastState(v, a.Server), &a.After
	if state.CommitIndex > old.CommitIndex {
		s.end(DoesNotCommit)
	}
	if state.Has&spec.HasApplied != 0 && state.AppliedIndex != old.AppliedIndex {
		s.end(DoesNotApply)
	}
	if state.LastIndex != old.LastIndex && state.LastTerm == w.reign.term { // it has accepted entries, even if its reply is lost
		s.end(Rejects, RepeatsSnapshot, Lags)
	}
	if state.Has&spec.HasRole != 0 {
		w.followTerm(v, a, &old)
	}
}

// elect begins a reign, unless its term is old. Rejections outlast it, since a follower that rejects often causes elections.
func (w *Watcher) elect(leader spec.ID, term uint64) {
	if term <= w.reign.term {
		return
	}
	w.wasted[refusesVote].retract(term)
	w.wasted[ignoresRequest].retract(term)
	w.reign = reign{leader: leader, term: term, campaignTerm: term}
	for id := range w.servers {
		s := &w.servers[id]
		s.Leads, s.Offered, s.Matched, s.Committable = false, 0, 0, 0
		s.probes = 0
		s.end(Lags, DoesNotCommit)
	}
	w.servers[leader].Leads = true
	w.servers[leader].end(Rejects, RepeatsSnapshot)
}
