package adapter_test

import (
	"io"
	"log"
	"os"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/tracecheck/tracecheck/examples/adapter"
)

func Example() {
	run(func(state *raftpb.HardState) *raftpb.HardState { return state })
	// Output:
	// conforms
	// not checked: false-ack, prev-unchecked, early-apply, old-snapshot
}

// The application's storage forgets the vote.
func Example_bug() {
	run(func(state *raftpb.HardState) *raftpb.HardState {
		return &raftpb.HardState{Term: state.Term, Commit: state.Commit}
	})
	// Output:
	// violation
	// line 24: P01 server 2 restarted with votedFor none in term 2; it had voted for 1 in that term
}

// The application's transport acknowledges an entry that it has not delivered, so the leader commits alone.
func Example_minority() {
	c := elected(func(state *raftpb.HardState) *raftpb.HardState { return state })
	c.isCut = true
	c.settle(c.nodes[1].Propose([]byte("x")))
	c.settle(c.nodes[1].Step(&raftpb.Message{Type: raftpb.MsgAppResp.Enum(), From: number(2), To: number(1), Term: number(2), Index: number(3)}))
	_ = c.check.Report(os.Stdout)
	// Output:
	// violation
	// line 18: C01 leader 1 committed 3 in term 2; of the voters {1 2 3}, only {1} has acknowledged it
	// line 18: I07 leader 1 of term 2 treats 3@2 as committed; no quorum holds it together with an entry of that term
}

// run elects node 1, commits an entry, restarts node 2, and elects node 3. written returns what reaches a disk.
func run(written func(*raftpb.HardState) *raftpb.HardState) {
	c := elected(written)
	c.settle(c.nodes[1].Propose([]byte("x")))
	c.start(2)
	c.settle(c.nodes[3].Campaign())
	_ = c.check.Report(os.Stdout) // a test would fail with this error
}

// elected returns a new cluster that node 1 leads.
func elected(written func(*raftpb.HardState) *raftpb.HardState) *cluster {
	c := &cluster{check: adapter.New(voters), written: written}
	for _, id := range voters {
		c.disks[id] = raft.NewMemoryStorage()
		first := &raftpb.SnapshotMetadata{Index: number(1), Term: number(1), ConfState: &raftpb.ConfState{Voters: voters}}
		must(c.disks[id].ApplySnapshot(&raftpb.Snapshot{Metadata: first}))
		must(c.disks[id].SetHardState(&raftpb.HardState{Term: number(1), Commit: number(1)}))
		c.start(id)
	}
	c.settle(c.nodes[1].Campaign())
	return c
}

var voters = []uint64{1, 2, 3}

type cluster struct {
	nodes   [4]*raft.RawNode // by id
	disks   [4]*raft.MemoryStorage
	written func(*raftpb.HardState) *raftpb.HardState
	check   *adapter.Adapter
	isCut   bool // the network loses every message
}

func (c *cluster) start(id uint64) {
	quiet := &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
	node, err := raft.NewRawNode(&raft.Config{ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: c.disks[id], MaxSizePerMsg: 1 << 10, MaxInflightMsgs: 8, Logger: quiet})
	must(err)
	c.nodes[id] = node
	c.check.Started(node.BasicStatus(), c.disks[id])
}

// settle takes the result of a call, and delivers messages until no node has anything left to do.
func (c *cluster) settle(err error) {
	must(err)
	for isBusy := true; isBusy; {
		isBusy = false
		for _, id := range voters {
			if c.nodes[id].HasReady() {
				c.handleReady(id)
				isBusy = true
			}
		}
	}
}

func (c *cluster) handleReady(id uint64) {
	node, ready := c.nodes[id], c.nodes[id].Ready()
	must(c.disks[id].Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		must(c.disks[id].SetHardState(c.written(ready.HardState)))
	}
	c.check.Stored(node.BasicStatus(), c.disks[id])
	for _, m := range ready.Messages {
		if !c.isCut {
			must(c.nodes[m.GetTo()].Step(m))
		}
	}
	node.Advance(ready)
}

func number(n uint64) *uint64 { return &n }

func must(err error) {
	if err != nil {
		panic(err)
	}
}
