package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// This file writes the notes of the summary for a log that is read by the rows of a mapping. They help its author to see whether
// the rows mean what they should, and which further row would check more.

// noteRows says which servers the rows have found, and which rows have done nothing.
func (c *Checker) noteRows(s *Summary) {
	rows := c.groups.Rows
	if rows == nil {
		return
	}
	noteCrash(s, rows.Crash)
	c.noteKilled(s)
	var unfitted []string
	for _, row := range rows.List {
		if !row.Fitted {
			unfitted = append(unfitted, fmt.Sprintf("%s (line %d of the mapping)", row.Step, row.Line))
		} else if row.Remark != "" {
			s.note("rows", fmt.Sprintf("on line %d of the mapping, %s", row.Line, row.Remark))
		}
	}
	if unfitted != nil {
		s.note("rows", "no line fits "+prose.Choose(len(unfitted), "the row for ", "the rows for ")+prose.List(unfitted))
	}
	if servers := serversOf(c.groups); servers != nil {
		s.note("rows", "they have found the "+prose.Choose(len(servers), "server ", "servers ")+prose.List(servers))
	}
	if rows.CountsFromZero && s.Violations+s.Open > 0 {
		s.note("indexes", indexesFromOne)
	}
	switch {
	case rows.IsDraft:
		s.Left.Add(assume.Unchecked, `the mapping is still a draft; decide on the rows in its comments, and then delete the line "draft: true"`)
	case s.Violations == 0:
		noteFurtherRows(s, rows)
	}
}

// coverRows says what the rows have let the rules compare, beyond the elections.
func (c *Checker) coverRows(s *Summary) {
	if c.groups.Rows == nil {
		return
	}
	_, fitted := c.groups.Rows.Shown()
	if fitted.Has(conventions.OfCommits) {
		s.Cover(Aspect{Topic: TopicEntries, Checked: true, Text: "that commits are kept"})
		knowsVoters := c.groups.WholeRun && len(c.groups.Voters) > 0
		countsCopies := knowsVoters && fitted.Has(conventions.OfCopies|conventions.OfAcks)
		s.Cover(Aspect{Topic: votersGap.Topic, Checked: countsCopies, Text: "the majorities of commits"})
	}
	if fitted.Has(conventions.OfCommands) {
		s.Cover(Aspect{Topic: TopicData, Checked: true, Text: "that the servers apply the same entries"})
	}
}

func serversOf(groups *spec.Groups) (all []string) {
	const most = 12
	for _, g := range groups.List {
		for id := range g.Servers() {
			all = append(all, g.NameOf(spec.ID(id+1)))
		}
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) > most {
		all = append(all[:most], prose.Plural(len(all)-most, "other"))
	}
	return all
}

// furtherRows says what shows each topic, and which fault that finds. The most useful come first.
var furtherRows = []struct {
	topic       conventions.Topics
	finds, with string
}{
	{conventions.OfLeaders, "two leaders of a term", "BecomeLeader with {currentTerm}"},
	{conventions.OfVotes, "a second vote in a term", "VoteAccepted with {candidateId} and {currentTerm}"},
	{conventions.OfCommands, "replicas that differ", "Apply with {index} and {command}"},
	{conventions.OfCommits, "a lost commit", "AdvanceCommitIndex with {commitIndex} and {currentTerm}"},
	{conventions.OfOffers, "a winner that lacks a committed entry", "Timeout with {currentTerm}, {ownLastIndex} and {ownLastTerm}"},
	{conventions.OfCopies | conventions.OfAcks, "a commit without a majority", "Append with {index}, for the entries of a follower"},
	{conventions.OfRestarts, "what a restart loses", "Restart with {currentTerm} and {ownLastIndex}"},
}

func noteFurtherRows(s *Summary, rows *conventions.Rows) {
	const most = 3
	stated, _ := rows.Shown()
	var advice []string
	for _, further := range furtherRows {
		if !stated.Has(further.topic) && len(advice) < most {
			advice = append(advice, further.with+", to find "+further.finds)
		}
	}
	if advice != nil {
		s.note("more", "add a row, and log its line if the program has none: "+strings.Join(advice, "; "))
	}
}

// noteWholeRunOfRows advises --whole-run where the rows show what it needs, and keeps a run from passing as a whole one where
// they do not.
func (t *trial) noteWholeRunOfRows(s *Summary, rows *conventions.Rows) (isSettled bool) {
	stated, fitted := rows.Shown()
	showsMajorities := fitted.Has(conventions.OfVotes) && fitted.Has(conventions.OfCopies|conventions.OfAcks)
	if t.group.WholeRun && !stated.Has(conventions.OfVotes) && s.Doubt.Ref == 0 {
		s.Doubt.Ref, s.Doubt.Why = t.first.Ref(), "no row shows a vote, so no majority can be checked; add one for VoteAccepted, or leave out --whole-run"
	}
	if fitted.Has(conventions.OfVotes) && t.rows != nil {
		t.doubtEarlyWin(s)
	}
	return !t.group.WholeRun && !showsMajorities
}
