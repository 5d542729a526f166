package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// This file models the old instance of a server that a test has killed, and that runs on without a network; see killed.go. It may
// still time out, or append entries as leader, but no request reaches it.

// instance is an incarnation of a server that a test has killed, and that may still be running. It decides which lines of its server may be
// its own: those that it can write while it is cut off.
type instance struct {
	server   spec.ID
	lastTerm uint64     // its term at the restart, the only one that it can lead
	state    spec.State // as far as its lines may have changed it, except for the role
	killedAs roles      // the roles that it may have had at the restart
	roles    roles      // those that it may have now. They only grow, because a line that fits may still be the new instance's

	maySkipTerms       bool // some instance is known to run on. This one may then skip terms, since its campaigns may have been taken for another's
	commitShown        bool // a line shows each change of its commit index
	answered           bool // an answer that was on its way may have reached it, and no line has shown it acting on that
	successorHasLeader bool // the new instance has heard from a leader
	campaign           campaign

	lines    []ownLine // the latest that may be its own
	requests []uint64  // the fingerprints of a leader's requests among them, if they were never sent before
	excused  []excused

	ofEarlierRun bool // it is a server of another cluster, so its lines may contradict those of any server

	disproved bool // all its lines have turned out to be the new instance's
}

// roles is a set of roles.
type roles struct{ follower, candidate, leader bool }

// ownLine is a line that a killed instance may have written.
type ownLine struct {
	ref  spec.Ref
	term uint64 // the instance's, after that line
}

// campaign is the latest election that a killed instance may have begun. The new one begins elections in the same words.
type campaign struct {
	timeouts  int    // how many lines have begun it; with two, one is the killed instance's
	term      uint64 // the instance's term before the first of those lines
	candidate bool   // it may have been a candidate then
}

// maxKilledLines limits the lines, requests and findings that are remembered for an instance.
const maxKilledLines = 64

// follow reports whether the instance may have written a line of its server, and takes that step. now is the state of
// the server in the machine. isFirstSend is set if the line sends a message that no line has sent before.
func (k *instance) follow(a *spec.Action, now *spec.State, isFirstSend bool) bool {
	if !k.continues(a, now) {
		k.successorHasLeader = k.successorHasLeader || a.Kind == spec.Receive && isFromLeader(a.Message.Type)
		if a.Kind == spec.BecomeLeader {
			k.disownCampaign(max(a.After.CurrentTerm, now.CurrentTerm))
		}
		return false
	}
	k.step(a)
	k.lines = lists.AppendLatest(k.lines, ownLine{a.Ref, k.state.CurrentTerm}, maxKilledLines)
	if isFirstSend && isFromLeader(a.Message.Type) {
		k.requests = lists.AppendLatest(k.requests, a.Message.Fingerprint(), maxKilledLines)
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
	leads := k.roles.leader && inLastTerm
	mayCampaign := k.roles.follower || k.roles.candidate
	sentRequests := k.killedAs.candidate || k.killedAs.leader                         // that may still be answered
	canReachTerm := term >= k.lastTerm && (term <= s.CurrentTerm+1 || k.maySkipTerms) // each campaign adds one

	switch a.Kind {
	case spec.Timeout:
		return mayCampaign && canReachTerm && term > k.lastTerm
	case spec.BecomePreCandidate:
		return mayCampaign && canReachTerm
	case spec.BecomeLeader:
		return k.killedAs.candidate && inLastTerm && k.answered
	case spec.BecomeFollower:
		byAnswer := k.answered && term == s.CurrentTerm
		return sentRequests && (byAnswer || inLastTerm)
	case spec.Observe:
		if a.After.Role == spec.Leader {
			return leads
		}
		isStillCandidate := a.After.Role == spec.Candidate && k.roles.candidate
		mayHaveAnyRole := k.ofEarlierRun && termShown // its own cluster may still be running
		return (isStillCandidate || mayHaveAnyRole) && term == s.CurrentTerm
	case spec.ClientRequest, spec.Read:
		return leads
	case spec.AdvanceCommitIndex:
		mayCount := k.answered || !k.successorHasLeader // otherwise the new instance commits what its leader tells it
		return leads && mayCount && commitOf(a) > s.CommitIndex
	case spec.Acknowledge:
		return leads && a.Index <= k.mayHaveCommitted()
	case spec.Apply:
		return s.Has&spec.HasApplied != 0 && a.Index == s.AppliedIndex+1 && a.Index <= k.mayHaveCommitted()
	case spec.TakeSnapshot:
		return a.Index > s.SnapshotIndex && a.Index <= s.AppliedIndex
	case spec.Receive:
		wasOnItsWay := m.Term == k.lastTerm || !m.Success && !successorLeads // a refusal may have a later term
		return sentRequests && isAnswer(m.Type) && wasOnItsWay
	case spec.Send:
		if m.Type == spec.RequestVoteRequest || m.Type == spec.PreVoteRequest {
			return k.roles.candidate && canReachTerm
		}
		return leads && !isAnswer(m.Type)
	}
	return false
}

// mayHaveCommitted returns the highest index that the instance may know to be committed.
func (k *instance) mayHaveCommitted() uint64 {
	s := &k.state
	if !k.commitShown || k.roles.leader && k.answered { // it may have committed more without a line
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
			k.campaign = campaign{term: s.CurrentTerm, candidate: k.roles.candidate}
			s.CurrentTerm = term
		}
		k.campaign.timeouts++
		k.roles.candidate = true
	case spec.BecomeLeader:
		k.answered = false
		k.roles.leader = true
	case spec.BecomeFollower:
		k.answered = false
		k.roles.follower = true
	case spec.AdvanceCommitIndex:
		k.answered = false
		s.CommitIndex = commitOf(a)
	case spec.Apply:
		s.AppliedIndex = a.Index
	}
}

// noteArrival takes a message of the instance's server that another server has received. Its sender is not cut off.
func (k *instance) noteArrival(m *spec.Message) {
	switch {
	case m.Type == spec.RequestVoteRequest:
		k.disownCampaign(m.Term)
	case slices.Contains(k.requests, m.Fingerprint()): // it leads a real cluster, so it is the server itself
		k.disown(func(ownLine) bool { return true })
		k.disproved = true
	}
}

// disownCampaign notes that the new instance has campaigned in a term. If only one line has begun that election, the
// killed instance has not.
func (k *instance) disownCampaign(term uint64) {
	if k.campaign.timeouts != 1 || term != k.state.CurrentTerm {
		return
	}
	k.roles.candidate = k.campaign.candidate
	k.state.CurrentTerm = k.campaign.term
	k.campaign = campaign{}
	k.disown(func(l ownLine) bool { return l.term == term })
}

// disown drops the lines that have turned out to be the new instance's.
func (k *instance) disown(isOfNewInstance func(ownLine) bool) {
	k.lines = slices.DeleteFunc(k.lines, isOfNewInstance)
	for i := range k.excused {
		e := &k.excused[i]
		e.lines = slices.DeleteFunc(e.lines, isOfNewInstance)
	}
}

// ofAllInstances are the rules that a correct instance keeps although it was killed.
var ofAllInstances = []*spec.Rule{
	&invariants.ElectionSafety.Rule, &invariants.LogMatching.Rule, &invariants.StateMachineSafety.Rule, &invariants.StateEqual.Rule,
}

// linesIn returns the lines that a breach rests on, and that the instance may have written. term is that of its server
// after the breach.
func (k *instance) linesIn(b *spec.Breach, term uint64) (lines []ownLine) {
	if !k.ofEarlierRun && (b.Server != k.server || slices.Contains(ofAllInstances, b.Rule)) { // it excuses only its own server
		return nil
	}
	for _, l := range k.lines {
		// The evidence for a term may be the message that proves it, and not the line that showed it last.
		raisedTerm := b.Rule == &invariants.TermMonotonicity.Rule && k.maySkipTerms && l.term > max(k.lastTerm, term)
		broughtForeignTerm := k.ofEarlierRun && b.Server == k.server && l.term > term
		raisedTerm = raisedTerm || broughtForeignTerm
		if raisedTerm || slices.ContainsFunc(b.Why, func(e spec.Evidence) bool { return e.Ref == l.ref }) {
			lines = append(lines, l)
		}
	}
	return lines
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
