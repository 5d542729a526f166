package invariants

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file checks Leader Completeness without any line of the leader. A leader appends after all that earlier terms have
// committed, so no entry of its term can stand at such an index. If 8 was committed in term 2, nobody can have 7@3.

// checkCreatedEntry checks an entry against the commits of the terms before its own.
func (c *leaderCompleteness) checkCreatedEntry(m *spec.Book, f *spec.Fact, t *spec.Tally) *spec.Breach {
	// Keep the lowest entry of each term, for the commits that appear later in the trace.
	entry := commitOf{f.Term, spec.Tip{Index: f.Index}, f.Server, f.Ref}
	at, isKnown := slices.BinarySearchFunc(c.created, f.Term, func(e commitOf, term uint64) int { return cmp.Compare(e.term, term) })
	if !isKnown {
		c.created = slices.Insert(c.created, at, entry)
		c.created = c.created[max(0, len(c.created)-keptCommits):]
	} else if f.Index < c.created[at].tip.Index {
		c.created[at] = entry
	}
	if b := c.overwrites(m, &entry, before(c.indexes, f.Term), t); b != nil {
		b.Fields = []spec.Field{spec.FieldEntryIndex, spec.FieldEntryTerm, spec.FieldLastIndex, spec.FieldLastTerm}
		return m.Finish(b, sprintf("shows entry %d@%d", written(m, f.Index), f.Term))
	}
	return nil
}

// checkLaterEntries checks a new commit against the entries of later terms that were seen first.
func (c *leaderCompleteness) checkLaterEntries(m *spec.Book, f *spec.Fact, t *spec.Tally) *spec.Breach {
	for i := len(c.created) - 1; i >= 0 && c.created[i].term > f.Term; i-- {
		if b := c.overwrites(m, &c.created[i], &commitOf{f.Term, f.Tip, f.Server, f.Ref}, t); b != nil {
			b.Fields = []spec.Field{spec.FieldCommit, spec.FieldTerm}
			return m.Finish(b, sprintf("commits %d", written(m, f.Tip.Index)))
		}
	}
	return nil
}

// overwrites begins a breach if an entry stands at an index that a commit of an earlier term covers. commit may be nil.
func (c *leaderCompleteness) overwrites(m *spec.Book, entry, commit *commitOf, t *spec.Tally) *spec.Breach {
	switch {
	case commit == nil, commit.tip.Index < entry.tip.Index:
		return nil
	case commit.term == 0: // no leader has made that commit, so the entries are bootstrapped
		return nil
	case entry.term <= c.reported: // each leader is reported once
		return nil
	}
	t.Broken++
	c.reported = entry.term
	index, committed := written(m, entry.tip.Index), written(m, commit.tip.Index)
	b := m.NewBreach(&LeaderCompleteness.Rule, m.Acting())
	b.Message = sprintf("server %s shows entry %d@%d, so the leader of term %d was elected without entry %d; that entry was committed by term %d",
		m.Name(entry.server), index, entry.term, entry.term, index, commit.term)
	m.Because(b, commit.ref, commit.server, sprintf("commits %d", committed))
	m.Because(b, entry.ref, entry.server, sprintf("shows entry %d@%d", index, entry.term))
	m.BecauseLeader(b, entry.term)
	b.Allowed = sprintf("entries of term %d after index %d only", entry.term, committed)
	return b
}
