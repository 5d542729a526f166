package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A cluster starts from scratch only once. If its servers do so twice, the file may hold two clusters with the same
// server names, such as parallel tests that share a logger. The second cluster looks like the first after a crash
// that lost everything. Two signs reveal it.
//
// First, a server that restarts keeps its log. If a majority comes back without it, they may be different servers,
// and a few lines cannot prove otherwise.
//
// Second, the old server is still alive: lines continue from its state before the restart.
//
// This applies only if the servers share a file and the lines do not name their cluster ([spec.Group.Guessed]).

// beginnings tracks the starts of all servers in a trace.
type beginnings struct {
	names   int  // how many servers have lines
	again   int  // of these, how many have begun again
	lines   int  // lines since the last such start
	accused bool // there was a finding soon after a majority began again
	resumed bool // a server continued from its state before a restart
}

// beginning tracks the starts under one server name.
type beginning struct {
	seen    bool   // there are lines
	talks   bool   // it has sent or received a message
	founded uint64 // its last index before that; any cluster with the same bootstrap has it
	again   bool   // it has started again, and not shown that it is the same server
}

// provesNew is how many lines without a sign of another cluster prove that there is none.
const provesNew = 100

// twoBegin reports whether the trace may hold a second cluster, so that nothing proves a fault.
func (s *signs) twoBegin() bool {
	b := &s.beginnings
	// A majority that begins again is cleared only by provesNew lines without a finding, and only if no line jumped back.
	return b.resumed || b.most() && (b.lines < provesNew || b.accused || s.returns > 0)
}

// most reports whether a majority of the servers has begun again.
func (b *beginnings) most() bool { return 2*b.again > b.names }

// accuse records a finding. If the servers have just begun again, it stays in doubt for good.
func (b *beginnings) accuse() { b.accused = b.accused || b.most() && b.lines < provesNew }

// beginAgain looks for servers that begin a second time.
func (l *lines) beginAgain(w *writer, a *spec.Action, starts bool) {
	all, own := &l.signs.beginnings, &w.beginning
	all.lines++
	if !own.seen {
		own.seen = true
		all.names++
	}
	own.talks = own.talks || a.Kind == spec.Send || a.Kind == spec.Receive
	if !own.talks {
		own.founded = max(own.founded, w.at.log)
	}
	// It had a state before, and starts without its log.
	if starts && w.at.has != 0 && !w.isBack(&a.After) {
		if !own.again {
			own.again = true
			all.again++
		}
		all.lines = 0
		l.signs.at = a.Ref
	}
	if own.again && a.Kind == spec.Receive && l.crosses(w, a) {
		own.again = false
		all.again--
	}
}

// crosses reports whether a server that has begun again receives a message from one that has not. Then both are in
// one cluster, unless the line belongs to the old server of that name.
func (l *lines) crosses(w *writer, a *spec.Action) bool {
	from := l.writer(a.Message.From)
	if !from.acts || from.beginning.again || !l.sent.has(a.Message.Fingerprint()) {
		return false
	}
	now := w.at.with(l.group, &a.Before)
	return !slices.ContainsFunc(w.left, func(p place) bool { return p.ended && p.leadsTo(&now) })
}

// mayBegin reports whether [lines.beginAgain] needs to see the next line.
func (t *trail) mayBegin() bool { return !t.beginning.talks || t.beginning.again }

// isBack reports whether a restarted server still has its log, beyond the bootstrap entries.
func (t *trail) isBack(now *spec.State) bool {
	return now.Has&spec.HasLastIndex != 0 && now.LastIndex > t.beginning.founded && now.LastIndex >= t.at.commit && now.LastIndex <= t.at.log
}

// resumes detects a line that jumps back to the server's state before its restart.
func (l *lines) resumes(w *writer, was *place, named bool) {
	now := &w.at
	leaps := !named && l.group.Profile.RolesAnnounced && now.term != was.term // the term changed without the line that announces it
	if !l.group.Guessed || l.group.Apart || !leaps && was.leadsTo(now) {
		return
	}
	if w.fresh && now.log == was.log || !w.fresh && l.changes(was, now, named) < 2 {
		return // a server at fault may lose one thing
	}
	for i := range w.left {
		if p := &w.left[i]; p.ended && p.leadsTo(now) {
			l.signs.beginnings.resumed = true
			l.signs.at = l.action.Ref
		}
	}
}

// leadsTo reports whether a server that was at p may be at q a line or two later, as far as both are known.
func (p *place) leadsTo(q *place) bool {
	both := p.has & q.has
	// Within a line or two, the term rises by at most one, and a vote stays unless the term changes.
	if both&spec.HasTerm != 0 && (q.term < p.term || q.term > p.term+1 ||
		q.term == p.term && both&spec.HasVote != 0 && p.vote != "" && q.vote != p.vote) {
		return false
	}
	return both&spec.HasLastIndex != 0 && q.log == p.log && (both&spec.HasCommit == 0 || q.commit >= p.commit)
}
