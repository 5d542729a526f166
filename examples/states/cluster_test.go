package states

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/tracecheck/tracecheck"
	"github.com/tracecheck/tracecheck/rpcrecorder"
)

const seeds, steps = 10, 6000

var founders = &pb.ConfState{Voters: []uint64{1, 2, 3}, Learners: []uint64{4}}

// TestCorrect needs no assertion about Raft: the recorder checks the trace when the test ends.
func TestCorrect(t *testing.T) {
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := simulate(rpcrecorder.New(t, founders.Voters), seed, false)
			if !c.sentSnapshot || !c.wasJoint || !c.lostWrite {
				t.Errorf("the run is too tame: snapshot %t, joint configuration %t, lost write %t", c.sentSnapshot, c.wasJoint, c.lostWrite)
			}
		})
	}
}

// TestPlantedBug finds an early acknowledgement at the commit that counts it, without waiting for a crash to lose the entry.
func TestPlantedBug(t *testing.T) {
	for seed := range uint64(seeds) {
		var trace bytes.Buffer
		simulate(rpcrecorder.NewWriter(&trace, founders.Voters), seed, true)
		found := must(tracecheck.Check(&trace, tracecheck.Options{})).Err()
		first, _, _ := strings.Cut(fmt.Sprint(found), "\n\n")
		if !strings.HasPrefix(first, "violation C01") {
			t.Errorf("seed %d: want a commit without a majority, got %s", seed, first)
		} else if seed == 0 {
			t.Log(first)
		}
	}
}

// cluster has a network that loses and reorders messages.
type cluster struct {
	random   *rand.Rand
	servers  []*server
	messages []*pb.Message

	sentSnapshot, wasJoint, lostWrite bool
}

func simulate(recorder *rpcrecorder.Recorder, seed uint64, acksEarly bool) *cluster {
	recorder.Profile(profile)
	c := &cluster{random: rand.New(rand.NewPCG(seed, 0))}
	for _, id := range slices.Concat(founders.Voters, founders.Learners) {
		s := &server{id: id, recorder: recorder, disk: raft.NewMemoryStorage(), acksEarly: acksEarly}
		s.send = func(m *pb.Message) { c.messages = append(c.messages, proto.CloneOf(m)) }
		bootstrap := &pb.SnapshotMetadata{Index: proto.Uint64(1), Term: proto.Uint64(1), ConfState: proto.CloneOf(founders)}
		store(s.disk, &pb.Message{Term: proto.Uint64(1), Snapshot: &pb.Snapshot{Metadata: bootstrap}})
		s.start()
		c.servers = append(c.servers, s)
	}
	for range steps {
		c.step(c.servers[c.random.IntN(len(c.servers))])
	}
	return c
}

func (c *cluster) step(s *server) {
	c.wasJoint = c.wasJoint || len(s.config.VotersOutgoing) > 0
	switch dice := c.random.IntN(1000); {
	case dice < 500:
		c.deliver()
	case dice < 850:
		s.finishWrite()
	case dice < 870:
		s.compact()
	case dice < 875 && !s.acksEarly: // with the bug, a crash would make the library panic
		c.lostWrite = c.lostWrite || len(s.writes) > 0
		s.recorder.Restart(s.id)
		s.start()
	case s.node.BasicStatus().RaftState == raft.StateLeader:
		c.lead(s)
	case dice < 882: // the library's own election timer cannot be seeded
		check(s.node.Campaign())
		s.endStep()
	}
}

func (c *cluster) lead(s *server) {
	switch dice := c.random.IntN(10); {
	case dice < 1:
		s.changeVoters(c.random.IntN(len(founders.Voters)))
	case dice < 6:
		check(s.node.Propose(fmt.Append(nil, "x=", c.random.IntN(1000))))
		s.endStep()
	default:
		s.node.Tick()
		s.endStep()
	}
}

func (c *cluster) deliver() {
	if len(c.messages) == 0 {
		return
	}
	i := c.random.IntN(len(c.messages))
	m := c.messages[i]
	c.messages = slices.Delete(c.messages, i, i+1)
	if isLost := c.random.IntN(10) == 0; !isLost {
		c.servers[m.GetTo()-1].receive(m)
	}
	if m.GetType() == pb.MsgSnap {
		c.sentSnapshot = true
		c.servers[m.GetFrom()-1].node.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
	}
}
