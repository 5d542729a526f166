package rows

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// What a program logs follows from its rows. This file derives that, before any line is read.

// topicsOf returns what the lines of a row show.
func (t *Table) topicsOf(r *row) conventions.Topics {
	filled, shows := t.holesOf(r), r.shows
	add := func(topic conventions.Topics, holds bool) {
		if holds {
			shows |= topic
		}
	}
	if r.act == nil {
		return 0
	}
	isVote, isReplication := r.request == spec.RequestVoteRequest, r.request == spec.AppendEntriesRequest
	isWhole := filled.hasAny(ofPeer) && filled.hasAny(ofTerms)
	mayAgree := r.result == spec.Holds || r.result == spec.Unknown && filled.hasAny(ofResult|setOf(matchIndex))
	showsLeader := r.role == spec.Leader || filled.has(role) || isReplication && r.place == requestSent
	showsEnd := filled.hasAny(setOf(ownLastIndex, logLength, wholeLog, candidateLastIndex))
	stands := r.kind == spec.Timeout || r.kind == spec.BecomeLeader || isVote
	writes := r.name == "Append" && filled.hasAny(setOf(index, entries, ownLastIndex, logLength, wholeLog))
	follows := r.place == requestHandled || r.place == answerSent
	answersVote := isVote && r.place != requestSent && mayAgree && filled.hasAny(ofPeer)
	acceptsEntries := isReplication && follows && isWhole && mayAgree

	add(conventions.OfLeaders, showsLeader && filled.hasAny(ofTerms) || filled.has(leaderID) && isWhole)
	add(conventions.OfVotes, answersVote || r.kind != spec.Restart && filled.has(votedFor))
	add(conventions.OfOffers, stands && showsEnd)
	add(conventions.OfCopies, writes || acceptsEntries)
	add(conventions.OfAcks, isReplication && r.place == answerReceived && isWhole && r.result != spec.Fails)
	add(conventions.OfCommits, r.kind == spec.AdvanceCommitIndex || r.kind == spec.Apply || filled.hasAny(setOf(commitIndex, leaderCommit)))
	add(conventions.OfCommands, r.kind == spec.Apply && filled.hasAny(setOf(command, entryTerm)))
	return shows
}

// remarkOn says which holes of a row no rule looks at, or returns "".
func (t *Table) remarkOn(r *row) string {
	filled, unread := t.holesOf(r), r.own&^(ofWriter|ofState|r.reads)
	switch {
	case unread != 0:
		return fmt.Sprintf("%s has no use for {%s}", r.name, strings.Join(unread.names(), "} and {"))
	case r.request == spec.NoMessage:
	case !filled.hasAny(ofPeer) && r.place != requestSent:
		return r.name + " needs {from}, {to} or {candidateId} to be checked as a message; if only another line has that, see the longer form in tracecheck help mapping"
	case !filled.hasAny(ofTerms) && !r.grantsVote():
		return r.name + " needs {messageTerm} to be checked as a message"
	}
	return ""
}

// unfitted returns the rows as a report needs them, before any has fitted a line.
func (t *Table) unfitted() *conventions.Rows {
	all := &conventions.Rows{Earlier: make(map[uint32]uint32), IsDraft: t.isDraft, CountsFromZero: t.countsFromZero}
	for _, r := range t.rows {
		all.List = append(all.List, conventions.Row{Step: r.name, Line: r.line, Shows: t.topicsOf(r), Remark: t.remarkOn(r)})
	}
	return all
}

// conventions returns how the program logs.
func (t *Table) conventions() conventions.Value {
	all := conventions.OfEvents
	for c, holds := range t.stated.Known() {
		all = all.Stating(c, holds)
	}
	return all.
		Stating(conventions.Restarts, t.shows.Has(conventions.OfRestarts)).
		Stating(conventions.Votes, t.shows.Has(conventions.OfVotes)).
		Stating(conventions.FollowerLogs, t.shows.Has(conventions.OfCopies)).
		Stating(conventions.Acks, t.shows.Has(conventions.OfAcks)).
		Stating(conventions.AppliesEveryEntry, false) // a no-op is seldom applied, and one line may stand for several entries
}

// Facts returns what the rows show of a trace, of which any line may be missing.
func (t *Table) Facts() spec.Facts {
	facts := spec.ShowsTerm | spec.ShowsLastIndex | spec.ShowsLogTerms | spec.ShowsContents | spec.ShowsCommit | spec.ShowsConfig
	if t.shows.Has(conventions.OfCampaigns) && t.shows.Has(conventions.OfWins) {
		facts |= spec.ShowsRole
	}
	return facts
}

// factsOfWholeRun returns what they show if every step has a line. That is no more than before, unless they show the votes.
func (t *Table) factsOfWholeRun() spec.Facts {
	facts := t.Facts()
	if !t.shows.Has(conventions.OfVotes) {
		return facts
	}
	if t.shows.Has(conventions.OfRestarts) {
		facts |= spec.ShowsRestart
	}
	return facts | spec.ShowsVote | spec.ShowsApply | spec.ShowsReceives | spec.ShowsClientAcks
}
