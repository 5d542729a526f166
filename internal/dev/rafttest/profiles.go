package rafttest

import (
	"slices"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A profile ([spec.Profile]) tells the checker how one Raft library departs from the paper. This file makes the model Raft.tla depart in
// the same ways, so that tests can draw runs of the model and check them under that profile. "A <- B" is the syntax of a TLC configuration
// for replacing the definition A by B.

// Profiles are the variants that stand for the shipped profiles, under their names. CCF's has none.
var Profiles = []Variant{
	{"raft", nil},
	{"paper", off("OwnVote Monotonic PreVotes Snapshots Reads Changes")},
	{"hashicorp", nil},
	{"etcd-raft", slices.Concat(OnApply, wholeRequests)},
}

// OnApply lets a configuration count once it is applied. A model without a state machine applies what it commits.
var OnApply = []string{"Config <- AppliedConfig", "IsChanging <- HasUnapplied", "Electors <- ElectorsOneBehind", "ChangeFreely <- KeepVoters"}

// wholeRequests lets a follower remove and append in one step.
var wholeRequests = []string{"StoreEntry <- StoreAll", "RemoveLastEntry <- Never"}

// replacements has the TLA+ definitions that OnApply and wholeRequests substitute.
const replacements = `
AppliedIndex(i)      == IF HasStateMachine THEN lastApplied[i] ELSE commitIndex[i]
AppliedConfig(i)     == ConfigAt(i, AppliedIndex(i))
Unapplied(i)         == {n \in (AppliedIndex(i) + 1)..Len(log[i]) : ConfigAt(i, n) # ConfigAt(i, n - 1)}
HasUnapplied(i)      == Unapplied(i) # {}
ElectorsOneBehind(i) == {j \in votesGranted[i] : Cardinality(Unapplied(i)) <= 1 /\ (j = i => HasStoredVote(i, i))}
KeepVoters(i, c)     == ~HasUnapplied(i) /\ c = Config(i) /\ AppendConfiguration(i, c)

Never(i) == FALSE
StoreAll(i, m) ==
    /\ Follows(i, m, "AppendEntriesRequest") /\ HasPrevious(i, m) /\ Shared(i, m) < End(m)
    /\ log' = [log EXCEPT ![i] = Prefix(i, m.prevLogIndex) \o m.entries]
    /\ UNCHANGED <<messages, termVars, commitIndex, candidateVars, leaderVars, extraVars>>`

// Load compiles a model of MCRaft.tla with other constants, which may be those of a profile.
func Load(t testing.TB, model string, constants ...string) *explore.Model {
	return explore.Compile(t, explore.Parse(t, "raft", "MCRaft", explore.Mistake{}, replacements), explore.Config(t, "raft", model), constants...)
}

// announcements returns the extra lines that a trace has before the line of a step under some profiles: that a configuration is applied,
// or that a leader acknowledges its own entries before it commits them.
func (c *Cluster) announcements(s explore.Step, was, is *Server) []spec.Action {
	switch {
	case c.Profile.ConfigOnApply && KindOf(s) == spec.Apply && was.Config != is.Config:
		return []spec.Action{{Kind: spec.ApplyConfiguration, Server: was.ID, Before: was.State}}
	case c.Profile.SelfAck && KindOf(s) == spec.AdvanceCommitIndex:
		stored := c.entries(Field(value.Apply(s.From.Get("disk"), s.Args[0]), "log"), 0)
		if len(stored) == 0 || stored[len(stored)-1].Term != was.CurrentTerm {
			return nil
		}
		ack := spec.Message{
			Type: spec.AppendEntriesResponse, From: was.ID, To: was.ID,
			Has: spec.MsgTerm | spec.MsgSuccess | spec.MsgMatch, Term: was.CurrentTerm, Success: true, Match: uint64(len(stored)),
		}
		return []spec.Action{
			{Kind: spec.Send, Server: was.ID, After: was.State, Message: ack},
			{Kind: spec.Receive, Server: was.ID, Before: was.State, Message: ack},
		}
	}
	return nil
}
