package stall

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// reason is why a term was wasted. Raft's safety allows each, and a bad network causes each now and then.
type reason int

// Saved states hold these numbers.
const (
	ignoresMajority reason = iota
	refusesVote
	ignoresRequest
	campaignsEarly
	resigns
	numReasons
)

// several is how many terms it takes to rule out bad luck.
const several = 3

var reasons = [numReasons]struct{ brief, seen, advice string }{
	ignoresMajority: {
		"a candidate with a majority does not lead",
		"is granted a majority of the votes in term %d, and does not lead",
		"Look at how votes are counted: whether the candidate counts its own, and whether it waits for every reply.",
	},
	refusesVote: {
		"a voter refuses without a reason",
		"refuses its vote in term %d, although it has voted for no candidate of that term and its log is no newer than the candidate's",
		"Look at whether the voter takes the new term and resets votedFor before it decides, and at how it compares equal logs.",
	},
	ignoresRequest: {
		"a voter does not answer",
		"is asked for its vote in term %d and takes that term, but neither votes nor answers",
		"Look at whether a server still handles the request that has made it change its term or its role.",
	},
	campaignsEarly: {
		"a follower campaigns just after a heartbeat",
		"campaigns just after it has accepted a request of its leader in term %d",
		"Look at whether each request of the leader resets the election timer, and whether the timeout lasts several heartbeats. " +
			"Elections that the test forces would look the same.",
	},
	resigns: {
		"a leader gives up while a majority answers",
		"stops leading term %d, although a majority has just accepted its requests",
		"Look at whether a new leader stops its election timer, and at how many answers it demands to stay leader.",
	},
}

// occasion is one wasted term, with the two lines that show why.
type occasion struct {
	server      spec.ID
	term        uint64
	first, last spec.Ref
}

// tally counts the terms that were wasted for one reason.
type tally struct {
	terms   uint64
	latest  uint64   // the last term that was counted
	example occasion // the first
}

func (t *tally) add(o occasion) {
	if o.term <= t.latest {
		return
	}
	if t.terms == 0 {
		t.example = o
	}
	t.terms++
	t.latest = o.term
}

// retract takes back a term that was not wasted after all.
func (t *tally) retract(term uint64) {
	if t.terms > 0 && t.latest == term {
		t.terms--
		t.latest--
	}
}

// canTell reports whether the recording can tell a reason from what a correct Raft does.
func (w *Watcher) canTell(r reason) bool {
	switch r {
	case ignoresRequest: // a whole call does not show a reply that the network has dropped
		return w.separateReplies
	case campaignsEarly, resigns:
		return !w.hasTransfers
	}
	return true
}

// wastedTerms returns a stall for the most frequent reason, if that covers several terms and a third of all.
func (w *Watcher) wastedTerms(g *spec.Group) (Stall, bool) {
	var worst reason
	for r := range numReasons {
		if w.canTell(r) && w.wasted[r].terms > w.wasted[worst].terms {
			worst = r
		}
	}
	t, text := &w.wasted[worst], reasons[worst]
	all := max(w.lastTerm, t.latest)
	if t.terms < several || 3*t.terms < all {
		return Stall{}, false
	}
	if needsReplies := worst == ignoresMajority || worst == resigns; needsReplies && w.separateReplies {
		text.advice += " A link that loses or delays the replies would look the same."
	}
	name := g.NameOf(t.example.server)
	return Stall{
		Group: g.Name, Server: name, Stage: Leader, First: t.example.first, Last: t.example.last,
		Reason: text.brief,
		Seen:   fmt.Sprintf("%d of %d terms are wasted in the same way: server %s "+text.seen, t.terms, all, name, t.example.term),
		Advice: text.advice,
	}, true
}
