package spec

import "cmp"

// This file computes the logs that a follower may have after a leader's request (raft.tla HandleAppendEntriesRequest, Raft §5.3
// and Figure 13). Nothing is checked here; log_compare.go compares later lines with these logs.
//
// A follower may remove and append entries one at a time, and a line may show any log in between. Say its log ends at 7@1, and a
// request brings 6@2 to 9@2. That adds two logs: the old one, which now ends anywhere from 5 to 7, and the leader's, which ends
// anywhere from 5 to 9. [Log.Least] holds the lower limit. With [Profile.WholeRequests], only the final log is added.

// queueRequest puts entries or a snapshot into the inbox of s.
func (m *Machine) queueRequest(s *server, msg *Message) *request {
	// Drop the requests that are stale, or whose entries s already has. A snapshot whose position is not shown goes too, because it
	// would allow any log for the rest of the term.
	s.received.fromLeaders.dropIf(func(r *request) bool {
		canCompare := s.logs.hasOne() && (!r.entriesUnknown || r.Type == InstallSnapshotRequest)
		return r.Term < s.term.Lo.N || canCompare && m.hasPrefix(s.logs.lastShown(), r.log) == Holds
	})
	r := s.received.fromLeaders.add(msg, m.by)
	r.log = m.leaderLog(r.Term, r.end())
	r.entriesUnknown = r.hidesEntries()
	if listed := m.action.Entries; r.LastTerm == 0 && r.Entries > 0 && uint64(len(listed)) == r.Entries {
		r.LastTerm = listed[len(listed)-1].Term // the leader's lines may leave its older entries open
	}
	return r
}

// commitAllowedBy returns the highest commit index that a request allows its receiver: min(leaderCommit, index of the
// last new entry).
func (m *Machine) commitAllowedBy(msg *Message) uint64 {
	const complete = MsgCommit | MsgLogIndex | MsgEntries
	switch {
	case msg.Type == AppendEntriesRequest && msg.Has&complete == complete:
		return min(msg.Commit, msg.LogIndex+msg.Entries)
	case msg.Type == InstallSnapshotRequest:
		return cmp.Or(msg.LogIndex, Any) // no snapshot ends at 0, so the index is not shown
	case msg.Has&MsgCommit != 0:
		return msg.Commit
	case msg.Type == HeartbeatRequest && m.Group.Profile.BareHeartbeats:
		return 0
	}
	return Any
}

// allowHandling adds to ls every log that can result from handling r on one of its logs.
func (m *Machine) allowHandling(ls *Logs, r *request) {
	if r.entriesUnknown {
		*ls = anyLog(ls.by) // the request may contain anything
	}
	for i := range ls.n {
		m.addLogsAfter(ls, &ls.of[i], r)
	}
}

// addLogsAfter adds to ls every log that can result from handling r on l.
func (m *Machine) addLogsAfter(ls *Logs, l *Log, r *request) {
	// last is the last entry of the request. Its term may have become known since the request arrived.
	last := r.log
	if !last.hasKnownTerm() {
		last = m.leaderLog(r.Term, last.Index)
		if !last.hasKnownTerm() && r.LastTerm != 0 {
			last = m.recordEntry(last.Index, r.LastTerm)
		}
	}
	if r.Type == InstallSnapshotRequest {
		if !last.hasKnownTerm() {
			last = m.recordEntry(last.Index, r.LogTerm)
		}
		if m.hasPrefix(l, last) != Holds { // otherwise it keeps its log
			ls.add(logEndingWith(last))
		}
		return
	}
	inOneStep := m.Group.Profile.WholeRequests

	// logOk, the consistency check: l must have prevLogIndex@prevLogTerm.
	hasPrev := m.hasEntry(l, r.LogIndex, r.LogTerm)
	mayConflict := hasPrev != Holds && r.LogIndex <= l.End && l.End != Any
	if mayConflict && !inOneStep { // if it refuses, it may remove the conflicting entries now
		ls.add(Log{Base: l.Base, End: l.End, Least: r.LogIndex, Led: l.Led})
	}
	if hasPrev == Fails {
		return
	}

	// The common case: l and the request end in the same term, so nothing conflicts, and l can only grow.
	if l.isFullyKnown() && l.Base.Run == last.Run {
		if last.Index > l.End && inOneStep {
			ls.add(Log{Base: last, End: last.Index})
		} else if last.Index > l.End {
			ls.add(Log{Base: last, End: last.Index, Least: l.End + 1})
		}
		return
	}

	// Otherwise the result depends on whether l has the entries already.
	switch m.hasPrefix(l, last) {
	case Holds:
		return // a repeated or late request changes nothing
	case Unknown:
		// It may have these entries already. Then it keeps its log, including what follows them.
		keeps := *l
		if last.hasKnownTerm() && last.Index > l.Base.Index {
			keeps.Base = last
		}
		keeps.End = max(keeps.End, last.Index)
		ls.add(keeps)
	}
	if !last.hasKnownTerm() {
		m.addPartialLog(ls, l, r, inOneStep)
		return
	}
	m.addLeadersLog(ls, l, r, last, inOneStep)
}

// addLeadersLog adds the logs of a follower that drops the conflicting entries of l, and takes the leader's up to last.
func (m *Machine) addLeadersLog(ls *Logs, l *Log, r *request, last Tip, inOneStep bool) {
	next := logEndingWith(last)
	if !inOneStep { // a line may show any step between
		next.setShortestEnd(r.LogIndex)
		if shared, ok := m.Lineage.Common(l.Base, last); ok { // matching entries after prevLogIndex stay too
			next.setShortestEnd(shared.Index)
		}
		if l.End != Any && l.End >= next.Least { // its own entries may be removed one by one
			ls.add(Log{Base: l.Base, End: l.End, Least: next.Least, Led: l.Led})
		}
	}
	ls.add(next)
}

// addPartialLog adds the log that results from a request whose entry terms are not all known.
func (m *Machine) addPartialLog(ls *Logs, l *Log, r *request, inOneStep bool) {
	prev := m.recordEntry(r.LogIndex, r.LogTerm)
	// If l already ends in the leader's term, it is a prefix of the leader's log. So the new log is known up to there, not
	// only up to prev.
	endsWithinRequest := l.Base.Index == l.End && l.End > prev.Index && l.End <= r.end()
	if endsWithinRequest && r.Term == m.lastTerm(l) && m.hasEntry(l, r.LogIndex, r.LogTerm) == Holds {
		prev = l.Base
	}
	next := Log{Base: prev, End: r.end()}
	if !inOneStep {
		next.setShortestEnd(r.LogIndex)
	}
	ls.add(next)
}

// logsAfterPending returns every log that s can reach by handling its pending requests.
func (m *Machine) logsAfterPending(s *server) Logs {
	all := s.logs
	// Unknown requests can do anything to a log. So can those that a full inbox has dropped.
	if m.mayHaveUnseenRequest(s) && s.role.possible != only(Leader) || s.received.fromLeaders.incomplete(s.term.Lo.N) {
		return anyLog(m.by)
	}
	// One request may make an earlier one fit, so repeat until no new log appears.
	for countBefore := 0; all.n > countBefore; {
		countBefore = all.n
		for k := range s.received.fromLeaders.of {
			if r := &s.received.fromLeaders.of[k]; r.Term >= s.term.Lo.N { // s must refuse the request of an earlier term
				m.allowHandling(&all, r)
			}
		}
	}
	return all
}

// recordEntry records in the lineage that the entry index@term exists, and returns it. Log Matching reports a contradiction.
func (m *Machine) recordEntry(index, term uint64) Tip {
	t, agrees := m.Lineage.Saw(index, term, m.ref)
	if !agrees {
		m.noteDivergence(m.by.server(), index, term, t)
	}
	return t
}

// recordNextEntry records in the lineage that an entry of a term follows t, and returns that entry. Log Matching reports a contradiction.
func (m *Machine) recordNextEntry(t Tip, term uint64) Tip {
	next, agrees := m.Lineage.Extend(t, term, m.ref)
	if !agrees {
		m.noteDivergence(m.by.server(), t.Index+1, term, t)
	}
	return next
}

// noteDivergence records the fact that a piece of a log contradicts what is known of the
// same entry elsewhere.
func (m *Machine) noteDivergence(id ID, index, term uint64, t Tip) {
	m.AddFact(&Fact{Kind: Diverged, Server: id, Index: index, Term: term, Tip: t})
}
