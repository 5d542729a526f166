package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Storm is many elections in a row. Nobody wants to read them one by one.
type Storm struct {
	First, Last *record.Moment // elections
	Terms       int            // how many terms had one
}

// A storm has at least stormTerms elections, each within stormPause of the one before.
const stormTerms = 12

// Storms finds the storms among moments that are in order.
func Storms(moments []*record.Moment) (all []Storm) {
	var now Storm
	end := func() {
		if now.Terms >= stormTerms {
			all = append(all, now)
		}
	}
	for _, m := range moments {
		switch {
		case m.Kind != record.Election && m.Kind != record.Leads:
		case now.Last == nil || timeOf(m.Place).since(timeOf(now.Last.Place)) > limit.StormPause:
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

// WorstStorms returns the two largest storms. Without times, nobody knows whether the elections were close together.
func (s *Analysis) WorstStorms() []Storm {
	all := slices.DeleteFunc(Storms(s.Moments), func(storm Storm) bool { return timeOf(storm.First.Place) == 0 })
	slices.SortStableFunc(all, func(a, b Storm) int { return cmp.Compare(b.Terms, a.Terms) })
	return all[:min(len(all), 2)]
}
