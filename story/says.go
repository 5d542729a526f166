package story

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Says describes a moment in one line: "n5 leads term 4 after n2 · voted for by n4 and n2".
func (s *Story) Says(m *Moment) string {
	if m.Kind == Remark {
		return m.Text
	}
	x := s.Name(m.Server)
	switch m.Kind {
	case Election:
		return s.election(m)
	case Leads:
		if m.Term == 0 {
			return x + " leads"
		}
		return fmt.Sprintf("%s leads %s %d%s · its election is not in these lines", x, s.Word, m.Term, s.succeeds(m))
	case Over:
		return x + " stops leading" + s.because(m)
	case Start:
		return s.starts(m)
	case Stop:
		if len(m.With) > 0 {
			return s.names(append([]spec.ID{m.Server}, m.With...)) + " stop"
		}
		return x + " stops"
	case Troubled:
		return s.troubled(m)
	case Snapshot:
		text := x + " installs a snapshot"
		if m.Index > 0 {
			text += fmt.Sprintf(" up to %d", m.Index)
		}
		if m.Index > 0 && m.Term > 0 {
			text += fmt.Sprintf("@%d", m.Term)
		}
		return text
	}
	if m.Reason == spec.HearsLeader {
		return s.believes(m)
	}
	if m.Reason == spec.Refuses {
		return fmt.Sprintf("%s has its vote requests rejected by %s", x, s.names(m.With))
	}
	return fmt.Sprintf("%s has its vote requests rejected: its log is behind that of %s", x, s.names(m.With))
}

// believes describes a vote that is refused for the sake of a leader. That is only what the voter thinks, and the request may be
// old: a server that was paused or cut off gets its mail late.
func (s *Story) believes(m *Moment) string {
	leader := "it had a leader"
	if len(m.With) > 1 {
		leader = "they had a leader"
	}
	if slices.Equal(m.With, []spec.ID{m.By}) {
		leader = "it still led"
	} else if m.By != spec.Nil {
		leader = s.Name(m.By) + " led"
	}
	return fmt.Sprintf("%s rejected a vote request from %s, believing that %s", s.names(m.With), s.Name(m.Server), leader)
}

// Answers returns who voted for a candidate, and who refused. What comes after it has won is
// not part of it.
func (s *Story) Answers(m *Moment) (granted, refused []spec.ID) {
	for _, v := range m.Votes {
		switch {
		case m.Won && m.Reign.Won.Known() && record.CompareLines(v.Ref, m.Reign.Won.Ref, s.Backwards) > 0 && !s.Clocked:
		case v.Granted:
			granted = append(granted, v.Of)
		default:
			refused = append(refused, v.Of)
		}
	}
	slices.Sort(granted)
	slices.Sort(refused)
	return granted, refused
}

// election describes a candidacy.
func (s *Story) election(m *Moment) string {
	text := fmt.Sprintf("%s campaigns in %s %d and is not seen to win", s.Name(m.Server), s.Word, m.Term)
	if m.Won {
		text = fmt.Sprintf("%s leads %s %d%s", s.Name(m.Server), s.Word, m.Term, s.succeeds(m))
	}
	if m.Again {
		return fmt.Sprintf("%s is elected in %s %d a second time", s.Name(m.Server), s.Word, m.Term)
	}
	if m.Rival {
		text = fmt.Sprintf("%s leads %s %d as well", s.Name(m.Server), s.Word, m.Term)
	}
	granted, refused := s.Answers(m)
	if len(granted) > 0 {
		text += " · voted for by " + s.bare(granted)
	}
	if len(refused) > 0 {
		text += " · rejected by " + s.bare(refused)
	}
	return text
}

// succeeds says after whom a server leads: only the leader of the term before is certain.
func (s *Story) succeeds(m *Moment) string {
	k, found := slices.BinarySearchFunc(s.Reigns, m.Term-1, func(r *Reign, term uint64) int { return cmp.Compare(r.Term, term) })
	if !found || m.Reign == nil {
		return ""
	}
	switch before := s.Reigns[k]; {
	case before.Leader == m.Server:
		return " again"
	case before.End == HandedOver && before.By == m.Server:
		return ", handed over by " + s.Name(before.Leader)
	default:
		return " after " + s.Name(before.Leader)
	}
}

// because says why a server stopped leading.
func (s *Story) because(m *Moment) string {
	switch {
	case m.End == NoQuorum:
		return ": it heard from no majority"
	case m.End == Stopped:
		return ": its process ends"
	case m.End == Resigned:
		return ": it resigned"
	case m.End == Deposed && m.By != spec.Nil:
		return fmt.Sprintf(": %s is in a later %s", s.Name(m.By), s.Word)
	case m.End == Deposed:
		return fmt.Sprintf(": it has heard of a later %s", s.Word)
	}
	return ""
}

func (s *Story) starts(m *Moment) string {
	text := s.names(append([]spec.ID{m.Server}, m.With...)) + prose.Choose(1+len(m.With), " starts", " start")
	if m.Again {
		text += " again"
	}
	if m.Term > 0 {
		text += fmt.Sprintf(" · %s %d", s.Word, m.Term)
	}
	if m.Index > 0 && len(m.With) == 0 {
		text += fmt.Sprintf(" · log up to %d", m.Index)
	}
	return text
}
