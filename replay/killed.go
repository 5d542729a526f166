package replay

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A test often "kills" a server by cutting it off, and starts a new instance in the same process. The old one runs on
// for a while, and records under the same name. Its lines continue from its state before the restart, and nobody
// receives its messages. A finding that such a line takes part in proves nothing about the server.

// killed is an instance that may still be running.
type killed struct {
	server  spec.ID
	restart spec.Ref   // the line of its successor's start
	state   spec.State // its own, as far as its lines may have changed it
	first   uint64     // its term at the restart

	heard    bool       // the last line of its server received an answer, which may have been on its way to it
	lines    []spec.Ref // the latest lines that may be its own
	requests []uint64   // the fingerprints of the latest requests among them, if they were never sent before
	excused  *Finding   // the first finding that it explains; nil if there is none
	strength strength   // what that finding had otherwise
}

// Limits of what is remembered.
const (
	maxKilled      = 16
	maxKilledLines = 16
)

// watchKilled looks at a line of a recorded trace before it is replayed. unseen is set if it sends a message that no
// line has sent before.
func (c *Checker) watchKilled(t *trial, a *spec.Action, unseen bool) {
	if a.Kind == spec.Restart {
		t.kill(a)
		return
	}
	for i := 0; i < len(t.killed); i++ {
		k := t.killed[i]
		switch {
		case k.server == a.Server:
			k.follow(a, unseen)
		case a.Kind != spec.Receive || !slices.Contains(k.requests, a.Message.Fingerprint()):
		case a.Message.Type == spec.RequestVoteRequest: // the new instance may ask in the same words
			k.lines = nil
		default: // it leads a real cluster, so it is the server itself
			c.reinstate(t, k)
			t.killed = slices.Delete(t.killed, i, i+1)
			i--
		}
	}
}

// kill remembers the state that a restart ends. A server that counts its lines anew is another process.
func (t *trial) kill(a *spec.Action) {
	state := t.first.State(a.Server)
	if state.Has&spec.HasTerm == 0 || a.Seq == 1 {
		return
	}
	t.killed = appendLatest(t.killed, &killed{server: a.Server, restart: a.Ref, state: state, first: state.CurrentTerm}, maxKilled)
}

// forgetKilled stops excusing a server whose restart is a violation. It has lost what it knew, so it may well take the
// steps of its old instance again itself.
func (t *trial) forgetKilled(server spec.ID) {
	t.killed = slices.DeleteFunc(t.killed, func(k *killed) bool { return k.server == server })
}

// appendLatest appends to a list, and drops its oldest item if it has the most.
func appendLatest[T any](list []T, item T, most int) []T {
	if len(list) == most {
		list = slices.Delete(list, 0, 1)
	}
	return append(list, item)
}

// follow notes a line of the server if the killed instance may have written it.
func (k *killed) follow(a *spec.Action, unseen bool) {
	continues := k.continues(a)
	k.heard = continues && a.Kind == spec.Receive
	if !continues {
		if a.Kind == spec.BecomeLeader { // the new instance claims the election, so the campaign was its own
			k.lines = nil
		}
		return
	}
	k.lines = appendLatest(k.lines, a.Ref, maxKilledLines)
	s := &k.state
	switch a.Kind {
	case spec.Send:
		if unseen {
			k.requests = appendLatest(k.requests, a.Message.Fingerprint(), maxKilledLines)
		}
	case spec.Receive:
		s.CurrentTerm = max(s.CurrentTerm, a.Message.Term)
	case spec.Timeout:
		s.Role = spec.Candidate
		s.CurrentTerm = max(s.CurrentTerm, a.After.CurrentTerm)
	case spec.BecomeLeader:
		s.Role = spec.Leader
	case spec.BecomeFollower:
		s.Role = spec.Follower
	case spec.AdvanceCommitIndex:
		s.CommitIndex = max(s.CommitIndex, a.Index, a.After.CommitIndex)
	case spec.Apply:
		s.AppliedIndex = a.Index
	}
}

// continues reports whether a line is a step that the killed instance can take while it is cut off.
func (k *killed) continues(a *spec.Action) bool {
	s, m := &k.state, &a.Message
	shown, termShown := max(a.Before.CurrentTerm, a.After.CurrentTerm), (a.Before.Has|a.After.Has)&spec.HasTerm != 0
	inFirstTerm := !termShown || shown == k.first
	leads := s.Role == spec.Leader && inFirstTerm
	switch a.Kind {
	case spec.Timeout, spec.BecomePreCandidate:
		return s.Role != spec.Leader && shown >= k.first && shown <= s.CurrentTerm+1
	case spec.BecomeLeader: // by votes that were on their way
		return s.Role == spec.Candidate && inFirstTerm && k.heard
	case spec.BecomeFollower:
		return s.Role != spec.Follower && (k.heard || inFirstTerm)
	case spec.ClientRequest, spec.AdvanceCommitIndex, spec.Read:
		return leads
	case spec.Acknowledge:
		return leads && a.Index <= s.CommitIndex
	case spec.Apply:
		return s.Has&spec.HasApplied != 0 && a.Index == s.AppliedIndex+1 && (leads || a.Index <= s.CommitIndex)
	case spec.TakeSnapshot:
		return s.Has&spec.HasApplied != 0 && a.Index <= s.AppliedIndex
	case spec.Receive:
		return s.Role != spec.Follower && isAnswer(m.Type) && (m.Term == k.first || !m.Success)
	case spec.Send:
		if m.Type == spec.RequestVoteRequest || m.Type == spec.PreVoteRequest {
			return s.Role == spec.Candidate && m.Term >= k.first && m.Term <= s.CurrentTerm+1
		}
		return leads && !isAnswer(m.Type) && m.Term == k.first
	}
	return false
}

func isAnswer(t spec.MessageType) bool {
	switch t {
	case spec.RequestVoteResponse, spec.PreVoteResponse, spec.AppendEntriesResponse, spec.HeartbeatResponse, spec.InstallSnapshotResponse:
		return true
	}
	return false
}

// explains reports whether the killed instance may be the reason for a breach. After the first one, the machine has the
// states of two instances mixed up.
func (k *killed) explains(b *spec.Breach) bool {
	if b.Server != k.server || b.Ref == k.restart && k.excused == nil {
		return false
	}
	own := func(e spec.Evidence) bool { return slices.Contains(k.lines, e.Ref) }
	return k.excused != nil || slices.ContainsFunc(b.Why, own)
}

// blameKilled weakens a finding that a killed instance explains.
func (t *trial) blameKilled(f *Finding) {
	for _, k := range t.killed {
		if !k.explains(&f.Breach) {
			continue
		}
		if k.excused == nil {
			first := *f
			k.excused, k.strength = &first, f.strength
		}
		f.strength = ifOnce
		f.Unless = fmt.Sprintf("the old instance of %s is still running after its restart, and records under the same name; "+
			"stop its recorder when the test kills it", t.group.NameOf(k.server))
		return
	}
}

// reinstate lists the finding that a killed instance had explained, now that there was none.
func (c *Checker) reinstate(t *trial, k *killed) {
	if f := k.excused; f != nil {
		f.strength = k.strength
		f.Open = f.strength < t.needed(f.Rule)
		t.broken[f.Rule][ifOnce]--
		t.count(f.Rule, f.strength)
		c.list(f)
	}
}
