// Three nodes of etcd's raft elect a leader, and trace that with the manual's logger.
package main

import (
	"go.etcd.io/raft/v3"
	"go.uber.org/zap"
)

type node struct {
	*raft.RawNode
	storage *raft.MemoryStorage
}

func main() {
	logger := &traceLogger{log: zap.NewExample()}
	peers := []raft.Peer{{ID: 1}, {ID: 2}, {ID: 3}}
	var nodes []node
	for _, peer := range peers {
		storage := raft.NewMemoryStorage()
		n, err := raft.NewRawNode(&raft.Config{
			ID: peer.ID, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, MaxSizePerMsg: 1024, MaxInflightMsgs: 8, TraceLogger: logger,
		})
		must(err)
		must(n.Bootstrap(peers))
		nodes = append(nodes, node{n, storage})
	}
	for range 30 {
		nodes[0].Tick()
		for _, n := range nodes {
			ready := n.Ready()
			must(n.storage.Append(ready.Entries))
			for _, m := range ready.Messages {
				must(nodes[m.To-1].Step(m))
			}
			n.Advance(ready)
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
