package spec

// This file computes the logs that a follower may have after a leader's request (raft.tla HandleAppendEntriesRequest, Raft §5.3
// and Figure 13). It takes all entries of a request at once. raft.tla takes one at a time, so [Log.Least] says which logs a line
// may show in between.

// allowHandling adds to ls every log that can result from handling r on one of its logs.
func (m *Machine) allowHandling(ls *Logs, r *request) {
	if r.vague {
		*ls = anyLog(ls.by) // the request may contain anything
	}
	for i := range ls.n {
		m.addLogsAfter(ls, &ls.of[i], r)
	}
}

// addLogsAfter adds to ls every log that can result from handling r on l.
func (m *Machine) addLogsAfter(ls *Logs, l *Log, r *request) {
	// t is the last entry of the request. Its term may have become known since the request arrived.
	t := r.log
	if t.Run == 0 {
		t = m.leaderLog(r.Term, t.Index)
		if t.Run == 0 && r.LastTerm != 0 {
			t = m.saw(t.Index, r.LastTerm)
		}
	}
	if r.Type == InstallSnapshotRequest {
		if t.Run == 0 {
			t = m.saw(t.Index, r.LogTerm)
		}
		if m.holds(l, t) != Holds { // otherwise it keeps its log
			ls.add(wholeLog(t))
		}
		return
	}
	whole := m.Group.Profile.WholeRequests
	// The consistency check: l must have prevLogIndex@prevLogTerm.
	has := m.hasEntry(l, r.LogIndex, r.LogTerm)
	mayConflict := has != Holds && r.LogIndex <= l.End && l.End != Any
	if mayConflict && !whole { // if it refuses, it may remove the conflicting entries now
		ls.add(Log{Base: l.Base, End: l.End, Least: r.LogIndex, Led: l.Led})
	}
	if has == Fails {
		return
	}
	if l.whole() && l.Base.Run == t.Run { // it goes on along the same branch
		if t.Index > l.End && whole {
			ls.add(Log{Base: t, End: t.Index})
		} else if t.Index > l.End {
			ls.add(Log{Base: t, End: t.Index, Least: l.End + 1})
		}
		return
	}
	switch m.holds(l, t) {
	case Holds:
		return // all of it is there already
	case Unknown:
		// It may have these entries already. Then it keeps its log, including what follows them.
		keeps := *l
		if t.Run != 0 && t.Index > l.Base.Index {
			keeps.Base = t
		}
		keeps.End = max(keeps.End, t.Index)
		ls.add(keeps)
	}
	if t.Run == 0 {
		m.addPartialLog(ls, l, r, whole)
		return
	}
	// Otherwise it drops what conflicts, and ends up with the leader's log up to t.
	next := wholeLog(t)
	if !whole { // a line may show any step between
		next.setShortestEnd(r.LogIndex)
		if c, ok := m.Lineage.Common(l.Base, t); ok {
			next.setShortestEnd(c.Index)
		}
		if l.End != Any && l.End >= next.Least { // its own entries may be removed one by one
			ls.add(Log{Base: l.Base, End: l.End, Least: next.Least, Led: l.Led})
		}
	}
	ls.add(next)
}

// addPartialLog adds the log that results from a request whose entry terms are not all known.
func (m *Machine) addPartialLog(ls *Logs, l *Log, r *request, whole bool) {
	prev := m.saw(r.LogIndex, r.LogTerm)
	// If l already ends in the leader's term, it is a prefix of the leader's log. So the new log is known up to there, not
	// only up to prev.
	endsWithinRequest := l.Base.Index == l.End && l.End > prev.Index && l.End <= r.end()
	if endsWithinRequest && r.Term == m.lastTerm(l) && m.hasEntry(l, r.LogIndex, r.LogTerm) == Holds {
		prev = l.Base
	}
	next := Log{Base: prev, End: r.end()}
	if !whole {
		next.setShortestEnd(r.LogIndex)
	}
	ls.add(next)
}

// logsAfterPending returns every log that s can reach by handling its pending requests.
func (m *Machine) logsAfterPending(s *server) Logs {
	all := s.logs
	// Unknown requests can do anything to a log. So can those that a full inbox has dropped.
	if m.mayHaveUnseenRequest(s) && s.roles != only(Leader) || s.leaderRequests.incomplete(s.term.Lo.N) {
		return anyLog(m.by)
	}
	// One request may make an earlier one fit, so repeat until no new log appears.
	for had := 0; all.n > had; {
		had = all.n
		for k := range s.leaderRequests.of {
			if r := &s.leaderRequests.of[k]; r.Term >= s.term.Lo.N {
				m.allowHandling(&all, r)
			}
		}
	}
	return all
}

// saw returns the position of an entry that a line names by index and term.
func (m *Machine) saw(index, term uint64) Tip {
	t, agrees := m.Lineage.Saw(index, term, m.ref)
	if !agrees {
		m.noteDivergence(m.by.server(), index, term, t)
	}
	return t
}

// extend appends an entry of a term to the log that ends with t.
func (m *Machine) extend(t Tip, term uint64) Tip {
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
