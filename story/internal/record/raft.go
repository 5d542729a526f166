package record

import "github.com/tracecheck/tracecheck/spec"

// raft takes a line of a Raft group. It believes only what the line itself says: what
// follows from the lines before may be wrong if one is missing.
func (w *Watch) raft(l *Lane, a *spec.Action) {
	if a.KeptDisk {
		l.held.shown = false
		l.started = a.Ref
	}
	noData := a.Kind == spec.Restart && a.Note.Kind == spec.FindsNoData
	if a.Note.Kind != spec.NoNote && !noData {
		w.note(l, &a.Note)
	}
	if a.Kind == spec.Restart {
		noData = noData || a.StartsEmpty()
		w.recordStart(l, &a.After, noData)
	} else if a.Before.Has&a.After.Has&spec.HasLastIndex != 0 && a.After.LastIndex < a.Before.LastIndex {
		w.record(l, Observation{Kind: DroppedEntries, Dropped: Entries{First: a.After.LastIndex + 1, Last: a.Before.LastIndex}})
	}
	if a.After.Has&spec.HasTerm != 0 {
		w.recordTerm(l, a.After.CurrentTerm, a.Kind == spec.Timeout || a.Kind == spec.BecomeLeader && l.held.term != a.After.CurrentTerm)
	}
	if a.Before.Has&spec.HasTerm != 0 && a.After.Has&spec.HasTerm == 0 {
		w.recordHolding(l, a.Before.CurrentTerm)
	}
	if a.Flags&(spec.LinesLost|spec.OwnLinesLost) != 0 {
		l.won = Place{}
	}
	w.endProposal(l, a.Kind)
	switch a.Kind {
	case spec.Restart:
		start := w.starts(l, shownTerm(a), a.After.LastIndex)
		start.Empty = noData
		return
	case spec.Stop:
		w.record(l, Observation{Kind: ShutDown})
		w.stops(l)
		return
	case spec.Timeout:
		if term := a.After.CurrentTerm; a.After.Has&spec.HasTerm != 0 && a.Flags&spec.Tentative == 0 {
			w.turns(l, spec.Candidate, term)
			w.campaign(l.ID, term)
		}
		return
	case spec.BecomePreCandidate:
		w.note(l, &spec.Note{Kind: spec.AsksFirst})
	case spec.BecomeLeader:
		if term := shownTerm(a); term != 0 {
			w.leads(l.ID, term, true, true)
			w.turns(l, spec.Leader, term)
			return
		}
		w.turns(l, spec.Leader, l.term)
		if w.group.Counted { // its next line with a term says which, since none is missing between
			l.won = w.here()
		}
		return
	case spec.BecomeFollower:
		w.recordFollowing(shownTerm(a))
		w.turns(l, spec.Follower, max(l.term, shownTerm(a)))
		return
	case spec.TransferLeadership:
		w.note(l, &spec.Note{Kind: spec.HandsOver, Peer: a.Peer})
	case spec.InstallSnapshot:
		w.moment(&Moment{Kind: Snapshot, Server: l.ID, Index: max(a.Index, a.After.SnapshotIndex), Term: max(a.Term, a.After.SnapshotTerm)})
	case spec.Send, spec.Receive:
		w.message(l, &a.Message, a.Kind == spec.Send)
	}
	if l.differs(&a.Before) {
		w.shows(l, &a.Before)
	}
	if l.differs(&a.After) {
		w.shows(l, &a.After)
	}
}

// endProposal ends a campaign that only a note has shown, such as a pre-vote of hashicorp/raft. Its server campaigns again and again
// while it is alone, so if it follows instead, it has heard from a leader or a better candidate.
func (w *Watch) endProposal(l *Lane, step spec.Kind) {
	switch step {
	case spec.BecomeFollower:
		if l.proposes && l.role != spec.Candidate { // [Watch.recordTurn] sees to a candidate
			w.recordContact(l)
		}
		l.proposes = false
	case spec.BecomeLeader, spec.Restart, spec.Stop:
		l.proposes = false
	}
}

// differs reports whether a state may say something new about the role or the term. Few lines do.
func (l *Lane) differs(s *spec.State) bool {
	return s.Has&(spec.HasRole|spec.HasTerm) != 0 &&
		(s.Role != l.role || s.CurrentTerm != l.term || s.Role == spec.Leader && (l.led == nil || l.led.Term != l.term))
}

// shownTerm is the term of a server after the step, as the line shows it; 0 if it does not.
func shownTerm(a *spec.Action) uint64 {
	if a.After.Has&spec.HasTerm != 0 {
		return a.After.CurrentTerm
	}
	return a.Before.CurrentTerm
}

// shows takes the role and the term that a line shows.
func (w *Watch) shows(l *Lane, s *spec.State) {
	switch s.Has & (spec.HasRole | spec.HasTerm) {
	case spec.HasRole | spec.HasTerm:
		if s.Role == spec.Leader {
			w.leads(l.ID, s.CurrentTerm, true, false)
		}
		w.turns(l, s.Role, s.CurrentTerm)
	case spec.HasTerm:
		ownVote := s.Has&spec.HasVote != 0 && s.VotedFor == l.ID // so it has not learned the term from another server
		switch {
		case s.CurrentTerm <= l.term:
		case ownVote:
			w.turns(l, spec.Candidate, s.CurrentTerm)
		default:
			w.turns(l, spec.Follower, s.CurrentTerm)
		}
	case spec.HasRole:
		w.turns(l, s.Role, l.term)
	}
}

// message takes what a message shows of a leader or of a vote.
func (w *Watch) message(l *Lane, m *spec.Message, sends bool) {
	granted := m.Success && (m.Type == spec.RequestVoteResponse || m.Type == spec.PreVoteResponse) // perhaps its own vote
	if !sends && !granted && m.From != l.ID && m.From != spec.Nil {
		w.recordContact(l)
	}
	if isVote := m.Type == spec.RequestVoteResponse || m.Type == spec.PreVoteResponse; isVote && !sends {
		w.recordAnswer(m.From)
	}
	if m.Has&spec.MsgTerm == 0 {
		return
	}
	switch m.Type {
	case spec.AppendEntriesRequest, spec.HeartbeatRequest, spec.InstallSnapshotRequest:
		w.leads(m.From, m.Term, sends, false)
	case spec.TimeoutNow:
		if sends {
			w.note(l, &spec.Note{Kind: spec.HandsOver, Peer: m.To})
		}
	case spec.RequestVoteRequest:
		if c := w.campaign(m.From, m.Term); m.Transfer && m.Has&spec.MsgTransfer != 0 {
			c.Transfer = true
		}
	case spec.RequestVoteResponse:
		switch {
		case m.Has&spec.MsgSuccess == 0:
		case m.Success:
			w.vote(Vote{Of: m.From, Granted: true}, m.To, m.Term)
		case !sends && l.role == spec.Candidate && m.Term <= l.term: // a refusal may carry the term of the voter
			w.vote(Vote{Of: m.From}, l.ID, l.term)
		}
	}
}
