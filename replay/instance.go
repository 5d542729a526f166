package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// instance is one that a test has killed, and that may still be running. It decides which lines of its server may be
// its own: those that it can write while it is cut off.
type instance struct {
	server   spec.ID
	lastTerm uint64     // its term at the restart, the only one that it can lead
	state    spec.State // as far as its lines may have changed it

	commitShown bool // a line shows each change of its commit index
	answered    bool // an answer that was on its way may have reached it, and no line has shown it acting on that
	succeeded   bool // the new instance has heard from a leader
	campaign    campaign

	lines    []ownLine // the latest that may be its own
	requests []uint64  // the fingerprints of a leader's requests among them, if they were never sent before
	excused  []excused

	disowned  bool // some of its lines have just turned out to be the new instance's
	disproved bool // all of them have
}

// ownLine is a line that a killed instance may have written.
type ownLine struct {
	ref  spec.Ref
	term uint64 // the instance's, after that line
}

// campaign is the latest election that a killed instance may have begun. The new one begins elections in the same words.
type campaign struct {
	timeouts int        // how many lines have begun it; with two, one is the killed instance's
	before   spec.State // the state before the first of them
}

// maxKilledLines limits the lines, requests and findings that are remembered for an instance.
const maxKilledLines = 64

// follow reports whether the instance may have written a line of its server, and takes that step. now is the state of
// the server in the machine. unseen is set if the line sends a message that no line has sent before.
func (k *instance) follow(a *spec.Action, now spec.State, unseen bool) bool {
	if !k.continues(a, &now) {
		k.succeeded = k.succeeded || a.Kind == spec.Receive && isFromLeader(a.Message.Type)
		if a.Kind == spec.BecomeLeader {
			k.disownCampaign(max(a.After.CurrentTerm, now.CurrentTerm))
		}
		return false
	}
	k.step(a)
	k.lines = appendLatest(k.lines, ownLine{a.Ref, k.state.CurrentTerm}, maxKilledLines)
	if unseen && isFromLeader(a.Message.Type) {
		k.requests = appendLatest(k.requests, a.Message.Fingerprint(), maxKilledLines)
	}
	return true
}

// continues reports whether a line is a step that the instance can take while it is cut off.
func (k *instance) continues(a *spec.Action, now *spec.State) bool {
	s := &k.state
	m := &a.Message
	term, termShown := termOf(a)
	// A line without a term is the new instance's if that one leads a later term.
	successorLeads := now.Role == spec.Leader && now.CurrentTerm > k.lastTerm
	inLastTerm := !successorLeads
	if termShown {
		inLastTerm = term == k.lastTerm
	}
	leads := s.Role == spec.Leader && inLastTerm
	inReach := term >= k.lastTerm && term <= s.CurrentTerm+1

	switch a.Kind {
	case spec.Timeout:
		return s.Role != spec.Leader && inReach && term > k.lastTerm
	case spec.BecomePreCandidate:
		return s.Role != spec.Leader && inReach
	case spec.BecomeLeader:
		return s.Role == spec.Candidate && inLastTerm && k.answered
	case spec.BecomeFollower:
		byAnswer := k.answered && term == s.CurrentTerm
		return s.Role != spec.Follower && (byAnswer || inLastTerm)
	case spec.Observe:
		sameRole := a.After.Has&spec.HasRole != 0 && a.After.Role == s.Role
		return s.Role != spec.Follower && sameRole && term == s.CurrentTerm
	case spec.ClientRequest, spec.Read:
		return leads
	case spec.AdvanceCommitIndex:
		mayCount := k.answered || !k.succeeded // otherwise the new instance commits what its leader tells it
		return leads && mayCount && commitOf(a) > s.CommitIndex
	case spec.Acknowledge:
		return leads && a.Index <= k.mayHaveCommitted()
	case spec.Apply:
		return s.Has&spec.HasApplied != 0 && a.Index == s.AppliedIndex+1 && a.Index <= k.mayHaveCommitted()
	case spec.TakeSnapshot:
		return a.Index > s.SnapshotIndex && a.Index <= s.AppliedIndex
	case spec.Receive:
		wasOnItsWay := m.Term == k.lastTerm || !m.Success && !successorLeads
		return s.Role != spec.Follower && isAnswer(m.Type) && wasOnItsWay
	case spec.Send:
		if m.Type == spec.RequestVoteRequest || m.Type == spec.PreVoteRequest {
			return s.Role == spec.Candidate && inReach
		}
		return leads && !isAnswer(m.Type)
	}
	return false
}

// mayHaveCommitted returns the highest index that the instance may know to be committed.
func (k *instance) mayHaveCommitted() uint64 {
	s := &k.state
	if !k.commitShown || s.Role == spec.Leader && k.answered {
		return max(s.CommitIndex, s.LastIndex)
	}
	return s.CommitIndex
}

// step changes the state of the instance by a line that it may have written.
func (k *instance) step(a *spec.Action) {
	s := &k.state
	switch a.Kind {
	case spec.Receive:
		k.answered = true
		s.CurrentTerm = max(s.CurrentTerm, a.Message.Term)
	case spec.Timeout:
		if term, _ := termOf(a); term > s.CurrentTerm {
			k.campaign = campaign{before: *s}
			s.CurrentTerm = term
		}
		k.campaign.timeouts++
		s.Role = spec.Candidate
	case spec.BecomeLeader:
		k.answered = false
		s.Role = spec.Leader
	case spec.BecomeFollower:
		k.answered = false
		s.Role = spec.Follower
	case spec.AdvanceCommitIndex:
		k.answered = false
		s.CommitIndex = commitOf(a)
	case spec.Apply:
		s.AppliedIndex = a.Index
	}
}

// arrives takes a message of the instance's server that another server has received. Its sender is not cut off.
func (k *instance) arrives(m *spec.Message) {
	switch {
	case m.Type == spec.RequestVoteRequest:
		k.disownCampaign(m.Term)
	case slices.Contains(k.requests, m.Fingerprint()): // it leads a real cluster, so it is the server itself
		k.lines = nil
		k.disowned = true
		k.disproved = true
	}
}

// disownCampaign notes that the new instance has campaigned in a term. If only one line has begun that election, the
// killed instance has not.
func (k *instance) disownCampaign(term uint64) {
	if k.campaign.timeouts != 1 || term != k.state.CurrentTerm {
		return
	}
	k.state.Role = k.campaign.before.Role
	k.state.CurrentTerm = k.campaign.before.CurrentTerm
	k.campaign = campaign{}
	k.lines = slices.DeleteFunc(k.lines, func(l ownLine) bool { return l.term == term })
	k.disowned = true
}

// explains reports whether a breach rests on a line that the instance may have written.
func (k *instance) explains(b *spec.Breach) bool {
	mayBeOwn := func(e spec.Evidence) bool {
		return slices.ContainsFunc(k.lines, func(l ownLine) bool { return l.ref == e.Ref })
	}
	return b.Server == k.server && slices.ContainsFunc(b.Why, mayBeOwn)
}

// termOf returns the term in which a line says that its server acts.
func termOf(a *spec.Action) (term uint64, shown bool) {
	switch {
	case a.Kind == spec.Send && a.Message.Has&spec.MsgTerm != 0:
		return a.Message.Term, true
	case a.After.Has&spec.HasTerm != 0:
		return a.After.CurrentTerm, true
	case a.Before.Has&spec.HasTerm != 0:
		return a.Before.CurrentTerm, true
	case a.Kind == spec.ClientRequest && len(a.Entries) > 0:
		return a.Entries[0].Term, a.Entries[0].Term != 0
	}
	return 0, false
}

// commitOf returns the commit index on a line of AdvanceCommitIndex.
func commitOf(a *spec.Action) uint64 { return max(a.Index, a.After.CommitIndex) }

func isAnswer(t spec.MessageType) bool {
	switch t {
	case spec.RequestVoteResponse, spec.PreVoteResponse, spec.AppendEntriesResponse, spec.HeartbeatResponse, spec.InstallSnapshotResponse:
		return true
	}
	return false
}

func isFromLeader(t spec.MessageType) bool {
	return t == spec.AppendEntriesRequest || t == spec.HeartbeatRequest || t == spec.InstallSnapshotRequest
}
