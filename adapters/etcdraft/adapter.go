// Package etcdraft reads the trace of etcd-io/raft: the events that a build with
// the tag with_tla hands to raft.Config.TraceLogger, written as one JSON line
// each, and the lines that an application may add about what it applies. Users are not meant to call it.
//
// Every line shows one step of one node together with its term, vote, commit
// index, role, last index and voters. Whether these are the values from before
// or after the step differs from event to event and even from field to field;
// the table in steps.go says which. docs/adapters/etcd-raft.md has the same
// table for people.
package etcdraft

import (
	"bytes"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Adapter reads etcd-io/raft traces.
var Adapter = adapters.Adapter{
	Name:   "etcd-raft",
	Title:  "etcd-io/raft trace (build tag with_tla), one JSON line per event",
	Tested: "etcd-io/raft 3.6",
	Doc: `Build your program with -tags with_tla and set raft.Config.TraceLogger to a
logger that writes each event as a zap JSON line with tag "trace", the event under
"event" and the number of the line under "seq". etcd's own server does not set it. Entry terms are shown only as
logTerm of messages; entry contents only by lines with tag "apply", which the
application writes. Pre-votes, learners, what is on disk and what a snapshot
holds are not shown.`,
	Shows: shows,
	Sniff: sniff,
	Ahead: format.Ahead,
	New:   func(groups *spec.Groups) adapters.Decoder { return newDecoder(groups) },
}

// shows is what every trace shows; a line with tag "apply" adds showsApplied.
// Receipts are complete for the messages that carry log entries and votes, and
// a restart shows the log that was read back. Ready says that a write was
// begun, not that it ended, so persistence is not shown.
const (
	shows = spec.ShowsTerm | spec.ShowsRole | spec.ShowsVote | spec.ShowsLastIndex | spec.ShowsLogTerms |
		spec.ShowsCommit | spec.ShowsSends | spec.ShowsReceives | spec.ShowsConfig | spec.ShowsRestart
	showsApplied = spec.ShowsApply | spec.ShowsContents
)

// profile is where etcd-io/raft differs from the letter of the paper.
var profile = spec.Profile{
	Name:              "etcd-raft",
	SelfVoteOnTimeout: true, // becomeCandidate sets Vote to the node itself
	AsksBeforeVoting:  true, // with asynchronous storage only answers wait for the disk
	SelfAck:           true, // the leader sends itself an MsgAppResp
	ConfigOnApply:     true, // switchToConfig runs when the entry is applied
	BootstrapTerm:     1,    // Bootstrap writes the first ConfChanges in term 1
	WholeRequests:     true, // an append is traced when all entries are there
	RolesAnnounced:    true, // becomeFollower, its siblings and maybeCommit all write an event
}

// decoder is the state of reading one trace.
type decoder struct {
	clusters *clusters // of the line that is being read
	numbers  numbers
	named    named
	mistakes adapters.Mistakes
}

func newDecoder(groups *spec.Groups) *decoder {
	return &decoder{clusters: newClusters(groups, "")}
}

// Member implements [adapters.Member].
func (d *decoder) Member(server string) { d.clusters.member = " of " + server }

// Decode implements [adapters.Decoder].
func (d *decoder) Decode(rec *ingest.Record, a *spec.Action) (out adapters.Outcome) {
	o := format.Of(rec)
	defer o.Release()
	e := &o.Fields
	switch {
	case !isEvent(o):
		out = notEvent(o, rec.Data)
	case e.tag == tagApply:
		d.begin(rec, a)
		out = d.apply(e, a)
	default:
		d.begin(rec, a)
		if e.clock != 0 {
			a.Seq, a.Flags = e.clock, spec.ClockSeq
		}
		out = d.step(e, a)
	}
	if out.Verdict == adapters.Ignored { // what is not understood counts as missing
		d.numbers.pass(e.seq)
	}
	if e.unknown != nil || out.Verdict >= adapters.Unrecognised {
		out.Mistakes = d.explain(e, out.Why)
	}
	return out
}

// begin gives an action its line, and chooses the clusters that this line names.
func (d *decoder) begin(rec *ingest.Record, a *spec.Action) {
	a.Ref = rec.Ref
	if d.named.key != "" {
		d.clusters = d.named.of(rec.Data)
	}
}

// notObject classifies a line that is not a JSON object: blank, or other text.
func notObject(line []byte) adapters.Outcome {
	if len(bytes.TrimSpace(line)) == 0 {
		return scan.Ignored(whyBlank)
	}
	return scan.Unrecognised(whyText)
}

// The reasons that an outcome may give.
const (
	whyBlank      = "blank line"
	whyOther      = "other log line"
	whyNotValid   = "not valid JSON" // cut, or with something else written into it
	whyValue      = "a field holds a value of the wrong type or out of range"
	whyText       = "not a JSON object"
	whyIncomplete = "an event without its name, its node or its message"
	whyEvent      = "unknown event"
	whyMessage    = "unknown message type, or the wrong one for this event"
	whyRole       = "unknown role"
	whyServers    = "more than 65,535 servers"
)

// sniff is certain when it finds an event of this format with its tag, and
// rather sure of an event without one.
func sniff(lines [][]byte) int {
	best := 0
	for _, line := range lines {
		o := format.Parse(jsonline.View(line))
		e, ok := o.Fields, isEvent(o)
		o.Release()
		if !ok {
			continue
		}
		known := e.step != nil
		switch {
		case e.tag == tagTrace && known:
			return 100
		case e.tag == "" && known, e.tag == tagApply && e.name == "Apply":
			best = 80
		}
	}
	return best
}
