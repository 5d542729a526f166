package hashicorp

import (
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// reasons are the messages that add a note to the story. "lost leadership because …" does not prove that the server
// led: followers print it too.
var reasons = map[string]reason{
	"failed to contact quorum of nodes, stepping down":           {kind: spec.QuorumLost},
	"peer has newer term, stopping replication":                  {kind: spec.HearsNewer, peer: "peer"},
	"rejecting vote request since we have a leader":              {kind: spec.HearsLeader, peer: "from"},
	"rejecting pre-vote request since we have a leader":          {kind: spec.HearsLeader, peer: "from"},
	"rejecting vote request since our last term is greater":      {kind: spec.LogIsOlder, peer: "candidate", has: "last-candidate-term", of: "last-term"},
	"rejecting pre-vote request since our last term is greater":  {kind: spec.LogIsOlder, peer: "candidate", has: "last-candidate-term", of: "last-term"},
	"rejecting vote request since our last index is greater":     {kind: spec.LogIsOlder, peer: "candidate", has: "last-candidate-index", of: "last-index"},
	"rejecting pre-vote request since our last index is greater": {kind: spec.LogIsOlder, peer: "candidate", has: "last-candidate-index", of: "last-index"},
	"rejecting vote request since node is not in configuration":  {kind: spec.Trouble, peer: "from", text: "rejected the vote request of {peer}, which is not in its configuration"},
	"rejecting vote request since node is not a voter":           {kind: spec.Trouble, peer: "from", text: "rejected the vote request of {peer}, which is not a voter"},

	"failed to contact":                                      {kind: spec.CannotReach, peer: "server-id", leads: true},
	"failed to make requestVote RPC":                         {kind: spec.CannotReach, peer: "target"},
	"failed to appendEntries to":                             {kind: spec.CannotReach, peer: "peer", leads: true},
	"failed to heartbeat to":                                 {kind: spec.CannotReach, peer: "peer", leads: true},
	"failed to send snapshot to":                             {kind: spec.CannotReach, peer: "peer"},
	"heartbeat timeout reached, starting election":           {kind: spec.LosesLeader, peer: "last-leader-addr"},
	"Election timeout reached, restarting election":          {kind: spec.NoMajority},
	"pre-vote campaign failed, waiting for election timeout": {kind: spec.NoMajority},

	"no known peers, aborting election": {kind: spec.Trouble,
		text: "knows no members, so it cannot campaign: it was never bootstrapped, has not joined, or has lost its data"},
	"not part of stable configuration, aborting election": {kind: spec.Trouble,
		text: "does not campaign, because it is not a voter in its own configuration"},
	"heartbeat timeout reached, not part of a stable configuration or a non-voter, not triggering a leader election": {kind: spec.Trouble,
		text: "does not campaign, because it is not a voter in its own configuration"},
	"lost leadership because received a requestVote with a newer term": {kind: spec.Trouble,
		text: "was pushed into a later term by a vote request"},
	"failed to get previous log": {kind: spec.LacksEntry, has: "last-index", of: "previous-index",
		text: "did not have entry {of}, which the leader continues from; its log ended at {has}"},
	"appendEntries rejected, sending older logs": {kind: spec.Says, peer: "peer", text: "had to send older entries to {peer}"},
	"failed to install snapshot":                 {kind: spec.Trouble, text: "could not send a snapshot to a follower"},
	"entering follower state":                    {kind: spec.Says, peer: "leader-address", text: "followed {peer}"},
	"removed ourself, shutting down":             {kind: spec.Trouble, text: "was removed from the cluster"},
	"removed ourself, transitioning to follower": {kind: spec.Trouble, text: "was removed from the cluster"},
	"clearing log suffix":                        {kind: spec.Trouble, has: "from", of: "to", text: "dropped entries {has} to {of}, which the leader does not have"},
	"failed to append to logs":                   {kind: spec.Trouble, text: "could not write its log"},
	"failed to commit logs":                      {kind: spec.Trouble, text: "could not write its log"},
	"failed to persist vote":                     {kind: spec.Trouble, text: "could not write its vote"},
	"failed to restore snapshot":                 {kind: spec.Trouble, text: "could not read its snapshot"},
	"installSnapshot rejected to":                {kind: spec.Trouble, peer: "peer", text: "could not install a snapshot on {peer}"},
}

// reason gives the note for a message, and the fields that hold its peer and numbers.
type reason struct {
	kind          spec.NoteKind
	peer, has, of string
	leads         bool   // only a leader writes it
	text          string // of a spec.Trouble
}

// fillNote fills in the note of an action.
func (st *stream) fillNote(l *line, a *spec.Action) {
	r, ok := reasons[string(l.message)]
	if !ok {
		return
	}
	if string(l.message) == "failed to send snapshot to" && !isOfConnection(l.get("error")) {
		r = reason{kind: spec.Trouble, peer: "peer", text: "could not install a snapshot on {peer}"}
	}
	n := &a.Note
	a.Group, a.Server, n.Kind, n.Text = st.group.Index, st.id, r.kind, r.text
	if cause := l.get("error"); r.kind == spec.Trouble && len(cause) > 0 {
		n.Text += ": " + adapters.Clipped(strings.ReplaceAll(string(cause), `\"`, `"`))
	}
	n.Has, _ = l.number(r.has)
	n.Of, _ = l.number(r.of)
	n.ByTerm = r.has == "last-candidate-term"
	n.Leader = st.peer(l.get("leader"))
	if r.leads {
		n.Leader = st.id
	}
	if d, err := time.ParseDuration(string(l.get("time"))); err == nil {
		n.Took, n.Within = d.Nanoseconds(), 5*d.Nanoseconds()
	}
	if r.kind == spec.LosesLeader {
		n.Within = patience.Nanoseconds()
	}
	if n.Of == 0 && strings.Contains(r.text, "{of}") { // the line was cut
		*n = spec.Note{}
	}
	if r.peer == "" {
		return
	}
	peer := l.get(r.peer)
	if peer == nil {
		peer = l.get("from")
	}
	if peer == nil { // in other versions
		peer = slices.Concat(l.get("leader"), l.get("last-leader"))
	}
	switch n.Peer = st.noted(peer); {
	case n.Peer != spec.Nil:
	case r.kind == spec.LosesLeader: // it may never have had one
		*n = spec.Note{Kind: spec.Says, Text: "heard from no leader"}
	default:
		*n = spec.Note{}
	}
}

// isOfConnection reports whether an error is that of a connection. Any other may be the answer of a peer that was reached.
func isOfConnection(err []byte) bool {
	n := spec.Note{Kind: spec.CannotReach}
	adapters.ReadCause(err, &n)
	return n.Cause != spec.NoCause
}

// noted resolves the peer in a note. If it is new, it is interned by its id, unless that is a random UUID.
func (st *stream) noted(name []byte) spec.ID {
	if id, address := idAndAddress(name); address != nil && uuid().Match(id) {
		return st.peer(address)
	}
	return st.peer(name)
}

var uuid = lazy.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f-]+$`)

// patience is about how long a server waits for another before it complains, with the settings of Consul, Nomad and Vault.
const patience = 3 * time.Second
