package recorder

import (
	"io"

	"github.com/hashicorp/raft"
)

// stateMachine writes a line for each entry before it is applied.
type stateMachine struct {
	raft.FSM
	s *server
}

// batching and configured add what a state machine may have beyond an FSM.
type batching struct {
	s     *server
	inner raft.BatchingFSM
}

type configured struct{ inner raft.ConfigurationStore }

// wrapFSM wraps a state machine and keeps its optional interfaces, because raft checks for them.
func (s *server) wrapFSM(fsm raft.FSM) raft.FSM {
	m := stateMachine{fsm, s}
	b, batches := fsm.(raft.BatchingFSM)
	c, configures := fsm.(raft.ConfigurationStore)
	switch {
	case batches && configures:
		return &struct {
			stateMachine
			batching
			configured
		}{m, batching{s, b}, configured{c}}
	case batches:
		return &struct {
			stateMachine
			batching
		}{m, batching{s, b}}
	case configures:
		return &struct {
			stateMachine
			configured
		}{m, configured{c}}
	}
	return &m
}

func (m stateMachine) Apply(l *raft.Log) any {
	m.s.applies(l)
	return m.FSM.Apply(l)
}

func (b batching) ApplyBatch(logs []*raft.Log) []any {
	b.s.applies(logs...)
	return b.inner.ApplyBatch(logs)
}

func (c configured) StoreConfiguration(index uint64, config raft.Configuration) {
	c.inner.StoreConfiguration(index, config)
}

func (s *server) applies(logs ...*raft.Log) {
	s.step(func() {
		for _, e := range logs {
			if e.Type == raft.LogCommand {
				s.write("Apply", func(l *line) {
					l.open("entry")
					l.number("index", e.Index)
					l.number("term", e.Term)
					l.hash(e)
					l.close()
				})
			}
		}
	})
}

// Restore fills the state machine from a snapshot: one that was received, or the
// server's own when it starts.
func (m stateMachine) Restore(data io.ReadCloser) error {
	err := m.FSM.Restore(data)
	if err != nil {
		return err
	}
	s := m.s
	s.step(func() {
		if s.installed == 0 {
			s.commit = max(s.commit, s.opened)
			s.write("Observe", func(l *line) {
				l.open("after")
				l.number("lastApplied", s.opened)
				l.number("commitIndex", s.opened)
				l.close()
			})
			return
		}
		s.installs(s.installed)
	})
	return nil
}

// installs is a snapshot up to an index that was received.
func (s *server) installs(index uint64) {
	s.actsOnRequest()
	s.installed, s.snapshot, s.commit = 0, max(s.snapshot, index), max(s.commit, index)
	s.write("InstallSnapshot", func(l *line) {
		l.number("index", index)
		if r := s.snapshotInHand(); r != nil {
			config := raft.DecodeConfiguration(r.Configuration)
			s.trace.learn(config)
			l.number("term", r.LastLogTerm)
			l.open("after")
			l.config("config", config)
			l.close()
		}
	})
}
