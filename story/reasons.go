package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
)

// maxReasons is how many reasons the head adds to the changes of leader.
const maxReasons = 2

// reasons says why servers stepped down or were not elected, unless the head already does. The first step-down may be the
// cause of all the rest, so it comes before the latest reasons.
func (s *Story) reasons(head []Sentence) (more []Sentence) {
	moments := slices.Clone(s.Moments)
	if k := slices.IndexFunc(moments, func(m *Moment) bool { return m.Kind == Over && m.End == NoQuorum }); k >= 0 {
		moments = append(moments, moments[k])
	}
	for _, m := range slices.Backward(moments) {
		text := s.reason(m)
		gist, _, _ := strings.Cut(text, ". ")
		said := func(other Sentence) bool { return strings.HasPrefix(other.Text, strings.TrimSuffix(gist, ".")) }
		if text != "" && !slices.ContainsFunc(head, said) && !slices.ContainsFunc(more, said) {
			more = append(more, stated(text, m.Place))
		}
		if len(more) == maxReasons {
			break
		}
	}
	slices.SortStableFunc(more, func(a, b Sentence) int { return s.Compare(a.At, b.At) })
	return more
}

// reason is the sentence of one moment that gives a reason; empty for any other one.
func (s *Story) reason(m *Moment) string {
	x := s.Name(m.Server)
	switch {
	case m.Kind == Over && m.End == NoQuorum:
		return phrase.Sentence("%s stepped down because it heard from no majority.%s", x, s.leaderless(m))
	case m.Kind == Over && m.End == Deposed && m.By != spec.Nil:
		return phrase.Sentence("%s stepped down because %s was in a later %s.", x, s.Name(m.By), s.Word)
	case m.Kind == Over && m.End == Deposed && m.Reign != nil && m.Reign == s.Reigns[len(s.Reigns)-1]:
		return phrase.Sentence("%s stopped leading %s %d and moved to a later one.", x, s.Word, m.Term)
	case m.Kind == Refused && m.Reason == spec.HearsLeader:
		return phrase.Capital(s.believes(m)) + "."
	case m.Kind == Refused && m.Reason == spec.Refuses:
		return phrase.Sentence("%s had its vote requests rejected by %s.", x, s.names(m.With))
	case m.Kind == Refused && s.analysis().WinsAround(m):
	case m.Kind == Refused:
		return s.older(m.Server, m.With, m.Ends)
	case m.Kind == Start && m.Empty && !s.analysis().NewCluster(m):
		if r := s.analysis().FarAhead(m); r != nil {
			return phrase.Sentence("%s started with an empty log in %s %d, and %s leads %s %d. If it was a member before, its data is lost.",
				x, s.Word, m.Term, s.Name(r.Leader), s.Word, r.Term)
		}
	case m.Kind == Election && !m.Won:
		var ahead []spec.ID
		var ends Ends
		for _, v := range m.Votes {
			if v.Reason == spec.LogIsOlder {
				ahead, ends = append(ahead, v.Of), v.Ends
			}
		}
		if len(ahead) > 0 {
			return s.older(m.Server, ahead, ends)
		}
	}
	return ""
}

// older says why a candidate was refused votes: its log ends before those of the voters.
func (s *Story) older(candidate spec.ID, voters []spec.ID, e Ends) string {
	x, y := s.Name(candidate), s.names(voters)
	if x == y { // servers that listen on [::]:8201 all call themselves that
		x = "a server with the same name"
	}
	text := fmt.Sprintf("%s had its vote requests rejected because its log is behind that of %s", x, y)
	switch {
	case len(voters) > 1 || e.Of <= e.Has:
	case e.ByTerm:
		text += fmt.Sprintf(": it ends in %s %d, the other one in %s %d", s.Word, e.Has, s.Word, e.Of)
	default:
		text += fmt.Sprintf(" by %s (%s to %s)", prose.Plural(int(e.Of-e.Has), "entry"), prose.Thousands(e.Has), prose.Thousands(e.Of))
	}
	return phrase.Capital(text) + ". It cannot win while a majority is ahead of it."
}

// leaderless says how long no leader is seen after a moment.
func (s *Story) leaderless(m *Moment) string {
	if s.Skewed || m.Time == 0 {
		return ""
	}
	from, _ := slices.BinarySearchFunc(s.Moments, m, func(a, b *Moment) int { return s.Compare(a.Place, b.Place) })
	for _, o := range s.Moments[from:] {
		if o.Kind != Election && o.Kind != Leads || s.Compare(o.Place, m.Place) <= 0 {
			continue
		}
		d := limit.Span(o.Time - m.Time)
		if o.Kind == Leads || d < limit.Second {
			return ""
		}
		who := s.Name(o.Server)
		if o.Server == m.Server {
			who = "it"
		}
		if o.Won {
			return fmt.Sprintf(" No leader is seen for the next %s, until %s was elected.", d, who)
		}
		if s.State != nil && s.State.Leaderless.Known() { // the campaign has ended nothing
			return ""
		}
		return fmt.Sprintf(" No leader is seen for the next %s, until %s campaigned in %s %d.", d, who, s.Word, o.Term)
	}
	return ""
}
