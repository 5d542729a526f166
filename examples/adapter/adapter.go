// Package adapter checks etcd-io/raft in a test, without any file. It turns that library's own events into the states of
// docs/recorders.md, and checks them as "tracecheck check" does. Copy this file for your own Raft.
//
// To build a copy outside this repository, take only this file, and run this in your own module:
//
//	go mod edit -replace github.com/tracecheck/tracecheck=PATH_OF_YOUR_CHECKOUT
//	go mod edit -require go.etcd.io/raft/v3@v3.7.0
//	go mod tidy
package adapter

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"go.etcd.io/raft/v3"

	"github.com/tracecheck/tracecheck"
)

// Adapter collects the states of one cluster. Call it from one goroutine.
type Adapter struct {
	lines bytes.Buffer // findings cite a state by its number, and the header is the first
	err   error
}

type object = map[string]any

// New promises a whole run: the adapter sees each step of each voter from its start. Only then are majorities checked.
func New(voters []uint64) *Adapter {
	a := &Adapter{}
	a.add(object{"tracecheck": 1, "voters": voters, "wholeRun": true, "profile": object{"configOnApply": true}})
	return a
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "precandidate", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

// Started takes a node that has just loaded its storage.
func (a *Adapter) Started(node raft.BasicStatus, disk raft.Storage) {
	a.add(object{"restart": node.ID})
	a.Stored(node, disk)
}

// Stored takes a node that has written a Ready to its disk, and has not yet sent its messages.
func (a *Adapter) Stored(node raft.BasicStatus, disk raft.Storage) {
	state := object{"server": node.ID, "role": roles[node.RaftState], "term": node.GetTerm(), "votedFor": nil, "commitIndex": node.GetCommit()}
	if node.GetVote() != raft.None {
		state["votedFor"] = node.GetVote()
	}
	a.err = errors.Join(a.err, addLog(state, disk))
	a.add(state)
}

// addLog adds the snapshot on a disk to a state, and the entries after it.
func addLog(state object, disk raft.Storage) error {
	snapshot, err := disk.Snapshot()
	if err != nil {
		return err
	}
	end := snapshot.GetMetadata()
	state["snapshotIndex"], state["snapshotTerm"], state["log"] = end.GetIndex(), end.GetTerm(), []object{}
	last, err := disk.LastIndex()
	if err != nil || last == end.GetIndex() {
		return err
	}
	entries, err := disk.Entries(end.GetIndex()+1, last+1, math.MaxUint64)
	var log []object
	for _, e := range entries {
		log = append(log, object{"index": e.GetIndex(), "term": e.GetTerm(), "command": fmt.Sprintf("%x", e.Data)})
	}
	state["log"] = log
	return err
}

func (a *Adapter) add(line object) {
	a.err = errors.Join(a.err, json.NewEncoder(&a.lines).Encode(line))
}

// Report checks the states. It prints the verdict with its findings, or else with the classic bugs that the states could not have shown.
// It returns an error with the whole report unless they conform.
func (a *Adapter) Report(w io.Writer) error {
	report, err := tracecheck.Check(&a.lines, tracecheck.Options{})
	if err = errors.Join(a.err, err); err != nil {
		return err
	}
	fmt.Fprintln(w, report.Verdict())
	for _, f := range report.Findings() {
		fmt.Fprintf(w, "line %d: %s %s\n", f.At.Number, f.Rule, f.Message)
	}
	if report.Verdict() == tracecheck.Conforms {
		fmt.Fprintln(w, "not checked:", strings.Join(report.Unseen(), ", "))
	}
	return report.Err()
}
