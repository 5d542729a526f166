package check

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// majority is one that a win or a commit needs, and that the lines before it do not show. Those lines may just be missing, so this
// type looks for evidence that they are not: the lines exist and come too late, or too many servers have voted for another candidate.
type majority struct {
	at     spec.Ref // the line that needs it
	leader spec.ID
	term   uint64
	index  uint64 // that the leader commits; 0 for an election

	isReached     bool // the count has come to that line
	showsKind     bool // some line shows a vote, or a follower's copy of an entry
	voters        int
	early, late   spec.Set // the other servers whose support a line shows before that line, and only from there on
	anywhere      spec.Set // those whose support any line allows, also a mere state or a later copy
	votedForOther spec.Set
	mayCampaign   spec.Set // their elections are tentative until they ask for a vote, or get one

	hasCampaigned bool // the leader has begun an earlier election
	hasStrayVote  bool // without one it got a vote of an earlier term, whose line may show the term before its step

	// How the trace begins.
	leadersFirst   spec.Ref // its first line
	firstAppended  uint64   // the index of the first entry that any leader appends
	firstTerm      uint64   // the first that any step shows
	hasOlderEntry  bool     // a request of the leader shows that the committed entry is from before that term
	advances       bool     // a line shows that the leader has not begun its term with that commit index
	showsCandidate bool     // it begins before the leader's election
	namesTimeouts  bool     // under the name of that action
	lacksTimeout   bool     // the leader is already a candidate on its first line
	showsTimeouts  bool     // elections have lines
	isImplied      bool     // the line that needs the majority shows more than a win, such as a leader's request
}

// claims has what each line says that needs a majority, since a finding does not say which index or role it is about.
type claims map[spec.Ref]claim

type claim struct {
	commit  uint64 // the highest index that it calls committed
	wins    bool
	appends bool   // it surely creates an entry in a stated term
	led     uint64 // the term of a leader whose request it receives; the receiver may be in a later one
}

func (c claims) follow(a *spec.Action) {
	was := c[a.Ref]
	now := was
	now.commit = max(was.commit, a.After.CommitIndex, a.Index, a.Message.Commit)
	now.wins = was.wins || a.Kind == spec.BecomeLeader
	if a.Kind == spec.ClientRequest {
		now.appends = a.Guesses == nil && a.After.CurrentTerm != 0
	}
	if t := a.Message.Type; a.Kind == spec.Receive && (t == spec.AppendEntriesRequest || t == spec.HeartbeatRequest) {
		now.led = a.Message.Term
	}
	if now != was {
		c[a.Ref] = now
	}
}

// lacking returns the first finding about a majority, and that majority. Both are nil if there is none.
func (c claims) lacking(findings []*report.Finding) (*report.Finding, *majority) {
	for _, f := range findings {
		switch {
		case f.Rule == spec.ElectionQuorum && c[f.Ref].wins:
			return f, &majority{at: f.Ref, leader: f.Server, term: f.Term, showsKind: true}
		case f.Rule == spec.ElectionQuorum:
			return f, &majority{at: f.Ref, leader: f.Server, term: cmp.Or(c[f.Ref].led, f.Term), showsKind: true}
		case f.Rule == spec.AppendFromLeader, f.Rule == spec.EntryOrigin && c[f.Ref].appends: // it leads without a win
			return f, &majority{at: f.Ref, leader: f.Server, term: f.Term}
		case f.Rule == spec.CommitQuorum && c[f.Ref].commit != 0:
			return f, &majority{at: f.Ref, leader: f.Server, term: f.Term, index: c[f.Ref].commit}
		}
	}
	if f := findings[0]; f.Rule == spec.RoleGraph && c[f.Ref].wins { // the votes of a winner that was no candidate were not counted
		return f, &majority{at: f.Ref, leader: f.Server, term: f.Term}
	}
	return nil, nil
}

// count takes each step of the trace.
func (m *majority) count(a *spec.Action, g *spec.Group) {
	if c := g.ConfigOf(g.Voters); c != nil && len(c.Quorums) > 0 {
		m.voters = c.Quorums[0].Len()
	}
	m.isReached = m.isReached || a.Ref == m.at
	m.showsKind = m.showsKind || m.index != 0 && m.isCopy(a)
	m.followStart(a)
	m.followCommit(a)
	m.countRivals(a, g)
	m.followStrayVote(a)
	if s := cmp.Or(m.supporter(a), m.possibleSupporter(a)); s != spec.Nil && s != m.leader {
		m.anywhere.Add(s)
	}
	switch s := m.supporter(a); {
	case s == spec.Nil, s == m.leader, m.early.Has(s):
	case !m.isReached:
		m.early.Add(s)
	case m.index == 0 && a.Kind == spec.Receive && !m.showsCandidate && m.isImplied: // an excerpt begins after the win, and a spare vote arrives
	default:
		m.late.Add(s)
	}
}

// countRivals looks for the votes that the leader cannot have had.
func (m *majority) countRivals(a *spec.Action, g *spec.Group) {
	if msg := &a.Message; msg.Type == spec.RequestVoteRequest && msg.Term == m.term && m.mayCampaign.Has(msg.From) {
		m.votedForOther.Add(msg.From)
	}
	switch vote := a.After.VotedFor; {
	case m.index != 0, a.After.CurrentTerm != m.term, vote == m.leader:
	case vote != spec.Nil:
		m.votedForOther.Add(a.Server)
		if m.mayCampaign.Has(vote) {
			m.votedForOther.Add(vote)
		}
	case a.Kind != spec.Timeout, a.Server == m.leader:
	case g.Conventions.Denies(conventions.SelfVote) && !conventions.IsOpen(g.Conventions, conventions.SelfVote): // as in raft.tla, its vote is still free
	case a.Flags&spec.Tentative != 0, m.isReached && !m.showsCandidate: // in an excerpt, it may show the term that it leaves
		m.mayCampaign.Add(a.Server)
	default:
		m.votedForOther.Add(a.Server)
	}
}

// followStrayVote looks for a vote for the leader that fits none of its elections, and may belong to this one.
func (m *majority) followStrayVote(a *spec.Action) {
	if a.Server == m.leader {
		m.hasCampaigned = m.hasCampaigned || a.Kind == spec.Timeout && a.After.CurrentTerm < m.term
	} else if m.index == 0 && !m.hasCampaigned && m.showsCandidate && a.After.VotedFor == m.leader && a.After.CurrentTerm < m.term {
		m.hasStrayVote = true
	}
}

// followStart looks for signs that the trace begins before the leader's election, and before its entry.
func (m *majority) followStart(a *spec.Action) {
	campaigns := a.Kind == spec.Timeout && a.Flags&spec.Tentative == 0
	isEarlierTerm := a.After.Has&spec.HasTerm != 0 && a.After.CurrentTerm < m.term
	if a.Server == m.leader {
		m.leadersFirst = cmp.Or(m.leadersFirst, a.Ref)
	}
	m.showsTimeouts = m.showsTimeouts || campaigns
	isNamed := hidden.NameOf(a) == "Timeout"
	m.namesTimeouts = m.namesTimeouts || isNamed
	switch {
	case a.Ref != m.leadersFirst:
	case isNamed: // only the last step of a line has its name
		m.lacksTimeout = false
	case a.After.Role == spec.Candidate && a.After.CurrentTerm == m.term:
		m.lacksTimeout = a.Message.Type != spec.RequestVoteRequest // no vote precedes its request
	}
	switch {
	case a.Ref == m.at && a.Kind != spec.BecomeLeader:
		m.isImplied = true
	case m.isReached:
	case a.Kind == spec.ClientRequest && len(a.Entries) > 0:
		m.firstAppended = cmp.Or(m.firstAppended, a.Entries[0].Index)
	case a.Kind == spec.BecomeLeader && a.After.CurrentTerm <= m.term, a.Server == m.leader && (campaigns && a.After.CurrentTerm <= m.term || isEarlierTerm):
		m.showsCandidate = true
	}
}

// followCommit looks for signs of whether the entry was committed before the trace.
func (m *majority) followCommit(a *spec.Action) {
	msg, c := &a.Message, &a.After
	m.firstTerm = cmp.Or(m.firstTerm, c.CurrentTerm)
	if msg.From == m.leader && msg.Term == m.term {
		m.hasOlderEntry = m.hasOlderEntry || msg.LogIndex >= m.index && msg.LogTerm != 0 && msg.LogTerm < m.firstTerm
		m.advances = m.advances || msg.Has&spec.MsgCommit != 0 && msg.Commit < m.index
	}
	if a.Server == m.leader {
		showsLess := c.Has&spec.HasCommit != 0 && c.CommitIndex < m.index && !m.isReached
		m.advances = m.advances || showsLess || a.Ref == m.at && a.Kind == spec.AdvanceCommitIndex
	}
}

func (m *majority) mayInheritCommit() bool { return m.hasOlderEntry && !m.advances }

// mayPrecedeTrace reports whether the majority may have been reached before the first line, as in an excerpt.
func (m *majority) mayPrecedeTrace() bool {
	hasFewVotes := m.early.Len() > 0 && 2*(1+m.early.Len()) <= m.voters
	isFirstElection := m.term == 1 && hasFewVotes && !m.isImplied && !m.showsTimeouts // of a program that logs only the wins
	isInherited := m.index != 0 && (m.firstAppended > m.index || m.mayInheritCommit())
	return isInherited || !m.showsCandidate && !isFirstElection
}

// beginsWithinElection reports whether the line of the leader's Timeout precedes the trace, so that its votes may do so too.
func (m *majority) beginsWithinElection() bool {
	return m.index == 0 && m.lacksTimeout && m.namesTimeouts
}

// lacksOnlyAnswers reports whether a win has its votes, whose answers may have been sent or received before the first line.
func (m *majority) lacksOnlyAnswers() bool {
	return m.index == 0 && !m.showsCandidate && 2*(1+m.early.Len()) > m.voters
}

// showsEntry reports whether the committed entry was appended within the trace.
func (m *majority) showsEntry() bool { return m.firstAppended != 0 && m.firstAppended <= m.index }

// isCopy reports whether a step shows how far another server than the leader has copied a log.
func (m *majority) isCopy(a *spec.Action) bool {
	writes := a.Kind == spec.Observe && a.Flags&spec.Tentative == 0 && (len(a.Entries) > 0 || a.After.LastIndex > 0)
	return writes && a.Server != m.leader || a.Message.Match > 0
}

// supporter returns the server whose vote, or whose copy of the very entry, a step shows. It returns Nil for any other step.
func (m *majority) supporter(a *spec.Action) spec.ID {
	msg := &a.Message
	isRefusal := msg.Has&spec.MsgSuccess != 0 && !msg.Success
	answers := msg.To == m.leader && msg.Term == m.term && !isRefusal
	switch {
	case m.index == 0 && answers && msg.Type == spec.RequestVoteResponse:
		return msg.From
	case m.index == 0:
	case answers && msg.Type == spec.AppendEntriesResponse && msg.Match == m.index:
		return msg.From
	case a.Kind == spec.Observe && a.Flags&spec.Tentative == 0:
		for _, e := range a.Entries {
			if e.Index == m.index {
				return a.Server
			}
		}
	}
	return spec.Nil
}

// possibleSupporter returns the server whose state has the vote, or whose log or answer reaches the entry, or else Nil.
func (m *majority) possibleSupporter(a *spec.Action) spec.ID {
	switch c, msg := &a.After, &a.Message; {
	case m.index == 0 && c.CurrentTerm == m.term && c.VotedFor == m.leader, m.index != 0 && c.LastIndex >= m.index:
		return a.Server
	case m.index != 0 && msg.To == m.leader && msg.Term == m.term && msg.Match >= m.index:
		return msg.From
	}
	return spec.Nil
}

// mayBeLate reports whether the majority lacks lines of other servers, which another order would supply.
func (m *majority) mayBeLate() bool {
	return 2*(1+m.early.Len()) <= m.voters && 2*(1+m.anywhere.Len()) > m.voters
}

// comesLate is the evidence that needs the true order of the servers' lines.
const comesLate = "the rest of that majority comes only on later lines"

// isLate reports whether later lines complete the majority.
func (m *majority) isLate() bool {
	return m.late.Len() > 0 && 2*(1+m.early.Len()+m.late.Len()) > m.voters
}

// hasLateCopy reports whether a commit lacks a copy, and not only the answer for one.
func (m *majority) hasLateCopy() bool { return m.index != 0 && 2*(1+m.early.Len()) <= m.voters }

// isOutvoted reports whether the servers that have not voted for a rival are too few.
func (m *majority) isOutvoted() bool { return 2*(m.voters-m.votedForOther.Len()) <= m.voters }

// evidence says what speaks against the majority, or returns "" if missing lines are as good an explanation. If the trace seems
// to have gaps, late lines count only if the servers without any such line are too few to have made the majority.
func (m *majority) evidence(hasGaps bool) string {
	hasGaps = hasGaps || m.index == 0 && (m.isImplied || m.showsTimeouts) && m.mayPrecedeTrace()
	silentSuffice := 2*(m.voters-m.late.Len()-m.votedForOther.Len()) > m.voters
	switch {
	case m.voters == 0: // only the lines name them, and they may change
	case m.isOutvoted():
		return "too many of the others have voted for another candidate"
	case m.index != 0 && (m.leadersFirst == m.at || m.mayInheritCommit()): // the commit may be older than the trace
	case m.lacksOnlyAnswers():
	case m.isLate() && !(hasGaps && silentSuffice):
		return comesLate
	}
	return ""
}
