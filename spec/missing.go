package spec

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file decides what may be missing from the trace before the current line. That follows from what the adapter promises, what
// the user declares, which lines were lost, and the machine's [Reading]. All other code asks m.missing.

// Reading is what a machine assumes about missing lines. Package replay tries several, to tell a violation from a gap in the trace.
type Reading uint8

// The readings of a trace.
const (
	// NothingMissing assumes that the trace has every line that its adapter promises.
	NothingMissing Reading = iota

	// LinesMissing allows any line to be missing, as long as each message has its send or its receipt. So a message may
	// have arrived as soon as it was sent.
	LinesMissing

	// MessagesMissing also allows messages without any line. So a server may have received anything.
	MessagesMissing
)

// believed lists the promises of an adapter that each reading relies on.
var believed = [4]Facts{NothingMissing: ^Facts(0), LinesMissing: ShowsSends, MessagesMissing: 0}

// ofWholeRun are the promises of a recording of states that a lost line withdraws, since two states may then be several steps apart.
const ofWholeRun = ShowsVote | ShowsApply | ShowsReceives | ShowsRestart

// missing says what may have happened without a line. Where it says no, a guard may conclude that what has no line has not happened.
type missing struct {
	promised Facts // what the adapter promises to show, in every reading
	believed Facts // the part of that on which this reading relies
	implied  Implied

	anyLine     bool // this reading lets any line be missing
	lostLines   bool // some are known to be lost
	order       bool // each server has its own file, so that only clocks order the lines
	roleChanges bool // a term or a role may change without a line that says so

	wholeMessages    bool // a message may have no line at either end
	oneEndOfMessages bool // it may lack only its send or its receipt, so it may arrive as soon as it is sent
	impliedMessages  bool // the program logs some kinds nowhere, and infer_messages.go supplies them

	// causes is false only for a whole run with implied messages, in order, of which no line is lost. The cause of every step is
	// then on an earlier line. Events count as in order once their files are merged: package replay makes a finding that needs this
	// inconclusive, where a skipped check would pass. causesOfState is false if this line is also a state.
	causes, causesOfState bool

	byAuthorsChoice bool // the user has chosen the lines, and so can declare more than a production log shows
}

// decideMissing sets m.missing. It runs before each line, and again if that line reveals a gap or a convention.
func (m *Machine) decideMissing() {
	g, x := m.Group, &m.missing
	x.promised, x.believed, x.implied = g.Shows, g.Shows&believed[m.reading&3], g.Implied
	x.anyLine, x.lostLines, x.order = m.reading != NothingMissing, m.gaps > 0, g.Apart && !m.hasConvention(conventions.InOrder)
	if g.OfStates && (x.lostLines || m.action.Flags&LinesLost != 0) {
		x.believed &^= ofWholeRun
	}
	x.roleChanges = !g.Profile.RolesAnnounced || x.linesOf(ShowsTerm)
	x.oneEndOfMessages = m.reading == LinesMissing && !x.linesOf(ShowsSends)
	x.wholeMessages = x.linesOf(ShowsReceives) && !x.oneEndOfMessages
	x.impliedMessages = g.Implied != 0
	areEvents := g.Plain && !g.OfStates
	x.causes = !x.impliedMessages || x.order && !areEvents || x.lostLines || x.linesOf(ShowsReceives)
	x.causesOfState = x.causes || !m.lineIsState
	x.byAuthorsChoice = g.Recorded || x.impliedMessages
}

// linesOf reports whether a line for any of some facts may be missing.
func (x *missing) linesOf(f Facts) bool { return x.believed&f != f }

// byDesign reports whether the adapter promises none of some facts. The answer is the same in every reading.
func (x *missing) byDesign(f Facts) bool { return x.promised&f == 0 }

// implies reports whether one kind of message or write may lack its line, even if no line is lost.
func (x *missing) implies(kind Implied) bool { return x.implied&kind != 0 }

// The rest depends on which servers and messages the lines have shown so far.

// allShown reports whether every server that a line names has all its lines in this group. A single server may
// have peers that no line names.
func (m *Machine) allShown() bool {
	lacksLines := func(s *server) bool { return s == nil || !s.lines.any }
	g := m.Group
	allNamed := !g.Split && (g.Servers() > 1 || g.Declared())
	return allNamed && len(m.servers) > g.Servers() && !slices.ContainsFunc(m.servers[1:], lacksLines) // id 0 is Nil
}

// electionsOnly reports whether the trace may leave out replication: it promises nothing about logs, and has shown no
// AppendEntries so far. Its promise to show all messages then covers only the votes.
func (m *Machine) electionsOnly() bool {
	if m.sawFirstElection && !m.hasSeenLeader() { // there is nothing to leave out yet
		return false
	}
	promisesLogs := !m.missing.byDesign(ShowsLastIndex | ShowsLogTerms | ShowsCommit)
	return !promisesLogs && m.messageTypesSeen&(1<<AppendEntriesRequest) == 0
}

// votesUnseen reports whether a majority may have voted without any line: the trace omits sent answers, or has shown no
// vote so far.
func (m *Machine) votesUnseen() bool {
	return m.Group.Profile.VoteAnswersUnsent || m.messageTypesSeen&(1<<RequestVoteRequest|1<<RequestVoteResponse) == 0
}
