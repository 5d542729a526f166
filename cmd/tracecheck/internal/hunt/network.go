package hunt

import (
	"cmp"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// message is one that a server has sent to another.
type message struct {
	from, to         string
	sender, receiver *life // as they were when it was sent
	line             []byte
	body             string
	number           int // counts all messages
	name             script.Message
	traceLine        uint64 // where it is recorded as sent
	arrived          bool
	mayCarryWrite    bool     // so it must not arrive twice; see forwards.go
	request          *request // that it answers; nil if it names none

	// As the adapter for RPCs reads it.
	kind                 spec.MessageType // NoMessage if it is not Raft's, such as a client's request that is forwarded
	has                  spec.MessageFields
	term                 uint64
	agrees               bool // a reply that does not refuse
	entries              uint64
	index, commit, match int64 // index is prevLogIndex, or where a log or a snapshot ends
	indexTerm            uint64
}

// end returns the index at which a request ends.
func (m *message) end() int64 { return m.index + int64(m.entries) }

// link is the way from one server to another.
type link struct{ from, to string }

func (m *message) link() link { return link{m.from, m.to} }

func (m *message) delivery() script.Step {
	return script.Step{Do: script.Deliver, Server: m.to, Message: m.name}
}

// The kinds of messages that scenes tell apart.
const (
	ask          = spec.RequestVoteRequest
	vote         = spec.RequestVoteResponse
	preAsk       = spec.PreVoteRequest
	preVote      = spec.PreVoteResponse
	replicate    = spec.AppendEntriesRequest // also a heartbeat
	ack          = spec.AppendEntriesResponse
	snapshot     = spec.InstallSnapshotRequest
	installed    = spec.InstallSnapshotResponse
	heartbeatAck = spec.HeartbeatResponse
)

func (m *message) is(kinds ...spec.MessageType) bool { return slices.Contains(kinds, m.kind) }

func (m *message) isRejection() bool {
	return m.is(vote, preVote, ack, heartbeatAck, installed) && !m.agrees
}

// network decides what becomes of each message, and remembers the latest ones so that they can arrive late.
type network struct {
	decoder     adapters.Decoder
	commitKey   spec.MessageFields  // MsgCommit once a message has had that key; a later one without it has left out a 0
	passes      rule                // nil while the network is whole
	outbox      []*message          // sent, and not yet routed
	lastArrived map[link]int        // the number of a message
	delayed     map[link][]*message // on an ordered link that has stalled

	recent      []*message // oldest first
	recentBytes int
	count       int
}

// Limits of what is remembered.
const (
	maxRecent      = 4096
	maxRecentBytes = 32 << 20
)

func newNetwork(header []byte) network {
	n := network{decoder: rpc.Adapter.New(new(spec.Groups)), lastArrived: map[link]int{}, delayed: map[link][]*message{}}
	n.decoder.Decode(&ingest.Record{Data: header}, new(spec.Action))
	return n
}

// recognise fills in what a message means, from its line in the trace. It returns what the adapter does not understand.
func (n *network) recognise(m *message, line []byte) (mistake string) {
	var a spec.Action
	out := n.decoder.Decode(&ingest.Record{Data: line}, &a)
	if out.Verdict == adapters.Checked {
		is := a.Message
		m.kind, m.has, m.term, m.entries, m.indexTerm = is.Type, is.Has, is.Term, is.Entries, is.LogTerm
		m.index, m.commit, m.match = int64(is.LogIndex), int64(is.Commit), int64(is.Match)
		n.commitKey |= is.Has & spec.MsgCommit
		m.has |= n.commitKey
		m.agrees = is.Success || is.Has&spec.MsgSuccess == 0
	} else if len(out.Mistakes) > 0 {
		return out.Mistakes[0].Text
	}
	return ""
}

// sent takes a new message.
func (r *run) sent(m *message) {
	mistake := r.recognise(m, r.record.sent(m))
	r.giveName(m)
	r.remember(m)
	m.address()
	r.noteSent(m)
	r.noteForward(m)
	r.tellSent(m)
	r.outbox = append(r.outbox, m)
	if mistake != "" { // such a trace cannot pass. The delay lets it show the other messages that need a header
		r.after(time.Second, func() {
			r.giveUp("the hunt cannot read a message of %s: %s. Give the header as --header '{…}'", m.from, mistake)
		})
	}
}

// giveName says what a script calls a message that is not yet remembered.
func (r *run) giveName(m *message) {
	m.name = script.Message{From: m.from, Kind: m.kind.String(), Cause: len(r.steps)}
	if m.is(spec.NoMessage) {
		m.name.Kind = cmp.Or(gjson.Get(m.body, "type").String(), "other")
	}
	for _, other := range slices.Backward(r.recent) {
		if !r.virtual || other.name.Cause != m.name.Cause {
			return
		}
		if other.link() == m.link() && other.name.Kind == m.name.Kind {
			m.name.Nth = other.name.Nth + 1
			return
		}
	}
}

func (n *network) remember(m *message) {
	n.count++
	m.number = n.count
	n.recent = append(n.recent, m)
	n.recentBytes += len(m.line)
	for len(n.recent) > maxRecent || n.recentBytes > maxRecentBytes {
		n.recentBytes -= len(n.recent[0].line)
		n.recent[0] = nil
		n.recent = n.recent[1:]
	}
}

// since returns the messages of some sort that came after a count, oldest first.
func (n *network) since(count int, wanted func(*message) bool) (found []*message) {
	for _, m := range n.recent {
		if m.number > count && wanted(m) {
			found = append(found, m)
		}
	}
	return found
}

// route sends a message on its way, unless the network holds it back.
func (r *run) route(m *message) {
	switch {
	case r.passes != nil && m.from != m.to && !r.passes(m):
	case r.delayed[m.link()] != nil:
		r.delayed[m.link()] = append(r.delayed[m.link()], m)
	default:
		r.carry(m)
	}
}

func (r *run) carry(m *message) {
	if r.virtual {
		r.after(latency, func() { r.send(m.delivery(), m) })
	} else {
		r.send(m.delivery(), m)
	}
}

// deliver lets messages arrive late, or once more, in spite of a network partition.
func (r *run) deliver(messages ...*message) {
	r.flush()
	for _, m := range messages {
		r.carry(m)
	}
}

// mayArrive reports whether a real network could deliver a message now.
func (r *run) mayArrive(m *message) bool {
	l := r.servers[m.to].life
	starting := !l.ready && l.server.starts == 1 // its first line is init all the same
	switch {
	case !l.ready && !starting, !l.hasRoom(), m.callerIsGone():
		return false
	case r.Ordered:
		return m.number > r.lastArrived[m.link()] && m.receiver == l
	}
	return !m.arrived || !m.mayCarryWrite
}

// arrive performs a delivery. The trace calls it late if the receiver has got anything newer before.
func (r *run) arrive(m *message) {
	s := r.servers[m.to]
	s.inputLine = r.record.arrived(m, m.arrived || m.traceLine <= s.inputLine)
	m.arrived, r.lastArrived[m.link()] = true, m.number
	s.life.owe(m)
	r.noteArrival(m)
	r.give(s.life, m.line)
}

// rule reports whether a message arrives.
type rule func(*message) bool

// impose changes the network, so that only the messages arrive that all rules allow.
func (r *run) impose(fault string, rules ...rule) {
	r.note("%s", fault)
	r.passes = func(m *message) bool {
		return !slices.ContainsFunc(rules, func(allows rule) bool { return !allows(m) })
	}
}

// heal makes the network whole, and resumes all servers.
func (r *run) heal() {
	if r.passes != nil {
		r.note("heal the network")
		r.passes = nil
	}
	for _, name := range r.names {
		r.pause(name, false)
		r.servers[name].frozen = false
	}
}

// apart parts some servers from the rest.
func apart(side ...string) rule {
	return func(m *message) bool { return slices.Contains(side, m.from) == slices.Contains(side, m.to) }
}

// severed cuts the link between two servers.
func severed(a, b string) rule {
	return func(m *message) bool { return (m.from != a || m.to != b) && (m.from != b || m.to != a) }
}

// only allows some kinds of messages, and without allows all others.
func only(kinds ...spec.MessageType) rule    { return func(m *message) bool { return m.is(kinds...) } }
func without(kinds ...spec.MessageType) rule { return func(m *message) bool { return !m.is(kinds...) } }

// onlyCandidate lets nobody else ask for votes.
func onlyCandidate(name string) rule {
	return func(m *message) bool { return !m.is(ask, preAsk) || m.from == name }
}

// noLeaderReaches keeps the requests of all leaders from a server.
func noLeaderReaches(name string) rule {
	return func(m *message) bool { return !m.is(replicate, snapshot) || m.to != name }
}
