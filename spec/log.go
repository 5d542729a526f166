package spec

import "slices"

// This file defines what the machine knows of one server's log. A trace does not show when a follower handles a request, so a
// server has a small set of possible logs. 9@4 means entry 9, written in term 4.
//
// Three types build on each other. A [Tip] is an entry, and stands for everything before it too; see log_lineage.go. A [Log] is a
// tip, and what may follow it. [Logs] is the set. A question about them has a [Truth] as its answer, which may be Unknown.

// Log is one possible log of a server. Usually it is fully known: Base is the last entry and End its index. Otherwise
// the entries after Base are unknown. For example, Base 5@2 and End 9 is a log of nine entries, of which the first
// five are known.
type Log struct {
	Base Tip
	End  uint64 // the index of its last entry; Any if that is not known

	// Least, if not 0, says that the log may end earlier than End, but holds everything before Least. This happens while
	// a server appends the entries of a request one by one.
	Least uint64

	// Led, if not 0, is a term in which the server may have appended more entries as leader. Any means that the term is
	// unknown.
	Led uint64
}

// logEndingWith is the log that ends with t.
func logEndingWith(t Tip) Log { return Log{Base: t, End: t.Index} }

// isFullyKnown reports whether the entry at End is known, so that no unknown entries follow Base. See also [Log.exact].
func (l *Log) isFullyKnown() bool { return l.Base.Index == l.End && (l.Base.Run != 0 || l.End == 0) }

// mayBeLonger reports whether the server may have appended entries after End as leader.
func (l *Log) mayBeLonger() bool { return l.Led != 0 }

// ledKnownTerm reports whether l may be longer, and only by entries of the term Led.
func (l *Log) ledKnownTerm() bool { return l.mayBeLonger() && l.Led != Any }

// stopGrowing rules out entries after End.
func (l *Log) stopGrowing() { l.Led = 0 }

// mayBeShorter reports whether the log may end before End.
func (l *Log) mayBeShorter() bool { return l.Least != 0 }

// shortestEnd returns the lowest index at which l may end, if it may be shorter.
func (l *Log) shortestEnd() uint64 { return l.Least - 1 }

// mayEndBefore reports whether l may be shorter by so much that it lacks an index.
func (l *Log) mayEndBefore(index uint64) bool { return l.mayBeShorter() && l.shortestEnd() < index }

// setShortestEnd lets l end anywhere from an index to End.
func (l *Log) setShortestEnd(index uint64) { l.Least = index + 1 }

// ruleOutShorter notes that l holds everything up to End.
func (l *Log) ruleOutShorter() { l.Least = 0 }

// exact reports whether all of l is known, and it ends at End for certain.
func (l *Log) exact() bool { return l.isFullyKnown() && !l.mayBeShorter() && !l.mayBeLonger() }

// noteReaches notes that l holds everything up to an index.
func (l *Log) noteReaches(index uint64) {
	if l.mayEndBefore(index) {
		l.setShortestEnd(index)
		if l.Least > l.End {
			l.ruleOutShorter()
		}
	}
}

// maxLogs is how many possible logs are tracked per server.
const maxLogs = 8

// Logs is the set of the logs that a server may have by now. A follower that has
// received entries has two: with them and without them, since it may ignore any
// message, or act on it later.
type Logs struct {
	of  [maxLogs]Log
	n   int
	any bool // it may have any log; of is empty then
	by  Mark // the line that added to the set or narrowed it
}

func anyLog(by Mark) Logs { return Logs{any: true, by: by} }

func (ls *Logs) all() []Log { return ls.of[:ls.n] }

// one returns the log if only one is possible.
func (ls *Logs) one() (l *Log, only bool) { return &ls.of[0], ls.n == 1 }

// oneButForCuts returns the log if the possible ones differ only in how much of its end may be gone.
func (ls *Logs) oneButForCuts() (l *Log, only bool) {
	l = &ls.of[0]
	differs := func(other Log) bool { return other.Base != l.Base || other.End != l.End }
	return l, ls.isBounded() && !slices.ContainsFunc(ls.all(), differs)
}

// lastShown returns the log that a line has shown last. The others may have followed from it. It means nothing if any log is possible.
func (ls *Logs) lastShown() *Log { return &ls.of[0] }

// hasOne reports whether only one log is possible.
func (ls *Logs) hasOne() bool { return ls.n == 1 }

// isBounded reports whether the set lists the possible logs.
func (ls *Logs) isBounded() bool { return ls.n > 0 }

// onlyEmpty reports whether the only possible log has no entries.
func (ls *Logs) onlyEmpty() bool { return ls.hasOne() && ls.lastShown().End == 0 }

// add adds a log to the set. If the set overflows, any log becomes possible.
func (ls *Logs) add(l Log) {
	for i := range ls.n {
		o := &ls.of[i]
		sameEntries := o.End == l.End && o.Base == l.Base
		if sameEntries && o.Least == l.Least && o.Led == l.Led {
			return
		}
	}
	if ls.any || ls.n == maxLogs {
		ls.n = 0
		ls.any = true
		return
	}
	o := &ls.of[ls.n] // field by field, which is faster than a copy of what was just written
	o.Base = l.Base
	o.End = l.End
	o.Least = l.Least
	o.Led = l.Led
	ls.n = ls.n + 1
}

// set narrows the set to one log.
func (ls *Logs) set(l Log, by Mark) {
	if ls.n != 1 || ls.of[0] != l {
		ls.of[0] = l
		ls.n = 1
		ls.any = false
		ls.by = by
	}
}

// forget makes any log possible, and replaceBy exactly some.
func (ls *Logs) forget(by Mark)       { *ls = anyLog(by) }
func (ls *Logs) replaceBy(other Logs) { *ls = other }

// forgetEnds notes a write whose place is unknown.
func (ls *Logs) forgetEnds() {
	for i := range ls.all() {
		ls.of[i].End = Any
	}
}

// cite makes a line the evidence for the set.
func (ls *Logs) cite(by Mark) { ls.by = by }

// keepFitting narrows the set to those of some logs that fit, unless none does. They may be its own. fit may modify the log that it is
// given, which is put into scratch so that nothing is allocated. changed says that a log was dropped or modified.
func (ls *Logs) keepFitting(logs []Log, scratch *Log, fit func(*Log) bool) (anyFits, changed bool) {
	n := 0
	for i := range logs {
		*scratch = logs[i]
		fits := fit(scratch)
		changed = changed || !fits || *scratch != logs[i]
		if fits && !slices.Contains(ls.of[:n], *scratch) {
			ls.of[n] = *scratch // n <= i, so no unread log is overwritten
			n++
		}
	}
	if n > 0 {
		ls.n, ls.any = n, false
	}
	return n > 0, changed
}

// stopAppending notes that the log no longer grows by entries that its server creates.
func (ls *Logs) stopAppending() { ls.allowAppendsIn(0) }

// allowAppendsIn lets the log grow without a line, by entries that its server appends as leader of a term. That term may be [Any].
func (ls *Logs) allowAppendsIn(term uint64) {
	if ls.n == 1 { // the usual case, which is inlined
		ls.of[0].Led = term
	} else {
		ls.allowAppendsToEach(term)
	}
}

func (ls *Logs) allowAppendsToEach(term uint64) {
	all := ls.all()
	ls.n = 0
	for _, l := range all {
		l.Led = term
		ls.add(l) // merges logs that differed only in Led
	}
}

// forgetEndIfLed makes the end of the log unknown if the server may have appended entries as leader of any term but one.
// [Log.Led] holds only one term, so call this before it is overwritten.
func (ls *Logs) forgetEndIfLed(lineage *Lineage, except uint64) {
	for i := range ls.all() {
		l := &ls.of[i]
		if !l.mayBeLonger() || l.Led == except {
			continue
		}
		if l.mayEndBefore(l.Base.Index) { // a log without an end has its Base for certain, and a crash may have lost this one
			l.Base, _ = lineage.At(l.Base, l.shortestEnd())
			l.ruleOutShorter()
		}
		l.End = Any
	}
}

// mayHaveAppended is Unknown if the server may have appended entries of a term to l as leader, and otherwise Fails. Term 0 is any.
func (l *Log) mayHaveAppended(term uint64) Truth {
	mayBeThatTerm := term == 0 || l.Led == Any || l.Led == term
	if l.mayBeLonger() && mayBeThatTerm {
		return Unknown
	}
	return Fails
}

// hasEntry reports whether l has an entry of a term at an index.
func (m *Machine) hasEntry(l *Log, index, term uint64) Truth {
	switch {
	case index > l.End:
		return l.mayHaveAppended(term)
	case index > l.Base.Index: // in the unknown part
		if last, ok := m.Lineage.Term(l.Base); ok && term < last {
			return Fails // terms never fall along a log
		}
		return Unknown
	case m.Lineage.Covers(l.Base.Run, index): // the fast path: among the entries of the last term of l
		return Is(m.Lineage.runs[l.Base.Run].Term == term)
	}
	return m.Lineage.HasTerm(l.Base, index, term)
}

// hasPrefix reports whether l has the entry t and everything before it.
func (m *Machine) hasPrefix(l *Log, t Tip) Truth {
	switch {
	case t.Index == 0:
		return Holds
	case t.Run == l.Base.Run && t.Index <= l.Base.Index && m.Lineage.Covers(t.Run, t.Index):
		// The fast path: t is among the entries of the last term of l.
		return Holds
	case t.Index > l.End && l.Led != Any: // past the end: only its own appends as leader can get there
		term, _ := m.Lineage.Term(t)
		return l.mayHaveAppended(term)
	case !t.hasKnownTerm():
		return Unknown
	case t.Index <= l.Base.Index:
		return m.Lineage.Same(l.Base, t, t.Index)
	case l.Base.hasKnownTerm() && m.Lineage.Same(l.Base, t, l.Base.Index) == Fails: // t is in the unknown part, but the known part already differs
		return Fails
	}
	return Unknown
}

// is tests every possible log. It returns their common result, or Unknown if they disagree.
func (ls *Logs) is(test func(l *Log) Truth) (truth Truth) {
	for i := range ls.all() {
		t := test(&ls.of[i])
		if i > 0 && t != truth {
			return Unknown
		}
		truth = t
	}
	return truth
}

// reach reports whether the log ends at an index or later.
func (ls *Logs) reach(index uint64) Truth {
	return ls.is(func(l *Log) Truth {
		if l.End == Any || index > l.End && l.mayBeLonger() {
			return Unknown
		}
		return Is(index <= l.End)
	})
}

// entriesOfTerm returns what the lines of all servers have shown of a term's entries and its leader. It is empty for an unknown term.
func (m *Machine) entriesOfTerm(term uint64) *Run { return m.Lineage.Run(m.Lineage.Find(term)) }

// leaderLog returns the log of the leader of a term up to an index, as far as it is known.
func (m *Machine) leaderLog(term, index uint64) Tip {
	t := Tip{index, m.Lineage.Find(term)}
	if !m.Lineage.Covers(t.Run, index) { // the entry is from an earlier term
		t, _ = m.Lineage.Branch(t.Run, index)
	}
	return t
}

// lastTerm returns the term of the last entry that l certainly holds; 0 if it is not known.
func (m *Machine) lastTerm(l *Log) uint64 {
	term, _ := m.Lineage.Term(l.Base)
	return term
}
