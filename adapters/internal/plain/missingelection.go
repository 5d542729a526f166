package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A new term or a vote needs an election. If its line hides the message, the machine would assume one, so this file looks for that election
// among the lines. A program may log a Timeout after its requests have left. So the line is only doubted, until each possible
// candidate has shown a whole state that rules such a late line out.

// missingElection is the first line that waits for one.
type missingElection struct {
	term     uint64
	possible spec.Set // the servers that may still turn out to have campaigned; empty without such a line
}

const electionOfLine = "election"

// elections are the recent terms in which a server may have campaigned.
type elections struct {
	last     uint64
	earlier  uint64 // bit k is for the term last-k
	areBlind bool   // a Timeout has not shown its term
}

func (e *elections) add(term uint64) {
	if term > e.last {
		e.last, e.earlier = term, e.earlier<<(term-e.last)
	}
	e.earlier |= 1 << (e.last - term)
}

func (e *elections) mayHave(term uint64) bool {
	const remembered = 64
	return term <= e.last && (e.last-term >= remembered || e.earlier>>(e.last-term)&1 != 0)
}

// testTermHasElection takes a line before its steps are made.
func (d *decoder) testTermHasElection() {
	l, e, term := d.l, &d.l.event, d.ownTermOnLine()
	showsCampaign := l.has(names.MessageTerm) && !e.Response // a request proves an election; an answer may only pass a term on
	if term <= max(d.shared().highestTerm, 1) || showsCampaign || l.role > spec.Follower || !d.isAction() {
		return
	}
	bringsTerm := !l.pre && (e.Step == names.RequestVote || e.Step == names.AppendEntries)
	follows := l.stepsDown() || e.Receives && bringsTerm
	if !follows || !d.lacksElection(term) {
		return
	}
	d.raise(electionOf(term), fmt.Sprintf("%s enters term %d, in which no line shows a candidate", d.c.NameOf(d.s.id), term))
	if config := d.c.ConfigOf(d.c.Voters); config != nil && !l.has(names.MessageTerm) { // the machine judges a message
		possible := config.Quorums[0]
		if !l.stepsDown() || l.hasPeer() { // otherwise the line may begin its own election
			possible.Remove(d.s.id)
		}
		d.awaitElection(missingElection{term, possible}, conventions.UncausedTerm,
			fmt.Sprintf("server %s entered term %d, in which no server had begun an election", d.c.NameOf(d.s.id), term))
	}
}

// testSkippedTerm doubts an action that changes the role, if it enters a term and no server has been in the one before.
func (d *decoder) testSkippedTerm() {
	entersTerm := d.l.event.Step == names.Timeout && !d.l.pre || d.l.stepsDown()
	if !entersTerm || d.c.Epochs || !d.isAction() { // Kafka may leave an epoch without an election
		return
	}
	term, left := d.ownTermOnLine(), max(d.s.restartedIn, d.s.resignedIn)
	mayHaveLostLine := left != 0 && left+2 == term // a crash may take that of a Timeout, and a Resign may end its term
	if term > d.shared().highestTerm+1 && !mayHaveLostLine && d.lacksElection(term-1) {
		d.raise(skippedTerm(term-1), fmt.Sprintf("%s enters term %d, and no line shows a candidate in term %d", d.c.NameOf(d.s.id), term, term-1))
	}
}

// ownTermOnLine returns the term that a line states of its server, or 0.
func (d *decoder) ownTermOnLine() uint64 {
	if d.isLabelled() { // a whole state may call it "term"
		return d.l.recordedTerm()
	}
	return d.l.number[names.OwnTerm]
}

// lacksElection reports whether no election of a term that is new to the cluster can have begun, since it would have had a line.
func (d *decoder) lacksElection(term uint64) bool {
	showsEachElection := d.c.Counted && d.c.isReadFromStart && d.shared().campaigns
	return showsEachElection && term > d.shared().blindTerm && d.c.announcersOf(term) == 0
}

// testVoteHasCandidate takes a whole state with a new vote.
func (d *decoder) testVoteHasCandidate(candidate *server) {
	s := d.s
	mayHaveStood := candidate.elections.mayHave(s.term) || candidate.stoodBlindly || candidate.timedOut && candidate.term < s.term
	if !d.hasShownElections(candidate, s.term) || d.c.logsEarly || candidate == s || mayHaveStood {
		return
	}
	voter, name := d.c.NameOf(s.id), d.c.NameOf(candidate.id)
	d.raise(candidacy(candidate, s.term), fmt.Sprintf("%s votes for %s in term %d, in which no line shows it as a candidate", voter, name, s.term))
	if candidate.term < s.term && !d.l.hasPeer() { // the machine knows that no request can have come
		return
	}
	d.awaitElection(missingElection{s.term, spec.SetOf(candidate.id)}, conventions.UnaskedVote,
		fmt.Sprintf("server %s voted for %s in term %d, in which %s had begun no election", voter, name, s.term, name))
	if candidate.term > s.term || d.followsOthersIn(candidate, s.term) {
		d.ruleOutCandidate(candidate, s.term, "votes for a server whose lines rule out that election")
	}
}

// hasShownElections reports whether an election of s in a term would have had its line by now. If the order of the servers' lines
// is unsure, those of s must have reached that term.
func (d *decoder) hasShownElections(s *server, term uint64) bool {
	return d.c.WholeRun && d.c.isReadFromStart && (d.c.Counted || s.term >= term)
}

func (d *decoder) awaitElection(missing missingElection, step conventions.ExcusedStep, why string) {
	showsRequest := d.l.has(names.MessageTerm) && !d.l.stepsDown() // the machine judges that
	if d.c.missing.possible.Len() == 0 && d.isRecorded() && !showsRequest {
		d.c.missing = missing
		d.addExcuse(electionOfLine, step, why)
	}
}

// followMissingElection takes a whole state once its steps are made. was is the term of its server before them.
func (d *decoder) followMissingElection(was uint64) {
	s, term := d.s, d.c.missing.term
	isOfProcess := d.l.event.Step.Topic() == names.OfProcess
	startsInTermOne := s.term == 1 && s.vote == spec.Nil && !s.wasInTerm0
	if isOfProcess && s.term > was && !s.isMereVoter() && !startsInTermOne { // the crash may have taken the line of its Timeout
		s.elections.add(s.term)
	}
	mayBeWithinTimeout := d.l.recordedTerm() == term && !d.followsOthersIn(s, term) || s.hasAnnounced(term)
	if !mayBeWithinTimeout && d.hasShownElections(s, term) {
		d.ruleOutCandidate(s, term, "shows that it had begun no election in that term")
	}
}

// followsOthersIn reports whether a vote or a message shows that s has not entered its term by an election of its own. The message
// of a pre-vote may have a term that has not begun.
func (d *decoder) followsOthersIn(s *server, term uint64) bool {
	wasTold := s.heard >= term && s.role == spec.Follower && !d.c.hasPreVotes
	return s.term == term && (s.isMereVoter() || wasTold)
}

// ruleOutCandidate makes a finding of the waiting line, if s was its last possible candidate.
func (d *decoder) ruleOutCandidate(s *server, term uint64, shows string) {
	missing := &d.c.missing
	if term != missing.term || !missing.possible.Has(s.id) {
		return
	}
	if s.elections.areBlind || s.elections.mayHave(term) {
		*missing = missingElection{}
		return
	}
	if missing.possible.Remove(s.id); missing.possible.Len() == 0 {
		d.refute(electionOfLine, shows)
	}
}

// settleElection takes a candidate or a leader. The line of its election may be a late one.
func (d *decoder) settleElection() {
	s := d.s
	s.elections.add(s.term)
	if len(conventions.OpenDoubts(&d.c.Recording)) > 0 { // it takes long to format their names
		conventions.Settle(&d.c.Recording, electionOf(s.term))
		conventions.Settle(&d.c.Recording, skippedTerm(s.term))
		conventions.Settle(&d.c.Recording, candidacy(s, s.term))
	}
	if d.c.missing.term == s.term && d.c.missing.possible.Has(s.id) {
		d.c.missing = missingElection{}
	}
}

// electionOf, skippedTerm and candidacy name the doubts.
func electionOf(term uint64) string { return fmt.Sprint("election of term ", term) }

func skippedTerm(term uint64) string { return fmt.Sprint("skipped term ", term) }

func candidacy(s *server, term uint64) string {
	return fmt.Sprint("candidacy of ", s.id, " in term ", term)
}
