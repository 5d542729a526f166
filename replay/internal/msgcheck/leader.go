package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// Leaders and their logs: Raft §5.3 and Figure 3.

// leads takes a request that only a leader sends, and reports whether its sender is the term's first leader.
func (w *Checker) leads(t *term, id spec.ID) bool {
	w.elected = max(w.elected, t.number)
	isFirst := t.leader == spec.Nil
	if isFirst {
		t.leader = id
		t.part(id)
		w.server(id).led = max(w.server(id).led, t.number)
		w.Elections++
	}
	if replacesGuess := w.guessed[t.ledAt] && !w.guessed[w.at.ref]; isFirst || t.leader == id && replacesGuess {
		t.ledAt = w.at.ref
		w.claim(claim{kind: elected, term: t, server: id})
		w.claim(claim{kind: replicated, term: t, server: id})
	}
	if isFirst || t.leader != id && !t.part(id).usurps {
		w.agrees(Agreement{From: id, To: w.at.to, Term: t.number, IsRequest: true})
	}
	if !w.fails(electionSafety, spec.Is(t.leader == id)) {
		return true
	}
	if second := t.part(id); !second.usurps {
		second.usurps = !w.guessed[w.at.ref] && !w.guessed[t.ledAt]
		f := w.report(electionSafety, id, t.number, &w.at, spec.FieldServer, spec.FieldMessageTerm)
		f.Message = sprintf("server %s acts as leader of term %d; so does server %s", w.name(id), t.number, w.name(t.leader))
		f.Allowed = sprintf("one leader in term %d", t.number)
		f.Help = "one of them may count votes wrongly, or read its term for a request after it has stepped down"
		w.because(f, t.ledAt, t.leader, spec.Nil, "acts as leader of term %d", t.number)
		w.because(f, w.at.ref, id, w.at.to, "acts as leader of term %d", t.number)
	}
	return false
}

var (
	electionSafety     = &invariants.ElectionSafety.Rule
	logMatching        = &invariants.LogMatching.Rule
	leaderCompleteness = &invariants.LeaderCompleteness.Rule
)

// showsLog takes the entries that a leader's request names.
func (w *Checker) showsLog(t *term, m *spec.Message, entries []spec.Entry) {
	if m.Has&spec.MsgLogIndex == 0 || int64(m.LogIndex) == none {
		return
	}
	prev := int64(m.LogIndex)
	if m.Has&spec.MsgLogTerm != 0 && !w.showsEntry(t, prev, m.LogTerm) {
		return
	}
	if m.Has&spec.MsgLastTerm != 0 && m.Entries > 0 && !w.showsEntry(t, prev+int64(m.Entries), m.LastTerm) {
		return
	}
	for i := range entries {
		index := prev + 1 + int64(i)
		if !w.showsEntry(t, index, entries[i].Term) || !w.showsContents(t, index, &entries[i]) {
			return
		}
	}
}

// showsEntry checks that an entry fits the leader's log, and reports whether it does.
func (w *Checker) showsEntry(t *term, index int64, term uint64) bool {
	if term == 0 || index <= w.counting.empty() {
		return true
	}
	e := entry{index, term, w.at.ref, t.leader}
	if term > t.number && w.hasLeader(term) {
		w.reportSuccessorsEntry(t, e)
		return false
	}
	leader := w.name(t.leader)
	fields := []spec.Field{spec.FieldMessageTerm, spec.FieldMessageIndex, spec.FieldMessageLogTerm, spec.FieldEntryTerm}
	if w.fails(spec.EntryTermAtMostCurrent, spec.Is(term <= t.number)) {
		f := w.report(spec.EntryTermAtMostCurrent, t.leader, t.number, &w.at, fields...)
		f.Message = sprintf("leader %s of term %d shows entry %s; no entry has a term above its server's", leader, t.number, e)
		f.Help = "it may build a request from its log after it has stepped down"
		w.because(f, e.at, t.leader, w.at.to, "shows %s in term %d", e, t.number)
		return false
	}
	against, fits := t.log.add(e)
	if !w.fails(spec.SendsOwnLog, spec.Is(fits)) {
		return true
	}
	f := w.report(spec.SendsOwnLog, t.leader, t.number, &w.at, fields...)
	f.Message = sprintf("leader %s of term %d shows entry %s, and also %s; no log has both, and a leader only appends", leader, t.number, e, against)
	w.because(f, against.at, t.leader, spec.Nil, "shows %s", against)
	w.because(f, e.at, t.leader, w.at.to, "shows %s", e)
	return false
}

// showsContents checks that an index and a term name one entry, and reports whether they do.
func (w *Checker) showsContents(t *term, index int64, e *spec.Entry) bool {
	if !e.HasHash || e.Term == 0 {
		return true
	}
	key := spec.Tip{Index: uint64(index - none), Run: spec.RunID(e.Term)}
	earlier, by, agrees := w.contents.Put(key, e.Hash, w.at.ref, t.leader)
	if !w.fails(logMatching, spec.Is(agrees)) {
		return true
	}
	shown := entry{index: index, term: e.Term}
	f := w.report(logMatching, t.leader, t.number, &w.at, spec.FieldMessageIndex, spec.FieldMessageEntries)
	f.Message = sprintf("entry %s of leader %s differs in contents from an earlier entry with the same index and term", shown, w.name(t.leader))
	if w.at.text != nil {
		f.Help = `if an entry has a field that may change after it is written, name the one to compare in the header, as in "keys":{"entryCommand":"data"}`
	}
	w.because(f, earlier, by, spec.Nil, "sends %s with other contents", shown)
	w.because(f, w.at.ref, t.leader, w.at.to, "sends %s", shown)
	return false
}

// leadsWithOffer checks that a leader's log is the one that it campaigned with, followed by entries of its own term.
func (w *Checker) leadsWithOffer(c *claim) {
	t := c.term
	last, known := w.offerOf(t, t.leader)
	if !known {
		w.fails(spec.LeaderEntryTerm, spec.Unknown)
		return
	}
	l := slices.Clone(t.log)
	against, fits := l.add(entry{index: last.index + 1, term: t.number})
	if fits && last.term != 0 && last.index > w.counting.empty() {
		against, fits = l.add(last)
	}
	if !w.fails(spec.LeaderEntryTerm, spec.Is(fits)) {
		return
	}
	f := w.report(spec.LeaderEntryTerm, t.leader, t.number, &c.at, spec.FieldMessageTerm)
	f.Message = sprintf("server %s was elected in term %d with a log that ends at %s, and shows %s as leader; a leader keeps its log, and its new entries have its own term",
		w.name(t.leader), t.number, last, against)
	w.because(f, last.at, t.leader, spec.Nil, "asks for votes with a log that ends at %s", last)
	w.because(f, against.at, t.leader, spec.Nil, "shows %s", against)
	w.because(f, c.at.ref, t.leader, c.at.to, "acts as leader of term %d", t.number)
}

// complete checks that a leader has what earlier leaders have committed.
func (w *Checker) complete(c *claim) {
	t := c.term
	var before *term // the one that has committed most
	for _, u := range w.terms[:w.below(t.number)] {
		if u.committed != none && (before == nil || u.committed >= before.committed) {
			before = u
		}
	}
	if before == nil {
		w.fails(leaderCompleteness, spec.Holds)
		return
	}
	e := w.leadersEntry(before, before.committed)
	truth, against := w.has(w.logOf(t, t.leader), e)
	if e.term == 0 {
		truth = spec.Unknown
	}
	if !w.fails(leaderCompleteness, truth) {
		return
	}
	f := w.report(leaderCompleteness, t.leader, t.number, &c.at, spec.FieldMessageTerm, spec.FieldMessageIndex, spec.FieldMessageLogTerm)
	f.Message = sprintf("server %s leads term %d without entry %s; leader %s of term %d has announced that entry as committed",
		w.name(t.leader), t.number, e, w.name(before.leader), before.number)
	f.Allowed = sprintf("a leader whose log holds %s", e)
	w.because(f, e.at, e.by, spec.Nil, "shows that entry %d has term %d", e.index, e.term)
	w.because(f, before.committedAt, before.leader, spec.Nil, "announces that %d is committed", before.committed)
	w.becauseLacks(f, t, against)
	w.because(f, c.at.ref, t.leader, c.at.to, "acts as leader of term %d", t.number)
}

// becauseLacks adds the line that shows what the leader of a term has instead of an entry.
func (w *Checker) becauseLacks(f *Finding, t *term, against entry) {
	if last, known := w.offerOf(t, t.leader); known && last.at == against.at {
		w.because(f, last.at, t.leader, spec.Nil, "asks for votes with a log that ends at %s", last)
		return
	}
	w.because(f, against.at, against.by, spec.Nil, "shows %s", against)
}

// matches checks that a leader with an entry of an earlier term has the log of that term's leader up to there.
func (w *Checker) matches(c *claim) {
	t := c.term
	own := w.logOf(t, t.leader)
	for i, s := range own {
		author := w.find(s.term)
		if s.term == t.number {
			continue
		}
		if !w.hasLeader(s.term) {
			if !w.hasAuthor(c, s.last) {
				return
			}
			continue
		}
		shared := []entry{s.first}
		if i > 0 {
			shared = append(shared, own[i-1].last)
		}
		for _, e := range shared {
			truth, against := w.has(w.logOf(author, author.leader), e)
			if !w.fails(logMatching, truth) {
				continue
			}
			f := w.report(logMatching, t.leader, t.number, &c.at, spec.FieldMessageTerm)
			f.Message = sprintf("the log of leader %s of term %d has %s, and %s up to there; leader %s, which wrote the entries of term %d, does not have %s",
				w.name(t.leader), t.number, s.last, e, w.name(author.leader), s.term, e)
			f.Help = "as a follower, it may have accepted entries without comparing prevLogTerm, or kept entries that conflict"
			w.becauseLacks(f, author, against)
			w.because(f, e.at, t.leader, spec.Nil, "shows %s", e)
			w.because(f, s.last.at, t.leader, spec.Nil, "shows %s", s.last)
			w.because(f, c.at.ref, t.leader, c.at.to, "acts as leader of term %d", t.number)
			return
		}
	}
}
