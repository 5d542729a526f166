// Package hashicorp reads the logs of hashicorp/raft as Consul, Nomad, Vault and others print them: hclog text and
// JSON, and the Go log lines of old versions. A file is the log of one server.
//
// These logs show elections and snapshots and little else: no append, no commit, and only some changes of the term.
// So the adapter promises almost nothing. Its claims are checked against what was certainly on stable storage: a
// server that has counted its own vote of a term has persisted that term.
package hashicorp

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Adapter reads the logs of hashicorp/raft.
var Adapter = adapters.Adapter{
	Name:  "hashicorp",
	Title: "logs of hashicorp/raft (Consul, Nomad, Vault): hclog text or JSON, one server per file",
	Doc: `Reads the log as it is. Level INFO shows elections, restarts and snapshots; DEBUG adds
votes. The log does not show appends, commits or what other servers do, so "conforms" says
little about replication.`,
	Shows: shows, Printed: true, Dated: true,
	Sniff: sniff,
	New:   func(groups *spec.Groups) adapters.Decoder { return newDecoder(groups) },
}

// shows: terms, roles and votes also change without a line, or at a level that
// is not printed, so only starts are promised.
const shows = spec.ShowsRestart

var profile = spec.Profile{
	Name: "hashicorp", SelfVoteOnTimeout: true, BootstrapTerm: 1, AppliesCommandsOnly: true,
}

type decoder struct {
	groups  *spec.Groups
	byKey   map[string]*stream // by module and collector prefix
	name    string             // the server's name if the file has only one; empty until known
	cluster [][2]string        // address and id of each server of a configuration in the first lines
	member  string             // that name plus a space if each server has its own file; otherwise empty
	line    line               // the current line; reused
	key     []byte             // a buffer for the key into byKey
}

func newDecoder(groups *spec.Groups) *decoder {
	return &decoder{groups: groups, byKey: make(map[string]*stream)}
}

// The reasons for which a line is not an action.
const (
	whyText    = "not a log line"
	whyModule  = "line of another module"
	whyMessage = "unknown raft line"
	whyNothing = "shows no value that can be checked"
	whyNetwork = "replication and transport"
	whyFiles   = "snapshot files and restoring"
	whyStorage = "storage error"
	whyMixed   = "several servers that cannot be separated"
	whyLate    = "older than the line before it"
	whyMany    = "too many servers"
	whyValue   = "a value is missing or not a number"
)

func ignored(why string) adapters.Outcome {
	return adapters.Outcome{Verdict: adapters.Ignored, Why: why}
}

func unrecognised(why string) adapters.Outcome {
	return adapters.Outcome{Verdict: adapters.Unrecognised, Why: why}
}

// Decode implements [adapters.Decoder]. It never reports damage: foreign lines and stack traces are normal in these
// logs, and do not mean that a raft line was lost.
func (d *decoder) Decode(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	l := &d.line
	switch l.read(rec.Data) {
	case otherModule:
		return ignored(whyModule)
	case noLine:
		return unrecognised(whyText)
	}
	row, ok := l.row()
	if !ok {
		return unrecognised(whyMessage)
	}
	st := d.stream(l)
	if st == nil {
		return ignored(whyMany)
	}
	if st.late(l.stamp) {
		return ignored(whyLate)
	}
	if !st.identify(l, &row, rec.Ref) {
		return ignored(whyMixed)
	}
	if row.note != nil {
		row.note(st, l)
	}
	st.fillNote(l, a)
	if row.read == nil {
		return ignored(row.why)
	}
	a.Group, a.Server, a.Kind = st.group.Index, st.id, row.kind
	if !row.read(st, l, a) {
		return unrecognised(whyValue)
	}
	a.Group, a.Server = st.group.Index, st.id // a start with an empty log moves to a new group
	return adapters.Outcome{Verdict: adapters.Checked}
}

// row looks up the message, in the current or the old wording.
func (l *line) row() (r row, ok bool) {
	r, ok = rows[string(l.message)]
	if !ok && l.prose() {
		r, ok = rows[string(l.message)]
	}
	return r, ok
}

// readKnown parses a line and reports whether it is a known raft message.
func (l *line) readKnown(data []byte) (ok bool) {
	if l.read(data) == raftLine {
		_, ok = l.row()
	}
	return ok
}

// sniff counts the known raft messages.
func sniff(lines [][]byte) int {
	known := 0
	var l line
	for _, text := range lines {
		if l.readKnown(text) && (!l.unnamed || l.address() != nil) { // any Raft may print "election won"
			known++
		}
	}
	switch {
	case known > 1:
		return 90
	case known == 1:
		return 70
	}
	return 0
}
