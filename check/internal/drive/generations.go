package drive

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// This file turns what the story knows of clusters that were merged or built again into assumptions.

// withStory adds the guesses of a story to a basis. If two clusters were merged, or one has replaced another, the lines before
// that are not those of the later cluster.
func (t *Trace) withStory(b assume.Basis, s *story.Story) assume.Basis {
	if s == nil {
		return b
	}
	for _, i := range s.Incidents {
		if i.Merges() {
			b.List = append(b.List, assume.Assumption{
				Kind: assume.OneGeneration, A: assume.Lines{To: i.From.Ref}, Text: "these servers were one cluster from the beginning",
				Unless: "these servers were two clusters, each with terms of its own, until " + i.Server + " was added to another cluster",
			})
		}
		if s.Rebuilt && i.Kind == story.Wiped && i.Loss() {
			guess := assume.Assumption{
				Kind: assume.OneGeneration,
				Text: "the cluster was not built again between these lines", Unless: "the new cluster has terms of its own: " + i.Gist(),
			}
			if !overtakes(i) {
				guess.A, guess.B = assume.Lines{To: i.From.Ref - 1}, assume.Lines{From: i.From.Ref}
			}
			b.List = append(b.List, guess)
		}
	}
	if s.Rebuilt {
		b.List = append(b.List, t.refutedGeneration(s)...)
	}
	b.List = append(b.List, t.unexplainedSuccessor(s)...)
	return b
}

// unexplainedSuccessor returns a guess if servers come back empty and the terms begin again, but no incident says that the cluster
// has lost its data. The replay has not compared the two clusters, so nothing else would keep them from passing.
func (t *Trace) unexplainedSuccessor(s *story.Story) assume.List {
	emptied := map[string]bool{}
	for _, i := range s.Incidents {
		if i.Kind == story.Wiped || i.Kind == story.Suspected {
			emptied[i.Server] = true
		}
	}
	beginsAgain := len(t.Groups.List) > 1 && t.Groups.List[0].Name == "" // a system that has several groups at once names them
	enough := 2
	if _, isKey := t.Input.(*records); isKey { // any record may be late, so one empty winner makes the replay begin again
		enough = 1
	}
	if !beginsAgain || len(emptied) < enough || slices.ContainsFunc(s.Incidents, (*story.Incident).LossIfTrue) {
		return nil
	}
	return assume.LocalGuess(assume.OtherCluster, "the cluster that begins empty in these lines has not taken the place of the one before it",
		"servers start empty and begin a new cluster; if it has taken the place of the old one, all that the old one held is gone")
}

// refutedGeneration records that what each server wrote before it was wiped is of one cluster, and the rest of another.
func (t *Trace) refutedGeneration(s *story.Story) assume.List {
	a := assume.Assumption{
		Kind: assume.OneGeneration, Source: assume.Refuted,
		Text: "the lines before and after the empty starts are from one cluster", Unless: "all servers lost their data, and began a new cluster",
	}
	for _, i := range s.Incidents {
		if i.Kind == story.Wiped {
			logs := t.logsOfWriter(i.From.Ref)
			a.A.Union = append(a.A.Union, assume.Lines{Logs: logs, To: i.From.Ref - 1})
			a.B.Union = append(a.B.Union, assume.Lines{Logs: logs, From: i.From.Ref})
		}
	}
	if a.A.Union == nil {
		return nil
	}
	return assume.List{a}
}

// logsOfWriter returns all logs of the server that has written a line; nil if the trace has one log.
func (t *Trace) logsOfWriter(ref spec.Ref) []string {
	if logs, merged := t.Input.(*merge.Merge); merged {
		return logs.LogsOfWriter(ref)
	}
	return nil
}

// overtakes reports whether the first line of an incident has arrived before an older line that it cites. The order of the lines
// then does not say on which side of the incident they are.
func overtakes(i *story.Incident) bool {
	return slices.ContainsFunc(i.Evidence, func(c story.Clue) bool { return c.Time < i.From.Time && c.Event > i.From.Event })
}
