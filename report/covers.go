package report

import (
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// A pass by the rows of a mapping is worth as much as those rows show, so its first line says what that is.

var coveredTopics = []struct {
	topic conventions.Topics
	words string
}{
	{conventions.OfWins | conventions.OfLeaders, "elections"},
	{conventions.OfVotes, "votes"},
	{conventions.OfRestarts, "restarts"},
	{conventions.OfCopies | conventions.OfAcks, "replication"},
	{conventions.OfCommits, "commits"},
	{conventions.OfCommands, "applied entries"},
}

// hasRows reports whether the rows of a mapping have read the lines.
func (r *Report) hasRows() bool { return r.Groups != nil && r.Groups.Rows != nil }

// coveredByRows returns the clause for the first line of a pass, or "".
func (r *Report) coveredByRows() string {
	if !r.hasRows() || r.Summary.Verdict != replay.Conforms {
		return ""
	}
	_, fitted := r.Groups.Rows.Shown()
	var covered []string
	for _, c := range coveredTopics {
		if fitted.Has(c.topic) {
			covered = append(covered, c.words)
		}
	}
	text := "the rows cover " + prose.List(covered)
	switch {
	case covered == nil:
		return "the rows cover terms only"
	case !fitted.Has(conventions.OfCommits):
		return text + " only"
	case !r.Groups.WholeRun:
		return text + "; majorities were not counted"
	case !fitted.Has(conventions.OfCopies | conventions.OfAcks):
		return text + "; the majorities of commits were not counted"
	}
	return text
}
