package userspec

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	kraftlog "github.com/tracecheck/tracecheck/adapters/kraft"
	"github.com/tracecheck/tracecheck/check/internal/kraftcheck"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// kraftEvents turns the actions of one log into events.
type kraftEvents struct {
	servers map[spec.ID]*kraftServer
	static  bool // the voters have no directory ids

	// hidden says why the log cannot show every step of the elections; empty if nothing suggests that.
	hidden string
}

// kraftCaveat reads a whole log, and says why it cannot show every step of a quorum. A gap in the lines of one server often
// shows only after another has answered what is missing. It returns "" for any other kind of log, and for a live one.
func kraftCaveat(source *adapters.Adapter, each func(func(line []byte)) error) (string, error) {
	if source == nil || source.Name != kraftlog.Adapter.Name || each == nil {
		return "", nil
	}
	t := newTranslator(source)
	if err := each(func(line []byte) { t.line(&ingest.Record{Data: line}) }); err != nil {
		return "", err
	}
	if len(t.groups.List) == 0 {
		return "", nil
	}
	return t.kraft.caveat(t.groups.List[0]), nil
}

// caveat says why the actions so far cannot show every step, or returns "".
func (k *kraftEvents) caveat(g *spec.Group) string {
	for _, id := range slices.Sorted(maps.Keys(k.servers)) {
		if k.hidden == "" && k.servers[id].role == kraft.Unknown {
			return "the log has no transition of server " + g.NameOf(id)
		}
	}
	return k.hidden
}

// kraftServer is what the lines of a server have shown so far.
type kraftServer struct {
	role  kraft.Name // Unknown before its first transition
	epoch uint64
	voter bool // it was one at its first start

	// lastVoters is the offset of its latest record of voters. A server that starts logs the records of its disk again,
	// and those are no changes.
	lastVoters uint64
}

func (k *kraftEvents) server(id spec.ID) *kraftServer {
	if k.servers == nil {
		k.servers = make(map[spec.ID]*kraftServer)
	}
	if k.servers[id] == nil {
		k.servers[id] = &kraftServer{}
	}
	return k.servers[id]
}

// follow notes a transition, and whether it continues the earlier lines of the server.
func (k *kraftEvents) follow(g *spec.Group, id spec.ID, from, to *kraft.State) {
	s, why := k.server(id), ""
	isEmpty := from.Name == kraft.Null && to.Epoch == 0
	switch {
	case from.Name == kraft.Unknown:
		why = "this version of Kafka does not say when server %s starts"
	case s.role == kraft.Unknown && !isEmpty:
		why = "the log does not begin with the first start of server %s"
	case from.Name != kraft.Null && (from.Name != s.role || from.Epoch != s.epoch):
		why = "lines of server %s are missing"
	case isEmpty && s.epoch > 0 && (!k.static || !s.voter):
		why = "server %s starts with an empty disk, which makes it another server with the same id"
	}
	if k.hidden == "" && why != "" {
		k.hidden = fmt.Sprintf(why, g.NameOf(id))
	}
	if s.role == kraft.Unknown {
		s.voter = to.Voters.Set.Has(id)
	}
	s.role, s.epoch = to.Name, to.Epoch
	for _, voter := range to.Voters.Set.Members() {
		k.server(voter) // its lines are needed too
	}
}

// encode returns the event of an action as JSON, or nil if it has none.
func (k *kraftEvents) encode(g *spec.Group, server spec.ID, a *kraft.Action) []byte {
	e := k.event(g, server, a)
	if e == nil {
		return nil
	}
	line, err := json.Marshal(e)
	if err != nil {
		panic(err) // it has only numbers and strings
	}
	return line
}

// event returns nil if an action is no step of the module.
func (k *kraftEvents) event(g *spec.Group, server spec.ID, a *kraft.Action) *kraftcheck.Event {
	nodes := kraftcheck.Nodes{Group: g}
	e := kraftcheck.Event{Server: nodes.Number(server)}
	if a.Kind == kraft.VotersChanged {
		k.static = a.Voters.Directories == spec.Fails
	}
	switch v := &a.Vote; {
	case a.Kind == kraft.Transition:
		k.follow(g, server, &a.From, &a.To)
		e.Action, e.From, e.To = "Transition", shownState(nodes, &a.From), shownState(nodes, &a.To)
		e.Version, e.Voters = majorVersion(a.To.Versions), nodes.Numbers(a.To.Voters.Set)
		if a.From.Name == kraft.Null {
			e.Action = "Start"
		}
		if a.From.Name == kraft.Null && a.To.Epoch == 0 && a.To.Voters.Set.Has(server) {
			e.Founder = &e.Server
		}
	case a.Kind == kraft.VoteDecided && v.Granted && v.Known:
		e.Action = "Grant"
		e.Request = &kraftcheck.Request{Candidate: nodes.Number(v.Candidate.ID), Epoch: v.Epoch, LastEpoch: v.LastEpoch, EndOffset: v.LastEnd, PreVote: v.Pre}
	case a.Kind == kraft.LeadersHigh && a.HasEpoch:
		e.Action = "FirstCommit"
	case a.Kind == kraft.VotersChanged && a.HasOffset && a.Offset > k.server(server).lastVoters:
		k.server(server).lastVoters = a.Offset
		e.Action, e.Voters = "NewVoters", nodes.Numbers(a.Voters.Set)
	default:
		return nil
	}
	e.VotersOffset = k.server(server).lastVoters
	return &e
}

// majorVersion returns 3 or 4, or 0 if both write such a line.
func majorVersion(v kraft.Versions) int {
	switch {
	case v == kraft.Since40:
		return 4
	case v != 0 && v&kraft.Since40 == 0:
		return 3
	}
	return 0
}

func shownState(n kraftcheck.Nodes, s *kraft.State) *kraftcheck.State {
	if s.Name == kraft.Unknown || s.Name == kraft.Null {
		return nil
	}
	shown := &kraftcheck.State{Role: s.Name.String(), Epoch: s.Epoch}
	if s.Name == kraft.Voted { // since 3.9 that is Unattached with a vote
		shown.Role = kraft.Unattached.String()
	}
	leader, vote := n.Number(s.Leader), n.Number(s.Vote.ID)
	if s.HasLeader {
		shown.Leader = &leader
	}
	if s.HasVote {
		shown.VotedFor = &vote
	}
	return shown
}
