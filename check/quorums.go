package check

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// This file gives one report for the server logs and the on-disk metadata logs of the same KRaft quorum. They complement each other: a
// log line proves a commit, and a disk shows what was committed. But they cannot be merged into one order, so each is replayed by
// itself, and the result for the disks is then added to the report on the server logs.

// attachMetadata gives the job of some metadata logs to that of the server logs which name its ids, if there is exactly one.
func (b *Batch) attachMetadata() {
	if !readsEvidence(&b.options) || b.options.Separate || b.options.Live {
		return
	}
	for _, disks := range slices.Clone(b.Jobs) {
		isOfQuorum := find.QuorumOf(disks.found())
		if isOfQuorum == nil {
			continue
		}
		logs := slices.DeleteFunc(slices.Clone(b.Jobs), func(j *Job) bool { return !j.Rereadable() || !isOfQuorum(j.found()) })
		if len(logs) == 1 && logs[0].beside == nil {
			logs[0].beside = disks
			b.Jobs = slices.DeleteFunc(b.Jobs, func(j *Job) bool { return j == disks })
		}
	}
}

// takeElections adds the unclean elections that only the metadata logs show, and the losses that those prove.
func takeElections(s *replay.Summary, from *loss.Account) {
	if from == nil {
		return
	}
	if s.Account == nil {
		s.Account = &loss.Account{Scope: from.Scope}
	}
	for _, l := range from.Losses {
		if !slices.ContainsFunc(s.Account.Losses, func(known loss.Loss) bool { return known.Of == l.Of && known.Committed+known.Doubtful > 0 }) {
			l.Ref |= inSecond
			l.Why = lists.Map(l.Why, func(e spec.Evidence) spec.Evidence { e.Ref |= inSecond; return e })
			s.Account.Losses = append(s.Account.Losses, l)
		}
	}
	logOfWinner := func(e loss.Election) hidden.LeadersLog { return hidden.LogOfWinner(s.Account, &e, e.Of, e.Epoch) }
	partialMoves := slices.DeleteFunc(slices.Clone(hidden.Moves(from)), func(e loss.Election) bool { return logOfWinner(e) != hidden.ShortLog })
	var newDisks []loss.Election
	for _, e := range slices.Concat(partialMoves, from.Elections) {
		e.Ref |= inSecond
		isSame := func(known loss.Election) bool { return known.Of == e.Of && known.Epoch == e.Epoch }
		switch isNewDisk := hidden.HasNewDisk(&e); {
		case isNewDisk && logOfWinner(e) == hidden.KeptLog: // the records were moved there
		case isNewDisk: // the brokers' logs take it for an ordinary crash
			s.Account.Elections, newDisks = slices.DeleteFunc(s.Account.Elections, isSame), append(newDisks, e)
		case !slices.ContainsFunc(s.Account.Elections, isSame):
			s.Account.Elections = append(s.Account.Elections, e)
		}
	}
	s.Account.Elections = append(newDisks, s.Account.Elections...)
}
