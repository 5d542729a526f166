package toyraft

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// way is one way of recording a run.
type way struct {
	name      string
	column    string // its head in the manual's table; empty if it has none
	isPart    bool   // nothing says that it is a whole run
	rows      int    // how many of [rows] it has
	hidesSize bool   // the row of a request does not say how many entries it has
	states    []string
	calls     bool
	events    bool // restarts and applied entries, beside the calls
}

var (
	allValues = []string{"role", "term", "votedFor", "commitIndex", "lastApplied", "log"}
	logEnds   = []string{"role", "term", "votedFor", "commitIndex", "lastLogIndex", "lastLogTerm"}
)

var ways = []way{
	{name: "states", column: "states", states: allValues},
	{name: "states with the end of the log", column: "states with only the end of the log", states: logEnds},
	{name: "states without the log", states: logEnds[:4]},
	{name: "states with only role and term", states: logEnds[:2]},
	{name: "states without a header", states: allValues, isPart: true},
	{name: "calls", column: "RPCs", calls: true, events: true},
	{name: "calls alone", calls: true},
	{name: "calls without a header", calls: true, isPart: true},
	{name: "states and calls", states: allValues, calls: true},
	{name: "three rows", column: "3 rows", rows: 3, isPart: true},
	{name: "seven rows", rows: 7, isPart: true},
	{name: "seven rows of a whole run", rows: 7},
	{name: "eleven rows of a whole run", rows: 11},
	{name: "rows of a whole run whose requests have no size", rows: len(rows), hidesSize: true},
	{name: "all rows", rows: len(rows), isPart: true},
	{name: "all rows of a whole run", column: fmt.Sprint(len(rows), " rows of a whole run"), rows: len(rows)},
}

// rows begins with the lines that most programs log, and goes on with those that a pass advises.
var rows = []string{
	`Restart: "{server} starts in term {currentTerm}, voted for {votedFor}, log ends at {ownLastIndex}"`,
	`Timeout: "{server} campaigns in term {currentTerm}"`,
	`BecomeLeader: "{server} wins term {currentTerm}"`,
	`VoteAccepted: "{server} votes for {candidateId} in term {currentTerm}"`,
	`AdvanceCommitIndex: "{server} commits {commitIndex} in term {currentTerm}"`,
	`Append: "{server} has written up to {ownLastIndex} of term {ownLastTerm}"`,
	`BecomeFollower: "{server} follows in term {currentTerm}"`,
	`ClientRequest: "{server} adds {index} in term {currentTerm}"`,
	`SendAppendEntries: "{server} sends to {to} in term {messageTerm}"`,
	`HandleAppendEntries: "{server} gets from {from} in term {messageTerm} after {prevLogIndex} of term {prevLogTerm}: {entries} entries"`,
	`Apply: "{server} applies {index}: {command}"`,
	`SendAppendEntriesResponseAccepted: "{server} acknowledges {matchIndex} to {to} in term {currentTerm}"`,
	`Truncate: "{server} removes from {fromIndex} in term {currentTerm}"`,
}

type object = map[string]any

// check records a run, and returns the report and the lines.
func (w way) check(t *testing.T, c *cluster) (*report.Report, string) {
	var trace strings.Builder
	write := func(line object) { require.NoError(t, json.NewEncoder(&trace).Encode(line)) }
	mapping := ""
	switch {
	case w.rows > 0:
		mapping = filepath.Join(t.TempDir(), "rows.yaml")
		text := "steps:\n  - " + strings.Join(rows[:w.rows], "\n  - ") + "\n"
		if w.hidesSize {
			text = strings.Replace(text, "{entries}", "*", 1)
		}
		require.NoError(t, os.WriteFile(mapping, []byte(text), 0o600))
	case !w.isPart:
		write(object{"tracecheck": 1, "voters": c.voters, "wholeRun": true})
	}
	for _, e := range c.steps {
		if w.rows > 0 {
			trace.WriteString(strings.Join(append(e.logged(), ""), "\n"))
			continue
		}
		for _, line := range w.lines(&e, c.compacts) {
			write(line)
		}
	}
	o, err := check.NewOptions("", mapping, false)
	require.NoError(t, err)
	if w.rows > 0 && !w.isPart {
		o.WholeRun, o.Voters = true, c.voters
	}
	reports, err := check.All(context.Background(), []check.Source{{Name: "trace", Pipe: strings.NewReader(trace.String())}}, o)
	require.NoError(t, err)
	require.Len(t, reports, 1)
	return reports[0], trace.String()
}

// lines returns what a hook writes for a step.
func (w way) lines(e *step, compacts bool) (lines []object) {
	if e.isRestart && (w.events || w.states != nil) {
		lines = append(lines, object{"restart": e.server})
	}
	if state := w.state(e.server, &e.after, compacts); w.states != nil && (e.isStart || fmt.Sprint(e.before) != fmt.Sprint(e.after)) {
		lines = append(lines, state)
	}
	for _, a := range e.applied {
		if w.events {
			lines = append(lines, object{"server": e.server, "applied": a})
		}
	}
	for _, m := range e.sent {
		if w.calls {
			lines = append(lines, object{"from": m.Src, "to": m.Dest, "request": m.Body})
		}
	}
	return lines
}

func (w way) state(name string, v *view, compacts bool) object {
	log := []object{}
	for _, e := range v.Log {
		log = append(log, object{"term": e.Term, "command": e.Op.Value})
	}
	values := object{
		"role": []string{"follower", "candidate", "leader"}[v.role], "term": v.Term, "votedFor": nil, "commitIndex": v.commit,
		"lastApplied": v.applied, "log": log, "lastLogIndex": v.last().index, "lastLogTerm": v.last().term,
	}
	if v.Vote != "" {
		values["votedFor"] = v.Vote
	}
	keys := w.states
	if compacts && slices.Contains(keys, "log") {
		keys = append(slices.Clone(logEnds), "lastApplied")
	}
	state := object{"server": name}
	for _, key := range keys {
		state[key] = values[key]
	}
	return state
}

// logged returns the lines of text that a step would log.
func (e *step) logged() (lines []string) {
	was, is := &e.before, &e.after
	log := func(holds bool, format string, values ...any) {
		if holds {
			lines = append(lines, e.server+" "+fmt.Sprintf(format, values...))
		}
	}
	vote := is.Vote
	if vote == "" {
		vote = "none"
	}
	if log(e.isStart, "starts in term %d, voted for %s, log ends at %d", is.Term, vote, is.lastIndex()); e.isStart {
		return lines
	}
	log(is.role == follower && (was.role != follower || is.Term > was.Term), "follows in term %d", is.Term)
	log(is.role == candidate && is.Term > was.Term, "campaigns in term %d", is.Term)
	log(is.role == leader && was.role != leader, "wins term %d", is.Term)
	log(e.votes(), "votes for %s in term %d", is.Vote, is.Term)
	log(e.got.Type == "append_entries", "gets from %s in term %d after %d of term %d: %d entries", e.got.Src, e.got.Term, e.got.PrevLogIndex, e.got.PrevLogTerm, len(e.got.Entries))
	kept := min(was.lastIndex(), is.lastIndex())
	for kept > max(was.Snapshot.Index, is.Snapshot.Index) && was.termAt(kept) != is.termAt(kept) {
		kept--
	}
	log(e.accepts() && kept < was.lastIndex(), "removes from %d in term %d", kept+1, is.Term)
	log(is.role == leader && is.last() != was.last(), "adds %d in term %d", is.lastIndex(), is.Term)
	log(is.role != leader && is.last() != was.last(), "has written up to %d of term %d", is.lastIndex(), is.last().term)
	log(is.commit != was.commit, "commits %d in term %d", is.commit, is.Term)
	for _, a := range e.applied {
		log(true, "applies %d: %s", a.Index, strings.ReplaceAll(a.Entry, " ", "_"))
	}
	for _, m := range e.sent {
		log(m.Type == "append_entries", "sends to %s in term %d", m.Dest, m.Term)
		log(m.Success, "acknowledges %d to %s in term %d", m.Match, m.Dest, m.Term)
	}
	return lines
}
