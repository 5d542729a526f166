package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads the lines about a snapshot, which is either the server's own or a leader's.

// compacts notes a snapshot that ends at an index or before it. From then on, a length is no index, and a state machine may skip entries.
func (d *decoder) compacts(reach uint64) {
	d.hidesRequests()
	conventions.Settle(&d.c.Recording, d.ownAction("Snapshot"))
	d.s.writes.hasSnapshot, d.s.hasCompacted = true, true
	d.s.snapshotReach = max(d.s.snapshotReach, reach)
	d.learn(conventions.Compaction, true)
	d.learn(conventions.AppliesEveryEntry, false)
}

// allowLoading allows that a snapshot has changed the log of a follower, in a way that its line does not show.
func (d *decoder) allowLoading() {
	if d.s.role != spec.Leader && d.c.WholeRun {
		d.takesEntries(spec.State{}, nil)
	}
}

// keysOfSnapshot returns the keys with the last entry of the snapshot that a line takes or loads. A state from before that step has the former one.
func (d *decoder) keysOfSnapshot() (index, term names.Key) {
	l := d.l
	precedesStep := l.isState() && (d.c.logsEarly || d.actionsPrecede())
	namesEntry := l.has(names.EntryTerm) && !l.isAfterStep // a bare index may be the end of the log
	if d.isAction() && (precedesStep || namesEntry) && l.has(names.SnapshotIndex) && l.number[names.Index] > l.number[names.SnapshotIndex] {
		return names.Index, names.EntryTerm
	}
	return l.first(names.SnapshotIndex, names.Index), l.first(names.SnapshotTerm, names.EntryTerm)
}

// reachOfSnapshot returns the highest index that such a snapshot can have. If the line has two, the lower one is that of a chunk, or of the former snapshot.
func (d *decoder) reachOfSnapshot() (reach uint64) {
	if !d.c.WholeRun || !d.l.hasAny(names.Index, names.SnapshotIndex) {
		return d.shared().committed
	}
	for _, k := range [...]names.Key{names.Index, names.SnapshotIndex} {
		if d.l.has(k) {
			reach = max(reach, d.position(k))
		}
	}
	return reach
}

// takesSnapshot reads a server's own snapshot, which must end with a committed entry.
func (d *decoder) takesSnapshot(c spec.State) {
	l := d.l
	index, term := d.keysOfSnapshot()
	endsAtFirstEntry := d.holds(conventions.IndexesFromZero) && l.isZero(names.Index)
	if l.isState() && !endsAtFirstEntry && l.number[index] == 0 && !d.showsSnapshot() { // a snapshot of the variables
		d.observe(c)
		return
	}
	d.compacts(d.reachOfSnapshot())
	d.compactCopy(d.reachOfSnapshot())
	c = d.localState() // without the length of its log
	if d.loadsSnapshot(c, index) {
		return
	}
	hasNativeName := l.title == spec.TakeSnapshot.String()
	bringsNoEntry := index != names.NoKey && (d.isAction() || hasNativeName) && d.s.hasLeadersEntry(d.position(index))
	if !bringsNoEntry {
		d.allowLoading()
	}
	if d.isRecorded() {
		d.step(spec.Observe, c)
	}
	isUncommitted := d.isAction() && d.knowsOrder() && l.has(names.Index) && d.position(index) > max(d.shared().committed, c.CommitIndex)
	mayBeOfVariables := l.isState() && l.event.OfSpec && (d.isRecorded() || !isUncommitted) // see [decoder.followSnapshot]
	isDocumented := l.isStated() || hasNativeName && d.isRecorded()                         // another event may name the first entry that it keeps
	if showsEnd := index == names.SnapshotIndex && !mayBeOfVariables || index == names.Index && isDocumented; !showsEnd {
		return
	}
	d.suppose(conventions.Applies, false)
	a := d.add(spec.TakeSnapshot)
	a.Index, a.Term = d.position(index), l.number[term]
	if d.isRecorded() && !d.holds(conventions.Applies) { // nothing else bounds it
		d.showsBareCommit(&a.After)
	}
}

// hasLeadersEntry reports whether s has acknowledged the entry at an index in its term, or has both written and committed it.
func (s *server) hasLeadersEntry(index uint64) bool {
	return s.hasFrom(s.term, index) || index <= min(s.end, max(s.commit, s.lastApply))
}

// loadsSnapshot reads the action Snapshot, which takes or loads one, as the load of a leader's, and reports whether it did. It does if
// the server in the state c cannot have taken that snapshot, and an earlier line has shown it. k has its index.
func (d *decoder) loadsSnapshot(c spec.State, k names.Key) bool {
	l, s := d.l, d.s
	if k == names.NoKey || !d.c.WholeRun {
		return false
	}
	index, term := d.position(k), max(c.CurrentTerm, s.term)
	about := subject{kind: snapshotAt, index: index}
	earlier, exists := d.recall(about)
	d.show(about, max(earlier.value, min(s.lastApply, index)))
	endsOtherwise := d.endsSnapshotOtherwise(index)
	isOffered := slices.Contains(s.loadable.ends, index)
	mayHaveGrown := s.writes.unansweredIn == term || s.hasFrom(term, index)                                                 // since a line has shown its end
	knowsEnd := d.holds(conventions.Writes) || s.writes.endShownIn == term && !mayHaveGrown && d.holds(conventions.Applies) // without those, S01 allows it
	cannotBeOwn := (knowsEnd || isOffered) && index > s.end && (d.listsLog() || d.endOnLine() == index)
	namesOwn := !d.isAction() && l.title != "snapshot" // a program may have another name for its own snapshots
	if namesOwn && !cannotBeOwn {
		return false
	}
	hasJustStored := s.recorded.snapshot.Index == index // that line has had the new commit index
	isUncommitted := index > s.commit || hasJustStored
	skipsCommands := earlier.value > s.lastApply && d.contents.applyForm != form{}
	isAhead := index > max(s.lastApply, s.lastSnapshot) && (isUncommitted || skipsCommands) && c.Role <= spec.Follower
	s.lastSnapshot = max(s.lastSnapshot, index)
	if !exists || !isAhead || d.leaderOf(term) == nil && (s.role > spec.Follower || index <= s.end) {
		return false
	}
	if namesOwn && !isOffered {
		d.raise("load", fmt.Sprintf("%s takes a snapshot up to %d, beyond its log; if it has loaded a leader's, log that as Snapshot", d.c.NameOf(s.id), index))
	}
	lags := func(k names.Key) bool { return l.has(k) && d.position(k) < index }
	switch {
	case (d.c.logsEarly || d.actionsPrecede()) && (lags(names.Commit) || lags(names.Applied)), lags(names.OwnLastIndex): // the line has the state before the load
		d.readLog(&c)
		d.observeBefore(&c, logEnd|spec.HasCommit)
		c.LastIndex, c.LastTerm = 0, 0
	case lags(names.Applied):
		return false
	case lags(l.keyOfCommit()) && endsOtherwise:
		d.raise("other snapshot", fmt.Sprintf("%s has a snapshot up to %d with another term than an earlier one", d.c.NameOf(s.id), index))
		return false
	case lags(l.keyOfCommit()): // some programs leave that to the next request
		return d.loadsBeforeCommit(c, index)
	}
	if !isUncommitted && d.position(names.Applied) < index { // it may as well have taken one too early
		d.raise("early snapshot", fmt.Sprintf(`%s has a snapshot up to %d, and has applied only %d; if it has loaded a leader's, add "lastApplied" to that line`,
			d.c.NameOf(s.id), index, s.lastApply))
	}
	defaultTerm(&c, term)
	d.addLateLoad(term, index)
	d.addLoad(c, index)
	return true
}

// endsSnapshotOtherwise notes the term of the snapshot up to an index, and reports whether an earlier line has shown another.
func (d *decoder) endsSnapshotOtherwise(index uint64) (differs bool) {
	if _, term := d.keysOfSnapshot(); term != names.NoKey {
		_, differs = d.show(subject{kind: snapshotTermAt, index: index}, d.l.number[term])
	}
	return differs
}

// loadsBeforeCommit adds the load of a snapshot beyond the commit index in c, if the state machine or the log shows it, and reports whether it did.
func (d *decoder) loadsBeforeCommit(c spec.State, index uint64) bool {
	s := d.s
	_, term := d.keysOfSnapshot()
	replacesEntry := s.endTerm != 0 && s.endTerm < d.l.number[term] && c.LastTerm != s.endTerm
	hasOtherLog := d.endOnLine() > s.end || d.showsLogEnd() && (d.endOnLine() < s.end || replacesEntry)
	if showsLoad := d.l.has(names.Applied) || hasOtherLog; !showsLoad || c.CommitIndex < s.commit {
		return false
	}
	s.loadable.beforeCommit, s.lastApply = index, index
	d.takesEntries(c, nil)
	d.add(spec.Observe).After = spec.State{ // the two together tell the machine that this is a load
		Has: spec.HasSnapshot | spec.HasApplied, SnapshotIndex: index, SnapshotTerm: d.l.number[term], AppliedIndex: index,
	}
	return true
}

// addLoad adds the state of a server that has loaded a snapshot up to an index. c is what its line shows of that.
func (d *decoder) addLoad(c spec.State, index uint64) {
	l, s := d.l, d.s
	s.loadable.add(index)
	if d.holds(conventions.Applies) {
		c.Has, c.AppliedIndex, s.lastApply = c.Has|spec.HasApplied, index, index
	}
	_, term := d.keysOfSnapshot()
	last := spec.Entry{Index: index, Term: l.number[term]}
	setCommit(&c, cmp.Or(c.CommitIndex, max(s.commit, index)))
	showsEachWrite := s.writes.unansweredIn == 0 || d.holds(conventions.EachEntry)
	isBehind := max(s.end, s.longest, s.writes.reach) < index && showsEachWrite
	if d.readLog(&c); isBehind && !has(&c, spec.HasLastIndex) { // the snapshot is then its whole log
		setLastIndex(&c, index)
	}
	if s.hasFrom(s.term, index) {
		d.step(spec.Observe, c)
	} else {
		d.takesEntries(c, nil) // the step InstallSnapshot would leave its log and its voters open
	}
	d.add(spec.Observe).After = spec.State{Has: spec.HasSnapshot, SnapshotIndex: last.Index, SnapshotTerm: last.Term}
}

// testEarlierSnapshots doubts those that cover the first applied command. The machine could not know then that such commands have lines.
func (d *decoder) testEarlierSnapshots(index uint64) {
	if !d.c.Conventions.Denies(conventions.Applies) || !d.l.hasCommand() || !d.knowsOrder() {
		return
	}
	for _, s := range d.c.servers {
		if s.lastSnapshot >= index {
			d.raise("early snapshot", fmt.Sprintf("%s has taken a snapshot up to %d before any server has applied entry %d", d.c.NameOf(s.id), s.lastSnapshot, index))
		}
	}
}

// passesSnapshot reads a line about a leader's snapshot. The receiver may discard it, so only the state beside it counts.
func (d *decoder) passesSnapshot() {
	l := d.l
	reach := d.shared().committed
	if l.has(names.Index) { // a snapshotIndex alone may be that of the former snapshot
		reach = d.reachOfSnapshot()
	}
	d.compacts(reach)
	d.forgetCopy()
	isLocal := !l.event.HasDirection() && !l.hasAny(names.From, names.To)
	installs := isLocal && l.has(names.Index) && d.s.role != spec.Leader
	c := d.localState()
	isWholeLog := installs && d.isAction() && c.Role == spec.Follower && c.LastIndex == d.position(names.Index) && c.LastIndex > d.s.end
	if installs && d.isAction() {
		d.addLateLoad(d.termOnLine(), d.position(names.Index))
	}
	if isWholeLog {
		d.takesEntries(c, nil)
	} else {
		d.allowLoading()
	}
	d.s.writes.snapshotIn = max(d.s.term, d.messageTerm())
	if l.event.Receives && !l.event.Response || installs {
		d.noteOfferedSnapshot()
	}
	if l.event.Receives && l.event.Response {
		d.receiveAnswerToSnapshot()
	}
	if showsSnapshot := isLocal && l.has(names.SnapshotIndex) && l.number[names.Term] == d.s.term; !showsSnapshot && !isWholeLog {
		c = d.state()
	}
	precedesCommit := d.isAction() && d.precedesCommitOfLoad()
	if precedesCommit || d.isRecorded() {
		d.showsBareCommit(&c)
	}
	if isLoaded := precedesCommit && d.loadsBeforeCommit(c, d.position(names.Applied)); !isLoaded && c.Has != 0 {
		d.step(spec.Observe, c)
	}
}

// precedesCommitOfLoad reports whether a follower's state machine is at the snapshot on its line, and its commit index is not.
func (d *decoder) precedesCommitOfLoad() bool {
	l, applied := d.l, d.position(names.Applied)
	index, _ := d.keysOfSnapshot()
	isAtSnapshot := index != names.NoKey && applied == d.position(index)
	return isAtSnapshot && l.showsCommit() && applied > d.ownCommit() && l.role == spec.Follower && !d.endsSnapshotOtherwise(applied)
}

// receiveAnswerToSnapshot lets a leader count the copy that its snapshot has given a follower, unless that has refused it.
func (d *decoder) receiveAnswerToSnapshot() {
	s, x := d.s, d.exchange()
	if term := cmp.Or(d.messageTerm(), s.term); x.peer != nil && x.result != spec.Fails && s.leads(term) {
		d.add(spec.Receive).Message = spec.Message{Type: spec.InstallSnapshotResponse, Has: spec.MsgTerm, From: x.peer.id, To: s.id, Term: term}
	}
}
