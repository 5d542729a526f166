package replay

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file catches a granted vote or an acknowledgement that arrives although nobody has sent it, as when n1 receives matchIndex 9
// from n2, whose lines acknowledge only 7. [lines.checkMessage] calls it for a trace that the user has declared complete.

// answerBook remembers the positive answers that were sent. Other messages are matched by [spec.Message.Fingerprint], a hash of their
// values. The book compares only the values that both the line of the send and that of the receipt show.
type answerBook struct {
	highest map[answerKey]uint64 // the highest matchIndex that was sent with a yes; [spec.Any] if one showed none
	unsure  bool                 // a sent answer had no term, or was forgotten
	types   uint32               // a bit for each type of answer that a line has sent
	byID    map[answerKey]uint64 // the matchIndex of recent answers that have an id
	forged  spec.Ref             // the first receipt that no send accounts for; 0 if there is none

	uncounted spec.Set              // the servers whose answers have arrived, and count only if their own lines show them
	early     map[answerKey]receipt // the highest of those whose sends may still arrive
}

type answerKey struct {
	kind     spec.MessageType
	from, to spec.ID
	term, id uint64
}

func keyOfAnswer(m *spec.Message) answerKey {
	return answerKey{kind: m.Type, from: m.From, to: m.To, term: m.Term}
}

// checkAnswer notes an answer that is sent. For one that arrives, it reports whether it claims more than any that was sent.
func (l *lines) checkAnswer(a *spec.Action) (forged bool) {
	m, book := &a.Message, &l.answers
	countsForMajority := m.Type == spec.RequestVoteResponse || m.Type == spec.AppendEntriesResponse
	isFromPeer := m.From != spec.Nil && m.From != m.To
	if !countsForMajority || !isFromPeer {
		return false
	}
	key := keyOfAnswer(m)
	if a.Kind == spec.Send {
		book.add(key, m)
		return false
	}
	if m.Type == spec.AppendEntriesResponse && m.Has&spec.MsgMatch == 0 { // only its sender's lines say what it acknowledges
		book.uncounted.Add(m.From)
	}
	if !l.lacksSend(m) {
		return false
	}
	if a.Flags&spec.Ahead != 0 { // the line of that send may still arrive
		book.await(key, receipt{Message: *m, at: a.Ref})
		return false
	}
	how := "no line shows server %s sending it, and none of its lines is missing"
	if l.group.Apart && impliesMessages(l.group) && !l.group.Conventions.Holds(conventions.InOrder) {
		if len(book.highest) == 0 && !l.sends.sent.has(outcome(m, false)) { // the first yes may be in a file with a later clock
			l.sends.await(outcome(m, true), receipt{Message: *m, at: a.Ref})
			return false
		}
		how = "no line shows server %s sending it before that, by the clocks of the files"
	}
	book.forged = cmp.Or(book.forged, a.Ref)
	l.flaw(sentRule, []spec.Field{spec.FieldAction, spec.FieldPeer, spec.FieldMessageIndex, spec.FieldMessageResult},
		"server %s received a %s, but "+how, l.name(), m.Type, l.group.NameOf(m.From))
	a.Flags |= spec.Unplaced // the answer does not show the sender's current state
	mayLogOnlyRefusals := len(book.highest) == 0 && !l.knowsSent(m)
	if l.group.WholeRun && !l.group.Apart && !mayLogOnlyRefusals { // it must not count towards a majority
		m.Success = false
		book.uncounted.Add(m.From)
	}
	return true
}

// lacksSend reports whether m says yes, and no line so far has sent it, although that would have had a line.
func (l *lines) lacksSend(m *spec.Message) bool {
	book, key := &l.answers, keyOfAnswer(m)
	logsSuchAnswers := impliesMessages(l.group) && l.group.WholeRun && book.types&(1<<m.Type) != 0
	sendsShown := l.knowsSent(m) || logsSuchAnswers && !l.mayLackSends
	sender := l.writer(m.From)
	hasOwnLines := sender.hasLines || l.group.WholeRun && l.serversWithLines > 1
	senderShown := hasOwnLines && !sender.mayLackSends
	termsAreKnown := m.Has&spec.MsgTerm != 0 && !book.unsure
	canCompare := termsAreKnown && sendsShown && senderShown
	claimsNothing := impliesMessages(l.group) && m.Has&spec.MsgMatch != 0 && m.Match == 0 // its sender's line may count as a refusal
	if !m.Success || claimsNothing || !canCompare || book.has(key, m) {
		return false
	}
	hidesHeartbeats := l.group.Implied&spec.ImpliedCommits != 0 || l.mayBeIdleAnswer(m)
	_, hasAnswered := book.highest[key]
	return hasAnswered || !hidesHeartbeats || m.Type != spec.AppendEntriesResponse // the answer to one may have no line
}

// await remembers a receipt in a live input, unless an earlier one of its sender claims as much.
func (b *answerBook) await(key answerKey, r receipt) {
	if b.early == nil {
		b.early = make(map[answerKey]receipt)
	}
	if earlier, isKnown := b.early[key]; isKnown && earlier.Match < r.Match || !isKnown && len(b.early) < mostUnsent {
		b.early[key] = r
	}
}

// firstForged returns the first receipt that no send accounts for, or 0.
func (l *lines) firstForged() spec.Ref {
	first := l.answers.forged
	for _, r := range l.answers.early {
		if l.writer(r.From).hasLines && l.lacksSend(&r.Message) {
			first = min(cmp.Or(first, r.at), r.at)
		}
	}
	return first
}

// add remembers a sent answer, unless it is a refusal.
func (b *answerBook) add(key answerKey, m *spec.Message) {
	b.types |= 1 << m.Type
	b.unsure = b.unsure || m.Has&spec.MsgTerm == 0 || len(b.highest) == remembered
	if b.unsure || m.Has&spec.MsgSuccess != 0 && !m.Success {
		return
	}
	if b.highest == nil {
		b.highest = make(map[answerKey]uint64)
	}
	match := spec.Any
	if m.Has&spec.MsgMatch != 0 {
		match = m.Match
	}
	b.highest[key] = max(b.highest[key], match)
	if b.early[key].Match <= match {
		delete(b.early, key)
	}
	key.id = m.ID
	if m.Has&spec.MsgID != 0 && match != spec.Any {
		if b.byID == nil || len(b.byID) == remembered {
			b.byID = make(map[answerKey]uint64)
		}
		b.byID[key] = m.Match
	}
}

// has reports whether a sent answer accounts for m: the one with the same id, or else any that acknowledges at least as much.
func (b *answerBook) has(key answerKey, m *spec.Message) bool {
	highest, sent := b.highest[key]
	key.id = m.ID
	const both = spec.MsgID | spec.MsgMatch
	if match, known := b.byID[key]; known && m.Has&both == both {
		return match == m.Match
	}
	return sent && m.Match <= highest
}
