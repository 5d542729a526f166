package replay

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/replay/internal/situations"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reports how often a test has reached the situations in which Rafts go wrong, such as that of Figure 8. Package
// situations counts them.

// Situation is something in which Rafts go wrong, and how often it has occurred. A trace that conforms says nothing about
// the situations that it lacks.
type Situation struct {
	Name  string `json:"name"` // such as "figure-8"
	Count uint64 `json:"count"`
	What  string `json:"what"`  // what happens
	Finds string `json:"finds"` // the bug that it brings out
	How   string `json:"how"`   // the fault that causes it

	// NeedsRestarts: it can be counted only in a trace that shows restarts, and this one shows none.
	NeedsRestarts bool `json:"needsRestarts,omitempty"`

	// NeedsSteps: it can be counted only in a trace of steps, and this one has only RPCs.
	NeedsSteps bool `json:"needsSteps,omitempty"`

	Topic  string `json:"-"` // one of [SituationTopics]
	CaseOf string `json:"-"` // the name of a wider situation without which it cannot occur, or empty

	Faults   []string `json:"-"` // the ids in internal/dev/mutate/README.md of the bugs that need it
	ForCalls bool     `json:"-"` // they need it only in a trace of RPCs
}

// Situations returns all situations, with a count of 0.
func Situations() []Situation {
	all := make([]Situation, len(situations.All))
	for i, s := range situations.All {
		all[i] = Situation{
			Name: s.Name, What: s.What, Finds: s.Finds, How: s.How, NeedsRestarts: s.NeedsRestarts, NeedsSteps: s.NeedsSteps,
			Topic: s.Topic, CaseOf: s.CaseOf, Faults: strings.Fields(s.Faults), ForCalls: s.ForCalls,
		}
	}
	return all
}

// SituationTopics returns the topics of the situations. "snapshots" is one.
func SituationTopics() []string { return slices.Clone(situations.Topics) }

// Optional reports whether a Raft, or its trace, may lack what the situation is about.
func (s Situation) Optional() bool {
	return s.Topic != situations.Elections && s.Topic != situations.Entries
}

// AddSituations adds the counts of a trace to a sum, and returns it. Either may be nil.
func AddSituations(sum, more []Situation) []Situation {
	if sum == nil && more != nil {
		sum = Situations()
	}
	for i, s := range more {
		sum[i].Count += s.Count
		sum[i].NeedsRestarts = sum[i].NeedsRestarts && s.NeedsRestarts
		sum[i].NeedsSteps = sum[i].NeedsSteps && s.NeedsSteps
	}
	return sum
}

// showsMessages reports whether a group's lines have the messages from which situations are counted. The logs of a
// production system have only a few of them.
func showsMessages(g *spec.Group) bool {
	const messages = spec.ShowsSends | spec.ShowsReceives | spec.ShowsLogTerms
	return g.Protocol == nil && (g.Recorded || g.Shows&messages == messages)
}

// counter returns the counter of a group's situations, made on first use.
func (t *trial) counter() *situations.Counter {
	if t.situations == nil {
		t.situations = situations.New(t.group)
	}
	return t.situations
}

// countSituations adds the situations of a group to the summary.
func (t *trial) countSituations(s *Summary) {
	showsSends := t.shown.kinds&(1<<spec.Send) != 0
	if t.situations == nil || !t.hasCalls() && !showsSends {
		return
	}
	if s.Situations == nil {
		s.Situations = Situations()
	}
	for i, n := range t.situations.Counts {
		sum := &s.Situations[i]
		sum.Count += n
		sum.NeedsSteps = sum.NeedsSteps && t.hasCalls()
		mayHideRestarts := t.hasCalls() || t.group.Shows&spec.ShowsRestart == 0
		sum.NeedsRestarts = sum.NeedsRestarts && !t.situations.Restarts && mayHideRestarts
	}
	s.OwnRecorder = s.OwnRecorder || t.hasCalls() || t.group.Recorded
}
