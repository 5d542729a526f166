package story

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
	"github.com/tracecheck/tracecheck/story/internal/present"
)

// Witness says how the writer of the only log stands at its end. It is empty if the log does not show that, or if there are several.
func (s *Story) Witness() string {
	if s.found.Witness == nil {
		return ""
	}
	if s.found.Witness.Stance != present.Leading && s.found.Witness.Stance != present.Following {
		return phrase.Capital(s.stands(*s.found.Witness)) + "."
	}
	return "At the end of its log, " + s.stands(*s.found.Witness) + "."
}

// WorstAtEnd is [State.Worst], and says of one server's log that it ends without a leader.
func (s *Story) WorstAtEnd() string {
	if s.State != nil && s.State.Worst != "" {
		return s.State.Worst
	}
	if w := s.found.Witness; w != nil && w.Stance == present.Seeking {
		return phrase.Subject(w.Server) + " has no leader at the end"
	}
	return ""
}

// EndsWithLeader reports whether the lines show a server that leads at their end.
func (s *Story) EndsWithLeader() bool { return s.found.LastLeaders() != nil }

// LeadersAmong says who leads at the end of other stories, which may be of the same cluster. It is empty if none shows that.
func (s *Story) LeadersAmong(others []*Story) string {
	var parts []*find.Analysis
	for _, other := range others {
		parts = append(parts, &other.found)
	}
	leaders := s.found.LeadersAmong(parts)
	if leaders == nil {
		return ""
	}
	return "At the end of the logs that were checked apart, " + s.allStand(leaders) + "."
}

// allStand is [Story.stands] for several servers.
func (s *Story) allStand(all []Standing) string {
	var clauses []string
	for _, x := range all {
		clauses = append(clauses, s.stands(x))
	}
	return prose.List(clauses)
}

// stands says what a server does at the end, without a full stop.
func (s *Story) stands(x Standing) string {
	name, since := s.nameAtEnd(x.Server), phrase.ClockAt("since", x.Since, Place{})
	switch {
	case x.Stance == present.Leading:
		return name + " leads" + s.inTerm(x.Term)
	case x.Stance == present.Following:
		return name + " follows " + s.nameAtEnd(x.Leader) + s.inTerm(x.Term)
	case x.Stance == present.Ended:
		return name + " has been down" + since
	case x.Stance == present.Idle:
		return name + " has run without its Raft" + since
	case x.Removed:
		return name + " was removed but still runs, and has had no leader" + since
	}
	return name + " has had no leader" + since
}

// inTerm returns a term in brackets, if the lines show one.
func (s *Story) inTerm(term uint64) string {
	if term == 0 {
		return ""
	}
	return fmt.Sprintf(" (%s %d)", s.Word, term)
}

// nameAtEnd names a server, and adds its new name if it was renamed.
func (s *Story) nameAtEnd(server string) string {
	for _, r := range s.found.Renamings {
		if r.Label == server && r.Last != server {
			return phrase.Subject(server) + " (now " + r.Last + ")"
		}
	}
	return phrase.Subject(server)
}
