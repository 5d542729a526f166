package plain

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// If the arrival of an answer has a line, only the answers that have arrived count. The machine learns that from the first such line, and
// needs a matchIndex. This file doubts the wins and the commits that it would let pass without those.

// testFirstAcknowledgement doubts a commit that has come before it. The machine could not know then that arrivals have lines.
func (d *decoder) testFirstAcknowledgement(x *exchange) {
	s := d.s
	isFirst := x.request == spec.AppendEntriesRequest && d.l.event.OfSpec && !d.c.Conventions.Knows(conventions.AckReceipts) && !d.hidesReach()
	needsOthers := s.backed == s.term              // a lone voter does not
	mayFollowOthers := d.holds(conventions.States) // before those states, or beside them
	hasCounted := needsOthers && s.commit > s.inherited
	isFirstYes := isFirst && x.result == spec.Holds && !mayFollowOthers
	if isFirstYes && hasCounted && !d.c.commitsOnArrival {
		d.raise("early commit", fmt.Sprintf("%s has committed entry %d before its first acknowledgement arrives; if that line is written late, write it before the commit",
			d.c.NameOf(s.id), s.commit))
	}
}

// testFirstVote doubts a win that has come before it, for the same reason.
func (d *decoder) testFirstVote(x *exchange) {
	s := d.s
	isFirst := x.request == spec.RequestVoteRequest && d.l.event.OfSpec && !d.c.Conventions.Knows(conventions.VoteReceipts)
	hasWonByOthers := s.leads(d.messageTerm()) && s.backed == s.term // a lone voter needs no answer
	if isFirst && x.result == spec.Holds && hasWonByOthers && d.c.hasSent(spec.RequestVoteRequest) {
		d.raise("early win", fmt.Sprintf("%s has won term %d before its first vote arrives; if that line is written late, write it before the win",
			d.c.NameOf(s.id), s.term))
	}
}

const unheardCommit = "unheard commit"

// testUnheardCommit doubts the first commit of a run in which all messages have lines, except the arrival of any acknowledgement. A second
// one shows that the program logs none. c is the state on the line.
func (d *decoder) testUnheardCommit(c spec.State) {
	s := d.s
	if !d.raisesLeadersCommit(c) {
		return
	}
	if d.shared().committed != 0 {
		d.settleUnheardCommit()
		return
	}
	logsMessages := d.holds(conventions.VoteReceipts) && d.c.hasSent(spec.AppendEntriesRequest) && d.c.hasSent(spec.AppendEntriesResponse)
	if logsMessages && !slices.ContainsFunc(d.c.servers, func(o *server) bool { return o.writes.arrivedIn != 0 }) {
		d.raise(unheardCommit, fmt.Sprintf("%s commits entry %d, and no acknowledgement has arrived; log HandleAppendEntriesResponse too", d.c.NameOf(s.id), c.CommitIndex))
	}
}

// raisesLeadersCommit reports whether the current line is an action by which a leader commits more. c is the state on it.
func (d *decoder) raisesLeadersCommit(c spec.State) bool {
	return d.isAction() && d.s.leads(c.CurrentTerm) && c.CommitIndex > d.s.commit
}

// settleUnheardCommit ends that doubt, unless only the acknowledgements that arrive have come to count.
func (d *decoder) settleUnheardCommit() {
	if !d.holds(conventions.AckReceipts) {
		conventions.Settle(&d.c.Recording, unheardCommit)
	}
}

// reachOfAnswer returns the highest index that the answers so far can be for, when m arrives. An entry may have no line until it is sent.
func (d *decoder) reachOfAnswer(m spec.Message) uint64 {
	s := d.s
	if !d.l.event.OfSpec || m.Has&spec.MsgMatch != 0 {
		return spec.Any // the machine judges its matchIndex
	}
	reach := max(s.end, s.queue.last.Index)
	if s.sentEnd != spec.Any {
		reach = max(reach, s.sentEnd)
	}
	return reach
}

// testArrivals doubts a leader's commit of an entry that it has appended after the last answers arrived. Without their matchIndex, the
// machine lets those stand for any entry. c is the state on the line.
func (d *decoder) testArrivals(c spec.State) {
	s, voters := d.s, d.c.ConfigOf(d.c.Voters)
	isOwnEntry := s.firstOwn != 0 && s.firstOwn <= c.CommitIndex && c.CommitIndex <= s.end
	knowsVoters := voters != nil && d.holds(conventions.FixedVoters)
	if !d.raisesLeadersCommit(c) || !isOwnEntry || !knowsVoters {
		return
	}
	answered, inTime := spec.SetOf(s.id), spec.SetOf(s.id)
	for _, follower := range d.c.servers {
		if w := follower.writes; w.arrivedIn >= s.term {
			answered.Add(follower.id)
			if w.arrivedAt >= c.CommitIndex || w.arrivedIn > s.term { // only its latest answer is remembered
				inTime.Add(follower.id)
			}
		}
	}
	if voters.Quorum(answered) && !voters.Quorum(inTime) {
		d.raise("early commit", fmt.Sprintf("%s commits entry %d, and no majority has answered since it was appended; if a line is written late, write it before the commit",
			d.c.NameOf(s.id), c.CommitIndex))
	}
}
