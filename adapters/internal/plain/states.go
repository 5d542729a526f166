package plain

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads the variables that a line shows of its server (term, role, vote, commit index, end of the log) into a [spec.State],
// which is called c throughout. [decoder.step] compares that with the server's last state, and adds the steps that no line has
// announced. For example, a follower of term 2 that next appears as a candidate of term 3 must have timed out.

const logEnd = spec.HasLastIndex | spec.HasLastTerm

func setTerm(c *spec.State, term uint64) { c.Has, c.CurrentTerm = c.Has|spec.HasTerm, term }

// defaultTerm gives a state a term, unless it has one.
func defaultTerm(c *spec.State, term uint64) {
	if !has(c, spec.HasTerm) {
		setTerm(c, term)
	}
}

func setCommit(c *spec.State, index uint64) { c.Has, c.CommitIndex = c.Has|spec.HasCommit, index }

func setRole(c *spec.State, r spec.Role) { c.Has, c.Role = c.Has|spec.HasRole, r }

func setLastIndex(c *spec.State, index uint64) { c.Has, c.LastIndex = c.Has|spec.HasLastIndex, index }

// has takes a pointer, since even an inlined call would copy the whole state.
func has(c *spec.State, field spec.StateFields) bool { return c.Has&field != 0 }

// forget removes some variables from a state, so that the reference machine does not check them.
func forget(c *spec.State, fields spec.StateFields) {
	c.Has &^= fields
	if fields&spec.HasRole != 0 {
		c.Role = spec.UnknownRole
	}
	if fields&spec.HasVote != 0 {
		c.VotedFor = spec.Nil
	}
	if fields&spec.HasCommit != 0 {
		c.CommitIndex = 0
	}
	if fields&spec.HasTerm != 0 {
		c.CurrentTerm = 0
	}
}

// changesTerm reports whether a state has another term than the last line of s.
func (s *server) changesTerm(c *spec.State) bool {
	return has(c, spec.HasTerm) && c.CurrentTerm != s.term
}

// hasLeft reports whether a state has a term that s has left.
func (s *server) hasLeft(c *spec.State) bool { return has(c, spec.HasTerm) && c.CurrentTerm < s.term }

// leads reports whether the last line of s has shown it as the leader of a term.
func (s *server) leads(term uint64) bool { return s.role == spec.Leader && term == s.term }

// mayShowOldTerm reports whether a state has a term that its server has left, on a line whose event is not documented or mapped.
func (d *decoder) mayShowOldTerm(c spec.State) bool { return d.s.hasLeft(&c) && !d.showsOwnValues() }

// state returns what a line shows of its server under keys that cannot be those of a message.
func (d *decoder) state() (c spec.State) {
	l := d.l
	if k := l.keyOfOwnTerm(); k != names.NoKey {
		setTerm(&c, l.number[k])
	}
	if l.role != spec.UnknownRole {
		setRole(&c, l.role)
	}
	if l.has(names.Vote) {
		d.showsVote(&c)
	}
	if l.has(names.NewCommit) {
		setCommit(&c, d.position(names.NewCommit))
	}
	if l.has(names.Applied) && l.title == "" && !d.holds(conventions.Applies) { // beside events, it may run ahead of their lines
		c.Has, c.AppliedIndex = c.Has|spec.HasApplied, d.position(names.Applied)
	}
	if l.has(names.Length) && !d.holds(conventions.Compaction) {
		setLastIndex(&c, d.position(names.Length))
	}
	d.showsEnd(&c, names.OwnLastIndex, names.OwnLastTerm)
	return c
}

// showsVote reads votedFor. 0 is no vote, unless a server of that name has campaigned.
func (d *decoder) showsVote(c *spec.State) {
	isCandidate0 := func(s *server) bool { return s.stood > 0 && d.c.NameOf(s.id) == "0" }
	if d.l.text(names.Vote) == "0" && !slices.ContainsFunc(d.c.servers, isCandidate0) {
		return
	}
	if candidate := d.peer(names.Vote); candidate != nil {
		c.Has, c.VotedFor = c.Has|spec.HasVote, candidate.id
	} else if !d.mayDropVote() {
		c.Has |= spec.HasVote
	}
}

// mayDropVote reports whether the server of a line need not remember its vote. KRaft grants no vote in an epoch whose leader it
// knows, so it stores that leader in place of the vote.
func (d *decoder) mayDropVote() bool {
	l := d.l
	if !d.c.Epochs && !d.holds(conventions.Fetches) {
		return false
	}
	epoch := cmp.Or(l.number[l.first(names.NewTerm, names.OwnTerm, names.Term)], d.s.term)
	leads := l.role == spec.Leader || l.event.Step == names.BecomeLeader
	hasLeader := slices.ContainsFunc(d.c.servers, func(s *server) bool { return s.led == epoch && epoch != 0 })
	return leads || hasLeader || d.peer(names.Leader) != nil
}

// showsEnd takes two keys for the end of the server's own log.
func (d *decoder) showsEnd(c *spec.State, index, term names.Key) {
	if d.l.has(index) {
		setLastIndex(c, d.position(index))
	}
	if d.l.has(term) && c.LastIndex > 0 {
		c.Has, c.LastTerm = c.Has|spec.HasLastTerm, d.l.number[term]
	}
}

// showsBareCommit takes a plain commitIndex, or that under "after", for the server's own, unless another key has that.
func (d *decoder) showsBareCommit(c *spec.State) {
	if d.l.showsCommit() && !has(c, spec.HasCommit) {
		setCommit(c, d.ownCommit())
	}
}

// localState is [decoder.state] for a line without a message.
func (d *decoder) localState() spec.State {
	l, c := d.l, d.state()
	if l.has(names.Term) && !d.termMayBeOfEntry() {
		defaultTerm(&c, l.number[names.Term])
	}
	d.showsBareCommit(&c)
	if !l.has(names.OwnLastIndex) {
		d.showsEnd(&c, l.first(names.LastIndex, names.EndOffset), names.LastTerm)
	}
	return c
}

// termMayBeOfEntry reports whether the bare term of a line about the log is too low to be the server's.
func (d *decoder) termMayBeOfEntry() bool {
	l := d.l
	takesEntry := l.event.Step.Topic() == names.OfLog && l.event.Step != names.ClientRequest
	return takesEntry && !l.has(names.EntryTerm) && l.number[names.Term] < d.s.term && !d.isLabelled()
}

// step adds a step with the state after it. If that state has a role that no line has announced, the change comes first.
func (d *decoder) step(kind spec.Kind, c spec.State) *spec.Action {
	d.readLog(&c)
	if kind != spec.Restart {
		d.doubtState(&c)
	}
	change := d.unannouncedChange(kind, &c)
	if kind == spec.Observe {
		kind = change
	} else if change != spec.Observe {
		d.remember(d.add(change), spec.State{Has: c.Has & (spec.HasTerm | spec.HasRole), CurrentTerm: c.CurrentTerm, Role: c.Role})
	}
	if change == spec.BecomeLeader {
		d.testVotes()
	}
	a := d.add(kind)
	d.showState(a, &c)
	return a
}

// record adds a step with the state after it, and nothing before it. [decoder.readLog] has completed that state.
func (d *decoder) record(kind spec.Kind, c spec.State) *spec.Action {
	a := d.add(kind)
	d.showState(a, &c)
	return a
}

// showState gives the last step its state, and adds the entries that have changed in it.
func (d *decoder) showState(a *spec.Action, c *spec.State) {
	d.testCopies(c)
	d.remember(a, *c)
	if d.written != nil {
		shown := d.add(spec.Observe)
		shown.After, shown.Entries, d.written = *c, append(shown.Entries, d.written...), nil
	}
}

// unannouncedChange returns the step that has given the server its role in c, or Observe if none is needed.
func (d *decoder) unannouncedChange(kind spec.Kind, c *spec.State) spec.Kind {
	s := d.s
	knowsLastTerm := s.hasTerm || d.c.WholeRun
	switch {
	case kind == spec.Timeout, kind == spec.Restart:
	case c.Role == spec.Candidate && s.mayCampaignIn(c.CurrentTerm) && knowsLastTerm && !s.stoodBlindly:
		d.inherit(s)
		return spec.Timeout
	case c.Role == spec.Leader && (s.role != spec.Leader || s.changesTerm(c)):
		return spec.BecomeLeader
	}
	return spec.Observe
}

// doubtState marks a step as a guess if it contradicts the earlier lines of its server, and a harmless habit of logging would explain
// that. A finding that needs the step is then inconclusive.
func (d *decoder) doubtState(c *spec.State) {
	s := d.s
	if s.hasLeft(c) {
		d.inherit(s)
		if c.CurrentTerm+1 == s.stood && s.led != s.stood { // that election may have been a pre-vote
			d.guess(s.stoodGuesses...)
		}
		if step := d.l.event.Step; step != names.Timeout && step != names.BecomeLeader { // a task may log the term in which it began
			d.doubtOwnValues()
		}
	}
	if c.VotedFor != spec.Nil {
		d.doubtVote(c.VotedFor, max(c.CurrentTerm, s.term))
	}
	commitFalls := has(c, spec.HasCommit) && c.CommitIndex < s.commit && s.role == spec.Leader
	if commitFalls && d.l.event.Step != names.AdvanceCommit { // it may have been read before the last line was written
		d.doubtOwnValues()
	}
}

func (d *decoder) doubtOwnValues() {
	if !d.showsOwnValues() {
		d.doubtEvent()
	}
}

// remember gives a step its state, and notes that as the last one of the server.
func (d *decoder) remember(a *spec.Action, c spec.State) {
	s := d.s
	a.After, d.judged = c, d.judged|c.Has
	d.testFormerCount(c.CommitIndex)
	d.followHiddenHeartbeat(c.CommitIndex)
	if d.member {
		d.followCount(a)
	}
	entersTerm := s.changesTerm(&c)
	changesRole := has(&c, spec.HasRole) && c.Role != s.role
	if entersTerm || changesRole || has(&c, spec.HasRole) && a.Guesses == nil {
		s.guesses = a.Guesses
	}
	if showsTermOfCampaign := entersTerm && s.stoodBlindly && s.role == spec.Candidate && c.CurrentTerm == s.term+1; showsTermOfCampaign {
		s.stood = c.CurrentTerm
		s.elections.add(s.stood)
		d.noteCampaign(s, s.stood)
	}
	if entersTerm && (s.hasTerm || s.wasInTerm0) {
		s.entered = c.CurrentTerm
	}
	if entersTerm {
		s.role, s.vote, s.timedOut = spec.UnknownRole, spec.Nil, false
		d.excuseTerm(a)
	}
	if has(&c, spec.HasTerm) {
		s.term, s.hasTerm, s.stoodBlindly, s.interrupted = c.CurrentTerm, true, false, 0
		d.shared().highestTerm = max(d.shared().highestTerm, s.term)
	} else if a.Kind == spec.Timeout {
		s.stoodBlindly, s.elections.areBlind = true, true
		conventions.Settle(&d.c.Recording, skippedTerm(d.shared().highestTerm-1)) // it may be the late line of that election
		d.shared().blindTerm = max(d.shared().blindTerm, d.shared().highestTerm, 1) + 1
	}
	if has(&c, spec.HasRole) {
		d.rememberRole(a)
	}
	if c.VotedFor != spec.Nil {
		d.rememberVote(c.VotedFor)
	}
	if has(&c, spec.HasCommit) {
		s.commit, s.commitTerm, s.countsNext, s.told.shownIn = c.CommitIndex, 0, false, s.term
		d.shared().committed, s.highestCommit = max(d.shared().committed, s.commit), max(s.highestCommit, s.commit)
		if s.role == spec.Leader {
			s.commitTerm, s.told.allowed = s.term, max(s.told.allowed, s.commit)
		}
	}
	d.rememberEnd(c)
	if has(&c, spec.HasLastIndex) {
		d.noteReach(spec.Entry{Index: c.LastIndex, Term: cmp.Or(c.LastTerm, d.shared().highestTerm)})
	}
	d.followOwnVote(a)
	d.confirmEffect(&c)
}

// rememberEnd notes where the log in c ends.
func (d *decoder) rememberEnd(c spec.State) {
	if has(&c, spec.HasLastIndex) {
		d.noteBootstrap(c)
		d.noteNoOp(c)
		d.testForwarded(c)
		d.confirmEarlyAppend(&c)
		d.confirmQueued(&c)
		d.followQueue(&c)
		d.s.end, d.s.endTerm, d.s.writes.endShownIn = c.LastIndex, c.LastTerm, d.s.term
		d.s.openCopy.isUnshown = false
		d.testShownOffer(c)
	}
	d.testUnwritten(&c)
}

func (d *decoder) rememberRole(a *spec.Action) {
	s, c := d.s, a.After
	was := s.role
	switch s.role = c.Role; s.role {
	case was:
	case spec.Leader:
		s.led, s.firstOwn, s.skipped, d.c.elected = s.term, 0, "", true
		s.inherited, s.timedOut = d.shared().committed, false
		d.settleElection()
	case spec.Candidate:
		s.inPreVote, s.owesResignIn, s.firstStood = false, 0, cmp.Or(s.firstStood, s.term)
		s.crashedVote = crashedVote{}
		d.endRewrite("campaigns")
		d.settleElection()
		s.stood, s.stoodGuesses, d.shared().campaigns = s.term, a.Guesses, true
		if !d.showsOwnValues() { // some programs log a pre-vote in the same words
			s.stoodGuesses = conventions.Union(a.Guesses, []conventions.Guess{d.eventAsRead()})
		}
	}
}

// observe reads a state, or an event that only shows variables.
func (d *decoder) observe(c spec.State) {
	l, s := d.l, d.s
	if l.title == "" {
		isInitial := d.c.WholeRun && c.CurrentTerm == 0 // actions may follow it
		d.c.OfStates = d.c.OfStates || !d.recordsActions && !isInitial
		if d.recordsActions && d.takesEntriesUnasked(c) { // as under an unknown label
			d.hidesRequests()
		}
		d.observeState(c)
		return
	}
	if !l.isState() && !l.isStated() || l.event.Step == names.Persist { // it may be in the middle of a step
		forget(&c, spec.HasRole|spec.HasVote)
		if c.CurrentTerm > s.term {
			return
		}
	}
	if d.mayShowOldTerm(c) {
		d.testLowerTerm(c.CurrentTerm)
		return
	}
	a := d.step(spec.Observe, c)
	if l.isStated() && l.hasAny(names.EntryTerm, names.Entries) { // as in the native format, it has written them
		a.Entries = append(a.Entries, d.newEntries()...)
		d.noteAppended(a.Entries)
	}
}

// observeState reads a state without an event, or with a mere label. A follower that has forgotten its commit index has restarted.
func (d *decoder) observeState(c spec.State) {
	l := d.l
	forgotCommit := has(&c, spec.HasCommit) && c.CommitIndex == 0 && d.s.commit > 0
	if d.s.restartsNext || forgotCommit && c.Role == spec.Follower {
		isGuess := !d.s.restartsNext
		d.restart(c)
		if isGuess {
			d.c.GuessedRestart = true
			hidden.SetBasis(d.last, hidden.ResetCommit)
		}
		return
	}
	if !l.has(names.Vote) {
		d.c.Shows &^= spec.ShowsVote
	}
	if !l.has(names.Log) && !has(&c, spec.HasLastIndex) {
		d.suppose(conventions.FollowerLogs, false)
	}
	d.observeVote(c)
}

// observeVote adds the state c, and stores its vote if that is new.
func (d *decoder) observeVote(c spec.State) {
	isNewVote := c.VotedFor != spec.Nil && (c.VotedFor != d.s.vote || d.s.changesTerm(&c))
	d.step(spec.Observe, c)
	if !isNewVote {
		return
	}
	d.storeVote(c)
	if d.isAction() && !d.isRecorded() && d.shared().campaigns { // see [decoder.followRecordedVote]
		d.testVoteHasCandidate(d.c.serverOf(c.VotedFor))
	}
}

// storeVote adds that the vote in c is on disk, since a vote that is logged counts as stored. The entries beside it need not be,
// nor a candidate's own vote if the profile says so.
func (d *decoder) storeVote(c spec.State) {
	stored := d.add(spec.Observe)
	if c.VotedFor != d.s.id || !d.mayStoreVoteLate() {
		stored.Flags = spec.Durable
	}
	stored.After = spec.State{Has: c.Has & (spec.HasTerm | spec.HasVote), CurrentTerm: c.CurrentTerm, VotedFor: c.VotedFor}
}

// eventBesideStates reads a line that lists the servers, or shows the state of each. name is the server of its event, or "".
func (d *decoder) eventBesideStates(name string) adapters.Outcome {
	whole := d.l
	isFirst := len(d.clusters) == 0 && name == ""
	if isFirst {
		d.listVoters("")
	}
	var states []*line
	isStep, isOfMember := name != "" && whole.event.Step.Topic() != names.NoTopic, false
	for state := range whole.states(d.format) {
		switch {
		case isStep && state.text(names.Server) == name:
			whole.takeState(state)
			isOfMember = true
		case state.isState() && !state.down:
			states = append(states, state)
		}
	}
	out := noStep
	isOfNoServer := !isOfMember && whole.serverIsWeak // the id is that of the event
	if isStep && !isOfNoServer || states == nil || whole.event.Step == names.Accuse {
		out = d.event(name)
	}
	// Within one line, a vote follows its candidacy, and a leader counts what its followers have done.
	turn := [...]int{spec.Candidate: -1, spec.Leader: 1}
	slices.SortStableFunc(states, func(a, b *line) int { return turn[a.role] - turn[b.role] })
	var place []conventions.Guess
	if isFirst && slices.ContainsFunc(states, (*line).isLeader) {
		place = d.guessPlace(whole)
	}
	for i := 0; i < len(states) && out.Verdict != adapters.Unrecognised; i++ {
		d.l, d.guesses = states[i], place
		out = d.steps(d.l.text(names.Server))
	}
	return out
}

func (l *line) isLeader() bool { return l.role == spec.Leader }

// guessPlace returns the guess that the states on the first line of a trace come before its other lines. If they have a leader and no
// time, they may as well be the result of the run.
func (d *decoder) guessPlace(l *line) []conventions.Guess {
	if l.has(names.Time) || l.stated[names.Members] {
		return nil
	}
	g := keyIs(l.paths[names.Members], names.Members)
	g.Text = "the states in " + g.Name + " come before all other lines"
	return []conventions.Guess{g}
}
