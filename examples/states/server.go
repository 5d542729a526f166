package states

import (
	"crypto/sha256"
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/tracecheck/tracecheck/rpcrecorder"
)

// server is a node of etcd-io/raft with a simulated disk, whose writes finish when the test says so.
type server struct {
	id       uint64
	recorder *rpcrecorder.Recorder
	send     func(*pb.Message)
	disk     *raft.MemoryStorage

	// acksEarly plants a bug: a follower acknowledges entries before they are on its disk.
	acksEarly bool

	// A crash loses the rest.
	node    *raft.RawNode
	writes  []*pb.Message       // on their way to the disk, oldest first
	log     *raft.MemoryStorage // the disk and those writes; the library does not show its unstable entries
	config  *pb.ConfState
	applied uint64
	machine []byte // a hash of all applied commands
}

// start loads a server from its disk.
func (s *server) start() {
	snapshot := must(s.disk.Snapshot())
	state, _, err := s.disk.InitialState()
	check(err)
	commit := max(state.GetCommit(), snapshot.Metadata.GetIndex())
	check(s.disk.SetHardState(&pb.HardState{Term: state.Term, Vote: state.Vote, Commit: &commit}))

	s.writes, s.log = nil, raft.NewMemoryStorage()
	store(s.log, &pb.Message{Snapshot: snapshot, Entries: allEntries(s.disk)})
	s.config, s.applied, s.machine = snapshot.Metadata.ConfState, snapshot.Metadata.GetIndex(), snapshot.Data
	s.node = must(raft.NewRawNode(&raft.Config{
		ID: s.id, Storage: s.disk, Applied: s.applied, AsyncStorageWrites: true, StepDownOnRemoval: true,
		ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1 << 10, MaxInflightMsgs: 8,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	s.endStep()
}

func (s *server) receive(m *pb.Message) {
	_ = s.node.Step(m) // it refuses the replies of servers that it does not know
	s.endStep()
}

// endStep records what the node has just done, and then lets its messages go.
func (s *server) endStep() {
	var messages []*pb.Message
	for _, m := range s.node.Ready().Messages {
		if m.GetType() == pb.MsgStorageAppend {
			messages = append(messages, s.beginWrite(m)...)
		} else {
			messages = append(messages, m)
		}
	}
	s.record()
	s.dispatch(messages)
}

func (s *server) dispatch(messages []*pb.Message) {
	for _, m := range messages {
		switch m.GetTo() {
		case raft.LocalApplyThread:
			s.apply(m.Entries)
			s.dispatch(m.Responses)
		case s.id:
			s.receive(m)
		default:
			s.send(m)
		}
	}
}

// beginWrite queues a write. Its responses must wait for it, so only the planted bug returns any.
func (s *server) beginWrite(write *pb.Message) (early []*pb.Message) {
	store(s.log, write)
	if write.Snapshot != nil {
		s.config = write.Snapshot.Metadata.ConfState
	}
	s.writes = append(s.writes, write)
	for _, m := range write.Responses {
		if s.acksEarly && m.GetType() == pb.MsgAppResp && m.GetTo() != s.id {
			early = append(early, m)
		}
	}
	return early
}

// finishWrite lets the oldest write reach the disk.
func (s *server) finishWrite() {
	if len(s.writes) == 0 {
		return
	}
	write := s.writes[0]
	s.writes = s.writes[1:]
	store(s.disk, write)
	if write.Snapshot != nil {
		s.applied, s.machine = write.Snapshot.Metadata.GetIndex(), write.Snapshot.Data
	}
	s.record()
	s.dispatch(write.Responses)
}

func store(to *raft.MemoryStorage, write *pb.Message) {
	if write.Snapshot != nil {
		check(to.ApplySnapshot(write.Snapshot))
	}
	check(to.Append(write.Entries))
	if write.GetTerm() != 0 {
		check(to.SetHardState(&pb.HardState{Term: write.Term, Vote: write.Vote, Commit: write.Commit}))
	}
}

func (s *server) apply(entries []*pb.Entry) {
	for _, e := range entries {
		if e.GetType() == pb.EntryConfChangeV2 {
			s.config = s.node.ApplyConfChange(changeIn(e))
		}
		hash := sha256.Sum256(slices.Concat(s.machine, e.Data))
		s.applied, s.machine = e.GetIndex(), hash[:]
		s.record()
	}
}

// compact replaces the applied entries by a snapshot.
func (s *server) compact() {
	if s.applied < must(s.log.FirstIndex()) {
		return
	}
	for _, storage := range []*raft.MemoryStorage{s.disk, s.log} {
		must(storage.CreateSnapshot(s.applied, s.config, s.machine))
		check(storage.Compact(s.applied))
	}
	s.record()
}

// changeVoters proposes that a voter and the learner swap places, or else to leave the joint configuration. The library's entry
// has only the difference, so its context carries the resulting configuration for the recording.
func (s *server) changeVoters(voter int) {
	change := new(pb.ConfChangeV2)
	target := &pb.ConfState{Voters: slices.Clone(s.config.Voters), Learners: s.config.LearnersNext}
	if len(s.config.VotersOutgoing) == 0 {
		leaving, joining := s.config.Voters[voter], s.config.Learners[0]
		target.Voters[voter], target.VotersOutgoing = joining, s.config.Voters
		change.Transition = pb.ConfChangeTransitionJointExplicit.Enum()
		change.Changes = []*pb.ConfChangeSingle{
			{Type: pb.ConfChangeAddNode.Enum(), NodeId: &joining},
			{Type: pb.ConfChangeAddLearnerNode.Enum(), NodeId: &leaving},
		}
	}
	change.Context = must(proto.Marshal(target))
	check(s.node.ProposeConfChange(change))
	s.endStep()
}

func changeIn(e *pb.Entry) *pb.ConfChangeV2 {
	change := new(pb.ConfChangeV2)
	check(proto.Unmarshal(e.Data, change))
	return change
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
