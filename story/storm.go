package story

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Describe returns a storm as a phrase: "140 elections in 6 min 20 s, terms 20 to 159".
func (s *Story) Describe(storm Storm) string {
	first, last := storm.First, storm.Last
	text := prose.Plural(storm.Terms, "election")
	if last.Term-first.Term >= uint64(storm.Terms) { // some terms have no line
		text = "at least " + text
	}
	if d := limit.Span(last.Time - first.Time); first.Time != 0 && d >= limit.Millisecond && !s.Skewed {
		text += " in " + d.String()
	}
	return fmt.Sprintf("%s, %ss %d to %d", text, s.Word, first.Term, last.Term)
}

// worstStorms returns sentences about the two largest storms.
func (s *Story) worstStorms() (head []Sentence) {
	for _, storm := range s.analysis().WorstStorms() {
		head = append(head, inferred("There were "+s.Describe(storm)+", won or not.", storm.First.Place))
	}
	return head
}

// Storms finds the storms among moments that are in order.
func Storms(moments []*Moment) []Storm { return find.Storms(moments) }
