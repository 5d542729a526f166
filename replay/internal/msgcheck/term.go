package msgcheck

import (
	"slices"
	"sort"

	"github.com/tracecheck/tracecheck/spec"
)

// term is what the messages of one term have shown.
type term struct {
	number uint64
	parts  []*part // one for each server that took part

	leader spec.ID  // the first server that sent a leader's request; Nil if none did
	ledAt  spec.Ref // that request
	log    log      // the leader's

	committed   int64 // the highest index that the leader has called committed; none if it has not
	committedAt spec.Ref
	unproven    []*commit // the commits that still lack a majority

	lowCommits [numSorts]lowCommit
	relayed    int64 // the highest commit index in a reply of this term; 0 if none had one
	outOfRange bool  // a request with an impossible position is reported

	mayHideReplies bool // a message of a guessed kind has come from another server than its leader
}

// none is below every index.
const none = -2

// part is what one server did in a term.
type part struct {
	id spec.ID

	// As a candidate.
	askedAt      spec.Ref // its first vote request; 0 if there is none
	answeredAt   spec.Ref // the first one that was answered; 0 if none was
	offer        offer
	granted      spec.Set   // who may have voted for it
	grantedAgain spec.Set   // who has done so on more than one line
	grantsRead   spec.Set   // who certainly has
	asked        sourceLine // the request with that offer, until it is answered

	lostOffer offer    // a better one of the same term, before a crash took the term and some entries
	regranted spec.Set // who has voted for it since

	decided int64 // the highest index that it can have committed with the configurations that it has left
	usurps  bool  // it was reported as the term's second leader

	// As a voter.
	vote   spec.ID // whom it has certainly voted for; Nil if that is not known
	voteAt spec.Ref

	// As a follower: it may have acknowledged the leader's log up to credit, and certainly did up to holds.
	credit, holds     int64
	creditAt, holdsAt spec.Ref
	creditRead        int64         // the part of credit that rests only on values that were read
	late              []lateRequest // the last few that it has accepted
	toldCommit        int64         // the highest commit index that is known to have reached it
	toldCommitAt      spec.Ref
	reports           reports
	basis             basis
	reach             reach
	snapshot          int64         // the highest index of a snapshot that was sent to it; 0 if there was none
	loop              *snapshotLoop // nil until it accepts a snapshot

	// The keys that its blank acknowledgements lack, and the last of those; see [Checker.acknowledgesBlank].
	omitted   spec.MessageFields
	omittedAt spec.Ref
}

// offer is the end of a candidate's log, with the index as the vote request counts it.
type offer struct {
	known bool
	index int64
	term  uint64
	at    spec.Ref
}

// below returns how many of the known terms are lower than number.
func (w *Checker) below(number uint64) int {
	if n := len(w.terms); n > 0 && w.terms[n-1].number == number {
		return n - 1
	}
	return sort.Search(len(w.terms), func(i int) bool { return w.terms[i].number >= number })
}

// find returns a term, or nil if no message has it.
func (w *Checker) find(number uint64) *term {
	if i := w.below(number); i < len(w.terms) && w.terms[i].number == number {
		return w.terms[i]
	}
	return nil
}

// term returns a term, made on first use.
func (w *Checker) term(number uint64) *term {
	if t := w.find(number); t != nil {
		return t
	}
	if len(w.terms) == maxTerms {
		w.judgeClaims(0)
		w.terms = slices.Delete(w.terms, 0, maxTerms/2)
		w.lost, w.wholeLines = true, 0 // a late message of a forgotten term would lack all support
	}
	t := &term{number: number, committed: none}
	w.terms = slices.Insert(w.terms, w.below(number), t)
	w.MaxTerm = max(w.MaxTerm, number)
	return t
}

// partOf returns what a server did in the term, or nil if it did nothing.
func (t *term) partOf(id spec.ID) *part {
	for _, p := range t.parts {
		if p.id == id {
			return p
		}
	}
	return nil
}

// part is [term.partOf], but makes the part on first use.
func (t *term) part(id spec.ID) *part {
	p := t.partOf(id)
	if p == nil {
		p = &part{id: id, credit: none, holds: none, creditRead: none}
		t.parts = append(t.parts, p)
	}
	return p
}

// followersWith returns the servers other than the leader that may have acknowledged an index.
func (w *Checker) followersWith(t *term, index int64) (set spec.Set) {
	for _, p := range t.parts {
		if w.credit(p).index >= index && p.id != t.leader {
			set.Add(p.id)
		}
	}
	return set
}

// followersRead is [Checker.followersWith] without those whose replies were not read in full.
func (t *term) followersRead(index int64) (set spec.Set) {
	for _, p := range t.parts {
		if p.creditRead >= index && p.id != t.leader {
			set.Add(p.id)
		}
	}
	return set
}

// predates reports whether a term may have begun before the trace: it is no later than the first one that a message
// has, and no vote request shows its beginning.
func (w *Checker) predates(number uint64) bool {
	first := w.terms[0]
	asked := slices.ContainsFunc(first.parts, func(p *part) bool { return p.askedAt != 0 })
	return number < first.number || number == first.number && !asked
}

// beginsEmpty reports whether the trace begins with the first election of a cluster, and with empty logs.
func (w *Checker) beginsEmpty() bool {
	first := w.terms[0]
	empty := func(p *part) bool { return p.offer.known && w.counting.offered(p.offer.index) <= w.counting.empty() }
	return first.number <= 1 && slices.ContainsFunc(first.parts, empty)
}

// hasLeader reports whether a request shows who led a term.
func (w *Checker) hasLeader(number uint64) bool {
	t := w.find(number)
	return t != nil && t.leader != spec.Nil
}

// hasWinner reports whether the trace has the calls of a server that has won a term, even if it sent nothing as leader.
func (w *Checker) hasWinner(number uint64) bool {
	t := w.find(number)
	won := func(p *part) bool { return t.leader == p.id || p.askedAt != 0 && w.mayWin(t, p.id, p.granted) }
	return t != nil && slices.ContainsFunc(t.parts, won)
}

// with returns a set with one more server.
func with(set spec.Set, id spec.ID) spec.Set {
	set.Add(id)
	return set
}
