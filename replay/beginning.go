package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A cluster starts from scratch only once. If its servers do so twice, the file may hold two clusters with the same
// server names, such as parallel tests that share a logger. The second cluster looks like the first after a crash
// that lost everything. Two signs reveal it.
//
// First, a server that restarts keeps its log and its term. If a majority comes back without them, they may be
// different servers. A finding close to those starts then proves nothing.
//
// Second, the old server is still alive: lines continue from its state before the restart.
//
// This applies only if the servers share a file and the lines do not name their cluster ([spec.Group.Guessed]).

// beginnings tracks the starts of all servers in a trace. Its moments are counted in lines.
type beginnings struct {
	all     []*beginning // of each name that has lines
	now     int
	finding int  // the moment of the last finding; 0 if there was none
	accused bool // a finding came close to the moment when a majority began again
	resumed bool // a server continued from its state before a restart
}

// beginning tracks the starts under one server name.
type beginning struct {
	first int // the moment of its first line; 0 if it has none
	again int // the moment when it began again; 0 if it did not, or has since shown that it is the same server

	talks     bool   // it has sent or received a message
	log, term uint64 // its last index and its term before that; any cluster with the same bootstrap has them
}

// near is how many lines may lie between the start of a second cluster and a finding that it causes.
const near = 100

// twoBegin reports whether the trace may hold a second cluster, so that nothing proves a fault.
func (s *signs) twoBegin() bool {
	b := &s.beginnings
	return s.startedOver || s.lost && s.wonAgain || b.resumed || (b.accused || s.returns > 0) && b.most(0)
}

// most reports whether a majority of the servers has begun again after a moment. It leaves out those that appeared
// only then, and those that wait to be added.
func (b *beginnings) most(after int) bool {
	began, again, names := b.now, 0, 0
	for _, s := range b.all {
		if s.again > after && (s.talks || s.log > 0) {
			began = min(began, s.again)
			again++
		}
	}
	for _, s := range b.all {
		if (s.first <= began || s.again > after) && (s.talks || s.log > 0) {
			names++
		}
	}
	return 2*again > names
}

// accuse records a finding.
func (b *beginnings) accuse() {
	b.finding = b.now
	b.weigh()
}

// weigh notices if a finding and the new beginning of a majority are close together.
func (b *beginnings) weigh() {
	recently := max(b.now-near, 0)
	b.accused = b.accused || b.finding > recently && b.most(recently)
}

// beginAgain looks for servers that begin a second time.
func (l *lines) beginAgain(w *writer, a *spec.Action, starts bool) {
	all, own := &l.signs.beginnings, &w.beginning
	all.now++
	if own.first == 0 {
		own.first, all.all = all.now, append(all.all, own)
	}
	own.talks = own.talks || a.Kind == spec.Send || a.Kind == spec.Receive
	if !own.talks {
		own.log = max(own.log, w.at.log)
		if own.term == 0 {
			own.term = w.at.term
		}
	}
	switch {
	case starts && w.at.has != 0 && !w.hasLog(&a.After):
		own.again, l.signs.at = all.now, a.Ref
	case own.again == 0:
	case w.fresh && a.After.Has&spec.HasTerm != 0: // the first line after the start that shows its term
		if w.hasTerm(a.After.CurrentTerm) {
			own.again = 0
		}
		all.weigh()
	case a.Kind == spec.Receive && l.crosses(w, a):
		own.again = 0
	}
}

// crosses reports whether a server that has begun again receives a message from an old one that has not. Then both
// are in one cluster, unless the line belongs to the old server of that name.
func (l *lines) crosses(w *writer, a *spec.Action) bool {
	from := l.writer(a.Message.From)
	if !from.acts || from.beginning.again != 0 || from.beginning.first > w.beginning.again || !l.sent.has(a.Message.Fingerprint()) {
		return false
	}
	now := w.at.with(l.group, &a.Before)
	return !slices.ContainsFunc(w.left, func(p place) bool { return p.ended && p.leadsTo(&now) })
}

// mayBegin reports whether [lines.beginAgain] needs to see the next line.
func (t *trail) mayBegin() bool { return !t.beginning.talks || t.beginning.again != 0 }

// hasLog reports whether a restarted server still has its log, beyond the bootstrap entries.
func (t *trail) hasLog(now *spec.State) bool {
	return now.Has&spec.HasLastIndex != 0 && now.LastIndex > t.beginning.log && now.LastIndex >= t.at.commit && now.LastIndex <= t.at.log
}

// hasTerm reports whether a restarted server still has its term, and that is not the one it began with.
func (t *trail) hasTerm(term uint64) bool { return term > t.beginning.term && term == t.at.term }

// resumes detects a line that jumps back to the server's state before its restart.
func (l *lines) resumes(w *writer, was *place, named bool) {
	now := &w.at
	leaps := !named && l.group.Profile.RolesAnnounced && now.term != was.term // the term changed without the line that announces it
	if !l.group.Guessed() || l.group.Apart || !leaps && was.leadsTo(now) {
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
