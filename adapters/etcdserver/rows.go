package etcdserver

import (
	"bytes"
	"regexp"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// row describes one raft message. key is literal text that saves the regular expression on most lines. A row without
// an action has nothing to check.
type row struct {
	key      []byte
	except   []byte // a longer text around the key, which the pattern never matches; mostly nil
	pattern  lazy.Regexp
	keyIsAll bool   // the pattern asks for nothing else
	why      string // the reason for ignoring a line without an action
	action   func(d *decoder, m [][]byte, a *spec.Action)
	note     func(d *decoder, m [][]byte, n *spec.Note) // fills in a note if there is no action; may be nil
}

// score is the sniff score of a matching line. Rows without an action score low, because other libraries such as
// raft-rs print them too. Words that are only ignored, such as "dropping", are in the logs of any program.
func (r *row) score() int {
	switch {
	case r.keyIsAll:
		return 0
	case r.action == nil:
		return 30
	}
	return 70
}

// unless spares the pattern a common text that it cannot match. A search that fails is slow, since it starts again at every byte.
func (r row) unless(text string) row {
	r.except = []byte(text)
	return r
}

// hasKey reports whether a text has the key of the row, other than as a part of r.except.
func (r *row) hasKey(text []byte) bool {
	if r.except == nil {
		return bytes.Contains(text, r.key)
	}
	return bytes.Count(text, r.key) > bytes.Count(text, r.except)
}

// id matches a member id in hexadecimal.
const id = `\b([0-9a-f]{1,16})`

// sentence is for a message that is a step. The action gets the pattern's submatches; the first is the member.
func sentence(key, pattern string, action func(d *decoder, m [][]byte, a *spec.Action)) row {
	return row{key: []byte(key), pattern: lazy.MustCompile(pattern), action: action}
}

// silent is for a known message with nothing to check.
func silent(key, why string) row {
	return row{key: []byte(key), pattern: lazy.MustCompile(regexp.QuoteMeta(key)), keyIsAll: true, why: why}
}

// noted is for a message that only adds a note to the story.
func noted(key, why, pattern string, note func(d *decoder, m [][]byte, n *spec.Note)) row {
	return row{key: []byte(key), pattern: lazy.MustCompile(pattern), why: why, note: note}
}

// rows are tried in order, so the detailed patterns come before the catch-alls.
var rows = []row{
	sentence("newRaft", `newRaft `+id+` \[peers: \[[^\]]*\], term: (\d+), commit: (\d+), applied: (\d+), lastindex: (\d+), lastterm: (\d+)\]`, newRaft),
	{key: []byte("became follower at term 0"), pattern: lazy.MustCompile(`became follower at term 0\b`), why: "an empty disk; the next line reports the start"},
	sentence("became", id+` became (follower|pre-candidate|candidate|leader) at term (\d+)`, becomes),
	sentence("cast Msg", id+` \[logterm: (\d+), index: (\d+), vote: ([0-9a-f]+)\] cast (MsgVote|MsgPreVote) for `+id+` \[logterm: (\d+), index: (\d+)\] at term (\d+)`, casts),
	sentence(" received Msg", id+` received (MsgVoteResp|MsgPreVoteResp)( rejection)? from `+id+` at term (\d+)`, hears),
	sentence("sent Msg", id+` \[logterm: (\d+), index: (\d+)\] sent (MsgVote|MsgPreVote) request to `+id+` at term (\d+)`, asks),
	sentence("elected leader", id+` elected leader `+id+` at term (\d+)`, follows),
	sentence("changed leader", id+` changed leader from [0-9a-f]+ to `+id+` at term (\d+)`, follows),
	sentence("message with higher term", id+` \[term: (\d+)\] received a (\w+) message with higher term from `+id+` \[term: (\d+)\]`, hearsHigher),
	noted("rejected ", "a vote that was refused", id+` \[logterm: (\d+), index: (\d+), vote: [0-9a-f]+\] rejected (?:MsgVote|vote) from `+id+` \[logterm: (\d+), index: (\d+)\] at term (\d+)`, refuses),
	noted("rejected MsgPreVote", "a vote that was refused", id+` \[logterm: (\d+), index: (\d+), vote: [0-9a-f]+\] rejected MsgPreVote from `+id+` \[logterm: (\d+), index: (\d+)\] at term (\d+)`, refusesPreVote),
	noted("lost leader", "no leader", id+` lost leader `+id+` at term`, dropsLeader),
	noted("no leader at term", "no leader", id+` no leader at term \d+; dropping`, dropsRequests),
	noted("with lower term from", "an old message", id+` \[term: \d+\] ignored a Msg(?:App|Heartbeat|Snap) message with lower term from `+id+` \[term: (\d+)\]`, hearsOldLeader),
	noted("lease is not expired", "a vote that was refused", id+` \[logterm: \d+, index: \d+, vote: [0-9a-f]+\] ignored (?:MsgVote|MsgPreVote) from `+id+` .*at term (\d+): lease`, hearsLeader),
	noted(" vote rejections", "tally of votes", id+` (?:\[quorum:\d+\] )?has received (\d+) (?:\w+ )?votes and ([1-9]\d*) vote rejections`, isRefused).
		unless(" 0 vote rejections"),
	noted("quorum is not active", "quorum is not active", id+` stepped down to follower since quorum`, losesQuorum),
	noted("to transfer leadership to", "leadership transfer", id+` \[term:? \d+\] starts to transfer leadership to `+id, handsOver),
	noted("received MsgTimeoutNow from", "leadership transfer", id+` \[term:? \d+\] received MsgTimeoutNow from `+id, askedToLead),
	silent("received vote ", "an answer that is not a vote"),
	silent("sent vote request", "a request for votes, before it is sent"),
	silent("rejected MsgVote", "a vote that was refused"),
	silent("rejected MsgPreVote", "a vote that was refused"),
	silent("ignored MsgVote", "a vote that was refused"),
	silent("ignored MsgPreVote", "a vote that was refused"),
	silent("with lower term from", "an old message"),
	silent("switched to configuration", "configuration"),
	silent("is starting a new election", "an election is due"),
	silent("votes and", "tally of votes"),
	silent("lost leader", "no leader"),
	silent("no leader at term", "no leader"),
	silent("stepped down to follower", "quorum is not active"),
	silent("transfer leadership", "leadership transfer"),
	silent("MsgTimeoutNow", "leadership transfer"),
	silent("found conflict at index", "conflict, without a member"),
	silent("restored snapshot", "snapshot"),
	silent("ignored snapshot", "snapshot"),
	silent("fast-forwarded commit", "snapshot"),
	silent("rejected MsgApp", "probing of logs"),
	silent("received MsgAppResp", "probing of logs"),
	silent("failed to send message", "probing of logs"),
	silent("paused sending", "probing of logs"),
	silent("decreased progress", "probing of logs"),
	silent("recovered from needing snapshot", "probing of logs"),
	silent("sent snapshot", "probing of logs"),
	silent("snapshot failed", "probing of logs"),
	silent("snapshot succeeded", "probing of logs"),
	silent("readindex", "reads"),
	silent("ReadIndex", "reads"),
	silent("dropping", "a proposal that was dropped"),
	silent("unreachable", "probing of logs"),
	silent("setting election timeout", "timers"),
	silent("lead support", "timers"),
	silent("promotable", "an election is due"),
	silent("initiating automatic transition", "configuration"),
	silent("ignoring conf change", "configuration"),
	silent("cannot campaign at term", "an election is due"),
	silent("abort previous transferring", "leadership transfer"),
	silent("forgetting leader", "no leader"),
	silent("message with lower term", "an old message"),
	silent("starts to restore snapshot", "snapshot"),
	silent("A tick missed to fire", "timers"),
	silent("the unstable entries", "conflict, without a member"),
	silent("unstable log; ignoring", "conflict, without a member"),
	silent("unstable snapshot; ignoring", "conflict, without a member"),
}

func number(b []byte) uint64 {
	n, _ := strconv.ParseUint(string(b), 10, 64) // the pattern guarantees digits
	return n
}

// member resolves a member id. raft prints 0 for nobody.
func (d *decoder) member(b []byte) spec.ID {
	if string(b) == "0" {
		return spec.Nil
	}
	return d.group.Server(b)
}

// newRaft decodes a start, with the state read from disk.
func newRaft(d *decoder, m [][]byte, a *spec.Action) {
	a.Kind, a.Server, a.Flags = spec.Restart, d.member(m[1]), spec.Durable
	d.store.settled = number(m[5]) == 0 // an empty member has no compaction to resume
	a.After = spec.State{
		Has:         spec.HasTerm | spec.HasCommit | spec.HasLastIndex | spec.HasLastTerm,
		CurrentTerm: number(m[2]), CommitIndex: number(m[3]), LastIndex: number(m[5]), LastTerm: number(m[6]),
	}
	// A restore writes a log with one entry for each member, all of term 1, and a snapshot of that. A member that has only been
	// bootstrapped has no snapshot, and so has applied nothing.
	applied := number(m[4])
	switch s := &a.After; {
	case s.CurrentTerm == 1 && s.LastTerm == 1 && applied > 0 && applied == s.LastIndex:
		a.Lifetime, a.Note = spec.Renews, spec.Note{Kind: spec.Restored, Term: 1}
	case s.LastIndex == 0 && d.alone:
		a.Lifetime = spec.Renews
	}
}

// becomes decodes "ID became ROLE at term N".
func becomes(d *decoder, m [][]byte, a *spec.Action) {
	a.Server = d.member(m[1])
	a.After = spec.State{Has: spec.HasTerm | spec.HasRole, CurrentTerm: number(m[3])}
	switch string(m[2]) {
	case "follower":
		a.Kind, a.After.Role = spec.BecomeFollower, spec.Follower
	case "pre-candidate":
		a.Kind, a.After.Role = spec.BecomePreCandidate, spec.PreCandidate
	case "candidate":
		a.Kind, a.After.Role = spec.Timeout, spec.Candidate
	default:
		a.Kind, a.After.Role = spec.BecomeLeader, spec.Leader
	}
}

// casts decodes a granted vote or pre-vote. The line shows the ends of both logs and the previous vote.
func casts(d *decoder, m [][]byte, a *spec.Action) {
	a.Kind, a.Server = spec.Send, d.member(m[1])
	if string(m[5]) == "MsgPreVote" {
		a.Kind = spec.Observe // a pre-vote changes no state
		return
	}
	a.Before = spec.State{
		Has: spec.HasTerm | spec.HasVote | spec.HasLastIndex | spec.HasLastTerm, CurrentTerm: number(m[9]),
		VotedFor: d.member(m[4]), LastTerm: number(m[2]), LastIndex: number(m[3]),
	}
	a.Message = spec.Message{
		Type: spec.RequestVoteResponse, From: a.Server, To: d.member(m[6]), Term: number(m[9]), Success: true,
		LogTerm: number(m[7]), LogIndex: number(m[8]), Has: spec.MsgTerm | spec.MsgSuccess | spec.MsgLogIndex | spec.MsgLogTerm,
	}
}

// hears decodes an answer that a candidate receives. A granted vote becomes a fact.
func hears(d *decoder, m [][]byte, a *spec.Action) {
	a.Kind, a.Server = spec.Receive, d.member(m[1])
	a.Message = spec.Message{Type: spec.RequestVoteResponse, From: d.member(m[4]), To: a.Server, Term: number(m[5]),
		Success: len(m[3]) == 0, Has: spec.MsgTerm | spec.MsgSuccess}
	if string(m[2]) == "MsgPreVoteResp" {
		a.Message.Type = spec.PreVoteResponse
	}
}

// asks decodes an outgoing vote or pre-vote request.
func asks(d *decoder, m [][]byte, a *spec.Action) {
	a.Kind, a.Server = spec.Send, d.member(m[1])
	a.Message = spec.Message{Type: spec.RequestVoteRequest, From: a.Server, To: d.member(m[5]), Term: number(m[6]),
		LogTerm: number(m[2]), LogIndex: number(m[3]), Has: spec.MsgTerm | spec.MsgLogIndex | spec.MsgLogTerm}
	if string(m[4]) == "MsgPreVote" {
		a.Message.Type = spec.PreVoteRequest
	}
}

// follows decodes "elected leader" and "changed leader" as a heartbeat, which shows the same: who leads that term.
func follows(d *decoder, m [][]byte, a *spec.Action) {
	a.Kind, a.Server = spec.Receive, d.member(m[1])
	hidden.SetBasis(a, hidden.KnownLeader)
	a.Message = spec.Message{Type: spec.HeartbeatRequest, From: d.member(m[2]), To: a.Server, Term: number(m[3]), Has: spec.MsgTerm}
}

// hearsHigher decodes a message with a higher term. Appends, heartbeats and snapshots also show who leads it.
func hearsHigher(d *decoder, m [][]byte, a *spec.Action) {
	a.Server = d.member(m[1])
	a.Before = spec.State{Has: spec.HasTerm, CurrentTerm: number(m[2])}
	a.Note = spec.Note{Kind: spec.HearsLater, Peer: d.member(m[4])}
	switch string(m[3]) {
	case "MsgApp", "MsgHeartbeat", "MsgSnap":
		a.Kind = spec.Receive
		hidden.SetBasis(a, hidden.KnownLeader)
		a.Message = spec.Message{Type: spec.HeartbeatRequest, From: d.member(m[4]), To: a.Server, Term: number(m[5]), Has: spec.MsgTerm}
	}
}
