// Package adapter checks etcd-io/raft while it runs, without any file. It turns that library's own events into actions of the
// specification, and replays them. Copy this file for your own Raft.
package adapter

import (
	"fmt"
	"io"

	"go.etcd.io/raft/v3"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Adapter replays the events of one cluster. Call it from one goroutine.
type Adapter struct {
	group   *spec.Group
	checker *replay.Checker
	events  spec.Ref // findings cite an event by its number
}

// New promises only the facts that every event shows. A rule that needs more stays unchecked, and accuses nobody.
func New() *Adapter {
	groups := &spec.Groups{}
	group := groups.Get("", spec.Profile{Name: "etcd-raft"}, spec.ShowsRestart|spec.ShowsCommit)
	return &Adapter{group: group, checker: replay.New(groups, replay.Options{})}
}

var roles = map[raft.StateType]spec.Role{
	raft.StateFollower: spec.Follower, raft.StatePreCandidate: spec.PreCandidate, raft.StateCandidate: spec.Candidate, raft.StateLeader: spec.Leader,
}

// Started takes the status of a node that has just loaded its storage.
func (a *Adapter) Started(node raft.BasicStatus) { a.replay(spec.Action{Kind: spec.Restart}, node) }

// Stored takes a Ready that the node has written to its disk.
func (a *Adapter) Stored(node raft.BasicStatus, ready raft.Ready) {
	action := spec.Action{Kind: spec.Observe, Flags: spec.Durable}
	if n := len(ready.Entries); n > 0 {
		last := ready.Entries[n-1]
		action.After = spec.State{Has: spec.HasLastIndex | spec.HasLastTerm, LastIndex: last.Index, LastTerm: last.Term}
	}
	a.replay(action, node)
}

func (a *Adapter) replay(action spec.Action, node raft.BasicStatus) {
	a.events++
	action.Ref, action.Group, action.Server = a.events, a.group.Index, a.server(node.ID)
	after := &action.After
	after.Has |= spec.HasRole | spec.HasTerm | spec.HasVote | spec.HasCommit
	after.Role, after.CurrentTerm, after.VotedFor, after.CommitIndex = roles[node.RaftState], node.Term, a.server(node.Vote), node.Commit
	a.checker.Step(&action)
}

func (a *Adapter) server(id uint64) spec.ID {
	if id == raft.None {
		return spec.Nil
	}
	return a.group.Server(fmt.Append(nil, id))
}

// Report ends the check, and prints its verdict and its findings.
func (a *Adapter) Report(w io.Writer) {
	a.checker.AtEnd()
	summary := a.checker.Finish()
	fmt.Fprintln(w, summary.Verdict)
	for _, f := range summary.Findings {
		fmt.Fprintf(w, "event %d: %s %s\n", f.Ref, f.Rule.ID, f.Message)
	}
}
