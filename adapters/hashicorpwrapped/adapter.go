// Package hashicorpwrapped reads the event stream of a wrapper around the interfaces that hashicorp/raft takes from
// its embedder: LogStore, StableStore, Transport, SnapshotStore and FSM. Nothing of raft itself is changed, and still
// every message, every write to disk and every applied entry has a line. Users are not meant to call it.
//
// A line shows only what has just happened, so it claims little; a server's state follows from all its lines.
package hashicorpwrapped

import (
	"bytes"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Adapter reads the streams of a wrapped hashicorp/raft.
var Adapter = adapters.Adapter{
	Name:   "hashicorp-wrapped",
	Title:  "hashicorp/raft, the event stream of a wrapper around its stores, transport and FSM",
	Tested: "hashicorp/raft 1.8",
	Doc: `Wrap the LogStore, StableStore, Transport, SnapshotStore and FSM that you give to
raft.NewRaft, and print a line for each call; tracecheck help hashicorp-wrapped has
the lines. One file with all servers shows most; a file of one server shows what that
server did.`,
	Shows: shows,
	Sniff: sniff,
	Ahead: format.Ahead,
	New:   func(groups *spec.Groups) adapters.Decoder { return newDecoder(groups) },
}

const shows = spec.ShowsTerm | spec.ShowsRole | spec.ShowsVote | spec.ShowsLastIndex | spec.ShowsLogTerms |
	spec.ShowsContents | spec.ShowsCommit | spec.ShowsApply | spec.ShowsSends | spec.ShowsReceives | spec.ShowsConfig |
	spec.ShowsConfigLog | spec.ShowsRestart | spec.ShowsSnapshots | spec.ShowsPreVote | spec.ShowsPersist | spec.ShowsTransfer

// profile: bootstrap writes the first configuration as 1@1 into every log, no-op
// and barrier entries never reach the FSM, and each follower has its goroutine.
var profile = spec.Profile{
	Name: "hashicorp", SelfVoteOnTimeout: true, BootstrapTerm: 1, AppliesCommandsOnly: true, SendsAfterStepDown: true,
	AsksBeforeVoting: true, StoresTermFirst: true, CountsByFormerConfig: true, BareHeartbeats: true, CommitsPastRequest: true,
}

// sniff looks for the keys ev, node and seq.
func sniff(lines [][]byte) int {
	seen, ours := 0, 0
	for _, line := range lines {
		line = bytes.TrimSpace(line)
		if len(line) == 0 {
			continue
		}
		seen++
		if line[0] == '{' && jsonline.IsValid(line) && gjson.GetBytes(line, "ev").Exists() &&
			gjson.GetBytes(line, "node").Exists() && gjson.GetBytes(line, "seq").Exists() {
			ours++
		}
	}
	if seen == 0 {
		return 0
	}
	return 95 * ours / seen
}

// spans maps the fields that findings underline to JSON paths.
var spans = [spec.NumFields][]string{
	spec.FieldAction: {"ev"}, spec.FieldServer: {"node"}, spec.FieldPeer: {"peer"}, spec.FieldRole: {"role"},
	spec.FieldTerm: {"term"}, spec.FieldVote: {"cand"}, spec.FieldLastIndex: {"lastI", "min"}, spec.FieldLastTerm: {"lastT"},
	spec.FieldCommit: {"i"}, spec.FieldApplied: {"i"}, spec.FieldMessageTerm: {"term"}, spec.FieldMessageIndex: {"prevI", "lastI"},
	spec.FieldMessageLogTerm: {"prevT", "lastT"}, spec.FieldMessageEntries: {"ents"}, spec.FieldMessageCommit: {"lc"},
	spec.FieldMessageResult: {"ok"}, spec.FieldEntryIndex: {"i", "ents.0.i"}, spec.FieldEntryTerm: {"t", "ents.0.t"},
	spec.FieldEntryHash: {"h", "ents.0.h"}, spec.FieldSnapshotIndex: {"i", "max"}, spec.FieldSnapshotTerm: {"t"},
	spec.FieldConfig: {"ents.0.c", "cfg"},
}

// Span implements [adapters.Decoder].
func (d *decoder) Span(line []byte, f spec.Field) (start, end int) {
	return scan.Span(line, spans[f])
}

// Decode implements [adapters.Decoder].
func (d *decoder) Decode(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	o := format.Of(rec)
	defer func() { d.line = nil; o.Release() }()
	switch o.Syntax {
	case jsonline.NoObject:
		return scan.Unrecognised("not a JSON object")
	case jsonline.Invalid:
		d.order.last++ // assume that it used up one number, so that no second gap is reported
		return scan.Damaged("not valid JSON")
	}
	d.line = &o.Fields
	if d.ev == "" {
		return scan.Unrecognised("no ev")
	}
	if out := d.event(a); out.verdict != adapters.Checked {
		return adapters.Outcome{Verdict: out.verdict, Why: out.why}
	}
	d.order.flagLost(a)
	if d.duplicateKey {
		return adapters.Outcome{Warn: adapters.DuplicateKey}
	}
	return adapters.Outcome{}
}
