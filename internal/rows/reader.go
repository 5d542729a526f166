package rows

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// Reader reads one log by a [Table]. It remembers only whose lines these are, and of which run. Its zero value reads a pipe.
type Reader struct {
	File     string // the name of the log, or of its server
	IsMember bool   // the other servers have logs of their own

	writers map[string]bool   // the servers that {server} has named so far
	runs    int               // how many lines have fitted BeginRun
	latest  map[string]uint32 // the index of the last group of each name

	firstTerm      uint64 // of the first campaign in the log; 0 until there is one
	awaitsElection bool   // a later run has begun, and its first election has not

	line  line      `state:"-"`
	found []capture `state:"-"`
}

// Trace is what the readers of all logs of a trace share.
type Trace struct {
	*Table
	Groups  *spec.Groups
	Profile spec.Profile // as the mapping declares it
	Shows   spec.Facts   // likewise
}

var (
	ignored  = adapters.Outcome{Verdict: adapters.Ignored, Why: "a row ignores it"}
	newRun   = adapters.Outcome{Verdict: adapters.Ignored, Why: "a run begins"}
	tooEarly = adapters.Outcome{Verdict: adapters.Ignored, Why: "between the start of a run and its first election"}
	cutLine  = adapters.Outcome{Verdict: adapters.Damaged, Why: "not valid JSON"}
)

// Read fills in the actions of a line. It returns false if the line is whole, and fits no row.
func (r *Reader) Read(t Trace, rec *ingest.Record, a *spec.Action) (out adapters.Outcome, isRead bool) {
	r.line.read(jsonline.View(rec.Data), &t.paths)
	r.found = r.found[:0]
	row := t.match(&r.line, &r.found)
	if row == nil {
		return cutLine, r.line.isCut && t.paths.ids != nil
	}
	t.Groups.Rows.List[row.number].Fitted = true
	switch row.name {
	case ignore:
		return ignored, true
	case beginRun:
		r.runs++
		r.awaitsElection = r.firstTerm != 0
		return newRun, true
	}
	var v values
	for _, c := range r.found {
		if !v.take(t.Table, c) {
			return mistake(row, c.hole, c.text, "{%s} is %.60q, where %s is expected; put a row for such lines before it", c.hole, c.text, c.hole.expects()), true
		}
	}
	if r.isOfRunBefore(row, &v) {
		return tooEarly, true
	}
	named, voter := v.text[server], ""
	if t.onlyVotesName {
		named, voter = "", named
	}
	writer := r.writerOf(t.Table, named)
	if writer == "" {
		return mistake(row, server, "", "no hole names the server of this line; add {server} to the row, or let every fit the line"), true
	}
	g := r.Group(t, v.text[group])
	step := translation{values: &v, row: row, table: t.Table, group: g, self: g.Server([]byte(writer)), head: a}
	if voter != "" && voter != writer {
		step.witnessesVote()
	} else {
		step.translate()
	}
	r.markUnplaced(a, g)
	return adapters.Outcome{}, true
}

// Begin tells the groups of a trace that rows read it. Call it before [Reader.Read].
func (t Trace) Begin() {
	if t.Groups.Rows == nil {
		t.Groups.Rows = t.unfitted()
	}
}

// isOfRunBefore reports whether a line stands where only a server of the run before can have a step. A test's servers print for
// some milliseconds after they are killed, and those of the next test have nothing to show until their first election.
func (r *Reader) isOfRunBefore(row *row, v *values) bool {
	term, campaigns := v.number[currentTerm], row.kind == spec.Timeout
	if campaigns && r.firstTerm == 0 {
		r.firstTerm = max(term, 1)
	}
	if campaigns && term <= r.firstTerm || row.kind == spec.BecomeLeader || row.grantsVote() {
		r.awaitsElection = false
	}
	return r.awaitsElection && row.kind != spec.Restart
}

// mistake returns the outcome of a line that fits a row, and yet cannot be checked. It prevents a pass.
func mistake(r *row, h hole, word, format string, args ...any) adapters.Outcome {
	where := fmt.Sprintf("the row on line %d of the mapping", r.line)
	m := adapters.Mistake{Rule: adapters.UnknownValue, About: where + h.String(), Word: strings.Clone(word), Text: "in " + where + ", " + fmt.Sprintf(format, args...)}
	return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "a hole cannot take its value", Mistakes: []adapters.Mistake{m}}
}

// mostWriters limits the servers that a reader remembers.
const mostWriters = 1 << 12

// writerOf returns the server of a line: the one in its hole, or else that of the file. It returns "" if the file has no one server.
func (r *Reader) writerOf(t *Table, name string) string {
	if name != "" {
		if !r.writers[name] && len(r.writers) < mostWriters {
			r.writers = lists.With(r.writers, strings.Clone(name), true)
		}
		return name
	}
	if !r.IsMember && len(r.writers) > 1 {
		return ""
	}
	if !r.IsMember {
		for only := range r.writers {
			return only
		}
	}
	stem := r.File
	if !r.IsMember {
		stem = strings.TrimSuffix(stem, filepath.Ext(stem))
	}
	stated := cmp.Or(t.servers[r.File], t.servers[stem])
	namesServer := func(every template) bool { return every.holes().has(server) }
	if !r.IsMember && slices.ContainsFunc(t.every, namesServer) { // it has not fitted, so the file may have several servers
		return stated
	}
	return cmp.Or(stated, stem, "stdin")
}

// Group returns the group of a name in the current run, and sets it up on its first line.
func (r *Reader) Group(t Trace, name string) *spec.Group {
	title := name
	if r.runs > 0 {
		title = strings.TrimSpace(fmt.Sprintf("%s run %d", name, r.runs))
	}
	earlier, hasEarlier := r.latest[name]
	if hasEarlier && t.Groups.List[earlier].Name == title {
		return t.Groups.List[earlier]
	}
	g := t.Groups.Get(strings.Clone(title), t.Profile, t.Shows|t.Facts())
	r.latest = lists.With(r.latest, strings.Clone(name), g.Index)
	if hasEarlier {
		t.Groups.Rows.Earlier[g.Index] = earlier
	}
	if !g.Conventions.Knows(conventions.ImpliedMessages) { // otherwise the log of another server has begun it
		r.setUp(t, g)
	}
	return g
}

func (r *Reader) setUp(t Trace, g *spec.Group) {
	g.Profile.SendsAfterStepDown = true
	g.Apart = r.IsMember
	if g.WholeRun = t.Groups.WholeRun; g.WholeRun {
		g.Shows |= t.factsOfWholeRun()
	}
	g.Counted = g.Complete && r.knowsOrder(t.Table)
	g.RunsOn = !r.IsMember && r.writers != nil && !g.Complete // servers that share a file may share the process of a test
	g.Adopt(t.conventions())
	var voters spec.Set
	for _, name := range t.Groups.Voters {
		voters.Add(g.Server([]byte(t.serverNamed(name))))
	}
	if voters.Len() > 0 {
		g.Voters, g.VoterLists = g.Config(spec.Config{Quorums: []spec.Set{voters}}), 1
	}
}

// knowsOrder reports whether the lines of different servers may be taken to be in their true order. Only clocks order several files.
func (r *Reader) knowsOrder(t *Table) bool {
	if t.stated.Knows(conventions.InOrder) {
		return t.stated.Holds(conventions.InOrder)
	}
	return !r.IsMember
}

// markUnplaced marks the arrival of a message whose sender has had no line in this file. The file may have one log after the
// other, so that the sender's lines are still to come although they are older.
func (r *Reader) markUnplaced(first *spec.Action, g *spec.Group) {
	for a := first; a != nil && !r.IsMember; a = a.Then {
		if a.Kind == spec.Receive && !r.writers[g.NameOf(a.Message.From)] {
			a.Flags |= spec.Unplaced
		}
	}
}

// underlined has the holes that a report may underline for each field, the best first.
var underlined = [spec.NumFields][]hole{
	spec.FieldServer: {server}, spec.FieldTerm: {currentTerm}, spec.FieldRole: {role}, spec.FieldVote: {votedFor, candidateID},
	spec.FieldLastIndex: {ownLastIndex, logLength, fromIndex}, spec.FieldLastTerm: {ownLastTerm},
	spec.FieldCommit: {commitIndex, index}, spec.FieldApplied: {lastApplied, index},
	spec.FieldPeer: {candidateID, leaderID, from, to, peer}, spec.FieldMessageTerm: {replyTerm, messageTerm, currentTerm},
	spec.FieldMessageIndex: {matchIndex, prevLogIndex, candidateLastIndex}, spec.FieldMessageLogTerm: {prevLogTerm, candidateLastTerm},
	spec.FieldMessageEntries: {entries}, spec.FieldMessageCommit: {leaderCommit}, spec.FieldMessageResult: {voteGranted, success},
	spec.FieldEntryIndex: {index, entries}, spec.FieldEntryTerm: {entryTerm}, spec.FieldEntryHash: {command},
	spec.FieldSnapshotIndex: {index}, spec.FieldSnapshotTerm: {entryTerm},
}

// Span returns where a line has a field, or 0, 0. fits is false if no row fits the line.
func (t *Table) Span(text []byte, f spec.Field) (start, end int, fits bool) {
	var l line
	var found []capture
	l.read(string(text), &t.paths)
	if t.match(&l, &found) == nil {
		return 0, 0, false
	}
	for _, h := range underlined[f] {
		for _, c := range found {
			if c.hole == h && c.at >= 0 {
				return c.at, c.at + len(c.text), true
			}
		}
	}
	return 0, 0, true
}
