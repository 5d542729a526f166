package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// This file checks the trace itself, before the machine sees a line. numbers.go, sent.go, order.go, mixture.go and unknownname.go
// have the single checks.

// lines checks the lines of a group before they are replayed. Is a line missing, repeated or late? Was every received
// message sent? Do the lines come from one cluster, oldest first?
//
// It passes its results to the machines as flags of the action: [spec.LinesLost], [spec.OwnLinesLost], [spec.Unsent]
// and [spec.Unplaced].
type lines struct {
	group            *spec.Group
	writers          []*writer // by server ID
	peers            uint64    // a bit for each id below 64 whose messages need no more checks of names
	sent             sent
	answers          answerBook
	sends            sendBook
	lastCommit       lastCommit
	serversWithLines int  // how many servers have lines
	hasNumberGap     bool // a server's line numbers have revealed a gap
	lost             bool // lines of any server are missing before the next one that is replayed
	unmatched        bool // the line of some send is evidently missing
	mayLackSends     bool // lost lines may have included sends
	allowsFastPath   bool // the fast path may be taken: no line is missing, no server is starting, and no seam is open

	namesMayMix bool // see [Options.MayMix]

	signs          *signs // evidence of mixed or misordered lines
	round          round  // the current round of restarts
	falls          int    // how often a term or a commit index fell
	seam           seam   // a place where older lines may follow newer ones
	highestLedTerm uint64 // the highest term in which a server became leader

	unknownNames []*unknownName // names that may not refer to any server
	undated      undated

	followsGap bool `state:"-"` // the current line is a state whose number is out of turn

	action  *spec.Action
	flaws   []*spec.Breach // of the current line
	tallies [numLineRules]spec.Tally
}

// writer tracks the lines of one server.
type writer struct {
	*trail

	seq           uint64 // the number or the time of its last line that was in order
	before        uint64 // the time of the line before that one
	late          uint64 // the number or the time of its last line that came too late
	seqAtLateLine uint64 // what seq was when that late line came
	lateInOrder   uint8  // number of consecutive late lines that are in order among themselves

	countsAnew bool     // it has begun to count anew, in a trace that is not declared complete
	readsBack  spec.Ref // the last line that belongs to its last restart

	counts       bool // it numbers its lines without gaps, so that a missing one is noticed
	gap          bool // one of its lines is missing or was skipped, so its state is unknown
	mayLackSends bool // some of its lines are missing and may have included sends

	hasLines       bool   // it has lines
	settled        bool   // all checks of its start are done
	started        bool   // it has started in this round
	isCompared     bool   // its states before and after that start were compared, or it is new
	heard          heard  // what others received from it before its first line
	termBeforeWipe uint64 // its term before it restarted empty; 0 once its next term is known
	past           past   // set while it is cut off from the history of its group
	offer          offer
	circle         circle // with whom it exchanges messages

	known       bool         // it has lines, or a configuration names it
	named       bool         // it is the other end of a message
	unknownName *unknownName // set while the name is not known
	blank       *unknownName // the unknown name that it last voted for, in blankTerm; otherwise nil
	blankTerm   uint64
}

// The rules that are judged here, in the order of lineRules.
const (
	numberRule = iota
	timeRule
	sentRule
	serverRule
	orderRule
	numLineRules
)

var lineRules = [numLineRules]*spec.Rule{
	quality.LinesInSequence, quality.TimeAdvances, quality.MessageSent, quality.OneServerPerName, quality.OldestLineFirst,
}

// newLines returns the line checks for a new group. kin belongs to an earlier group of the same [spec.Group.Family], or
// is nil. Two clusters may be mixed across such groups, so they share their evidence.
func newLines(g *spec.Group, kin *lines) *lines {
	l := &lines{group: g, signs: &signs{}}
	if kin != nil {
		l.signs = kin.signs
	} else if g.Guessed() {
		l.signs.trails = make(map[string]*trail)
	}
	return l
}

// look checks a line and reports whether to replay it. Its flaws are in l.flaws until the next call. A line that is
// not replayed always has one.
func (l *lines) look(a *spec.Action) (replay bool) {
	l.action, l.followsGap = a, false
	l.flaws = l.flaws[:0]
	w := l.writer(a.Server)
	switch {
	case a.Seq == 0: // the line has neither a number nor a time
		replay = true
	case a.Flags&spec.ClockSeq != 0:
		replay = l.checkTime(w, a)
	case l.hasGuessedNumbers():
		replay = l.checkNumberOfState(w, a)
	default:
		replay = l.checkNumber(w, a)
	}
	// The fast path. On nearly every line, nothing is missing, nobody is starting, and the server simply goes on.
	const unusual = spec.LinesLost | spec.SentElsewhere | spec.Unsent | spec.Undated | spec.Restarted
	t := w.trail
	before := &a.Before
	after := &a.After
	goesOn := false
	if l.allowsFastPath && t.steady == w && !l.group.Doubled {
		goesOn = a.Flags&unusual == 0 && a.Kind != spec.Restart && a.Kind != spec.BecomeLeader
	}
	if goesOn && before.Has != 0 {
		onlySameTerm := before.Has == spec.HasTerm&t.at.has && before.CurrentTerm == t.at.term
		goesOn = onlySameTerm || t.tryAdvance(before)
	}
	if goesOn && (after.Has == 0 || t.tryAdvance(after)) {
		t.at.ref = a.Ref
		t.at.shown = before.Has | after.Has
		l.signs.beginnings.now++
	} else {
		l.lookClosely(w, a, replay)
	}
	switch a.Kind {
	case spec.Send, spec.Receive:
		l.checkMessage(w, a)
	case spec.Timeout, spec.BecomePreCandidate:
		t.countCampaign(a.Kind)
		l.signs.campaigned = true
	}
	if l.group.WholeRun && !l.group.Apart {
		l.lastCommit.follow(w, a)
	}
	if beside := hidden.BesideOf(a); beside != nil && replay {
		l.checkMessagesOfState(a, beside)
	}
	return replay
}

// lookClosely checks the state and the vote that a line shows, and what may be missing before it.
func (l *lines) lookClosely(w *writer, a *spec.Action, replay bool) {
	l.flagLost(w, a, replay)
	if a.StartsEmpty() && w.circle.talksTo.Len() == 0 {
		w.circle.beganEmpty = true
	}
	if l.group.Doubled {
		l.reportMixed("a configuration names a server twice")
	}
	if (a.Before.Has|a.After.Has)&spec.HasVote != 0 {
		l.checkVoteName(w, a, &a.Before)
		l.checkVoteName(w, a, &a.After)
	}
	l.follow(w, a)
	if l.seam.open {
		l.dismissSeam(w, a)
	}

	// Decide whether the next line may take the fast path.
	l.allowsFastPath = !l.lost && l.round.starts == 0 && !l.seam.open
	w.steady = nil
	nothingOpen := w.settled && !w.gap && !w.isCutOff()
	mayBeginAgain := l.group.Guessed() && w.mayBegin()
	if nothingOpen && !mayBeginAgain {
		w.steady = w
	}
}

// writer returns the record of a server, made on first use.
func (l *lines) writer(id spec.ID) *writer {
	if int(id) < len(l.writers) {
		return l.writers[id]
	}
	return l.newWriter(id)
}

func (l *lines) newWriter(id spec.ID) *writer {
	for int(id) >= len(l.writers) {
		l.writers = append(l.writers, &writer{trail: l.signs.trail(l.group.NameOf(spec.ID(len(l.writers))))})
	}
	return l.writers[id]
}

// lose records that lines of any server may have been lost.
func (l *lines) lose() {
	l.lost = true
	l.mayLackSends = true
	l.allowsFastPath = false
}

// flagLost notes missing and undated lines, and flags the next replayed action.
func (l *lines) flagLost(w *writer, a *spec.Action, replay bool) {
	if a.Flags&spec.Undated != 0 && l.undated.ref == 0 {
		l.undated = undated{a.Ref, a.Server}
	}
	if a.Flags&spec.LinesLost != 0 {
		l.lose()
	}
	if a.Flags&spec.SentElsewhere != 0 {
		l.mayLackSends = true
	}
	if a.Flags&(spec.SentElsewhere|spec.Unsent) != 0 {
		l.unmatched = true
	}
	if !replay { // keep the flags for the next line that is replayed
		return
	}
	if l.lost {
		a.Flags |= spec.LinesLost
	}
	if w.gap {
		a.Flags |= spec.OwnLinesLost
	}
	l.lost = false
	w.gap = false
}

// mixture returns the finding that the lines are certainly mixed or misordered, or nil. It applies to all lines of
// all groups that share the evidence.
func (l *lines) mixture() *spec.Breach { return l.signs.found }

// tally returns how often a rule was decided; ok is false if it is not judged here.
func (l *lines) tally(r *spec.Rule) (t spec.Tally, ok bool) {
	for k := range lineRules {
		if lineRules[k] == r {
			return l.tallies[k], true
		}
	}
	return t, false
}

// flaw adds a flaw of the trace that the current line shows.
func (l *lines) flaw(rule int, fields []spec.Field, format string, args ...any) *spec.Breach {
	l.tallies[rule].Broken++
	b := &spec.Breach{
		Rule: lineRules[rule], Group: l.group.Index, Server: l.action.Server, Ref: l.action.Ref,
		Message: fmt.Sprintf(format, args...), Fields: fields,
	}
	l.flaws = append(l.flaws, b)
	return b
}

// name returns the name of the server of the current line.
func (l *lines) name() string { return l.group.NameOf(l.action.Server) }

var inServer = []spec.Field{spec.FieldServer}
