package replay

import "github.com/tracecheck/tracecheck/spec"

// This file notes which kinds of values a trace has really had, so that the summary can list them.

// shown records what the lines of a group have really shown, regardless of what the adapter promises.
type shown struct {
	claims   spec.StateFields
	messages spec.MessageFields
	kinds    uint64 // a bit for each [spec.Kind]
	hashes   bool
	terms    bool // of entries
}

func (s *shown) see(a *spec.Action) {
	s.claims |= a.Before.Has | a.After.Has
	s.messages |= a.Message.Has
	s.kinds |= 1 << (a.Kind & 63)
	if len(a.Entries) > 0 {
		s.hashes = s.hashes || a.Entries[0].HasHash
		s.terms = s.terms || a.Entries[0].Term != 0
	}
}

// facts returns the kinds of facts seen so far. It always includes those that may simply not have happened, such as
// snapshots.
func (s *shown) facts() spec.Facts {
	const mayNotHappen = spec.ShowsConfigLog | spec.ShowsRestart | spec.ShowsSnapshots | spec.ShowsPreVote | spec.ShowsReads |
		spec.ShowsPersist | spec.ShowsClientAcks | spec.ShowsTransfer | spec.ShowsProgress
	facts := mayNotHappen
	for _, f := range []struct {
		facts spec.Facts
		seen  bool
	}{
		{spec.ShowsTerm, s.claims&spec.HasTerm != 0 || s.messages&spec.MsgTerm != 0},
		{spec.ShowsRole, s.claims&spec.HasRole != 0 || s.kinds&(1<<spec.BecomeLeader|1<<spec.Timeout) != 0},
		{spec.ShowsVote, s.claims&spec.HasVote != 0 || s.messages&spec.MsgSuccess != 0},
		{spec.ShowsLastIndex, s.claims&spec.HasLastIndex != 0},
		{spec.ShowsLogTerms, s.claims&spec.HasLastTerm != 0 || s.messages&spec.MsgLogTerm != 0 || s.terms},
		{spec.ShowsContents, s.hashes},
		{spec.ShowsCommit, s.claims&spec.HasCommit != 0 || s.kinds&(1<<spec.AdvanceCommitIndex) != 0},
		{spec.ShowsApply, s.claims&spec.HasApplied != 0 || s.kinds&(1<<spec.Apply) != 0},
		{spec.ShowsSends, s.kinds&(1<<spec.Send) != 0},
		{spec.ShowsReceives, s.kinds&(1<<spec.Receive) != 0},
		{spec.ShowsConfig, s.claims&spec.HasConfig != 0},
	} {
		if f.seen {
			facts |= f.facts
		}
	}
	return facts
}
