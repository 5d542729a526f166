package recording

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// In a whole run of actions, a state may stand beside the entry that its step creates, applies, or tells a client about.

// applies is what the lines of a server's Apply have shown since it has last started.
type applies struct {
	first, last uint64
	unshown     uint64 // it may have reached this index without such a line
	unnamed     uint64 // likewise, if the last one has had no index
	changeUpTo  uint64 // an entry up to here may be a change of the voters that looks like a command
	loadedUpTo  uint64 // it may have loaded a snapshot up to here, although its log has not shown that
	seededUpTo  uint64 // likewise from a backup, before its first Apply
	isFromStart bool   // events have shown that, so it has applied nothing while last is 0
	isInCopies  bool   // the last such line has been sent again
}

// followApplies takes a step that another reader has made of a line without a whole state.
func (s *server) followApplies(a *spec.Action, g *group) {
	mayLoadSnapshot := a.Kind == spec.Observe && s.Role != spec.Leader && g.Conventions.Holds(conventions.Compaction)
	switch {
	case a.Kind == spec.Apply, mayLoadSnapshot: // an Apply may be a batch
		s.applies.unnamed = spec.Any
	case a.Kind == spec.InstallSnapshot:
		s.applies.unnamed = max(s.applies.unnamed, cmp.Or(a.Index, spec.Any))
	}
}

// readEntryOfAction gives the state that entry.
func (r *stateReader) readEntryOfAction(rec *ingest.Record) {
	if !r.g.hasLeader && r.role == spec.Follower {
		r.g.bootstrapped = max(r.g.bootstrapped, r.a.After.LastIndex)
	}
	if r.appendsChange() {
		r.noteHiddenChanges()
	}
	r.unmarkHiddenChanges()
	if r.s.Has == 0 && r.s.awaitsFirstState() {
		r.beginApplies()
	}
	r.noteOtherSnapshot()
	switch now, seen := &r.a.After, &r.s.applies; {
	case !r.namesAction(): // a mere label may be that of an Apply
		*seen = applies{}
	case r.a.Kind == spec.Restart: // its state machine may be on disk, unless it starts for the first time and is empty
		*seen = applies{isFromStart: r.s.Has == 0 && now.LastIndex == 0}
	case r.hasOnlyLabel("Apply") && !r.hasEntry:
		seen.unnamed = now.CommitIndex
	case r.hasOnlyLabel("Snapshot"):
		r.followSnapshot(rec)
	case r.mayLoadSnapshot():
		r.allowUnshownApplies()
	case r.hidesChange():
		r.followHiddenChange()
	}
	if !r.hasEntry && !r.writes || !r.namesAction() {
		return
	}
	beside := r.events.ReadBeside(rec, r.a)
	if beside == nil {
		return
	}
	switch step := spec.Kind(beside.Step); {
	case step == spec.ClientRequest:
		r.showCreated(rec, beside)
	case step == spec.Observe:
		r.showWritten(rec, beside)
	case step == spec.Apply:
		r.showApplied(rec, beside)
	case r.role == spec.Leader, conventions.NamesActions(&r.g.Recording): // a follower's label may be about its copy
		hidden.SetBeside(r.a, beside)
	}
}

// allowUnshownApplies lets the step of a line move the state machine over what is committed.
func (r *stateReader) allowUnshownApplies() {
	seen := &r.s.applies
	if reach := r.committedInLog(); reach == spec.Any { // the next Apply shows how far
		seen.unnamed = reach
	} else {
		seen.unshown = max(seen.unshown, reach)
	}
}

// committedInLog returns how far the log of a server may be committed after the step of its line.
func (r *stateReader) committedInLog() uint64 {
	now := &r.a.After
	reach := now.LastIndex
	if r.eventOf(r.onlyLabel()).Step == names.InstallSnapshot && now.CommitIndex <= r.s.CommitIndex { // its state may precede that step
		reach = spec.Any
	}
	if !r.g.Apart { // otherwise the commit of its leader may come later
		reach = min(reach, r.g.highestCommit)
	}
	return max(reach, now.CommitIndex)
}

// beginApplies takes the first line of a server. A newcomer with entries may have got its data from a backup.
func (r *stateReader) beginApplies() {
	r.s.applies.isFromStart = true
	if first := r.g.ConfigOf(r.g.Voters); first == nil || !first.IsVoter(r.a.Server) {
		r.s.applies.seededUpTo = r.a.After.LastIndex
	}
}

// followSnapshot takes a line of the action Snapshot, which takes its own or loads a leader's.
func (r *stateReader) followSnapshot(rec *ingest.Record) {
	seen, end := &r.s.applies, uint64(spec.Any)
	beside := r.events.ReadBeside(rec, r.a)
	if beside != nil {
		end = beside.Entries[0].Index
	}
	isOwn := r.role == spec.Leader
	knowsCommits := r.has(keyCommit) && (isOwn || !r.g.Apart) // the commit of its leader may be in another file
	switch {
	case beside != nil && knowsCommits && end > max(r.g.highestCommit, seen.last, r.g.bootstrapped): // no server can have taken it
		hidden.SetBeside(r.a, beside)
	case isOwn:
	case r.mayLoadSnapshot() && r.mayHaveSnapshot(end), r.a.After.LastIndex > r.s.LastIndex: // its own snapshot would bring no entry
		seen.unshown = max(seen.unshown, min(end, r.committedInLog()))
	case end <= r.g.highestCommit: // a load may leave the entries in the log
		seen.loadedUpTo = end
	}
	r.g.highestSnapshot = max(r.g.highestSnapshot, end)
}

// noteOtherSnapshot takes a line that has another name for taking, sending or loading one. It may cover all that is committed.
func (r *stateReader) noteOtherSnapshot() {
	label := r.onlyLabel()
	step := r.eventOf(label).Step
	if label != "Snapshot" && (step == names.Snapshot || step == names.InstallSnapshot) {
		r.g.highestSnapshot = max(r.g.highestSnapshot, r.g.highestCommit)
	}
	if commit := r.a.After.CommitIndex; step == names.InstallSnapshot && r.role != spec.Leader && commit > r.s.CommitIndex {
		r.s.applies.unshown = max(r.s.applies.unshown, commit) // it has loaded that much, even if its log lists those entries
	}
}

// mayHaveSnapshot reports whether some server may have taken one up to an index before this line.
func (r *stateReader) mayHaveSnapshot(end uint64) bool {
	mayLackLine := end == spec.Any || r.g.Apart || r.g.Conventions.Holds(conventions.Compaction) // an event has had one
	return mayLackLine || end <= r.g.highestSnapshot
}

// mayLoadSnapshot reports whether the step of a line may load one without showing the index.
func (r *stateReader) mayLoadSnapshot() bool {
	e := r.eventOf(r.onlyLabel())
	isFirstWrite := r.s.LastIndex == 0 && r.a.After.LastIndex > 0 && e.Certainty != names.Stated // as by a Restore
	mayFillLog := (e.Step == names.InstallSnapshot || isFirstWrite) && r.s.applies.last == 0     // some programs send a new server all entries with it
	showsSnapshots := r.has(keySnapshotIndex) || r.has(keyLog) && !r.g.hasTails && !mayFillLog
	if showsSnapshots || r.role == spec.Leader {
		return false
	}
	return e.Certainty != names.Stated || slices.Contains([]names.Step{names.Observe, names.Snapshot, names.InstallSnapshot}, e.Step)
}

// showCreated takes a leader's new entry for the last one of a log of which the state shows only the end.
func (r *stateReader) showCreated(rec *ingest.Record, beside *plain.Beside) {
	now, e, last := &r.a.After, &beside.Entries[0], r.s.created
	isCommand := !r.requestsChange() && (!r.g.hasConfigs || r.g.namedChanges > 0) // otherwise it may be a change of the voters
	if isCommand && hasCommand(*e) {
		r.g.writes.noteRequest(e.Hash)
	}
	if r.role == spec.Follower && r.s.Role == spec.Follower && now.LastIndex == r.s.LastIndex { // it has created nothing
		r.doubtForwarded(rec, *e)
		return
	}
	isNew := now.LastTerm == now.CurrentTerm || !r.has(keyLastTerm) && r.role == spec.Leader && now.LastIndex > r.s.LastIndex
	if e.Index != now.LastIndex || !isNew || !hasCommand(*e) {
		return
	}
	mayShareEntry := r.has(keyLog) && r.s.log.at(e.Index).Hash != last.Hash // as in a batch
	if e.Term = now.CurrentTerm; e.Index == last.Index && e.Term == last.Term && e.Hash != last.Hash && !mayShareEntry {
		r.raise("repeated ClientRequest", rec.Ref, fmt.Sprintf(`%s takes a second command at one index; if it is no new entry, or follows that one, leave out "index"`,
			r.g.NameOf(r.a.Server)))
		return
	}
	r.s.created = *e
	if r.has(keyLog) { // that log has the entry already
		return
	}
	switch {
	case r.requestsChange():
		e.Kind = spec.UnknownEntry
	case isCommand:
		e.Kind = spec.Command
	}
	r.g.created.Note(*e, r.events.CommandBeside(rec, r.a, 0))
	hidden.SetBeside(r.a, beside)
}

// doubtForwarded takes the entry of such a follower, which may quote its leader. The reader of events would accuse any other.
func (r *stateReader) doubtForwarded(rec *ingest.Record, e spec.Entry) {
	hasCreated := func(s *server) bool { return plain.MayHaveCreated(s.created, e) }
	isUnplaced := r.g.followsEvents && !r.g.Apart && e.Index > 0 && !slices.ContainsFunc(r.g.servers, hasCreated)
	created := r.g.created.At(e.Index).Hash()
	mayOverwrite := e.Index <= r.a.After.LastIndex && hasCommand(e) && cmp.Or(created, e.Hash) != e.Hash && !r.has(keyLog) // that log would show it
	if isUnplaced || mayOverwrite {
		conventions.Raise(&r.g.Recording, plain.UnplacedRequest(r.g.NameOf(r.a.Server), rec.Ref))
	}
}

const appliesBeyondCommit = "this line applies an entry beyond its commit index"

// showApplied takes an Apply.
func (r *stateReader) showApplied(rec *ingest.Record, beside *plain.Beside) {
	s, now, e, earlier := r.s, &r.a.After, beside.Entries[0], r.s.applies
	isNumbered := r.has(keySeq) && !r.g.counting.isOtherKind
	wasApplied := e.Index >= earlier.first && e.Index <= earlier.last
	isCopy := wasApplied && (isNumbered && r.a.Seq == 0 || r.repeatsTime(earlier.isInCopies))
	if s.applies.isInCopies = isCopy; !isCopy {
		s.applies.first, s.applies.last, s.applies.unnamed = cmp.Or(earlier.first, e.Index), e.Index, 0
	}
	beside.ChangeUpTo, beside.LoadedUpTo = s.applies.changeUpTo, max(s.applies.loadedUpTo, s.applies.seededUpTo)
	s.applies.seededUpTo = 0
	if e.Index > now.CommitIndex && !r.g.hasMessages { // its server may set the commit index afterwards
		r.raise("answer", rec.Ref, appliesBeyondCommit)
		return
	}
	r.g.appliesEach = r.g.appliesEach || e.HasHash
	r.compareApplied(rec, beside)
	isOneEntry := r.g.appliesEach && !beside.IsBatch // a batch has no one command
	switch {
	case !isOneEntry, isCopy, e.Index > earlier.last:
	case isNumbered, e.Index < earlier.first:
		beside.LeastApplied = earlier.last
	default:
		r.raise("repeated Apply", rec.Ref, fmt.Sprintf(`%s applies an entry again without a restart; if this line is a copy, number the lines with "seq"`, r.g.NameOf(r.a.Server)))
	}
	beside.Applied = spec.Any
	switch {
	case !r.g.appliesEach:
	case s.Has&spec.HasApplied != 0:
		beside.Applied = max(cmp.Or(earlier.last, r.g.bootstrapped), s.AppliedIndex, now.SnapshotIndex)
	case earlier.last != 0, earlier.isFromStart:
		beside.Applied = max(cmp.Or(earlier.last, r.g.bootstrapped), earlier.unshown, earlier.unnamed, now.SnapshotIndex)
	}
	hidden.SetBeside(r.a, beside)
}
