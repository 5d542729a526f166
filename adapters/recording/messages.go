package recording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// In a whole run, a state may name its action and show that action's messages. They go to the machine with the state, which is judged as
// if it stood alone. So such a log keeps what states allow: a disk that lags, changing voters, and no line for an unchanged state.
// This file leaves out of a message what cannot be compared with the states. effects.go and arrivals.go go on from there.

// followAction compares a state with the action that its line names.
func (r *stateReader) followAction(rec *ingest.Record) {
	if r.g.WholeRun {
		r.followActionOfWholeRun(rec)
	}
	hasMore := r.hasEntry || r.hasMessage || r.isAction && r.eventOf(r.onlyLabel()).IsMessage()
	if hasMore && hidden.BesideOf(r.a) == nil {
		conventions.NoteUnreadMessage(&r.g.Recording)
	}
}

// namesAction reports whether the label of a state, if it has the name of an action, is more than a program's own word.
func (r *stateReader) namesAction() bool {
	return r.isAction || r.g.hasMessages || r.g.wereEvents || r.hasLooseStates && conventions.NamesActions(&r.g.Recording) || r.isLabelledAsAction()
}

// isLabelledAsAction reports whether a state has the manual's key for an action, and one of its names.
func (r *stateReader) isLabelledAsAction() bool {
	label := r.onlyLabel()
	isDocumented := label != "" && label[0] <= 'Z' && r.eventOf(label).Certainty == names.Stated || slices.Contains(stepsOfChange, label)
	return isDocumented && slices.Contains(r.ignored, "action")
}

// eventOf is [names.EventOf], which is slow, with a cache.
func (r *reader) eventOf(label string) names.Event {
	e, isKnown := r.labelledEvents[label]
	if !isKnown {
		if len(r.labelledEvents)%maxCached == 0 { // the cache is not made yet, or full
			r.labelledEvents = make(map[string]names.Event)
		}
		e = names.EventOf(label)
		r.labelledEvents[strings.Clone(label)] = e
	}
	return e
}

func (r *stateReader) followActionOfWholeRun(rec *ingest.Record) {
	if r.a.Kind == spec.Restart {
		r.s.toldCommit = 0
	}
	r.beginArrivals()
	beside := r.readMessages(rec)
	hasEffect := r.followEffect(rec, beside)
	r.doubtRequest(rec.Ref, beside)
	r.countArrivals(rec)
	r.readEntryOfAction(rec)
	r.followRoles(rec)
	if !hasEffect {
		r.doubtContradiction(rec)
	}
}

// doubtContradiction takes a line whose message or entry may not have reached the machine, and compares its values as they are written.
func (r *stateReader) doubtContradiction(rec *ingest.Record) {
	if (r.line.isEvent && !r.g.hasPreVotes || r.hasEntry) && r.events.ContradictsAnswer(rec.Data) {
		why := "this line says yes to a request, and its state lacks that term, vote or entry; if it is from before the step, write it after"
		if r.hasEntry {
			why = appliesBeyondCommit
		}
		r.raise("answer", rec.Ref, why)
	}
}

// doubtRequest takes the request of a leader that a follower has accepted. No rule would miss its sender or its commit index, since a state owes no message.
func (r *stateReader) doubtRequest(line spec.Ref, beside *plain.Beside) {
	m, now := &beside.Received, &r.a.After
	isFromLeader := m.Type == spec.AppendEntriesRequest || m.Type == spec.HeartbeatRequest
	if !isFromLeader || m.Term != now.CurrentTerm || now.Role != spec.Follower {
		return
	}
	sender := r.g.server(m.From)
	if slices.ContainsFunc(r.g.servers, func(s *server) bool { return s != sender && s.ledTerm == m.Term && m.Term != 0 }) {
		r.raise("other leader", line, fmt.Sprintf("%s gets a request of %s in term %d, which another server has won", r.g.NameOf(r.a.Server), r.g.NameOf(m.From), m.Term))
	}
	r.s.toldCommit = max(r.s.toldCommit, m.Commit) // it may remember that until it has the entries
	if beside.IsWholeStep && m.Has&spec.MsgCommit != 0 && now.CommitIndex > max(r.s.CommitIndex, r.s.toldCommit, now.SnapshotIndex) {
		r.raise("untold commit", line, fmt.Sprintf("%s commits more than its requests say; if another step has done that, write a line for it", r.g.NameOf(r.a.Server)))
	}
}

// readMessages gives the state the messages on its line, and returns them. Both lack a type if there are none.
func (r *stateReader) readMessages(rec *ingest.Record) *plain.Beside {
	if !r.hasMessage {
		r.showGrant()
		return &noMessages
	}
	beside := r.events.ReadBeside(rec, r.a)
	if beside == nil || beside.Step != 0 {
		r.noteUnreadCommit(rec.Data)
		if valueOf(rec.Data, "preVote") == "true" { // so its other requests are for real votes
			r.s.preVoteFor = 0
		}
		return &noMessages
	}
	r.g.hasMessages = true
	if r.isPreVote(&beside.Received) || r.isPreVote(&beside.Sent) {
		r.g.logsArrivals[spec.RequestVoteResponse] = false
		return &noMessages
	}
	r.trimSent(&beside.Sent)
	r.compareSent(rec, beside.Entries)
	beside.Arrived = beside.Received
	r.followArrival(&beside.Received, rec.Ref)
	hidden.SetBeside(r.a, beside)
	return beside
}

var noMessages plain.Beside

// showGrant lets a VoteAccepted stand for the send of its answer, as those among the events before it have. Its state is judged alone.
func (r *stateReader) showGrant() {
	if now := &r.a.After; r.seen[ofEvent] && r.hasOnlyLabel("VoteAccepted") && now.VotedFor != spec.Nil {
		yes := spec.Message{Type: spec.RequestVoteResponse, Has: spec.MsgTerm | spec.MsgSuccess, From: r.a.Server, To: now.VotedFor, Term: now.CurrentTerm, Success: true}
		hidden.SetBeside(r.a, &plain.Beside{Sent: yes, MayPrecedeSend: true})
	}
}

// noteUnreadCommit takes the commit index of a message whose direction is open, such as a Heartbeat, unless its term has ended.
func (r *stateReader) noteUnreadCommit(text []byte) {
	if term := gjson.Parse(valueOf(text, "messageTerm")); !term.Exists() || term.Uint() >= r.a.After.CurrentTerm {
		r.s.toldCommit = max(r.s.toldCommit, gjson.Parse(valueOf(text, "leaderCommit")).Uint())
	}
}

// withoutOffer returns a state without the snapshot or the candidate's log in its message, whose keys may be those by which other programs
// show their own.
func (l *line) withoutOffer(g *group) *line {
	const ofSnapshot, ofEnd keys = 1<<keySnapshotIndex | 1<<keySnapshotTerm, 1<<keyLastIndex | 1<<keyLastTerm
	if !l.hasMessage {
		return l
	}
	offered := ofSnapshot &^ (l.documented | g.respeltKeys)
	if l.has(keyLog) && g.shownKeys.has(keyLog) && g.shownKeys&ofEnd == 0 {
		offered |= ofEnd
	}
	return l.without(offered)
}

// isPreVote reports whether m may belong to a pre-vote that is not marked as one. Once a line has shown such a pre-vote, any message of an
// election may.
func (r *stateReader) isPreVote(m *spec.Message) bool {
	asker := m.From
	switch {
	case m.Type == spec.RequestVoteResponse && !m.Success: // it may have the voter's own term
		return r.g.hasPreVotes
	case m.Type == spec.RequestVoteResponse:
		asker = m.To
	case m.Type != spec.RequestVoteRequest:
		return false
	}
	s := r.g.server(asker)
	state := &s.State
	if asker == r.a.Server {
		state = &r.a.After
	}
	campaigns := state.Role >= spec.Candidate && s.arrivals.isOf(state.CurrentTerm) // some programs change the role for a pre-vote
	hasStood := func(s *server) bool { return s.hasStood }
	hasTimedOut := s.preVoteFor == state.CurrentTerm+1
	asksInOwnTerm := asker == r.a.Server && state.Role < spec.Candidate && (hasTimedOut || !slices.ContainsFunc(r.g.servers, hasStood))
	asksAhead := state.CurrentTerm+1 == m.Term
	r.g.hasPreVotes = r.g.hasPreVotes || asksInOwnTerm || asksAhead && !campaigns
	return r.g.hasPreVotes
}

// trimSent removes what a state need not agree with from the message that it sends.
func (r *stateReader) trimSent(m *spec.Message) {
	acknowledgesNothing := m.Type == spec.AppendEntriesResponse && m.Has&spec.MsgMatch != 0 && m.Match == 0
	if acknowledgesNothing && m.Term == r.a.After.CurrentTerm && r.g.server(m.To).ledTerm < m.Term { // that is how etcd-io/raft tells a stale leader its term
		*m = spec.Message{}
	}
	needsMatch := m.Type == spec.HeartbeatRequest                                // the states do not show what a follower has acknowledged
	awaitsDisk := r.has(keyCommit) && r.a.After.CommitIndex < r.index(keyCommit) // see [stateReader.awaitOwnDisk]
	if needsMatch || awaitsDisk {
		m.Has, m.Commit = m.Has&^spec.MsgCommit, 0
	}
}
