package spec

import "slices"

// This file checks that a state has its cause in the earlier states of other servers. If every step is recorded, a candidate shows
// its candidacy before anybody votes for it, and a leader shows an entry before a follower has it. The file also notes a follower
// that knows of a commit from a term which it has not entered.

// maxShownTerms is for how many terms the campaigns of a server, and the commits of a group, are remembered.
const maxShownTerms = 32

// campaignTerms are the terms in which a server has been a candidate or has voted for itself.
type campaignTerms struct {
	terms   []uint64
	since   uint64 // earlier terms may have been dropped from the list
	isKnown bool   // the list is complete from that term on, because the lines since have had whole states
}

func (c *campaignTerms) beginList() { c.isKnown = true }

// beginListAt is for a list that lacks the terms below one.
func (c *campaignTerms) beginListAt(term uint64) { c.since, c.isKnown = max(c.since, term), true }

func (c *campaignTerms) add(term uint64) {
	if slices.Contains(c.terms, term) {
		return
	}
	c.terms = append(c.terms, term)
	if len(c.terms) > maxShownTerms {
		c.since, c.terms = max(c.since, c.terms[0]+1), c.terms[1:]
	}
}

// hasNotCampaigned reports whether s cannot have asked for votes in a term.
func (m *Machine) hasNotCampaigned(s *server, term uint64) bool {
	c := &s.campaigns.terms
	wouldBeListed := !m.missing.causesOfState && c.isKnown && term >= c.since
	return wouldBeListed && !slices.Contains(c.terms, term)
}

// replayVoteByShownLog checks that a new vote in the state c is for a candidate whose log is up to date (Raft §5.4.1). The step may
// also have changed the log of s, before or after the vote. So the vote is wrong only if both logs are ahead of the candidate's.
func (m *Machine) replayVoteByShownLog(s *server, c *State) {
	isNewVote := c.CurrentTerm > s.term.Lo.N || s.vote.is(Nil)
	isOfEarlierTerm := m.by.kind() == Restart && c.CurrentTerm < s.term.Lo.N // any other new vote is the step that the crash has hidden
	// A vote for the term's leader decides nothing, and some programs note their leader in that way.
	if !isNewVote || isOfEarlierTerm || slices.Contains([]ID{Nil, s.id, m.leaderOf(c.CurrentTerm)}, c.VotedFor) {
		return
	}
	logAfter := offered{lastIndex: c.LastIndex, lastTerm: c.lastTerm()}
	if offer := m.server(c.VotedFor).campaigns.offeredIn(c.CurrentTerm); offer != nil && logAfter.outranks(offer.lastIndex, offer.lastTerm) {
		implied := Message{
			Type: RequestVoteRequest, Has: logPlace, From: c.VotedFor, To: s.id,
			Term: offer.term, LogIndex: offer.lastIndex, LogTerm: offer.lastTerm,
		}
		m.handleRequestVoteRequest(s, grant{form: remoteVote, offer: &request{Message: implied, by: offer.by}}) // s still has the log from before the step
	}
}

// checkHoldsShownEntries checks that a follower is not ahead of its leader. If the state c ends at 7@2, the leader of term 2 must have
// shown entry 7. ofTerm is what earlier lines have shown of term 2.
func (m *Machine) checkHoldsShownEntries(s *server, c *State, ofTerm *Run) {
	if ofTerm.Leader == Nil || ofTerm.Leader == s.id || c.LastIndex <= ofTerm.End {
		return
	}
	if b := m.broken(AppendNeedsRequest, s); b != nil {
		leader := m.Name(ofTerm.Leader)
		b.Message = sprintf("the log of server %s ends at %s; %s, the leader of term %d, has shown no entry after %d",
			m.Name(s.id), m.lastText(c), leader, ofTerm.Term, m.written(ofTerm.End))
		b.Doubt(sprintf(`%s sends entries before its state has them; write that state first, with the unstored entries under "log"`, leader))
		m.BecauseLeader(b, ofTerm.Term)
		m.finish(b, "shows a log that ends at "+m.lastText(c), FieldLastIndex)
	}
}

// firstCommit is where the commits of a term begin. {after: 5, term: 3} says that no entry after 5 was committed before term 3.
type firstCommit struct{ after, term uint64 }

// noteCommitTerm keeps m.firstCommits, and compares the state c with them. A follower of term 2 may know of a commit of term 3, because
// a pre-vote can relay it. The safety proof of formal/core/Core.tla does not cover that, so the report names it as an assumption.
func (m *Machine) noteCommitTerm(s *server, c *State) {
	for i := range m.firstCommits {
		switch first := &m.firstCommits[i]; {
		case first.term <= c.CurrentTerm, c.CommitIndex <= first.after: // the usual case: c has no commit of a later term
		case c.Role == Leader: // a deposed leader has counted late answers, so these entries are committed in its term too
			first.after = c.CommitIndex
		case c.CommitIndex <= m.MaxCommit: // another server has committed that much, and may have relayed it
			s.commit.noteRelayed(c.CommitIndex)
			m.noteAssumption("later-commit")
		}
	}
	n := len(m.firstCommits)
	isFirstOfTerm := n == 0 || m.firstCommits[n-1].term < c.CurrentTerm
	if c.Role == Leader && c.CommitIndex > m.MaxCommit && isFirstOfTerm {
		m.firstCommits = append(m.firstCommits[max(0, n+1-maxShownTerms):], firstCommit{max(m.MaxCommit, m.bootstrapEnd), c.CurrentTerm})
	}
}
