// Package kraftcheck checks the logs of Kafka's controllers, and its metadata log, against KRaft.tla.
//
// Neither shows a fetch. So the package proposes one behaviour, in which each server fetches as early and as far as its later
// votes and candidacies allow, and the module judges each action. Another behaviour might avoid a refusal, so a
// refusal alone is no violation.
package kraftcheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/formal"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Name is the module that judges.
const Name = "KRaft.tla"

// Source is the line or the record that shows a step.
type Source struct {
	Ref    spec.Ref
	Writer spec.ID
}

// Follower takes the actions of a behaviour. After a refusal or a stop it takes no more.
type Follower struct {
	Allowed uint64       // how many steps of the input the module has allowed
	Assumed int          // how many elections it was given although the input does not name their leader
	Refusal *spec.Breach // nil if there is none
	Stop    spec.Doubt   // from where on the input cannot be followed

	Keep   bool            // fill States, and forget nothing
	States [][]value.Value // of the last behaviour

	ctx     context.Context
	module  *syntax.Module
	models  map[string]*tla.Model // by their constants
	model   *tla.Model
	servers []int
	state   []value.Value
	source  Source
	taken   map[string]bool
}

// New returns a follower that stops when ctx is done.
func New(ctx context.Context) *Follower {
	return &Follower{ctx: ctx, module: certain(formal.Parse("kraft", "KRaftFollow")), models: map[string]*tla.Model{}, taken: map[string]bool{}}
}

// Variables names the values of a state.
func (f *Follower) Variables() []string { return f.module.Variables }

// Coverage returns the module's actions, and those that were never taken.
func (f *Follower) Coverage() (c tla.Coverage) {
	for _, a := range tla.Actions(f.module, "Next") {
		c.Actions = append(c.Actions, a.Name)
	}
	c.Untaken = slices.DeleteFunc(slices.Clone(c.Actions), func(name string) bool { return f.taken[name] })
	return c
}

// configuration has one version, so that there is one initial state. [Follower.begin] sets the true versions.
const configuration = `INIT Init NEXT Next
CONSTANTS Server = %s  InitialVoters = %s  Brokers = {}  Versions = {3}  DynamicQuorum = TRUE
INVARIANTS ElectionSafety LogMatching LeaderCompleteness StateMachineSafety`

// begin starts a behaviour. A server that versions does not list runs Kafka 3.
func (f *Follower) begin(servers, voters []int, versions map[int]int) {
	f.servers = slices.Compact(slices.Sorted(slices.Values(servers)))
	config := fmt.Sprintf(configuration, valueOf(f.servers).Whole(), valueOf(voters).Whole())
	if f.servers[0] < 0 {
		f.stop("a server has no node id")
	}
	if f.hasEnded() {
		return
	}
	if f.models[config] == nil {
		o := certain(tla.Configure(f.module, certain(syntax.ParseConfig("KRaft.cfg", []byte(config)))))
		o.Work = 1 << 27 // some seconds for one action
		f.models[config] = certain(tla.NewModel(f.module, o))
	}
	f.model, f.States = f.models[config], nil
	first, at := slices.Clone(f.model.Initial()[0]), slices.Index(f.Variables(), "version")
	for i, version := range versions {
		first[at] = value.Set(first[at], valueOf(i), valueOf(version))
	}
	f.enter("Init", first)
}

func (f *Follower) hasEnded() bool { return f.Refusal != nil || f.Stop.Why != "" }

func (f *Follower) stop(why string) {
	if !f.hasEnded() {
		f.Stop = spec.Doubt{Ref: f.source.Ref, Why: why}
	}
}

// step runs the actions for one step of the input, and counts it if they are allowed.
func (f *Follower) step(s Source, actions func()) {
	if f.source = s; f.ctx.Err() != nil {
		f.stop("the check was interrupted")
	}
	if f.hasEnded() {
		return
	}
	if actions(); !f.hasEnded() {
		f.Allowed++
	}
}

// successors returns the states to which an action leads. A true condition leads to the same state.
func (f *Follower) successors(action string, args ...any) [][]value.Value {
	if f.hasEnded() {
		return nil
	}
	next, err := f.model.Take(f.state, action, valuesOf(args)...)
	if err != nil {
		f.stop(err.Error())
	}
	return next
}

func (f *Follower) holds(condition string, args ...any) bool {
	return len(f.successors(condition, args...)) > 0
}

// try takes an action if it is enabled.
func (f *Follower) try(action string, args ...any) bool {
	next := f.successors(action, args...)
	if len(next) > 0 {
		f.enter(action, next[0])
	}
	return len(next) > 0
}

// take takes an action that the input demands.
func (f *Follower) take(action string, args ...any) {
	if !f.try(action, args...) {
		f.refuse(call(action, args...), "is not enabled", action, args...)
	}
}

// expect compares the state with what the input shows.
func (f *Follower) expect(condition string, args ...any) {
	if !f.holds(condition, args...) {
		f.refuse(call(condition, args...), "is false", condition, args...)
	}
}

// grant has server i grant a request. lastEpoch is -1 if the input does not show it.
func (f *Follower) grant(i int, r Request, lastEpoch int) {
	action, args := "GrantVote", []any{i, r.Candidate, r.Epoch, lastEpoch, r.PreVote}
	if r.PreVote {
		action = "GrantPreVote"
	}
	next := f.successors("Grant", args...)
	if len(next) == 0 {
		f.refuse(fmt.Sprintf("%s(%d, the request of %d in epoch %d)", action, i, r.Candidate, r.Epoch), "is not enabled", "Grant", args...)
		return
	}
	// If several requests fit, take the one for whose answer the candidate still waits.
	counts := func(s []value.Value) bool {
		return value.In(valueOf(i), f.in(s, "granted", r.Candidate)) == value.Is(true)
	}
	f.enter(action, next[max(0, slices.IndexFunc(next, counts))])
}

func (f *Follower) enter(action string, state []value.Value) {
	f.state, f.taken[action] = state, true
	if f.Keep {
		f.States = append(f.States, state)
	}
	// Only an election or a commit can be the first step to break an invariant.
	if action == "BecomeLeader" || action == "AdvanceHighWatermark" {
		f.checkInvariants(action)
	}
}

// certain panics on an error, since the module is part of the program.
func certain[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
