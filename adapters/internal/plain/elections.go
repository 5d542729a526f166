package plain

import (
	"fmt"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file decodes the start of an election, and looks for double votes and for majorities that are too small. Where the line may have a
// harmless meaning, it marks the step as a guess or asks the user (doubts.go), and reports no violation itself.
// For a line that comes before the new term, see announced.go.

// timeout reads the start of an election. Programs log it before they raise the term, after it, or both.
func (d *decoder) timeout(c spec.State) {
	l, s := d.l, d.s
	d.confirmBegunTerm(d.use)
	d.doubtFirstElection(c)
	role := spec.Candidate
	isOpen := d.isTimeoutOpen()
	if !isOpen && d.isTimeoutAction(c) {
		c = d.afterStep(c, inRole(role))
		role = c.Role
	}
	hasOldRole := has(c, spec.HasRole) && c.Role != role && !l.has(names.NewTerm)
	keepsTerm := has(c, spec.HasTerm) && c.CurrentTerm == s.term && (isOpen || !s.mayCampaignIn(s.term))
	wasCandidate := d.wasCandidate(c)
	keepsTerm = keepsTerm || wasCandidate
	if wasCandidate || d.showsHabitOfTimeout(c, keepsTerm) {
		d.testOneHabit(c)
		d.c.first.hasKeptTerm = d.c.first.hasKeptTerm || isOpen && keepsTerm
		d.learnAnnouncement(hasOldRole, keepsTerm)
	}
	hasOneName := d.timeoutNames() == 1
	repeatsOther := (keepsTerm || s.stoodBlindly) && s.role == spec.Candidate && s.stoodBy != l.title
	announces := d.use.announces == spec.Holds && (keepsTerm || c.Role != spec.Candidate)
	// An earlier line of this event may have seemed to raise the term only because no line had shown the term before it.
	wasMisread := keepsTerm && !l.isStated()
	hasAsked := keepsTerm && s.hasAskedIn(s.term)
	if hasAsked && s.stoodBy == "" { // this may be the late line of that election
		d.use.mayBeLate, d.use.lastBegun = true, max(d.use.lastBegun, s.term)
	}
	s.retries = hasAsked && !d.use.mayBeLate
	s.stoodBy, s.mayPreVote, s.mayHaveBegun = l.title, l.namesAction(), false
	if hasOldRole || repeatsOther || announces || wasMisread || keepsTerm && d.doubtTimeoutOfVoter(c) {
		mayCampaign := !s.leads(max(c.CurrentTerm, s.term)) && !s.observes
		if s.leads(c.CurrentTerm) && l.namesAction() && d.use.lastBegun != 0 && d.c.first.title == "" { // that event is no mere timer
			d.raise("timeout of leader", fmt.Sprintf("%s has a %s while it leads term %d", d.c.NameOf(s.id), l.title, s.term))
		}
		d.step(spec.Observe, c)
		s.timedOut = mayCampaign && hasOneName && (l.isStated() || d.c.WholeRun || d.isScout) // otherwise a pre-vote may follow, and fail
		d.beginTermForMerge()
		conventions.Settle(&d.c.Recording, d.attempt(s.term))
		return
	}
	if !has(c, spec.HasTerm) && !hasOneName { // the other name may show it
		return
	}
	if l.has(names.NewTerm) && c.VotedFor != s.id {
		forget(&c, spec.HasVote)
	}
	if s.role == spec.Leader && s.skipped != "" { // a whole run would have a line for its stepping down, and this may be it
		d.guess(isNoStep(s.skipped))
	}
	if c.CurrentTerm == s.stood && s.term < s.stood { // its last election in that term may have been a pre-vote
		d.guess(s.stoodGuesses...)
	}
	d.noteFirstTimeout(c)
	d.noteBegunTerm(c)
	setRole(&c, role)
	d.step(spec.Timeout, c)
	s.mayHaveBegun = d.c.first.title == l.title && hasOneName
	s.timedOut = s.mayHaveBegun
}

// isTimeoutAction reports whether a line with the state c is a Timeout that must leave a candidate of a new term.
func (d *decoder) isTimeoutAction(c spec.State) bool {
	raisesTerm := d.use.announces == spec.Fails || d.timeoutNames() == 0 && c.CurrentTerm > max(d.s.term, 1)
	return d.isAction() && raisesTerm &&
		c.Role != spec.PreCandidate && // it begins a pre-vote
		c.Role != spec.Leader // a lone voter wins at once
}

// showsHabitOfTimeout reports whether a line with the state c decides if its event comes before the new term. Usually only the first one does.
func (d *decoder) showsHabitOfTimeout(c spec.State, keepsTerm bool) bool {
	s, isNewTerm := d.s, c.CurrentTerm > d.shared().highestTerm
	if d.use.announces != spec.Unknown {
		return d.isTimeoutOpen() && (keepsTerm || isNewTerm) || keepsTerm && d.mayHaveMisreadHabit(c)
	}
	// In an excerpt, the server may already have been in a term that others have reached.
	mayHaveHadTerm := (!s.hasTerm || c.CurrentTerm == s.term && !keepsTerm) && c.CurrentTerm != 0 && !isNewTerm
	return !mayHaveHadTerm || has(c, spec.HasRole) || d.c.WholeRun || !d.l.namesAction()
}

// learnAnnouncement decides whether an event comes before the new term, or repeats another.
func (d *decoder) learnAnnouncement(hasOldRole, keepsTerm bool) {
	// Of two names for an election, only one raises the term. A guess without a term is too weak to take that from the other.
	isWeak := d.l.event.Certainty == names.Likely && !d.l.hasTerm()
	raisesTerm := !keepsTerm && !isWeak
	for _, other := range d.uses {
		if other.announces != spec.Unknown && raisesTerm {
			other.announces = spec.Holds
		}
	}
	d.use.announces = spec.Is(hasOldRole || keepsTerm)
	d.reopenOwnVote()
}

// timeoutNames returns how many events have begun an election.
func (d *decoder) timeoutNames() (n int) {
	for _, u := range d.uses {
		if u.announces != spec.Unknown {
			n++
		}
	}
	return n
}

// doubtVote makes a second vote in one term likely if the first may have been none, or if both may be for one server.
func (d *decoder) doubtVote(candidate spec.ID, term uint64) {
	s := d.s
	first := s.vote
	if first == spec.Nil && s.stood == term {
		first = s.id
	}
	if term != s.term || first == spec.Nil || first == candidate {
		return
	}
	if first == s.id {
		d.guess(s.stoodGuesses...)
	}
	if name, other := d.c.NameOf(candidate), d.c.NameOf(first); d.mayBeOneServer(name, other) {
		d.guess(otherServer(name, other))
	}
}

// rememberVote notes the vote of the current server in its term.
func (d *decoder) rememberVote(candidate spec.ID) {
	s := d.s
	if s.vote == candidate {
		return
	}
	s.vote, s.voted = candidate, s.term
	if candidate != s.id {
		d.learn(conventions.Votes, true)
		d.c.serverOf(candidate).backed = s.term
		d.testVoteAfterTimeout()
	}
	d.testOwnVote(s, s.term, s.vote)
	d.testVote(s.id, s.term, candidate, false)
}

// testVote asks about two votes of one server in a term, if the rules cannot compare them. They cannot if either is known
// only from a receipt whose term may be the receiver's.
func (d *decoder) testVote(voter spec.ID, term uint64, candidate spec.ID, isReceipt bool) {
	own := subject{kind: voteOf, server: voter, term: term}
	received := subject{kind: receiptOf, server: voter, term: term}
	earlier, found := d.recall(received)
	if !isReceipt {
		d.show(own, uint64(candidate))
	} else {
		if !found {
			earlier, found = d.recall(own)
		}
		d.show(received, uint64(candidate))
	}
	first := spec.ID(earlier.value)
	if !found || first == candidate || d.mayBeOneServer(d.c.NameOf(first), d.c.NameOf(candidate)) {
		return
	}
	title := earlier.title
	if isReceipt {
		title = d.l.title
	}
	d.ask(title, fmt.Sprintf("%s seems to vote for both %s and %s in term %d. If %q may be logged for an answer of an earlier term, map it to ignore. "+
		"If its term is that of the answer", d.c.NameOf(voter), d.c.NameOf(first), d.c.NameOf(candidate), term, title),
		fmt.Sprintf("keys: {%q: replyTerm}", keyInEvent("term", title)))
}

// testVotes asks about the line of a new leader that itself counts too few votes.
func (d *decoder) testVotes() {
	winsNow := d.s.role == spec.Candidate || d.l.event.Step == names.BecomeLeader // otherwise the count may have been reset
	if winsNow && d.l.has(names.Tally) {
		d.testMajority(names.Tally, d.countOf(names.Tally, gjson.Result.Bool), "becomes leader", "votes")
	}
}

// testCopies asks about the line of a leader that commits, and itself counts too few copies. c is the state on it.
func (d *decoder) testCopies(c spec.State) {
	l, s := d.l, d.s
	commitsNow := l.event.Step == names.AdvanceCommit || s.commitTerm == s.term // otherwise it may have inherited the index
	if c.CommitIndex <= s.commit || s.role != spec.Leader || c.CurrentTerm > s.term || !commitsNow {
		return
	}
	commit := l.number[l.first(names.NewCommit, names.Commit, names.Index)]
	switch {
	case l.has(names.Matches):
		d.testMajority(names.Matches, d.countOf(names.Matches, func(match gjson.Result) bool { return match.Int() >= int64(commit) }), "commits", "copies")
	case l.has(names.Tally) && l.event.Step == names.AdvanceCommit && !l.isState():
		d.testMajority(names.Tally, d.countOf(names.Tally, gjson.Result.Bool), "commits", "copies")
	}
}

// countOf counts the servers under a key, including the current one. The key has their number, a list of their names, or a
// value for each, of which counts says whether it counts.
func (d *decoder) countOf(k names.Key, counts func(gjson.Result) bool) int {
	all, own := gjson.Parse(d.l.text(k)), d.c.NameOf(d.s.id)
	if all.Type != gjson.JSON {
		return int(all.Int())
	}
	n := 1
	for name, v := range all.ForEach {
		isName := all.IsArray() && k == names.Tally && !v.IsBool()
		switch {
		case isName && v.String() != own, !isName && name.Str != own && counts(v):
			n++
		}
	}
	return n
}

func (d *decoder) testMajority(k names.Key, count int, does, what string) {
	voters := d.shared().acting.Len()
	if config := d.c.ConfigOf(d.c.Voters); config != nil {
		voters = config.Quorums[0].Len()
	}
	if count == 0 || 2*count > voters || !d.holds(conventions.FixedVoters) { // 0 is padding, or a counter that was reset
		return
	}
	path := d.l.paths[k]
	d.ask(path, fmt.Sprintf("%s %s with %d of %d %s, as %q shows, and that is no majority. If the key counts something else",
		d.c.NameOf(d.s.id), does, count, voters, what, path), fmt.Sprintf("keys: {%q: ignore}", path))
}
