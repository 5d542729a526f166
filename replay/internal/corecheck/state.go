package corecheck

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// state is one line. The head of States.tla explains its fields.
type state struct {
	ref                 spec.Ref
	server              spec.ID
	role                spec.Role
	memory, disk        durable
	commit, config      value.Value
	commitIndex         uint64
	applied, hash       uint64
	restarts, showsDisk bool

	keepsTerm, keepsVote bool
	keeps                uint64 // entries
	isDecided            bool   // no later line changes what it keeps
}

// durable is the part of a state that belongs on the disk.
type durable struct {
	term uint64
	vote spec.ID
	log  value.Value
}

func (f *Follower) newState(a *spec.Action, log value.Value) *state {
	c := &a.After
	s := &state{
		ref: a.Ref, server: a.Server, role: c.Role, restarts: a.Kind == spec.Restart,
		memory:  durable{c.CurrentTerm, c.VotedFor, log},
		commit:  prefix(log, f.logs.index(max(c.CommitIndex, c.SnapshotIndex))),
		config:  config(f.group, c.Config),
		applied: f.logs.index(c.AppliedIndex), hash: a.Hash, commitIndex: c.CommitIndex,
	}
	if s.role == spec.PreCandidate {
		s.role = spec.Follower
	}
	if c.Has&spec.HasApplied != 0 && c.AppliedIndex < f.logs.bootstrapped { // it has not reached the first state of the core
		s.config = empty
	}
	if s.applied == 0 {
		s.hash = 0
	}
	s.disk = s.memory
	stored := cmp.Or(a.Stored, c)
	s.disk.term = stored.CurrentTerm
	if stored.Has&spec.HasVote != 0 || stored.CurrentTerm != c.CurrentTerm {
		s.disk.vote = stored.VotedFor
	}
	if s.showsDisk = a.Stored != nil && stored.Has&spec.HasLastIndex != 0; s.showsDisk {
		s.disk.log = f.logs.upTo(log, stored.LastIndex, stored.LastTerm)
	}
	return s
}

// foresee shows the disk of a new state to itself, and to the earlier states of its server since the last crash.
func (f *Follower) foresee(now *state) {
	f.unstored[now.server] = slices.DeleteFunc(append(f.unstored[now.server], now), func(s *state) bool {
		if !s.isDecided {
			s.sees(now.disk)
		}
		s.isDecided = s.isDecided || now.restarts && s != now
		return s.isDecided
	})
}

// sees notes how much of s is on a later disk of its server.
func (s *state) sees(disk durable) {
	m := &s.memory
	s.keepsTerm = s.keepsTerm || disk.term >= m.term
	hasVote := m.vote == spec.Nil || disk.vote == m.vote
	s.keepsVote = s.keepsVote || disk.term > m.term || disk.term == m.term && hasVote
	s.keeps = max(s.keeps, uint64(value.SamePrefix(m.log, disk.log)))
	lastTerm, _ := field(disk.log, length(disk.log), "term").AsInt()
	isOverwritten := uint64(lastTerm) > m.term
	s.isDecided = s.keepsVote && (s.keeps == length(m.log) || isOverwritten)
}

// record returns the state as States.tla takes it.
func (s *state) record() value.Value {
	m, d := &s.memory, &s.disk
	disk := value.Record([]string{"term", "vote", "log"}, []value.Value{number(d.term), number(uint64(d.vote)), d.log})
	return value.Record([]string{
		"i", "role", "term", "vote",
		"log", "commit", "commitIndex", "applied", "hash", "config",
		"restarts", "disk", "showsDisk",
		"keepsTerm", "keepsVote", "keeps",
	}, []value.Value{
		number(uint64(s.server)), value.String(s.role.String()), number(m.term), number(uint64(m.vote)),
		m.log, s.commit, number(s.commitIndex), number(s.applied), number(s.hash), s.config,
		truth(s.restarts), disk, truth(s.showsDisk),
		truth(s.keepsTerm), truth(s.keepsVote), prefix(m.log, s.keeps),
	})
}
