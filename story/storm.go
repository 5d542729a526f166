package story

import (
	"cmp"
	"fmt"
	"slices"
)

// Storm is many elections in a row. Nobody wants to read them one by one.
type Storm struct {
	First, Last *Moment // elections
	Terms       int     // how many terms had one
}

// A storm has at least stormTerms elections, each within stormPause of the one before.
const stormTerms = 12

// Storms finds the storms among moments that are in order.
func Storms(moments []*Moment) (all []Storm) {
	var now Storm
	end := func() {
		if now.Terms >= stormTerms {
			all = append(all, now)
		}
	}
	for _, m := range moments {
		switch {
		case m.Kind != Election && m.Kind != Leads:
		case now.Last == nil || span(m.Time-now.Last.Time) > stormPause:
			end()
			now = Storm{m, m, 1}
		case m.Term > now.Last.Term:
			now.Last = m
			now.Terms++
		}
	}
	end()
	return all
}

// Describe returns a storm as a phrase: "140 elections in 6 min 20 s, terms 20 to 159".
func (s *Story) Describe(storm Storm) string {
	first, last := storm.First, storm.Last
	text := count(storm.Terms, "election")
	if last.Term-first.Term >= uint64(storm.Terms) { // some terms have no line
		text = "at least " + text
	}
	if d := span(last.Time - first.Time); first.Time != 0 && d >= millisecond && !s.Skewed {
		text += " in " + d.String()
	}
	return fmt.Sprintf("%s, %ss %d to %d", text, s.Word, first.Term, last.Term)
}

// worstStorms returns sentences about the two largest storms. Without times, nobody knows
// whether the elections were close together.
func (s *Story) worstStorms() (head []Sentence) {
	all := slices.DeleteFunc(Storms(s.Moments), func(storm Storm) bool { return storm.First.Time == 0 })
	slices.SortStableFunc(all, func(a, b Storm) int { return cmp.Compare(b.Terms, a.Terms) })
	for _, storm := range all[:min(len(all), 2)] {
		head = append(head, inferred("There were "+s.Describe(storm)+".", storm.First.Place))
	}
	return head
}
