package order

import "github.com/tracecheck/tracecheck/spec"

// A term begins with one server's election, and the others learn of it by messages. So a line in a new term waits for
// the line that begins the term, even if the log omits those messages.

// begins reports whether a line can be the first of a term: an election, a win or a restart.
func begins(a *spec.Action) bool {
	switch a.Kind {
	case spec.Timeout, spec.BecomePreCandidate, spec.BecomeLeader, spec.Restart:
		return true
	case spec.Send:
		return a.Message.Type == spec.RequestVoteRequest || a.Message.Type == spec.PreVoteRequest
	}
	campaigns := a.Note.Kind == spec.Campaigns && a.Note.Peer == spec.Nil // hashicorp's line does not say if it is a pre-vote
	return campaigns || a.After.Has&spec.HasRole != 0 && a.After.Role != spec.Follower
}

// term is the highest term in which a server of a group has been.
func (m *Merge) term(group uint32) uint64 {
	for int(group) >= len(m.terms) {
		m.terms = append(m.terms, 0)
	}
	return m.terms[group]
}

// begun records that a term has begun, and unblocks the streams that wait for it.
func (m *Merge) begun(group uint32, term uint64) {
	m.terms[group] = term
	for i := range m.streams {
		s := &m.streams[i]
		if s.enters != 0 && s.enters <= term && s.line.Action.Group == group {
			s.enters = 0
		}
	}
}

// noteLaterElection takes the steps of the next line of s. The first may only end an earlier term, and a later one begin the next.
func (m *Merge) noteLaterElection(s *stream) {
	for a := s.line.Action; a != nil; a = a.Then {
		if a.Kind != spec.Timeout {
			continue
		}
		term := a.After.CurrentTerm
		if a.After.Has&spec.HasTerm == 0 && m.causesOf(s.line) != nil { // an event need not show the term that it begins
			s.term++
			term = s.term
		}
		if term > m.term(a.Group) {
			m.begun(a.Group, term)
		}
	}
}

// beginsSoon reports whether another stream begins a term. It returns Unknown if the window ends first, or
// reaches a server that starts afresh.
func (m *Merge) beginsSoon(self int, group uint32, term uint64) spec.Truth {
	truth := spec.Fails
	for i := range m.streams {
		s := &m.streams[i]
		if i == self || s.line == nil {
			continue
		}
		for k := 1; ; k++ {
			if k == window {
				truth = spec.Unknown
				break
			}
			l := s.lines.Ahead(k)
			if l == nil {
				break
			}
			if l.Afresh {
				truth = spec.Unknown
				break
			}
			a := l.Action
			if a != nil && a.Group == group && begins(a) && a.After.Has&spec.HasTerm != 0 && a.After.CurrentTerm >= term {
				return spec.Holds
			}
		}
	}
	return truth
}
