package toyraft

import (
	"bufio"
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// This file runs a cluster in one goroutine, on a seeded network that delays, drops and repeats messages.

var names = []string{"a", "b", "c", "d", "e"}

// view is the state of a server between two steps.
type view struct {
	stored
	role            role
	commit, applied int
}

func (v *view) last() position { return position{v.lastIndex(), v.termAt(v.lastIndex())} }

// holds reports whether the log has an entry. A snapshot has all entries that are asked for.
func (v *view) holds(p position) bool {
	return p.index < v.Snapshot.Index || p.index <= v.lastIndex() && v.termAt(p.index) == p.term
}

// body has the keys of all messages.
type body struct {
	appendRequest
	LastLogIndex int  `json:"last_log_index"`
	LastLogTerm  int  `json:"last_log_term"`
	Granted      bool `json:"vote_granted"`
	Success      bool `json:"success"`
	Match        int  `json:"match_index"`
}

type message struct {
	envelope
	body
}

// step is all that a server has done at once.
type step struct {
	server        string
	isStart       bool
	isRestart     bool
	before, after view
	got           message // empty for a timeout and a start
	sent          []message
	applied       []applied
}

type cluster struct {
	t        *testing.T
	rand     *rand.Rand
	bugs     []Bug
	voters   []string
	compacts bool

	servers map[string]*server
	out     bytes.Buffer
	network []message
	cutOff  []string
	steps   []step
}

func newCluster(t *testing.T, seed uint64, compacts bool, bugs ...Bug) *cluster {
	c := &cluster{t: t, rand: rand.New(rand.NewPCG(seed, 0)), bugs: bugs, voters: names[:3+2*(seed%2)], compacts: compacts, servers: map[string]*server{}}
	for _, name := range c.voters {
		c.start(name, t.TempDir())
	}
	return c
}

func (c *cluster) close() {
	for _, s := range c.servers {
		s.file.Close()
	}
}

func (c *cluster) view(name string) view {
	s := c.servers[name]
	v := view{s.stored, s.role, s.commit, s.applied}
	v.Log = slices.Clone(v.Log)
	return v
}

func (c *cluster) start(name, folder string) {
	e := step{server: name, isStart: true}
	if old := c.servers[name]; old != nil {
		e.isRestart, e.before = true, c.view(name)
		old.file.Close()
	}
	config := Config{Folder: folder, Timeout: time.Second, Bugs: c.bugs, Rand: c.rand, Hunted: true, Virtual: true}
	c.servers[name] = &server{Config: config, out: bufio.NewWriter(&c.out), waiting: map[position]origin{}}
	c.servers[name].initialise(origin{src: "client"}, initRequest{name, slices.Clone(c.voters)})
	c.finish(e)
}

func (c *cluster) do(name string, got message, act func(*server)) {
	e := step{server: name, before: c.view(name), got: got}
	act(c.servers[name])
	c.finish(e)
}

// finish notes a step with its output.
func (c *cluster) finish(e step) {
	require.NoError(c.t, c.servers[e.server].out.Flush())
	for line := range bytes.Lines(c.out.Bytes()) {
		var printed struct {
			envelope
			Applied *applied
		}
		require.NoError(c.t, json.Unmarshal(line, &printed))
		if printed.Applied != nil {
			e.applied = append(e.applied, *printed.Applied)
		}
		if slices.Contains(c.voters, printed.Dest) {
			e.sent = append(e.sent, c.batch(printed.envelope))
		}
	}
	c.out.Reset()
	e.after = c.view(e.server)
	c.network, c.steps = append(c.network, e.sent...), append(c.steps, e)
}

// batch reads a message. It leaves out the last entries of some requests, as a leader with a limit on their size does.
func (c *cluster) batch(sent envelope) message {
	m := message{envelope: sent}
	require.NoError(c.t, json.Unmarshal(m.Body, &m.body))
	if len(m.Entries) > 0 && c.rand.IntN(3) == 0 {
		m.Entries = m.Entries[:c.rand.IntN(len(m.Entries))]
		m.Body, _ = json.Marshal(m.appendRequest) // it was read from JSON
	}
	return m
}

// move makes one random choice.
func (c *cluster) move() {
	name := c.voters[c.rand.IntN(len(c.voters))]
	s := c.servers[name]
	switch n := c.rand.IntN(100); {
	case n < 70 && len(c.network) > 0:
		c.deliver()
	case n < 70 && s.role != leader && c.hasLeader():
	case n < 80 && s.role == leader, n < 73:
		c.do(name, message{}, (*server).timeOut)
	case n < 94 && s.role == leader:
		c.do(name, message{}, func(s *server) { s.propose(entry{Term: s.Term, Op: operation{Kind: "write", Value: len(c.steps)}}) })
	case n == 94:
		c.start(name, s.Folder)
	case n == 95:
		c.cutOff = append(c.cutOff[max(len(c.cutOff)+1-len(c.voters)/2, 0):], name)
	case n > 95 && c.compacts && s.commit > s.Snapshot.Index:
		c.do(name, message{}, (*server).takeSnapshot)
	}
}

func (c *cluster) hasLeader() bool {
	return slices.ContainsFunc(c.voters, func(name string) bool { return c.servers[name].role == leader && !slices.Contains(c.cutOff, name) })
}

// deliver mostly takes one of the newest messages, so that some become very late.
func (c *cluster) deliver() {
	i := c.rand.IntN(len(c.network))
	if c.rand.IntN(4) > 0 {
		i = max(i, len(c.network)-1-c.rand.IntN(len(c.voters)))
	}
	m := c.network[i]
	if c.rand.IntN(20) > 0 {
		c.network = slices.Delete(c.network, i, i+1)
	}
	if slices.Contains(c.cutOff, m.Src) == slices.Contains(c.cutOff, m.Dest) {
		c.do(m.Dest, m, func(s *server) { s.handle(m.envelope) })
	}
}
