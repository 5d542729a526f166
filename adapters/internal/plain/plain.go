// Package plain reads JSON events as programs write them, and states without events. See docs/json.md.
//
// A line is read in two stages.
//
// The reader looks at the line alone (read.go, title.go, settle.go, sentence.go). It finds the event and the keys by the
// user's mapping and the tables of package names.
//
// The decoder turns those into steps (decode.go). It remembers what each server has shown, because a name often leaves open
// whose value it is, or whether that is from before the step. It has three ways to deal with a doubt (doubts.go):
//
//   - it leaves out a value that cannot break a rule, but none that a documented or mapped line states (stated.go);
//   - it marks a step as likely, so that a finding which needs the step is inconclusive;
//   - it asks, if it cannot even make a step of the line. A question prevents a pass.
package plain

import (
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// Name is that of the adapter.
const Name = "json"

// Adapter returns the adapter that reads by a mapping. The zero Mapping leaves everything to the table of names.
func Adapter(m Mapping) *adapters.Adapter {
	format, quiet := m.format(), sync.OnceValue(m.quietLines)
	return &adapters.Adapter{
		Name:  Name,
		Title: "the events or states of any Raft, as plain JSON",
		Doc: `Write one JSON object for each event, in your own words: {"node":"n1","event":"become_leader","term":2}.
With -v, the summary says how the keys were read. Add --whole-run if every step has a line. See tracecheck help json.`,
		Shows:  partialFacts,
		OwnLog: true,
		Sniff:  sniff,
		Ahead:  format.Ahead,
		New: func(groups *spec.Groups) adapters.Decoder {
			d := newDecoder(groups, m, format)
			d.quiet = quiet
			return d
		},
	}
}

// partialFacts is what any trace of events is taken to show. A whole run shows wholeFacts.
const (
	partialFacts = spec.ShowsTerm | spec.ShowsRole | spec.ShowsLastIndex | spec.ShowsLogTerms | spec.ShowsContents | spec.ShowsCommit | spec.ShowsConfig
	wholeFacts   = partialFacts | spec.ShowsVote | spec.ShowsApply | spec.ShowsReceives | spec.ShowsRestart | spec.ShowsClientAcks
)

// profile allows what the paper or raft.tla does. The conventions of a program set its other flags.
var profile = spec.Profile{Name: "raft", SendsAfterStepDown: true}

// takeVariants gives p what a declared profile allows the program to do. Its other flags describe native lines, or follow from the conventions.
func takeVariants(p, declared *spec.Profile) {
	p.BootstrapTerm = max(p.BootstrapTerm, declared.BootstrapTerm)
	p.AsksBeforeVoting, p.StoresTermFirst = declared.AsksBeforeVoting, declared.StoresTermFirst
	p.ReplyInRequestTerm = declared.ReplyInRequestTerm
}
