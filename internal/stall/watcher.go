package stall

import "github.com/tracecheck/tracecheck/spec"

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
	countsFromZero  bool // the indexes of the calls are not those of the states
	showsApplied    bool // each applied entry has a line
	skipsApplied    bool // those lines leave out entries, such as no-ops
}

// reign is the latest term that had a leader, and the elections since.
type reign struct {
	leader  spec.ID
	term    uint64
	newest  int64 // where its log ends
	ownFrom int64 // the lowest index that is known to be of this term; 0 if there is none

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

	// What its states show.
	showsCommit, showsLastApplied bool
	lastIndex, lastApplied        int64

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

// See takes an action that shows a state, or has a [spec.Call].
func (w *Watcher) See(g *spec.Group, a *spec.Action) {
	for len(w.servers) <= g.Servers() {
		w.servers = append(w.servers, server{})
	}
	if w.config == 0 {
		w.config = a.Before.Config
	}
	s := &w.servers[a.Server]
	switch call, _ := a.Own.(*spec.Call); {
	case call == nil:
		w.state(a)
	case call.Restart:
		w.restart(a)
	case call.Crash != "":
		*s = server{}
	case call.Applies:
		w.showsApplied = true
		w.skipsApplied = w.skipsApplied || int64(a.Index) > s.Applied+1
		s.apply(int64(a.Index))
		s.end(DoesNotApply) // after a restart, it applies old entries again
	case !call.ArrivesLate:
		w.call(g, a, call)
	}
	if a.After.Has&spec.HasConfig != 0 && a.Server == w.reign.leader {
		w.config = a.After.Config
	}
}

func (w *Watcher) hear(id spec.ID, at spec.Ref) {
	w.servers[id].heard, w.servers[id].answersBefore = at, w.answers
}

// restart keeps the applied index, because a snapshot may restore it without a line.
func (w *Watcher) restart(a *spec.Action) {
	s := &w.servers[a.Server]
	*s = server{Progress: Progress{Applied: s.Applied, Offered: s.Offered, Matched: s.Matched}}
	w.hear(a.Server, a.Ref)
}

func (w *Watcher) state(a *spec.Action) {
	if a.Kind == spec.Restart {
		w.restart(a)
	}
	s, state := &w.servers[a.Server], &a.After
	w.hear(a.Server, a.Ref)
	if state.Role == spec.Leader {
		w.elect(a.Server, state.CurrentTerm)
	} else if s.Leads && state.Role != spec.UnknownRole {
		s.Leads, s.Committable = false, 0
		s.end(DoesNotCommit)
	}
	if w.countsFromZero {
		return
	}
	s.showsCommit = s.showsCommit || state.Has&spec.HasCommit != 0
	s.commit(int64(state.CommitIndex))
	s.apply(int64(state.SnapshotIndex))
	if state.Has&spec.HasApplied != 0 {
		if int64(state.AppliedIndex) != s.lastApplied {
			s.end(DoesNotApply)
		}
		s.showsLastApplied, s.lastApplied = true, int64(state.AppliedIndex)
	}
	if state.Has&spec.HasLastIndex == 0 {
		return
	}
	last := int64(state.LastIndex)
	if s.Leads {
		w.reign.holds(last, state.LastTerm)
	} else if last != s.lastIndex && state.LastTerm == w.reign.term { // it has accepted entries, even if its reply is lost
		s.end(Rejects, RepeatsSnapshot, Lags)
	}
	s.lastIndex = last
}

// elect begins a reign, unless its term is old. Rejections outlast it, since a follower that rejects often causes elections.
func (w *Watcher) elect(leader spec.ID, term uint64) {
	if term <= w.reign.term {
		return
	}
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

// holds notes an entry of the leader's log.
func (r *reign) holds(index int64, term uint64) {
	r.newest = max(r.newest, index)
	if term == r.term && (r.ownFrom == 0 || index < r.ownFrom) {
		r.ownFrom = index
	}
}

// applied returns how far a server has applied the log, or false if the recording does not show that.
func (w *Watcher) applied(s *server) (index int64, isShown bool) {
	if w.showsApplied && !w.skipsApplied {
		return s.Applied, true
	}
	return max(s.lastApplied, s.Applied), s.showsLastApplied
}
