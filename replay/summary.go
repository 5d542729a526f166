package replay

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/judge"
	"github.com/tracecheck/tracecheck/internal/stall"
	"github.com/tracecheck/tracecheck/replay/internal/holdings"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
	"github.com/tracecheck/tracecheck/spec/own"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// This file sums up a trace after its last line. [Checker.Finish] decides which findings are violations, counts the coverage of
// each rule, and gives the verdict.

// Summary is what replay knows of a trace after its last action.
type Summary struct {
	Verdict   Verdict
	Actions   uint64
	Groups    int
	Servers   int
	Elections uint64 // leaders elected
	Restarts  uint64
	MaxTerm   uint64
	MaxCommit uint64

	// Assumed is what the replay has taken for true, although some lines speak against it.
	Assumed assume.List `state:"-"`

	// Left is what the replay was given and could not decide.
	Left assume.Omissions `state:"-"`

	// Unanswered: the trace shows too little of elections, of replication, of the servers' data and of what clients were told.
	Unanswered bool `state:"-"`

	// Mixed: Assumed is not empty, so the trace may hold the lines of several clusters, or be in the wrong order.
	Mixed bool
	// Jumbled: Mixed, and more than the time stamps suggests it.
	Jumbled bool

	PassedOver uint64     // late or repeated actions that were skipped
	Spoilt     bool       // the meaning of the trace is unclear, see [spec.Rule.Spoils]
	Shown      spec.Facts // the kinds of facts that the lines have shown
	Exercised  int        // rules that had anything to check, also those that were not asked for

	Findings []Finding // in the order of their lines; violations and Q findings

	// How many findings there are, folded ones and those beyond the limit of listed
	// ones included.
	Violations uint64 // findings that missing lines cannot explain
	Open       uint64 // findings that a missing line would explain
	Quality    uint64 // about the trace itself
	Alarms     uint64 // that the implementation has raised itself

	// Doubt says what keeps a trace without findings from conforming, and which invariants of the
	// user's specification take too long.
	Doubt spec.Doubt

	Module        *Module // nil without [Options.Module]
	SecondOpinion *Module // nil unless [Options.SecondOpinion] has found a run to judge. It changes no verdict

	Hazards  []Hazard    // they change no verdict
	Unproved assume.List `state:"-"` // what must be true, beside the rules, for the steps to be safe

	// LeaderlessTerms is how many terms without a leader a recording ends with; 0 unless there are several.
	LeaderlessTerms uint64 `state:"-"`

	// Stalls are the waits that are open at the end of a recording, and TestResult is its last [spec.Call.TestResult]. Neither
	// changes the verdict.
	Stalls     []stall.Stall `state:"-"`
	TestResult string        `state:"-"`

	// Notes say how the trace was read, and what its header could change.
	Notes []Note

	Coverage []Coverage // one for each rule, in the order of the rules

	// Aspects say in the user's terms what was checked and what was not; see [Summary.Cover].
	Aspects []Aspect
	// Unseen is nil unless the trace is a user's own recording of a Raft.
	Unseen *Unseen `state:"-"`

	// Situations says how often each has occurred; nil unless the trace shows the messages of a Raft. OwnRecorder is set if
	// the user has recorded them, so that the trace is probably that of a test.
	Situations  []Situation
	OwnRecorder bool

	// Gaps are the keys of Figure 2 that were not read in a trace of calls.
	Gaps []Gap

	Account *loss.Account // the data losses; nil if the logs do not show data
	Disks   Disks         // what was looked at on disks, beside the lines

	unread bool // a key that most rules need was not found

	allCoverage []Coverage `state:"-"` // also of the rules that the options leave out
}

// Note is a sentence for the author of a trace.
type Note struct {
	Topic string `json:"topic"` // one word, such as "keys", "voters" or "profile"
	Text  string `json:"text"`

	At spec.Ref `json:"-"` // the line that it is about; 0 if there is none
}

// Finish returns the outcome. The Checker must not be used afterwards.
func (c *Checker) Finish() *Summary {
	s := &Summary{Actions: c.actions, Account: c.ledger.Account(), Disks: c.disks}
	c.noteHidden(s)
	shows := spec.Facts(0)
	mixed := false
	var live []*trial
	var groups []*spec.Group
	for _, t := range c.trials {
		if t == nil {
			continue
		}
		live = append(live, t)
		c.noteGroup(t, s)
		book := t.first.Book
		s.Groups++
		groups = append(groups, t.group)
		s.Elections += book.Elections
		s.Restarts += book.Restarts
		s.MaxTerm = max(s.MaxTerm, book.MaxTerm)
		s.MaxCommit = max(s.MaxCommit, book.MaxCommit)
		s.PassedOver += t.passedOver
		shows |= t.group.Shows
		s.Shown |= t.group.Shows & t.shown.facts()
		s.addDoubt(book.Doubt())
		mixed = mixed || t.lines.mixture() != nil
		t.noteGuesses(s)
	}
	s.Servers = spec.CountServers(groups)
	c.Broken(func(r *spec.Rule, violations, open uint64) {
		switch {
		case r.Quality():
			s.Quality += violations
			return
		case r.Alarm():
			s.Alarms += violations
			return
		}
		s.Violations += violations
		s.Open += open
	})
	for r := range c.quality {
		s.Spoilt = s.Spoilt || r.Spoils
	}
	verified := uint64(0)
	if len(live) > 0 || s.Account == nil || c.judged != nil { // otherwise no line is about a protocol
		verified = c.cover(s, live, shows)
	}
	if slices.ContainsFunc(live, func(t *trial) bool { return !t.hasUserSpec() }) {
		c.coverHoldings(s)
		s.Unseen = unseen(s.Coverage, live, c.groups.Rows != nil)
		s.coverTopics(live)
	}
	if slices.ContainsFunc(live, func(t *trial) bool { return t.hasOnlyCalls }) {
		s.coverCalls()
	}
	s.coverInvariants()
	c.settle(s)
	c.noteRows(s)
	c.noteModule(s, live)
	s.noteOmissions(mixed)
	answered := verified > 0 && s.answersQuestion(live) || s.showsElectionInLogs(c.Logs)
	s.Unanswered = !answered
	s.Verdict = Verdict(judge.Judge(judge.Part{Claims: s.claims(), Left: s.Left, Enough: verified > 0})) // for callers without other evidence
	return s
}

// addDoubt adds what is unknown about one group. The summary keeps the line of the first group that has one.
func (s *Summary) addDoubt(d spec.Doubt) {
	if s.Doubt.Ref == 0 {
		s.Doubt.Ref, s.Doubt.Why = d.Ref, d.Why
	}
	s.Doubt.Unfinished = appendMissing(s.Doubt.Unfinished, d.Unfinished)
	s.Doubt.Undecided = appendMissing(s.Doubt.Undecided, d.Undecided)
	s.Doubt.LearnedSets = appendMissing(s.Doubt.LearnedSets, d.LearnedSets)
}

func appendMissing(names, more []string) []string {
	for _, name := range more {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// coverInvariants says what was left out of the invariants of a user's specification.
func (s *Summary) coverInvariants() {
	if names := s.Doubt.Undecided; len(names) > 0 {
		s.Cover(Aspect{Topic: "invariants", Text: strings.Join(names, ", ") + " after some steps, where the value is unknown or undefined"})
	} else if sets := s.Doubt.LearnedSets; len(sets) > 0 {
		s.Cover(Aspect{Topic: "invariants", Text: "the invariants for any member of " + strings.Join(sets, " or ") + " that the log does not show"})
	}
}

// noteOmissions adds what keeps the lines from passing, however much they show. mixed says that they are of several clusters.
func (s *Summary) noteOmissions(mixed bool) {
	if mixed || s.Spoilt {
		s.Left = append(s.Left, assume.Incomparable)
	}
	if s.Doubt.Ref != 0 {
		s.Left.Add(assume.Undecided, cmp.Or(s.Doubt.Why, "some steps could not be decided"))
	}
	if names := s.Doubt.Unfinished; len(names) > 0 {
		s.Left.Add(assume.Undecided, "not checked to the end: "+strings.Join(names, ", "))
	}
	if names := s.Doubt.Undecided; len(names) > 0 {
		s.Left.Add(assume.Undecided, "not evaluated after every step: "+strings.Join(names, ", "))
	}
	if s.Module != nil && s.Module.Unchecked {
		s.Left.Add(assume.Undecided, "some steps were not checked against "+s.Module.Name)
	}
	if s.unread {
		s.Left.Add(assume.Undecided, "a key that most rules need was not found")
	}
	if 10*s.PassedOver > s.Actions {
		s.Left.Add(assume.Undecided, "more than a tenth of the lines were late or repeated")
	}
}

// noteGroup adds what the author of a trace should know about one group.
func (c *Checker) noteGroup(t *trial, s *Summary) {
	if t.messageCheck != nil {
		t.countCalls()
	}
	t.countSituations(s)
	t.noteHowRead(s)
	if c.groups.Rows == nil || !t.noteWholeRunOfRows(s) {
		t.noteDeclarations(s)
	}
	t.noteHazards(s, c.options.Skip)
	t.noteStalls(s)
	t.noteDropped(s)
	t.coverOutdated(s)
	t.coverUnfetched(s)
	t.noteUnproved(s)
	t.noteStates(s)
	if t.hasOnlyCalls || t.hasStepsAndCalls {
		t.noteCalls(s)
	}
	mayHaveHeader := t.group.Recorded || t.group.OfStates || t.group.Plain && t.group.WholeRun
	switch {
	case t.hasOnlyCalls, !mayHaveHeader, t.strongestFinding == aboutTrace:
	case len(t.history.actions) > 0 && t.lines.guesses() == nil:
		c.noteProfile(t, s)
	}
}

// cover fills in how often each rule was decided, and returns how often any was.
func (c *Checker) cover(s *Summary, live []*trial, shows spec.Facts) (verified uint64) {
	for _, r := range Rules() {
		if n := c.judged[r]; n != nil {
			verified += c.covered(s, Coverage{Rule: r, Verified: n.Verified, Assumed: n.Assumed, Broken: n.Broken})
			continue
		}
		if !judged(r, live) || len(live) == 0 && c.judged != nil {
			continue
		}
		cov := Coverage{Rule: r, Broken: c.quality[r], Missing: r.Needs &^ shows}
		for _, t := range live {
			if t.hasOnlyCalls || t.hasCalls() && slices.Contains(msgcheck.Rules, r) {
				cov.Missing = 0 // the message check needs no state
			}
			n := t.tally(r)
			if held := c.comparisonOf(t.index); held != nil && r == holdings.Rule {
				n.Verified += held.Tally().Verified
			}
			cov.Verified += n.Verified
			cov.Assumed += n.Assumed
			if by := t.broken[r]; by != nil {
				for _, n := range by {
					cov.Broken += n
				}
			}
		}
		verified += c.covered(s, cov)
	}
	return verified
}

// covered adds the coverage of one rule, and returns how often it was decided.
func (c *Checker) covered(s *Summary, cov Coverage) (verified uint64) {
	s.allCoverage = append(s.allCoverage, cov)
	if cov.exercised() {
		s.Exercised++
	}
	if c.hidden[cov.Rule] || cov.Rule.Quality() && cov.Status() == "not exercised" { // nothing could be wrong in that way
		return 0
	}
	s.Coverage = append(s.Coverage, cov)
	if cov.Rule.Quality() {
		return 0
	}
	return cov.Verified
}

// settle decides at the end which findings are violations, and adds all findings to the summary.
//
// Until now each strength had its own limit, because a later line might have withdrawn the weaker violations.
func (c *Checker) settle(s *Summary) {
	c.placeCallFindings()
	violations := 0
	for _, f := range c.findings {
		if f.strength != aboutTrace && f.strength != proven {
			t := c.trials[f.Group]
			open := f.strength < t.strengthForViolation(f.Rule)
			f.Withdrawn = open && !f.Open
			f.Open, f.RestsOn = open, t.guessesUnder(f.Rule)
			if open && f.RestsOn == nil {
				f.RestsOn = t.guessesOfMajorities()
			}
			isWithdrawnByGuess := f.Withdrawn && t.lines.guesses() != nil
			restsOnRows := t.rows != nil && f.RestsOn != nil
			restsOnStates := t.group.OfStates && f.RestsOn != nil && f.strength > inDoubt
			if isWithdrawnByGuess || restsOnRows || restsOnStates {
				f.Missing = spec.Mark{}
				f.Unless = f.RestsOn[0].Unless
			}
			t.addLineGuesses(f)
		}
		if f.strength != aboutTrace && !f.Open {
			violations++
			f.Unlisted = !c.options.Live && c.options.MaxFindings > 0 && violations > c.options.MaxFindings
		}
		if !f.Unlisted {
			s.Findings = append(s.Findings, *f)
		}
	}
}

// hasUserSpec reports whether the group is checked against a user's specification.
func (t *trial) hasUserSpec() bool {
	_, is := t.first.Decided(own.Rules[0])
	return is
}

// judged reports whether a rule applies to any of the groups. Without groups, Raft's rules apply.
func judged(r *spec.Rule, live []*trial) bool {
	ofSteps := func(t *trial) bool { return !t.hasOnlyCalls }
	if len(live) > 0 && !slices.ContainsFunc(live, ofSteps) {
		return slices.Contains(msgcheck.Rules, r) || slices.Contains(rulesOfReplicas, r)
	}
	if slices.Contains(msgcheck.Rules, r) && slices.ContainsFunc(live, (*trial).hasCalls) {
		return true
	}
	if r.Invariant() { // the invariants do not apply to a user's specification
		return len(live) == 0 || slices.ContainsFunc(live, func(t *trial) bool { return !t.hasUserSpec() })
	}
	lines := slices.Contains(quality.Rules, r)
	for _, t := range live {
		if _, own := t.first.Decided(r); own || lines && t.group.Protocol == nil {
			return true
		}
	}
	return len(live) == 0 && (lines || slices.Contains(spec.Rules, r))
}

// Broken calls each with the number of violations and of inconclusive findings so far, per rule and including
// repeats.
func (c *Checker) Broken(each func(r *spec.Rule, certain, open uint64)) {
	for r, times := range c.quality {
		each(r, times, 0)
	}
	for r, n := range c.judged {
		each(r, n.Broken-c.doubtful[r], c.doubtful[r])
	}
	for _, t := range c.trials {
		if t == nil || t.broken == nil {
			continue
		}
		for r, by := range t.broken {
			needed := t.strengthForViolation(r)
			var sure, open uint64
			for k, n := range by {
				if strength(k) >= needed {
					sure += n
				} else {
					open += n
				}
			}
			each(r, sure, open)
		}
	}
}

// Standings calls each with the current state of every server. It is for watching a live log.
func (c *Checker) Standings(each func(g *spec.Group, server spec.ID, s spec.State)) {
	for _, t := range c.trials {
		if t == nil {
			continue
		}
		for id := 1; id <= t.group.Servers(); id++ {
			if s := t.first.State(spec.ID(id)); s.Has != 0 {
				each(t.group, spec.ID(id), s)
			}
		}
	}
}

// Groups is how many groups have been seen.
func (c *Checker) Groups() (n int) {
	for _, t := range c.trials {
		if t != nil {
			n++
		}
	}
	return n
}
