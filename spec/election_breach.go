package spec

import "strings"

// This file words the findings about elections. The actions in raft.go have decided them.

func (m *Machine) reportCampaignOfLeader(b *Breach, s *server, as Role) {
	b.Message = sprintf("server %s became %s; it was Leader of term %d, and a leader becomes Follower first", m.Name(s.id), as, s.term.Lo.N)
	b.Allowed = "a leader steps down to Follower, and a follower begins an election"
	m.finish(b, "campaigns", FieldAction, FieldRole, FieldTerm)
}

func (m *Machine) reportOldTerm(b *Breach, s *server, term, was uint64) {
	b.Message = sprintf("server %s became Candidate in term %d; its term was already %d, and an election begins a new term",
		m.Name(s.id), term, was)
	b.Allowed = sprintf("becoming Candidate of term %d", was+1)
	if s.role.shown == PreCandidate {
		m.because(b, s.role.by, sprintf("keeps term %d", was))
	}
	m.finish(b, sprintf("becomes candidate of term %d", term), FieldAction, FieldTerm)
}

func (m *Machine) reportMinorityWin(b *Breach, s *server) {
	term := s.term.Lo.N
	config := m.configText(m.decidingConfig(s, s.tally.voters))
	b.Message = sprintf("server %s became Leader of term %d with the votes of %s; that is not a majority of %s",
		m.Name(s.id), term, m.setText(s.tally.granted), config)
	for _, id := range s.tally.granted.Members() {
		if v, ok := m.server(id).disk.vote(term); ok && v.candidate == s.id && id != s.id {
			m.because(b, v.by, "votedFor "+m.Name(s.id))
		}
	}
	m.becauseConfig(b, s, s.tally.granted)
	m.becauseStored(b, s)
	b.Allowed = sprintf("staying Candidate until a majority of %s has voted for it in term %d", config, term)
	showsNoVotes := m.votesUnseen() && s.tally.granted.Len() <= 1 && !m.action.shows(HasVote)
	if m.missing.impliedMessages && showsNoVotes {
		b.Help = "a program that does not log its votes has no line for every step; check it without --whole-run"
	}
	m.finish(b, sprintf("becomes leader of term %d", term), FieldAction, FieldRole, FieldTerm, FieldConfig)
}

func (m *Machine) reportSecondVote(b *Breach, s *server, g *grant) {
	was, _ := s.vote.one()
	b.Message = sprintf("server %s granted its vote to %s in term %d; it had already voted for %s",
		m.Name(s.id), m.Name(g.candidate), g.term, m.Name(was))
	m.becauseSent(b, g.request)
	b.Allowed = sprintf("%s → %s reject (term %d), or any grant after %s reaches term ≥ %d",
		m.Name(s.id), m.Name(g.candidate), g.term, m.Name(s.id), g.term+1)
	b.Help = "the usual cause is a server that grants a vote without testing votedFor, or clears votedFor within a term, as when a candidate steps down"
	if mayHaveRestarted := g.votedAt < s.lines.start; mayHaveRestarted {
		b.Help = sprintf("a restart of %s that lost its vote would look like this. Without one, %s", m.Name(s.id), b.Help)
	}
	m.finish(b, "grants in the same term to another candidate", FieldTerm, FieldVote, FieldMessageTerm, FieldMessageResult)
}

func (m *Machine) reportUnaskedVote(b *Breach, s *server, g *grant) {
	b.Message = sprintf("server %s granted its vote to %s in term %d; it has received no vote request from that candidate in that term",
		m.Name(s.id), m.Name(g.candidate), g.term)
	m.finishGrant(b, g, FieldAction, FieldVote, FieldPeer, FieldMessageTerm)
}

// reportOutdatedCandidate is also for pre-votes. what is "its vote" or "a pre-vote".
func (m *Machine) reportOutdatedCandidate(b *Breach, s *server, g *grant, what string) {
	r := g.offer
	own, ends := m.weakestLogText(&s.logs), "ends at"
	if own != m.logsText(&s.logs) {
		ends = "reaches at least"
	}
	b.Message = sprintf("server %s granted %s to %s in term %d; the candidate's log ends at %s, but its own %s %s and is more up to date",
		m.Name(s.id), what, m.Name(r.From), r.Term, m.position(r.LogIndex, r.LogTerm), ends, own)
	m.becauseSent(b, r)
	b.Allowed = sprintf("%s → %s reject (term %d), or a grant to a candidate whose log ends at %s or later",
		m.Name(s.id), m.Name(r.From), r.Term, strings.TrimSuffix(own, " or later"))
	m.finishGrant(b, g, FieldLastIndex, FieldVote, FieldMessageResult)
}

// finishGrant is [Machine.finish] for a vote. An answer is the vote itself, so no earlier vote is cited for it.
func (m *Machine) finishGrant(b *Breach, g *grant, fields ...Field) {
	b.Fields = fields
	for _, f := range fields {
		if f != FieldVote || g.form != sentVote {
			m.BecauseOf(b, f)
		}
	}
	m.Finish(b, "grants")
}

// reportChangedVote reports that s has changed its vote, or lost it in a restart.
func (m *Machine) reportChangedVote(b *Breach, s *server, candidate ID) {
	term := s.term.Lo.N
	given, _ := s.disk.vote(term)
	was, _ := s.vote.one()
	b.Message = sprintf("server %s shows votedFor %s in term %d; it had voted for %s in that term",
		m.Name(s.id), m.Name(candidate), term, m.Name(was))
	if was == s.id && s.vote.By.Ref == m.ref { // only this step implies that vote
		b.Message = sprintf("server %s shows votedFor %s in term %d; as %s it must have voted for itself",
			m.Name(s.id), m.Name(candidate), term, s.role.shown)
	}
	if b.Rule == RestartKeepsVote {
		b.Message = sprintf("server %s restarted with votedFor %s in term %d; it had voted for %s in that term",
			m.Name(s.id), m.Name(candidate), term, m.Name(given.candidate))
		if !m.lineIsState { // no state shows that a vote has arrived
			b.Message += ", and " + m.whoHasSeen(s, given.candidate)
		}
		b.Help = "the server must store its vote before it answers (Raft Figure 2)"
		m.because(b, s.role.by, "")
	}
	b.Allowed = sprintf("votedFor %s, or any vote after term %d", m.Name(was), term)
	m.finish(b, sprintf("shows votedFor %s", m.Name(candidate)), FieldTerm, FieldVote)
}

// whoHasSeen says who may rely on the vote of s for a candidate.
func (m *Machine) whoHasSeen(s *server, candidate ID) string {
	if candidate == s.id {
		return "others have acted on that"
	}
	return m.Name(candidate) + " has seen it"
}
