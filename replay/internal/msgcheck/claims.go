package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// claim is something that a message says, and that other messages must support.
type claim struct {
	kind   kind
	term   *term
	server spec.ID // who says it
	at     sourceLine
	line   uint64 // how many lines there were then

	candidate spec.ID       // voted: for whom
	offer     offer         // voted, campaigned: the candidate's log
	commit    *commit       // committed
	loop      *snapshotLoop // loading
	index     int64         // accepted: up to where
}

type kind uint8

const (
	campaigned kind = iota // a candidate has this log
	voted                  // the candidate's log is as up to date as the voter's
	elected                // a majority has voted for the leader
	replicated             // the leader's log agrees with those of earlier leaders
	committed              // a majority has the entry
	loading                // a follower rejects entries only until it has loaded its snapshot
	accepted               // a follower has the entry before those that it accepts
)

// claim adds a claim of the current line.
func (w *Checker) claim(c claim) {
	if len(w.claims) == maxClaims {
		w.judgeClaims(w.lines - w.claims[maxClaims/2].line)
	}
	c.at = w.at
	c.line = w.lines
	c.at.text = slices.Clone(c.at.text)
	w.claims = append(w.claims, c)
}

// Settle judges the claims that are at least that many lines old. At the end of a trace, call it with 0.
func (w *Checker) Settle(age uint64) {
	w.flushReplies(age)
	w.judgeClaims(age)
}

// Preview returns what the waiting claims would break if they were judged now. They go on waiting.
func (w *Checker) Preview() []Finding {
	if len(w.Renumberings()) > 0 { // later lines may correct that guess
		return nil
	}
	trial := *w
	trial.found, trial.added, trial.tallies = nil, nil, map[*spec.Rule]*spec.Tally{}
	for _, c := range w.claims {
		if c.kind == loading { // it only says that something has not happened yet
			continue
		}
		unproven := slices.Clone(c.term.unproven)
		trial.judge(&c)
		c.term.unproven = unproven
	}
	return trial.Take()
}

func (w *Checker) judgeClaims(age uint64) {
	n := 0
	for n < len(w.claims) && w.lines-w.claims[n].line >= age {
		w.judge(&w.claims[n])
		n++
	}
	clear(w.claims[:n])
	w.claims = w.claims[n:]
}

// settle judges those claims of the current line that are due.
func (w *Checker) settle(due func(*claim) bool) {
	first := len(w.claims)
	for first > 0 && w.claims[first-1].line == w.lines {
		first--
	}
	kept := w.claims[:first]
	for i := first; i < len(w.claims); i++ {
		if c := w.claims[i]; due(&c) {
			w.judge(&c)
		} else {
			kept = append(kept, c)
		}
	}
	w.claims = kept
}

func (w *Checker) judge(c *claim) {
	if w.lost && c.line <= w.wholeLines { // a caller writes its line before it acts on the reply
		w.lost = false
		defer func() { w.lost = true }()
	}
	switch c.kind {
	case campaigned:
		w.offersOwnLog(c)
		w.offersLeadersEntry(c)
	case voted:
		w.keepsOwnVote(c)
		w.upToDate(c)
	case elected:
		w.hasMajority(c)
	case replicated:
		w.leadsWithOffer(c)
		w.complete(c)
		w.matches(c)
		w.winsWithOwnConfig(c)
	case committed:
		w.committedByMajority(c)
	case loading:
		w.leavesLoop(c)
	case accepted:
		w.atLine(c.at, func() { w.judgeBasis(c.term, c.server, c.index, true) })
	}
}
