package recorder

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tracecheck/tracecheck"
)

var races = flag.Int("races", 1, "how often TestDeposedLeaderWrites plays its race, with and without the recorder")

// TestDeposedLeaderWrites plays issue 695 of hashicorp/raft: a heartbeat deposes a leader whose main loop is waiting, and
// the next command is stored in its successor's term. The recorder must not prevent that, and the finding must be about it.
func TestDeposedLeaderWrites(t *testing.T) {
	play := func(t *testing.T, start newRaft) (term uint64) {
		c := startTrio(t, start)
		c.isolate()
		c.depose()
		term = c.n1.CurrentTerm()
		_ = c.n1.Apply([]byte("late"), 0).Error() // it has lost the leadership
		c.rejoin()
		if !slices.Contains(c.n1.fsm.commands, "late") || slices.Contains(c.n2.fsm.commands, "late") {
			t.Fatalf("the bug did not happen: n1 has applied %q, and n2 %q", c.n1.fsm.commands, c.n2.fsm.commands)
		}
		return term
	}
	for range *races {
		t.Run("without", func(t *testing.T) { play(t, raft.NewRaft) })
		t.Run("with", func(t *testing.T) {
			trace, path := traceFile(t)
			term := play(t, trace.NewRaft)
			report, err := tracecheck.CheckFiles([]string{path}, tracecheck.Options{})
			must(t, err)
			text := fmt.Sprint(report.Err())
			want := fmt.Sprintf("server n1 appends a new entry in term %d", term)
			if first, _, _ := strings.Cut(text, "\n"); !strings.HasPrefix(first, "violation") || !strings.Contains(text, want) {
				t.Errorf("want a violation that says %q, got:\n%s", want, text)
			}
		})
	}
}

// TestDeposedWhileWriting has the heartbeat come a moment later, while the entry is being stored in the old term. That is legal.
// The heartbeat does not wait for the slow disk.
func TestDeposedWhileWriting(t *testing.T) {
	trace, path := traceFile(t)
	c := startTrio(t, trace.NewRaft)
	c.isolate()
	c.n1.store.slow.Store(true)
	written := c.n1.Apply([]byte("early"), 0)
	c.until("a write", c.n1.store.writing.Load)
	c.depose()
	c.n1.store.slow.Store(false)
	_ = written.Error() // it has lost the leadership
	c.rejoin()
	conforms(t, path)
}

func traceFile(t *testing.T) (*Trace, string) {
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	if keep := os.Getenv("RECORDER_TRACE"); keep != "" {
		path = keep
	}
	file, err := os.Create(path)
	must(t, err)
	t.Cleanup(func() { file.Close() })
	return NewWriter(file), path
}

// What passes between n1 and the others.
const (
	everything = iota
	noRequest
	heartbeatsToN1
)

// gated is a TCP transport whose requests from and to n1 may fail.
type gated struct {
	*raft.NetworkTransport
	self   raft.ServerID
	passes *atomic.Int32
}

func (g gated) send(to raft.ServerID, isHeartbeat bool, call func() error) error {
	passes := g.passes.Load()
	if passes == everything || g.self != "n1" && (to != "n1" || passes == heartbeatsToN1 && isHeartbeat) {
		return call()
	}
	return errors.New("no route to host")
}

func (g gated) AppendEntries(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	return g.send(id, heartbeat(r), func() error { return g.NetworkTransport.AppendEntries(id, to, r, a) })
}

func (g gated) RequestVote(id raft.ServerID, to raft.ServerAddress, r *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	return g.send(id, false, func() error { return g.NetworkTransport.RequestVote(id, to, r, a) })
}

func (g gated) RequestPreVote(id raft.ServerID, to raft.ServerAddress, r *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	return g.send(id, false, func() error { return g.NetworkTransport.RequestPreVote(id, to, r, a) })
}

func (gated) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// slowStore holds up writes of entries while slow is set.
type slowStore struct {
	*raft.InmemStore
	slow, writing atomic.Bool
}

func (s *slowStore) StoreLogs(logs []*raft.Log) error {
	for s.slow.Load() {
		s.writing.Store(true)
		time.Sleep(time.Millisecond)
	}
	return s.InmemStore.StoreLogs(logs)
}

type member struct {
	*raft.Raft
	store *slowStore
	fsm   *list
}

// A trio is three servers on TCP. n1 has such long timeouts that it does not notice when it is cut off.
type trio struct {
	cluster
	n1, n2, n3 member
	passes     atomic.Int32
}

type newRaft = func(*raft.Config, raft.FSM, raft.LogStore, raft.StableStore, raft.SnapshotStore, raft.Transport) (*raft.Raft, error)

// startTrio returns when n1 leads, and all have applied a command.
func startTrio(t *testing.T, start newRaft) *trio {
	c := &trio{cluster: cluster{t: t, nodes: map[string]*node{}}}
	var servers []raft.Server
	for i, m := range []*member{&c.n1, &c.n2, &c.n3} {
		tcp, err := raft.NewTCPTransport("127.0.0.1:0", nil, 3, time.Minute, io.Discard)
		must(t, err)
		timeout := 500 * time.Millisecond
		if m == &c.n1 {
			timeout = time.Hour
		}
		conf := raft.DefaultConfig()
		conf.LocalID, conf.LogOutput = raft.ServerID(fmt.Sprint("n", i+1)), io.Discard
		conf.HeartbeatTimeout, conf.ElectionTimeout, conf.LeaderLeaseTimeout = timeout, timeout, timeout
		m.store, m.fsm = &slowStore{InmemStore: raft.NewInmemStore()}, &list{}
		m.Raft, err = start(conf, m.fsm, m.store, m.store, raft.NewInmemSnapshotStore(), gated{tcp, conf.LocalID, &c.passes})
		must(t, err)
		t.Cleanup(func() { m.Shutdown() })
		c.nodes[string(conf.LocalID)] = &node{raft: m.Raft, up: true}
		servers = append(servers, raft.Server{ID: conf.LocalID, Address: tcp.LocalAddr()})
	}
	must(t, c.n2.BootstrapCluster(raft.Configuration{Servers: servers}).Error())
	c.leads("a transfer to n1", func(r *raft.Raft) error {
		if r == c.n1.Raft {
			return r.Apply([]byte("first"), 0).Error()
		}
		return errors.Join(r.LeadershipTransferToServer("n1", servers[0].Address).Error(), errors.New("n1 does not lead yet"))
	})
	c.allApply("first")
	return c
}

func (c *trio) allApply(command string) {
	for _, m := range []member{c.n1, c.n2, c.n3} {
		c.until("the command "+command, func() bool {
			m.fsm.mu.Lock()
			defer m.fsm.mu.Unlock()
			return slices.Contains(m.fsm.commands, command)
		})
	}
}

// isolate cuts n1 off, and waits until its successor has committed a command.
func (c *trio) isolate() {
	c.passes.Store(noRequest)
	c.until("a successor", func() bool { return c.nodes[c.leader("n1")].raft.Apply([]byte("second"), 0).Error() == nil })
}

// depose lets the successor's heartbeats reach n1, and nothing else.
func (c *trio) depose() {
	old := c.n1.CurrentTerm()
	c.passes.Store(heartbeatsToN1)
	c.until("the new term", func() bool { return c.n1.CurrentTerm() > old })
}

// rejoin ends the partition, and stops the servers once they have all applied another command.
func (c *trio) rejoin() {
	c.passes.Store(everything)
	c.leads("a last command", func(r *raft.Raft) error { return r.Apply([]byte("last"), 0).Error() })
	c.allApply("last")
	for _, n := range c.nodes {
		must(c.t, n.raft.Shutdown().Error())
	}
}
