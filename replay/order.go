package replay

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// This file detects a log in the wrong order: newest line first, rotated files that were joined wrongly, or one server's log after
// another's. Terms seem to fall in such a log, and that is no fault of a server.

// onlyFalls is how many decreases indicate reverse order, if hardly anything increases.
const onlyFalls = 4

// countFalls counts how often terms and commit indexes decrease. If they rarely increase, the log is in reverse order.
func (l *lines) countFalls(w *writer, was *shownState) {
	isMergedByTime := l.group.Apart && l.undated.ref == 0 // a file for each server, with sound time stamps
	switch {
	case (w.counts || isMergedByTime) && !l.looksForMixture(): // the order is certain, so the server itself has gone back
		return
	case w.at.term < was.term:
		l.falls++
		l.noteFallBack()
	case w.at.term == was.term && w.at.commit < was.commit:
		l.falls++
	case w.at.term > was.term || w.at.commit > was.commit:
		w.rises++
		return
	}
	if l.falls < onlyFalls {
		return
	}
	rose := 0
	for _, w := range l.writers {
		rose += w.rises
	}
	if l.falls > onlyFalls*rose {
		l.reportMisordered("the lines are in reverse order: terms, commit indexes and log indexes keep falling")
	}
}

// seam is a point where two pieces of a log may have been joined in the wrong order: after it, all servers are in
// earlier terms. A faulty server falls back alone while the others continue. Only terms count, because an unlogged
// restart can reset other values.
type seam struct {
	open   bool
	fallen spec.Set // the servers that have fallen back since the first of them did
}

// noteFallBack notes that a server is in an earlier term and has not started again.
func (l *lines) noteFallBack() {
	if agreesAboveOwnTerm(l.action) { // no order of the lines explains that
		l.seam = seam{}
		return
	}
	l.seam.open = true
	l.seam.fallen.Add(l.action.Server)
	if n := l.seam.fallen.Len(); n > 1 && 2*n > l.serversWithLines { // a majority, and at least two servers
		b := l.reportMisordered("older lines come after newer ones: one server after another falls back to an earlier term, " +
			"and none continues where it was")
		if b != nil { // a second cluster that lags behind looks the same
			b.Help = "put the oldest lines first; if the file mixes clusters, " + oneFile
		}
	}
}

// agreesAboveOwnTerm reports whether a server votes or acknowledges in a term that it has not entered by the end of that step.
func agreesAboveOwnTerm(a *spec.Action) bool {
	agrees := a.Kind == spec.Send && a.Message.Success && a.Message.Type != spec.PreVoteResponse
	return agrees && a.After.Has&spec.HasTerm != 0 && a.After.CurrentTerm < a.Message.Term
}

// dismissSeam dismisses a suspected seam if a server continues normally across it.
func (l *lines) dismissSeam(w *writer, a *spec.Action) {
	// A server that has just restarted continues nothing.
	if (a.Before.Has|a.After.Has)&spec.HasTerm != 0 && !w.isStarting && !l.seam.fallen.Has(a.Server) {
		l.seam = seam{}
	}
}

// undated is the first line with the flag [spec.Undated].
type undated struct {
	ref    spec.Ref
	server spec.ID
}

// disorderFlaw returns the flaw that explains why findings that depend on the order of lines are inconclusive.
func (l *lines) disorderFlaw() *spec.Breach {
	u := l.undated
	if u.ref == 0 || l.signs.found != nil {
		return nil
	}
	l.tallies[orderRule].Broken++
	return &spec.Breach{
		Rule: quality.OldestLineFirst, Group: l.group.Index, Server: u.server, Ref: u.ref,
		Message: "this line of server " + l.group.NameOf(u.server) + " is older than a line before it or has no time stamp, so the order of its lines is unknown",
		Help:    "pass the log as the server wrote it: with time stamps, oldest line first, and no duplicates",
	}
}

// heard is what others have received from a server before its first line.
type heard struct {
	messages  int
	term, log uint64 // the highest term in those messages, and the highest index in that term
}

// enoughHeard is how many messages from a server without lines are too many to have been in flight when the trace
// began.
const enoughHeard = 3

// noteEarlyMessage notes a message of a server that has no lines yet.
func (l *lines) noteEarlyMessage(from *writer, a *spec.Action) {
	m := &a.Message
	h := &from.heard
	// Skip messages that do not prove what state the sender had reached by now.
	preVote := m.Type == spec.PreVoteRequest || m.Type == spec.PreVoteResponse
	if preVote || m.Has&spec.MsgTerm == 0 || a.Flags&spec.Unplaced != 0 {
		return
	}
	h.messages++
	if m.Term > h.term {
		h.term = m.Term
		h.log = 0
	}
	switch {
	case m.Term < h.term: // only indexes of the highest term are compared
	case m.Type == spec.AppendEntriesRequest:
		h.log = max(h.log, m.LogIndex+m.Entries)
	case m.Type == spec.AppendEntriesResponse && m.Success:
		h.log = max(h.log, m.Match)
	}
}

// checkLateBeginning checks the first line that shows a server's term. If others have already seen a later state, the logs
// were concatenated instead of merged.
func (l *lines) checkLateBeginning(w *writer) {
	h := w.heard
	w.heard = heard{}
	shorterLog := w.at.has&spec.HasLastIndex != 0 && w.at.log < h.log
	isBehind := w.at.term < h.term || w.at.term == h.term && shorterLog
	if h.messages < enoughHeard || !isBehind {
		return
	}
	b := l.reportMisordered("the logs seem to be concatenated: the lines of server %s begin here, but others have already received "+
		"%d messages from it that show a later state", l.name(), h.messages)
	if b != nil {
		b.Help = "pass each server's file separately: tracecheck check n1.log n2.log n3.log"
	}
}

// reportMisordered reports that the lines are in the wrong order. It returns nil if the trace already has such a finding.
func (l *lines) reportMisordered(format string, args ...any) *spec.Breach {
	return l.reportUnusable(orderRule, []spec.Field{spec.FieldTerm, spec.FieldCommit, spec.FieldLastIndex}, format, args...)
}
