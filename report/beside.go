package report

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/story"
)

// MayBePart reports whether it is only a guess that the logs which are checked apart have nothing to do with this cluster.
func (r *Report) MayBePart() bool {
	return r.Story != nil && (r.Assumed.Guesses().Of(assume.OtherCluster) != nil || r.mayBeReplaced())
}

// otherParts is what the traces that may be of the same cluster add to the state at the end.
type otherParts struct {
	leaders    string // a sentence about who leads there; empty if this trace has the answer itself
	mayReplace bool   // one of them ends, and this one begins empty right after that
}

// Relate tells each trace that [Report.MayBePart] of a cluster about the other parts, so that the first summary has the answer.
func Relate(all []*Report) {
	parts := slices.DeleteFunc(slices.Clone(all), func(r *Report) bool { return !r.MayBePart() })
	for _, r := range parts {
		var others []*story.Story
		for _, part := range parts {
			if part == r || part.Adapter != r.Adapter {
				continue
			}
			others = append(others, part.Story)
			if part.mayBeReplaced() && part.Story.First.Time <= r.Story.First.Time {
				r.others.mayReplace = true
			}
		}
		if !r.Story.EndsWithLeader() || r.mayBeReplaced() {
			r.others.leaders = r.Story.LeadersAmong(others)
		}
	}
}
