package story

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// maxRemarks is how many sentences the head has beside the headline and the incidents.
const maxRemarks = 3

// besideIncidents is the head of a story that has incidents: the headline, and what they do not explain.
func (s *Story) besideIncidents() (head []Sentence) {
	rest := s.unexplained(s)
	if headline := s.headline(); headline != "" {
		head = []Sentence{{Text: headline}}
	} else if leaders := rest.whoLed(); len(leaders) > 0 {
		head = []Sentence{{Text: leaders[0].Text}}
	}
	head = slices.Concat(head, s.renamings(), s.causes(rest))
	var remarks []Sentence
	switch {
	case len(s.Parts) > 0:
		remarks = alike(slices.DeleteFunc(rest.Parts, func(p *Story) bool { return p.Unclear }))
	case !s.Unclear:
		remarks = slices.Concat(rest.worstStorms(), s.unexplainedChanges())
		remarks = append(remarks, rest.reasons(remarks)...)
		remarks = append(remarks, rest.complaints(maxRemarks)...)
	}
	remarks = slices.DeleteFunc(remarks, func(r Sentence) bool { return len(head) > 0 && r.Text == head[0].Text })
	remarks = remarks[:min(len(remarks), maxRemarks)]
	slices.SortStableFunc(remarks, func(a, b Sentence) int { return s.Compare(a.At, b.At) })
	return append(head, remarks...)
}

// causes takes the moments that state a cause out of the rest of a story, and returns their sentences, each with its next step.
func (s *Story) causes(rest *Story) (head []Sentence) {
	for _, part := range append([]*Story{rest}, rest.Parts...) {
		for _, m := range part.Troubles() {
			next, changes := tellStepIn(part.analysis(), part.analysis().StepFor(m))
			said := slices.ContainsFunc(head, func(other Sentence) bool { return other.Next == next })
			if s.analysis().StatesCause(m) && !said {
				cause := stated(phrase.Capital(part.troubled(m))+".", m.Place)
				cause.Next, cause.NextChanges = next, changes
				head = append(head, cause)
			}
		}
		part.Moments = slices.DeleteFunc(part.Moments, s.analysis().StatesCause)
	}
	return head
}

// whoLed returns the sentences about the leaders of one group or of several.
func (s *Story) whoLed() []Sentence {
	switch {
	case len(s.Parts) > 0:
		clear := slices.DeleteFunc(slices.Clone(s.Parts), func(p *Story) bool { return p.Unclear })
		return slices.Concat(elected(clear), followed(clear))
	case s.Unclear:
		return nil
	}
	head, _ := s.leaders()
	return head
}

// unexplainedChanges describes the changes of leader during no incident.
func (s *Story) unexplainedChanges() (changes []Sentence) {
	for k := 1; k < len(s.Reigns); k++ {
		at := record.Begun(s.Reigns[k])
		if text := s.change(s.Reigns[k-1], s.Reigns[k]); text != "" && s.During(at) == nil && !s.analysis().EndsOutage(s.Reigns[k]) {
			changes = append(changes, stated(text, at))
		}
	}
	return changes
}

// unexplained returns a copy of a story, or of one of its parts, without the moments that follow from an incident.
func (s *Story) unexplained(part *Story) *Story {
	rest := *part
	rest.Moments, rest.Parts = s.analysis().Unexplained(part.analysis()), nil
	for _, p := range part.Parts {
		rest.Parts = append(rest.Parts, s.unexplained(p))
	}
	return &rest
}

// headline says how often a leader was lost, and who led last unless the state says so. It is empty if none was lost.
func (s *Story) headline() string {
	l := &s.found.Leaders
	lost := "The leader was lost " + phrase.Times(l.Lost) + "."
	if l.Planned > 0 {
		lost += " It also changed " + phrase.Times(l.Planned) + " as planned."
	}
	switch {
	case l.Lost == 0:
		return ""
	case l.Groups > 1:
		text := fmt.Sprintf("A leader was lost %s, in %s.", phrase.Times(l.Lost), prose.Plural(l.Groups, "group"))
		if l.Leaderless > 0 && s.State == nil {
			text += fmt.Sprintf(" No later leader is seen in %d of them.", l.Leaderless)
		}
		return text
	case s.State != nil:
		return lost
	case l.IsShutDown:
		return lost + " At the end, the servers were told to stop."
	case l.Leaderless > 0:
		return lost + " " + s.noLeader(l.LastOutage)
	}
	return lost + " The last leader seen is " + phrase.Subject(l.Last) + s.inTerm(l.LastTerm) + "."
}

// noLeader says since when no leader is seen.
func (s *Story) noLeader(since Place) string {
	return "No leader is seen" + cmp.Or(phrase.ClockAt("after", since, Place{Time: s.found.Leaders.End}), " after that") + "."
}

// renamings returns a sentence for each server that has run under two configured names.
func (s *Story) renamings() (all []Sentence) {
	for _, r := range s.found.Renamings {
		text := fmt.Sprintf("The server that ran as %s was restarted as %s. Its incidents stand under the name %s.", r.First, r.Last, r.Label)
		renamed := stated(text, Place{})
		renamed.Next = "compare the new name with the list of members: the others may take a renamed server for a new one, and still wait for the old one"
		all = append(all, renamed)
	}
	return all
}
