package spec

import (
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file remembers which recent entries are commands or signatures. With [Profile.AppliesCommandsOnly], a state machine may
// skip a no-op but never a command. With [Profile.SignedCommits], elections compare the last signatures.
//
// m.kinds is the ring buffer of log_hashes.go, with the kind of an entry in place of its hash.

// maxKindSearch is how many entries are searched for one of a kind. It bounds the work for a damaged index.
const maxKindSearch = 1 << 10

// rememberKind records the kind of the entry t, which a line of s shows.
func (m *Machine) rememberKind(s *server, t Tip, kind EntryKind) {
	p := &m.Group.Profile
	maySkip := p.AppliesCommandsOnly || m.missing.impliedMessages // a later line may show that no-ops are not applied
	mustBeApplied := kind == Command && maySkip
	countsInElections := kind == Signature && p.SignedCommits
	if mustBeApplied || countsInElections {
		m.Remember(&m.kinds, t, uint64(kind), m.ref, s.id)
	}
}

// lastOfKind returns the last entry of a log after an index that is known to be of a kind, or nil.
func (m *Machine) lastOfKind(log Tip, after uint64, kind EntryKind) *content {
	for index := log.Index; index > after && log.Index-index < maxKindSearch; index-- {
		t, _ := m.Lineage.At(log, index)
		if e := m.kinds.at(t); e != nil && e.hash == uint64(kind) {
			return e
		}
	}
	return nil
}

// checkSkippedCommand reports a breach of rule, and returns true, if the state machine of s must skip a known command to reach an index.
// what describes the current step for the message. It is a format, in which %d stands for the step's own index.
func (m *Machine) checkSkippedCommand(s *server, index uint64, rule *Rule, what string) bool {
	mayLoadSnapshotUnseen := m.missing.byDesign(ShowsSnapshots | ShowsReceives) // which skips commands legally
	if index <= s.applied.Hi.N || mayLoadSnapshotUnseen || m.Group.Conventions.Denies(conventions.Applies) {
		return false
	}
	log, known := m.committedLog(s, index)
	skipped := m.lastOfKind(log, s.applied.Hi.N, Command)
	if !known || skipped == nil {
		return false
	}
	if b := m.broken(rule, s); b != nil {
		what = sprintf(what, m.written(m.action.Index))
		b.Message = sprintf("server %s %s and skips entry %d, which is a command; it had applied everything up to %d",
			m.Name(s.id), what, m.written(skipped.index), m.written(s.applied.Hi.N))
		m.Because(b, skipped.ref, skipped.by, sprintf("shows that entry %d is a command", m.written(skipped.index)))
		b.Allowed = sprintf("applying entry %d first", m.written(skipped.index))
		b.About = "skipped command"
		if m.by.basis() == hidden.LastOfBatch {
			b.Doubt(`the line stands for a batch; log its "fromIndex", or the command of each entry`)
		}
		switch beside := hidden.BesideOf(m.action); {
		case beside == nil:
		case skipped.index <= beside.ChangeUpTo:
			b.Doubt("that entry changes the voters; log it as ChangeConfiguration, with the state after that step")
		case skipped.index <= beside.LoadedUpTo:
			b.Doubt(`it has loaded a snapshot; add "lastApplied" to each state`)
		}
		m.finish(b, what, FieldEntryIndex, FieldApplied)
	}
	return true
}

// committedLog returns the committed entry at an index. It looks in the log of s. If that is unknown, it looks in the log that ends
// with the entry on the line, or else in the log that some server has committed last.
func (m *Machine) committedLog(s *server, index uint64) (at Tip, known bool) {
	if at, known = m.entryAt(s, index); known {
		return at, true
	}
	log := Tip{m.lastCommitFact.index, m.lastCommitFact.run} // the last commit that became a fact
	if a := m.action; a.Term != 0 {
		log = Tip{a.Index, m.Lineage.Find(a.Term)}
	}
	if !log.hasKnownTerm() || log.Index < index {
		return Tip{}, false
	}
	return m.Lineage.At(log, index)
}

// lastSignature returns the index of the last entry that is known to count for s in an election, if its log is l.
func (m *Machine) lastSignature(s *server, l *Log) uint64 {
	if s.signatures.last != 0 { // a line has shown it
		return s.signatures.last
	}
	if e := m.lastOfKind(l.Base, 0, Signature); e != nil {
		return e.index
	}
	return 0
}
