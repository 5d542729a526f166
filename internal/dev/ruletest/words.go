package ruletest

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// kinds are the words for what a server does without a message.
var kinds = map[string]spec.Kind{
	"shows": spec.Observe, "writes": spec.Observe, "restarts": spec.Restart, "stops": spec.Stop,
	"becomes-candidate": spec.Timeout, "becomes-pre-candidate": spec.BecomePreCandidate,
	"becomes-leader": spec.BecomeLeader, "becomes-follower": spec.BecomeFollower,
	"appends": spec.ClientRequest, "proposes": spec.ChangeConfiguration, "takes-configuration": spec.ApplyConfiguration,
	"commits": spec.AdvanceCommitIndex, "applies": spec.Apply, "reads": spec.Read, "tells-client": spec.Acknowledge,
	"takes-snapshot": spec.TakeSnapshot, "installs-snapshot": spec.InstallSnapshot, "compacts": spec.CompactLog,
	"begins-read": spec.Observe, "answers-read": spec.Read,
	"transfers-to": spec.TransferLeadership,
}

type message struct {
	kind    spec.MessageType
	answers bool
	success bool
}

// messages are the words for messages.
var messages = map[string]message{
	"request-vote": {kind: spec.RequestVoteRequest}, "grants": {spec.RequestVoteResponse, true, true},
	"refuses": {spec.RequestVoteResponse, true, false}, "request-pre-vote": {kind: spec.PreVoteRequest},
	"pre-grants": {spec.PreVoteResponse, true, true}, "pre-refuses": {spec.PreVoteResponse, true, false},
	"append-entries": {kind: spec.AppendEntriesRequest}, "accepts": {spec.AppendEntriesResponse, true, true},
	"rejects": {spec.AppendEntriesResponse, true, false}, "heartbeat": {kind: spec.HeartbeatRequest},
	"heartbeat-response": {kind: spec.HeartbeatResponse}, "install-snapshot": {kind: spec.InstallSnapshotRequest},
	"snapshot-response": {kind: spec.InstallSnapshotResponse}, "timeout-now": {kind: spec.TimeoutNow},
}

var flags = map[string]spec.ActionFlags{
	"persisting": spec.Persisting, "durable": spec.Durable, "hands-out": spec.HandsOut, "restarted": spec.Restarted,
	"own-lines-lost": spec.OwnLinesLost, "tentative": spec.Tentative, "unplaced": spec.Unplaced, "undated": spec.Undated,
}

var roles = map[string]spec.Role{
	"follower": spec.Follower, "pre-candidate": spec.PreCandidate, "candidate": spec.Candidate, "leader": spec.Leader,
}

// action parses one step. Words before a bar describe the message, and words after it the server.
func (c *conversation) action(who string, kind spec.Kind, msg message, peer string, words []string) (a spec.Action, err error) {
	a = spec.Action{Kind: kind, Server: c.server(who)}
	inMessage := msg.kind != spec.NoMessage
	if inMessage {
		a.Message = spec.Message{Type: msg.kind, From: a.Server, To: c.server(peer), Success: msg.success}
		if kind == spec.Receive {
			a.Message.From, a.Message.To = a.Message.To, a.Message.From
		}
		if msg.answers {
			a.Message.Has |= spec.MsgSuccess
		}
		if msg.kind == spec.AppendEntriesRequest {
			a.Message.Has |= spec.MsgEntries
		}
	}
	for _, w := range words {
		key, value, valued := strings.Cut(w, "=")
		flag, isFlag := flags[w]
		switch {
		case w == "|":
			inMessage = false
		case w == "guessed":
			a.Guesses = []conventions.Guess{{Text: "the event is that step", Section: "events", Name: "event", Yes: kind.String(), No: "ignore"}}
		case w == "observer":
			a.Suffrage = spec.BecomesObserver
		case key == "seq":
			a.Seq, err = strconv.ParseUint(value, 10, 64)
		case isFlag:
			a.Flags |= flag
		case w[0] >= '0' && w[0] <= '9' && kind == spec.TransferLeadership:
			a.Peer = c.server(w)
		case w[0] >= '0' && w[0] <= '9':
			err = c.entries(&a, w)
		case inMessage:
			err = c.field(&a.Message, key, value)
		case key == "state":
			a.Hash, a.HasHash = hash(value), true
		case valued && strings.HasPrefix(key, "was-"):
			err = c.claim(&a.Before, key[4:], value)
		case strings.HasPrefix(key, "stored-"):
			a.Stored = cmp.Or(a.Stored, &spec.State{})
			err = c.claim(a.Stored, strings.TrimPrefix(key, "stored-"), value)
		case valued:
			err = c.claim(&a.After, key, value)
		default:
			err = fmt.Errorf("what is %q?", w)
		}
		if err != nil {
			return a, err
		}
	}
	if kind == spec.BecomeFollower && a.After.Has&spec.HasRole == 0 {
		a.After.Has, a.After.Role = a.After.Has|spec.HasRole, spec.Follower
	}
	return a, c.position(&a)
}

// position moves the position that a step is about from its entries to where the
// machine looks for it.
func (c *conversation) position(a *spec.Action) error {
	switch a.Kind {
	case spec.AdvanceCommitIndex, spec.Apply, spec.Acknowledge, spec.Read, spec.TakeSnapshot, spec.InstallSnapshot, spec.CompactLog:
		if len(a.Entries) == 0 {
			return nil
		}
		e := a.Entries[0]
		a.Index, a.Term = e.Index, e.Term
		if a.Kind != spec.Apply {
			a.Hash, a.HasHash = e.Hash, e.HasHash
			a.Entries = nil
		}
	case spec.Send, spec.Receive:
		a.Message.Entries = max(a.Message.Entries, uint64(len(a.Entries)))
	}
	return nil
}

// entries reads 4@2, 4..6@2, 4@2:x, 4@2={1,2,3}, or an index alone.
func (c *conversation) entries(a *spec.Action, w string) error {
	w, config, configured := strings.Cut(w, "=")
	w, content, hashed := strings.Cut(w, ":")
	where, term, err := split(w)
	if err != nil {
		return err
	}
	first, last, ranged := strings.Cut(where, "..")
	if !ranged {
		last = first
	}
	low, err1 := strconv.ParseUint(first, 10, 64)
	high, err2 := strconv.ParseUint(last, 10, 64)
	if err1 != nil || err2 != nil || high < low {
		return fmt.Errorf("%q is no entry", w)
	}
	for i := low; i <= high; i++ {
		e := spec.Entry{Kind: spec.Command, Index: i, Term: term}
		if hashed {
			e.HasHash, e.Hash = true, hash(content)
		}
		switch content {
		case "noop":
			e.Kind = spec.NoOp
		case "signature":
			e.Kind = spec.Signature
		}
		if configured {
			e.Kind, e.Config = spec.Configuration, c.config(config)
		}
		a.Entries = append(a.Entries, e)
	}
	return nil
}

func hash(s string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s))
	return h.Sum64()
}

// split reads index@term or an index alone.
func split(s string) (index string, term uint64, err error) {
	index, t, found := strings.Cut(s, "@")
	if found {
		term, err = strconv.ParseUint(t, 10, 64)
	}
	return index, term, err
}

// config reads {1,2,3}, joint {1,2,3}+{1,4}, with learners {1,2,3}/{4}.
func (c *conversation) config(s string) spec.ConfigID {
	voters, learners, _ := strings.Cut(s, "/")
	var config spec.Config
	for _, set := range strings.Split(voters, "+") {
		config.Quorums = append(config.Quorums, c.set(set))
		config.Doubled = config.Doubled || config.Quorums[len(config.Quorums)-1].Len() < strings.Count(set, ",")+1 // {1,1}
	}
	config.Learners = c.set(learners)
	return c.group.Config(config)
}

func (c *conversation) set(s string) (set spec.Set) {
	for _, name := range strings.FieldsFunc(s, func(r rune) bool { return strings.ContainsRune("{},", r) }) {
		set.Add(c.server(name))
	}
	return set
}

// claim reads one value of a server.
func (c *conversation) claim(s *spec.State, key, value string) error {
	index, term, err := split(value)
	n, nerr := strconv.ParseUint(index, 10, 64)
	named := key == "role" || key == "vote" || key == "config"
	if err != nil || nerr != nil && !named {
		return fmt.Errorf("%s=%s: no number", key, value)
	}
	switch key {
	case "role":
		s.Has, s.Role = s.Has|spec.HasRole, roles[value]
	case "vote":
		s.Has, s.VotedFor = s.Has|spec.HasVote, c.server(value)
	case "config":
		s.Has, s.Config = s.Has|spec.HasConfig, c.config(value)
	case "term":
		s.Has, s.CurrentTerm = s.Has|spec.HasTerm, n
	case "log":
		s.Has, s.LastIndex, s.LastTerm = s.Has&^spec.HasLastTerm|spec.HasLastIndex, n, term
		if term != 0 {
			s.Has |= spec.HasLastTerm
		}
	case "commit":
		s.Has, s.CommitIndex = s.Has|spec.HasCommit, n
	case "applied":
		s.Has, s.AppliedIndex = s.Has|spec.HasApplied, n
	case "snapshot":
		s.Has, s.SnapshotIndex, s.SnapshotTerm = s.Has|spec.HasSnapshot, n, term
	case "first":
		s.Has, s.FirstIndex = s.Has|spec.HasFirstIndex, n
	case "committable":
		s.Has, s.Committable = s.Has|spec.HasCommittable, n
	default:
		return fmt.Errorf("a server has no %s", key)
	}
	return nil
}

// field reads one part of a message.
func (c *conversation) field(m *spec.Message, key, value string) error {
	index, term, err := split(value)
	n, nerr := strconv.ParseUint(index, 10, 64)
	if key == "transfer" {
		m.Has, m.Transfer = m.Has|spec.MsgTransfer, true
		return nil
	}
	if err != nil || nerr != nil {
		return fmt.Errorf("%s=%s: no number", key, value)
	}
	switch key {
	case "term":
		m.Has, m.Term = m.Has|spec.MsgTerm, n
	case "last", "prev", "at":
		m.Has, m.LogIndex, m.LogTerm = m.Has|spec.MsgLogIndex, n, term
		if strings.Contains(value, "@") || n == 0 {
			m.Has |= spec.MsgLogTerm
		}
	case "count":
		m.Entries = n
	case "commit":
		m.Has, m.Commit = m.Has|spec.MsgCommit, n
	case "match":
		m.Has, m.Match = m.Has|spec.MsgMatch, n
	case "leader-match":
		m.Has, m.LeaderMatch = m.Has|spec.MsgLeaderMatch, n
	case "id":
		m.Has, m.ID = m.Has|spec.MsgID, n
	default:
		return fmt.Errorf("a message has no %s", key)
	}
	return nil
}
