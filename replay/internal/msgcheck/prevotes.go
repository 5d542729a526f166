package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A pre-vote has the fields of a vote, and a hook may not say which of the two it saw. But a server may grant several
// pre-votes for one term, and a log may grow after one.

// restOnVotes are the rules that a pre-vote breaks if it is taken for a vote.
var restOnVotes = []*spec.Rule{
	spec.OneVotePerTerm, spec.UpToDate, spec.VoteInCurrentTerm, spec.CandidateOffersOwnLog, spec.LeaderEntryTerm,
	spec.CommitCurrentTerm, spec.EntryOrigin, logMatching, leaderCompleteness, termMonotonicity,
}

// asksTwice reports whether pre-votes seem to be recorded as votes: none is marked, and in most elections the winner got
// a vote twice from the same server. A repeated call does that only now and then.
func (w *Checker) asksTwice() bool {
	if w.messages[spec.PreVoteRequest] > 0 && w.messages[spec.PreVoteResponse] > 0 {
		return false
	}
	elections := 0
	twoRounds := 0
	for _, t := range w.terms {
		winner := t.partOf(t.leader)
		if winner == nil || winner.granted.Len() == 0 {
			continue
		}
		elections++
		if 2*winner.grantedAgain.Len() >= winner.granted.Len() {
			twoRounds++
		}
	}
	return 3*twoRounds > 2*elections
}

// hidesPreVoteReplies reports whether the replies to pre-votes may have been read as votes: their requests are marked, no
// reply is, and some grants do not say which request they answer.
func (w *Checker) hidesPreVoteReplies() bool {
	return w.unread.loneGrant && w.messages[spec.PreVoteRequest] > 0 && w.messages[spec.PreVoteResponse] == 0
}

// doubtVotes makes the findings inconclusive that unmarked pre-votes would explain.
func (w *Checker) doubtVotes(found []Finding) {
	restsOnVotes := func(f Finding) bool { return slices.Contains(restOnVotes, f.Rule) }
	var doubt string
	switch {
	case !slices.ContainsFunc(found, restsOnVotes):
		return
	case w.hidesPreVoteReplies():
		doubt = `the replies to pre-votes are recorded as votes, for no pre-vote has a reply; mark them with "call":"PreVoteResponse"`
	case w.asksTwice():
		doubt = `pre-votes are recorded as votes, for most leaders got their votes twice; mark them with "call":"PreVote"`
	default:
		return
	}
	for i := range found {
		if restsOnVotes(found[i]) {
			found[i].Unless = doubt
		}
	}
}

// DoubtVote makes f inconclusive if unmarked pre-votes would explain it. The caller has seen a sign of those in the states.
func (f *Finding) DoubtVote() {
	if slices.Contains(restOnVotes, f.Rule) {
		f.Unless = unmarkedPreVotes
	}
}

const unmarkedPreVotes = `pre-votes are recorded as votes, for a server that is no candidate got a grant that no state shows; mark them with "call":"PreVote"`

// doubtSharedTerms makes the findings inconclusive if the implementation lets a candidate with a higher id take over in the
// same term, and one has.
func (w *Checker) doubtSharedTerms(found []Finding) {
	sharesTerm := func(f Finding) bool { return f.Rule == spec.OneVotePerTerm || f.Rule == electionSafety }
	if !w.ranksLeaders || !slices.ContainsFunc(found, sharesTerm) {
		return
	}
	for i := range found {
		found[i].Unless = "this Raft allows several leaders in one term, and orders them by their ids, as openraft does unless it is built with single-term-leader"
	}
}
