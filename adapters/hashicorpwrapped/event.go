package hashicorpwrapped

import (
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

type decoder struct {
	*line   // the current line; nil between lines
	groups  *spec.Groups
	group   *spec.Group
	nodes   map[string]*node
	recent  [16]*node                `state:"-"` // a cache of nodes, by the last byte of the name
	configs map[string]spec.ConfigID // by their JSON
	ends    ends
	asked   asked
	order   order
}

// node is what the decoder remembers about a server between its lines.
type node struct {
	name      string `state:"-"` // its key in decoder.nodes; empty until it has been in decoder.recent
	id        spec.ID
	role      spec.Role // unknown in a trace that begins in the middle, until it changes
	term      uint64
	termKnown bool   // from its start, or from a line that wrote it
	voteTerm  uint64 // raft writes the term of a vote and its candidate separately
	vote      spec.ID
	receiving uint64 // last index of the snapshot that it is receiving; 0 if none
	termOf    uint64 // the term of that snapshot's last entry
	last      uint64 // the last stored index; 0 if unknown
	lastLine  lastLine
}

func newDecoder(groups *spec.Groups) *decoder {
	return &decoder{groups: groups, nodes: make(map[string]*node), configs: make(map[string]spec.ConfigID)}
}

// ends remembers the last index of each request in flight, because the answer only says that it was accepted. The
// answer's lastI is from before the request, so it is not the matchIndex.
type ends struct {
	ring [1 << 12]struct {
		id, end   uint64
		heartbeat bool
	}
}

func (e *ends) put(id, end uint64, heartbeat bool) {
	r := &e.ring[id%uint64(len(e.ring))]
	r.id, r.end, r.heartbeat = id, end, heartbeat
}

func (e *ends) get(id uint64) (end uint64, heartbeat, known bool) {
	r := &e.ring[id%uint64(len(e.ring))]
	return r.end, r.heartbeat, r.id == id && id != 0
}

// asked remembers the ids of recent requests, sent or received. An answer without its request means that lines are
// missing.
type asked [1 << 12]uint64

func (q *asked) put(id uint64) { q[id%uint64(len(q))] = id }

func (q *asked) has(id uint64) bool { return id == 0 || q[id%uint64(len(q))] == id }

// outcome is the part of an [adapters.Outcome] that an event decides. It fits into registers, and the whole one does not.
type outcome struct {
	verdict adapters.Verdict
	why     string
}

// writer returns the node that wrote the line, which must name one.
func (d *decoder) writer() *node {
	recent := &d.recent[int(d.node[len(d.node)-1])%len(d.recent)]
	if *recent != nil && (*recent).name == d.node { // cheaper than a hash
		return *recent
	}
	n := d.nodes[d.node]
	if n == nil {
		n = &node{id: d.group.Server([]byte(d.node))}
		d.nodes[strings.Clone(d.node)] = n
	}
	if n.name == "" {
		n.name = strings.Clone(d.node)
	}
	*recent = n
	return n
}

// event turns a line into an action.
func (d *decoder) event(a *spec.Action) outcome {
	if d.group == nil {
		d.group = d.groups.Get("", profile, shows)
	}
	if d.ev == "note" {
		d.order.next(nil, d.seq)
		a.Group, a.Note = d.group.Index, spec.Note{Kind: spec.HarnessRemark, Text: strings.Clone(d.note)}
		return outcome{adapters.Ignored, "note"}
	}
	if d.node == "" {
		return outcome{adapters.Damaged, "no node"}
	}
	n := d.writer()
	a.Server = n.id
	if late := d.number(n, a); late {
		return outcome{} // it is not replayed, and changes nothing here
	}
	switch d.ev {
	case "start":
		d.start(n, a)
	case "stop":
		a.Kind = spec.Stop
	case "term":
		d.writesTerm(n, a)
	case "vote_term":
		n.voteTerm, n.vote = d.term, spec.Nil
		return outcome{adapters.Ignored, "first half of a vote"}
	case "vote":
		n.vote = d.group.Server([]byte(d.cand))
		if d.term != 0 {
			n.voteTerm = d.term
		}
		a.Flags |= spec.Durable
		a.After = spec.State{Has: spec.HasTerm | spec.HasVote, CurrentTerm: n.voteTerm, VotedFor: n.vote}
	case "role":
		return d.becomes(n, a)
	case "store", "truncate", "compact", "reset":
		d.log(n, a)
	case "commit":
		a.Kind, a.Index = spec.AdvanceCommitIndex, d.i
	case "apply", "apply_config":
		d.apply(a)
	case "snap_done":
		if n.receiving != 0 {
			return outcome{adapters.Ignored, "the receiver's copy of a snapshot"}
		}
		a.Kind, a.Index, a.Term = spec.TakeSnapshot, d.i, d.t
	case "restore":
		d.restore(n, a)
	case "send", "recv", "reply", "ack":
		return d.message(n, a)
	case "leader":
		return outcome{adapters.Ignored, "whom a server follows"}
	case "peer":
		return outcome{adapters.Ignored, "replication to a peer"}
	case "snap_create":
		return outcome{adapters.Ignored, "beginning of a snapshot"}
	default:
		return outcome{adapters.Unrecognised, "unknown ev"}
	}
	return outcome{}
}

// start decodes a start. Here prevI and prevT are the snapshot, and t is the term of the stored vote.
func (d *decoder) start(n *node, a *spec.Action) {
	*n = node{id: n.id, role: spec.Follower, term: d.term, termKnown: true, voteTerm: d.t, vote: d.group.Server([]byte(d.cand)), lastLine: n.lastLine}
	n.last = max(d.lastI, d.prevI)
	a.Kind = spec.Restart
	a.Flags |= spec.Durable
	a.After = spec.State{
		Has:         spec.HasTerm | spec.HasVote | spec.HasLastIndex | spec.HasLastTerm,
		CurrentTerm: d.term, LastIndex: max(d.lastI, d.prevI), LastTerm: d.lastT,
	}
	if d.prevI > d.lastI {
		a.After.LastTerm = d.prevT
	}
	// A vote from an earlier term no longer counts.
	if d.t == d.term {
		a.After.VotedFor = n.vote
	}
	if d.prevI > 0 {
		a.After.Has |= spec.HasSnapshot
		a.After.SnapshotIndex, a.After.SnapshotTerm = d.prevI, d.prevT
	}
}

// writesTerm decodes a write of CurrentTerm. For a candidate, this starts the election. Any other server has learned of
// a newer term.
func (d *decoder) writesTerm(n *node, a *spec.Action) {
	a.Flags |= spec.Durable
	a.After = spec.State{Has: spec.HasTerm, CurrentTerm: d.term}
	switch {
	case d.term == n.term && n.termKnown: // NewRaft rewrites the unchanged term
	case n.role == spec.Candidate:
		a.Kind = spec.Timeout
	case n.role == spec.UnknownRole || !n.termKnown: // the term may be unchanged
	case n.role == spec.Leader: // the line in which it stepped down is missing
		n.role = spec.UnknownRole
	default:
		a.After.Has |= spec.HasVote | spec.HasRole
		a.After.Role = n.role
	}
	n.term, n.termKnown = d.term, true
}

var roles = map[string]spec.Role{"Follower": spec.Follower, "Candidate": spec.Candidate, "Leader": spec.Leader}

// becomes is a change of role. A candidate asks for pre-votes first; its election
// begins with the write of the term.
func (d *decoder) becomes(n *node, a *spec.Action) outcome {
	if d.role == "Shutdown" {
		return outcome{adapters.Ignored, "shutdown"}
	}
	role, ok := roles[d.role]
	if !ok {
		return outcome{adapters.Unrecognised, "unknown role"}
	}
	n.role = role
	switch role {
	case spec.Follower:
		a.Kind = spec.BecomeFollower
		a.After = spec.State{Has: spec.HasRole, Role: spec.Follower}
	case spec.Candidate:
		a.Kind = spec.BecomePreCandidate
	default:
		a.Kind = spec.BecomeLeader
	}
	return outcome{}
}

// log is a change of the LogStore.
func (d *decoder) log(n *node, a *spec.Action) {
	switch d.ev {
	case "store":
		a.Flags |= spec.Durable
		d.entries(a)
		if k := len(a.Entries); k > 0 {
			n.last = a.Entries[k-1].Index
		}
		if n.role == spec.Leader {
			a.Kind = spec.ClientRequest
		}
	case "truncate":
		a.Flags |= spec.Durable
		a.After = spec.State{Has: spec.HasLastIndex, LastIndex: d.min - min(d.min, 1)}
		n.last = a.After.LastIndex
	default:
		a.Kind, a.Index = spec.CompactLog, d.max
	}
}

func (d *decoder) apply(a *spec.Action) {
	a.Kind, a.Index, a.Term = spec.Apply, d.i, d.t
	if hash, ok := adapters.Hexadecimal(d.hash); ok {
		a.Entries = append(a.Entries, spec.Entry{Kind: spec.Command, Index: d.i, Term: d.t, Hash: hash, HasHash: true})
	}
}

// restore decodes an FSM restore, from a received snapshot or from the server's own at startup.
func (d *decoder) restore(n *node, a *spec.Action) {
	n.last = 0
	if n.receiving == d.i && d.i != 0 {
		a.Kind, a.Index, a.Term = spec.InstallSnapshot, d.i, n.termOf
		a.After = spec.State{Has: spec.HasApplied, AppliedIndex: d.i}
		n.receiving = 0
		return
	}
	a.After = spec.State{Has: spec.HasApplied | spec.HasCommit, AppliedIndex: d.i, CommitIndex: d.i}
}
