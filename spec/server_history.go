package spec

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file has what a server's earlier lines have shown, beyond its present variables.

// lines says where a server has stood in the trace.
type lines struct {
	any          bool   // it has lines
	last         Ref    // its last line before the current one
	start        Ref    // its last restart, shown or assumed
	assumedStart Ref    // the last line before which a restart was assumed
	log          Ref    // the last line that showed its log, with no step after that
	logTerm      uint64 // its term when a line last showed the end of its log

	truncation       Bound // the last cut of its log; it removed no entry before N-1, since a line may name the last entry that stays
	isStartInferred  bool  // no line states the restart at start
	hasAnsweredAhead bool  // a recorded RPC has shown a vote or a copy that its last state lacks
	hiddenMatch      Ref   // its last yes without a matchIndex
}

// begin opens a line of the server. A state catches up with its recorded RPCs.
func (l *lines) begin(isState bool) { l.any, l.hasAnsweredAhead = true, l.hasAnsweredAhead && !isState }
func (l *lines) end(at Ref)         { l.last = at }

func (l *lines) restart(by Mark, isCertain bool) {
	l.start, l.isStartInferred = by.Ref, !isCertain || by.basis() == hidden.ResetCommit
	if !isCertain {
		l.assumedStart = by.Ref
	}
}

func (l *lines) showLog(at Ref)            { l.log = at }
func (l *lines) showLogInTerm(term uint64) { l.logTerm = term }
func (l *lines) showTruncation(from Bound) { l.truncation = from }
func (l *lines) hideMatch(at Ref)          { l.hiddenMatch = at }
func (l *lines) showAnswerAhead()          { l.hasAnsweredAhead = true }

// campaigns holds the elections that a server has begun, and the logs that it has offered in them.
type campaigns struct {
	lastTerm     uint64    // the term of its last Timeout; 0 if no line has shown one
	termlessUpTo uint64    // the highest term that a Timeout without one may have begun
	votedTerm    uint64    // the last term in which it had its own vote when it asked for others
	lastOffer    offered   // the log that a line shows for its last election; term 0 if none does
	lastKnown    Message   // the term and the log of its last election in which that log was known; only with [Group.Implied]
	votedLogs    []offered // by the ID of a voter: the log for which that voter gave its last vote

	offers []offered     // the latest, oldest first; only in a whole run or a recording of states
	terms  campaignTerms // only in such a recording
}

func (c *campaigns) begin(term uint64)          { c.lastTerm = term }
func (c *campaigns) beginUpTo(term uint64)      { c.termlessUpTo = term }
func (c *campaigns) askWithOwnVote(term uint64) { c.votedTerm = term }
func (c *campaigns) forget()                    { c.votedLogs, c.lastOffer = nil, offered{} }

// offer takes the log that a line shows for an election. withdrawOffer is for a crash, after which the server may offer another.
func (c *campaigns) offer(o offered) { c.lastOffer = o }
func (c *campaigns) withdrawOffer()  { c.lastOffer = offered{} }

// votedLog returns the place of the log for which a voter gave its last vote.
func (c *campaigns) votedLog(voter ID) *offered {
	for int(voter) >= len(c.votedLogs) {
		c.votedLogs = append(c.votedLogs, offered{})
	}
	return &c.votedLogs[voter]
}

// maxCandidacies is for how many of its elections the log of a candidate is remembered.
const maxCandidacies = 8

// noteKnownLog remembers the log with which the server campaigns. If a crash has let it stand twice in a term, a vote may be for
// either log that its lines show. keepsHistory says that it is still compared with a vote that comes after the next election.
func (c *campaigns) noteKnownLog(o offered, keepsHistory bool) {
	c.lastKnown = Message{Term: o.term, LogIndex: o.lastIndex, LogTerm: o.lastTerm}
	switch known := c.offeredIn(o.term); {
	case !keepsHistory:
	case known == nil:
		c.offers = append(c.offers[max(0, len(c.offers)+1-maxCandidacies):], o)
	case o.outranks(known.lastIndex, known.lastTerm):
		*known = o
	}
}

// offeredIn returns the log with which the server has campaigned in a term, or nil.
func (c *campaigns) offeredIn(term uint64) *offered {
	if at := slices.IndexFunc(c.offers, func(o offered) bool { return o.term == term }); at >= 0 {
		return &c.offers[at]
	}
	return nil
}

// leaderships holds what a server has done in the terms that it has led. Each term is the last one of its kind, or 0.
type leaderships struct {
	latest  []leadership // oldest first; only with [Profile.SendsAfterStepDown]
	ownCopy ownCopy      // from where its commits needed its own copy

	// Its requests of inheritedIn, or the writes of its followers, have shown entries of earlier terms up to the index inherited.
	inherited, inheritedIn uint64

	unseenUpTo       uint64 // it may have led any term up to this one without a line that names the term
	appendedTerm     uint64 // a line has shown it appending
	wrongEntriesTerm uint64 // it has sent entries that contradict its log
	chunksTerm       uint64 // it has begun to send a snapshot, whose further chunks have no lines
	resignedTerm     uint64 // it was a follower afterwards; only with [Group.Implied]
}

func (l *leaderships) forget() { l.latest, l.ownCopy = nil, ownCopy{} }

// begin records a win, and the most that the winner may know to be committed.
func (l *leaderships) begin(term uint64, commit Bound) {
	l.latest = append(l.latest[max(0, len(l.latest)+1-maxLeaderships):], leadership{term: term, commit: commit})
}

// in returns what the server may have known while it led a term, or nil if there is no record of that.
func (l *leaderships) in(term uint64) *leadership {
	for i := range slices.Backward(l.latest) {
		if l.latest[i].term == term {
			return &l.latest[i]
		}
	}
	return nil
}

// noteOthersHold notes that a quorum without the leader of a term may hold its log up to an index.
func (l *leaderships) noteOthersHold(term, index uint64) {
	if l.ownCopy.term != term {
		l.ownCopy = ownCopy{term: term}
	}
	l.ownCopy.after = max(l.ownCopy.after, index)
}

// noteInherited records that it has won a term with a log that reached an index.
func (l *leaderships) noteInherited(term, index uint64) {
	if term >= l.inheritedIn {
		l.inherited, l.inheritedIn = max(l.inheritedBy(term), index), term
	}
}

// inheritedBy returns the highest such index of a term, or 0.
func (l *leaderships) inheritedBy(term uint64) uint64 {
	if term != l.inheritedIn {
		return 0
	}
	return l.inherited
}

func (l *leaderships) allowUnseen(upTo uint64)      { l.unseenUpTo = upTo }
func (l *leaderships) noteAppend(term uint64)       { l.appendedTerm = term }
func (l *leaderships) noteWrongEntries(term uint64) { l.wrongEntriesTerm = term }
func (l *leaderships) noteSnapshotSent(term uint64) { l.chunksTerm = term }
func (l *leaderships) resign(term uint64)           { l.resignedTerm = term }
func (l *leaderships) resume()                      { l.resignedTerm = 0 }
