package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file detects a second cluster in a log by how its servers start; see mixture.go.
//
// A cluster starts from scratch only once. If its servers do so twice, the file may hold two clusters with the same
// server names, such as parallel tests that share a logger. The second cluster looks like the first after a crash
// that lost everything. Two signs reveal it.
//
// First, a server that restarts keeps its log and its term. If it comes back without them, it may be a different
// server. A finding close to that start then proves nothing, until a server of the old cluster reaches it. If a majority
// comes back like that, such a message is not enough.
//
// Second, the old server is still alive: lines continue from its state before the restart.
//
// This applies only if the servers share a file and the lines do not name their cluster ([spec.Group.Guessed]).

// beginnings tracks the starts of all servers in a trace. Its moments are counted in lines.
type beginnings struct {
	all     []*beginning // of each name that has lines
	now     int          // the current moment
	finding int          // the moment of the last finding; 0 if there was none
	accused bool         // a finding came close to the moment when a majority began again
	resumed bool         // the old server of a name was still running after the new one had started
}

// beginning tracks the starts under one server name.
type beginning struct {
	seen         bool // it has lines
	beganAgainAt int  // the moment when it began again; 0 if it did not, or has since shown that it is the same server
	accused      bool // a finding came close to that moment
	faulty       bool // one of its lines has a finding
	readsDisk    bool // it is reading its disk: it has started, and no line has shown its term since
	grew         bool // it began again with a longer log than it had

	talks     bool   // it has sent or received a message, or was running before the trace
	log, term uint64 // its last index and its term before its first message; any cluster with the same bootstrap has them
}

// active reports whether the server takes part in a cluster. One that only waits to be added starts empty every time.
func (s *beginning) active() bool { return s.talks || s.log > 0 || s.faulty }

// nearStart is how many lines may lie between the start of a second cluster and a finding that it causes.
const nearStart = 100

// mayHaveSecondCluster reports whether the trace may hold a second cluster, so that nothing proves a fault.
func (l *lines) mayHaveSecondCluster() bool {
	s := l.signs
	b := &l.signs.beginnings
	lostAndBeganAgain := s.lost && (s.wonAgain || l.group.Redeclared)
	historyRepeats := s.startedOver || lostAndBeganAgain
	oldOneLives := b.resumed || s.returns > 0 && b.majorityBeganAgain(0)
	findingNearStart := b.accused || slices.ContainsFunc(b.all, func(o *beginning) bool { return o.accused })
	return historyRepeats || oldOneLives || findingNearStart
}

// majorityBeganAgain reports whether a majority of the servers has begun again after a moment.
func (b *beginnings) majorityBeganAgain(after int) bool {
	again := 0
	names := 0
	for _, s := range b.all {
		if s.active() {
			names++
			if s.beganAgainAt > after {
				again++
			}
		}
	}
	return 2*again > names
}

// noteFinding records a finding on a line of a server.
func (b *beginnings) noteFinding(of *beginning) {
	b.finding = b.now
	of.faulty = true
	b.noteFindingNearStart()
}

// noteFindingNearStart notices if a finding and a new beginning are close together.
func (b *beginnings) noteFindingNearStart() {
	recently := max(b.now-nearStart, 0)
	if b.finding <= recently {
		return
	}
	b.accused = b.accused || b.majorityBeganAgain(recently)
	for _, s := range b.all {
		s.accused = s.accused || s.beganAgainAt > recently && s.active()
	}
}

// watchStarts suspects a server of belonging to a second cluster if it starts late or without its log. A later line may clear it.
func (l *lines) watchStarts(w *writer, a *spec.Action, isStart bool) {
	all := &l.signs.beginnings
	own := &w.beginning
	all.now++
	// A server that first starts when others are already at work may belong to the next cluster as well.
	isLatecomer := !own.seen && slices.ContainsFunc(all.all, func(o *beginning) bool { return o.talks })
	if !own.seen {
		own.seen = true
		own.talks = !isStart
		all.all = append(all.all, own)
	}
	own.talks = own.talks || a.Kind == spec.Send || a.Kind == spec.Receive
	if !own.talks { // all that it has so far is bootstrapped
		own.log = max(own.log, w.at.log)
		if own.term == 0 {
			own.term = w.at.term
		}
	}

	// Look for the old server of this name while the new one starts.
	receivesWithLongerLog := a.Kind == spec.Receive && a.Before.LastIndex > w.at.log
	if own.readsDisk && receivesWithLongerLog && l.continuesOldState(w, a) {
		all.resumed = true // the old server is at work while the new one reads its disk
	}
	if a.Kind == spec.Restart {
		all.resumed = all.resumed || own.readsDisk // two servers of this name are starting at the same time
		own.readsDisk = true
	}
	showsLoadedTerm := own.readsDisk && a.After.Has&spec.HasTerm != 0
	own.readsDisk = own.readsDisk && !showsLoadedTerm

	// Raise the suspicion, or drop it.
	lostLog := isStart && w.at.has != 0 && !w.hasLog(&a.After, len(all.all))
	switch {
	case isStart && isLatecomer, lostLog:
		own.beganAgainAt = all.now
		l.signs.at = a.Ref
		own.grew = w.at.has&spec.HasLastIndex != 0 && a.After.LastIndex > w.at.log
	case own.beganAgainAt == 0: // it is not suspected
	case showsLoadedTerm: // with its old term, it is the old server after all
		if term := a.After.CurrentTerm; !own.grew && term > l.group.Profile.BootstrapTerm && w.hasTerm(term) {
			own.beganAgainAt = 0
			own.accused = false
		}
		all.noteFindingNearStart()
	case a.Kind == spec.Receive && l.hearsOldCluster(w, a):
		own.beganAgainAt = 0
		own.accused = false
		all.accused = all.accused && all.majorityBeganAgain(0)
	}
}

// hearsOldCluster reports whether a server that has begun again receives a message from an old one that has not. Then both
// are in one cluster, unless the line belongs to the old server of that name.
func (l *lines) hearsOldCluster(w *writer, a *spec.Action) bool {
	from := l.writer(a.Message.From)
	fromOld := from.hasLines && from.beginning.beganAgainAt == 0
	return fromOld && l.sent.has(a.Message.Fingerprint()) && !l.continuesOldState(w, a)
}

// continuesOldState reports whether a line continues from a state that its server had before a restart.
func (l *lines) continuesOldState(w *writer, a *spec.Action) bool {
	now := w.at.with(l.group, &a.Before)
	return slices.ContainsFunc(w.left, func(p shownState) bool { return p.ended && p.leadsTo(&now) })
}

// mayBegin reports whether [lines.watchStarts] needs to see the next line.
func (t *trail) mayBegin() bool {
	return !t.beginning.talks || t.beginning.beganAgainAt != 0 || t.beginning.readsDisk
}

// hasLog reports whether a restarted server still has its log, beyond the bootstrap entries. The next cluster may
// bootstrap in another way than this one did, with one entry for each server.
func (t *trail) hasLog(now *spec.State, servers int) bool {
	bootstrap := max(t.beginning.log, uint64(servers))
	fitsCrash := now.LastIndex >= t.at.commit && now.LastIndex <= t.at.log // a crash takes only uncommitted entries
	return now.Has&spec.HasLastIndex != 0 && now.LastIndex > bootstrap && fitsCrash
}

// hasTerm reports whether a restarted server still has its term, and that is not the one it began with.
func (t *trail) hasTerm(term uint64) bool { return term > t.beginning.term && term == t.at.term }

// detectResumption detects a line that jumps back to the server's state before its restart.
func (l *lines) detectResumption(w *writer, was *shownState, isRoleStep bool) {
	now := &w.at
	leaps := !isRoleStep && l.group.Profile.RolesAnnounced && now.term != was.term // the term changed without the line that announces it
	sharesFile := l.group.Guessed() && !l.group.Apart
	if !sharesFile || !leaps && was.leadsTo(now) {
		return
	}
	if w.isStarting && now.log == was.log {
		return // it is still loading its state
	}
	if !w.isStarting && l.countChanges(was, now, isRoleStep) < 2 {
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
func (p *shownState) leadsTo(q *shownState) bool {
	both := p.has & q.has
	// Within a line or two, the term rises by at most one, and a vote stays unless the term changes.
	if both&spec.HasTerm != 0 {
		termLeaps := q.term < p.term || q.term > p.term+1
		voteChanges := both&spec.HasVote != 0 && p.vote != "" && q.vote != p.vote
		if termLeaps || q.term == p.term && voteChanges {
			return false
		}
	}
	commitFalls := both&spec.HasCommit != 0 && q.commit < p.commit
	return both&spec.HasLastIndex != 0 && q.log == p.log && !commitFalls
}
