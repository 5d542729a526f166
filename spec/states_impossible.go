package spec

import (
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
)

// The machine knows a log by its last entry, which Log Matching justifies. A follower that overwrites a conflicting entry and keeps what
// follows has a log for which that is untrue. This file explains such a state by the entries that the lines show.

// explainImpossibleLog rewords the finding about the entries of a state, if they cannot follow each other.
func (m *Machine) explainImpossibleLog(s *server, a *Action) {
	at := m.firstMisfit(a.Entries)
	if at == 0 {
		return
	}
	m.acknowledgeEach(s, a.Entries)
	old, last, next := m.logBefore, a.Entries[at-1], a.Entries[at]
	keepsSuffix := m.Lineage.HasTerm(old, last.Index, last.Term) == Fails && m.Lineage.HasTerm(old, next.Index, next.Term) == Holds
	for _, b := range m.Breaches {
		if b.Rule != TermsNondecreasing && b.Rule != AppendNeedsRequest {
			continue
		}
		b.About = hidden.ImpossibleLog
		first, second := m.position(last.Index, last.Term), m.position(next.Index, next.Term)
		switch {
		case keepsSuffix:
			b.Message = sprintf("server %s overwrote a conflicting entry with %s, and kept its old %s after it; it must truncate the suffix", m.Name(s.id), first, second)
			b.Allowed = "a log that ends at " + first + ", or goes on with its leader's entries"
			b.Help = "at the first conflict, delete that entry and all that follow it (Raft §5.3)"
		case b.Rule == AppendNeedsRequest:
			b.Message = sprintf("server %s shows entry %s after %s; where it was created, it follows another entry", m.Name(s.id), second, first)
		}
		was, now := m.bothLogs(old, a.Entries[max(0, at-entriesAround):min(len(a.Entries), at+entriesAround)])
		b.Why = nil
		m.Because(b, s.lines.last, s.id, "has entries "+was)
		m.Finish(b, "has entries "+now)
	}
}

// acknowledgeEach lets the leader that created an entry count its copy on s, whose last entry no longer says what precedes it.
func (m *Machine) acknowledgeEach(s *server, entries []Entry) {
	for _, e := range entries {
		if leader := m.leaderOf(e.Term); leader != Nil {
			m.handleAppendEntriesResponse(m.server(leader), s.id, e.Term, e.Index)
		}
	}
}

// entriesAround is how many entries are printed on each side of a misfit.
const entriesAround = 4

// firstMisfit returns the place of the first entry that cannot follow the one before it; 0 if there is none.
func (m *Machine) firstMisfit(entries []Entry) int {
	for i := 1; i < len(entries); i++ {
		last, next := entries[i-1], entries[i]
		if last.Term == 0 || next.Term == 0 || next.Index != last.Index+1 { // a gap is another fault
			continue
		}
		if next.Term < last.Term || m.Lineage.HasTerm(Tip{next.Index, m.Lineage.Find(next.Term)}, last.Index, last.Term) == Fails {
			return i
		}
	}
	return 0
}

// bothLogs writes some entries, and those that an old log has at their indexes.
func (m *Machine) bothLogs(old Tip, entries []Entry) (was, now string) {
	var before, after []string
	for _, e := range entries {
		if at, _ := m.Lineage.At(old, e.Index); e.Index <= old.Index {
			before = append(before, m.TipText(at))
		}
		after = append(after, m.position(e.Index, e.Term))
	}
	if before == nil {
		before = []string{"up to", m.TipText(old)}
	}
	return strings.Join(before, " "), strings.Join(after, " ")
}
