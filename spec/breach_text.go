package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file has what every guard uses to report: [Machine.breaks] counts a rule and begins a breach, and [Machine.finish]
// completes it. The rest formats states, logs and configurations for its message.

var sprintf = fmt.Sprintf

// breaks counts the outcome of a rule. If the rule fails, it returns a new breach at the current line; otherwise nil.
// A line gets only one breach: after that, the machine accepts its other claims.
func (m *Machine) breaks(r *Rule, s *server, t Truth) *Breach {
	if t != Fails {
		m.decided[r.slot+uint8(t)]++
		return nil
	}
	return m.broken(r, s)
}

// broken is [Machine.breaks] for a rule that has failed. It returns nil if the line already has a finding.
func (m *Machine) broken(r *Rule, s *server) *Breach {
	if !m.decide(r, Fails) {
		return nil
	}
	b := m.NewBreach(r, s.id)
	if !slices.Contains(m.leftOut, r) {
		m.endChecks(r.ID)
		m.Breaches = append(m.Breaches, b)
	}
	return b
}

// endChecks accepts the other claims of a line that has broken a rule, unless the user will not see that breach.
func (m *Machine) endChecks(ruleID string) { m.lineHasFinding = m.lineHasFinding || !m.Hidden[ruleID] }

// breaksIf is [Machine.breaks] for a rule that applies only to some lines. For the others it counts nothing.
func (m *Machine) breaksIf(applies bool, r *Rule, s *server, t Truth) *Breach {
	if !applies {
		return nil
	}
	return m.breaks(r, s, t)
}

// isFaulty reports whether the line has broken a rule, even a hidden one.
func (m *Machine) isFaulty() bool { return m.lineHasFinding || len(m.Breaches) > 0 }

// finish completes a breach. what describes the current line. fields are highlighted, and the lines that last set
// them are added as evidence.
func (m *Machine) finish(b *Breach, what string, fields ...Field) {
	b.Fields = append(b.Fields, fields...)
	m.BecauseOf(b, fields...)
	m.Finish(b, what)
}

// Behind implements [Protocol].
func (m *Machine) Behind(b *Breach, f Field) {
	s := m.server(b.Server)
	switch f {
	case FieldRole:
		m.because(b, s.role.by, "")
	case FieldTerm, FieldMessageTerm:
		m.because(b, s.term.Lo.By, sprintf("term %d", s.term.Lo.N))
		if s.term.Lo.By.Ref == m.ref { // it has just changed; what was known before?
			m.because(b, s.disk.term.By, sprintf("term %d, which %s must have stored", s.disk.term.N, m.Name(s.id)))
		}
		if m.fellAt == m.ref && m.fellFrom.N > s.disk.term.N { // the term fell on this line, from above the stored one
			m.because(b, m.fellFrom.By, sprintf("term %d", m.fellFrom.N))
		}
	case FieldVote:
		if voted, known := s.vote.one(); known && voted != Nil {
			m.because(b, s.vote.By, "votedFor "+m.Name(voted))
		}
	case FieldLastIndex:
		if s.logs.isBounded() {
			m.because(b, s.logs.by, "log "+m.logText(s.logs.lastShown()))
		}
	case FieldCommit:
		m.because(b, s.commit.Lo.By, sprintf("commit %d", m.written(s.commit.Lo.N)))
		if s.commit.Lo.By.Ref == m.ref { // it has just changed, so cite the acknowledgements behind it
			m.becauseAnswered(b, s)
		}
	case FieldApplied:
		m.because(b, s.applied.Lo.By, sprintf("applied %d", m.written(s.applied.Lo.N)))
	case FieldSnapshotIndex:
		if end := s.snapshot.covers.Hi; end.N != Any {
			m.because(b, end.By, sprintf("snapshot up to %d", m.written(end.N)))
		}
	}
}

// StepName implements [Protocol].
func (m *Machine) StepName(a *Action) string {
	if hidden.BasisOf(a) == hidden.KnownLeader { // the line shows no heartbeat
		return Observe.String() + "(" + m.Name(a.Server) + ")"
	}
	s := m.nameOf(a) + "(" + m.Name(a.Server)
	arrow := " → "
	if a.Kind == Receive {
		arrow = " ← "
	}
	if peer := a.peer(); peer != Nil {
		s += arrow + m.Name(peer)
	}
	if a.Message.Has&MsgTerm != 0 {
		s += sprintf(", term %d", a.Message.Term)
	}
	return s + ")"
}

// Before implements [Protocol]: "server 4: Follower  term 2  votedFor 2  log 5@1  commit 5".
func (m *Machine) Before(id ID) string {
	if int(id) >= len(m.servers) {
		return ""
	}
	c := m.State(id)
	if m.action != nil && id == m.action.Server {
		c = m.stateBefore
	}
	text := "server " + m.Name(id) + ": " + c.Role.String()
	add := func(f StateFields, name, value string) {
		if c.Has&f == 0 {
			value = "?"
		}
		text += "  " + name + " " + value
	}
	add(HasTerm, "term", sprintf("%d", c.CurrentTerm))
	add(HasVote, "votedFor", m.Name(c.VotedFor))
	add(HasLastIndex, "log", m.lastText(&c))
	add(HasCommit, "commit", sprintf("%d", m.written(c.CommitIndex)))
	if c.Has&HasApplied != 0 {
		add(HasApplied, "applied", sprintf("%d", m.written(c.AppliedIndex)))
	}
	return text
}

// logText formats the end of a log: "9@3", or "9", "5@2 or later" or "anywhere" if less is known.
func (m *Machine) logText(l *Log) string {
	switch {
	case l.isFullyKnown():
		return m.TipText(l.Base)
	case l.End == Any && l.Base.Index == 0:
		return "anywhere"
	case l.End == Any:
		return m.TipText(l.Base) + " or later"
	}
	return sprintf("%d", m.written(l.End))
}

// logsText writes where the log of a server may end: "9@3 or 12@4".
func (m *Machine) logsText(ls *Logs) string {
	if ls.any {
		return "anywhere"
	}
	var ends []string
	for i := range ls.all() {
		if end := m.logText(&ls.of[i]); !slices.Contains(ends, end) {
			ends = append(ends, end)
		}
	}
	return strings.Join(ends, " or ")
}

// hasAt writes what the log of s has at an index: "has 5@2 there", or "ends at 4@2".
func (m *Machine) hasAt(s *server, index uint64) string {
	if l := s.logs.lastShown(); s.logs.isBounded() && index <= l.End {
		at, _ := m.Lineage.At(l.Base, index)
		return "has " + m.TipText(at) + " there"
	}
	return "ends at " + m.logsText(&s.logs)
}

// Name returns a server's name in the trace.
func (m *Book) Name(id ID) string { return m.Group.NameOf(id) }

// TipText writes a log position as index@term.
func (m *Book) TipText(t Tip) string {
	if term, known := m.Lineage.Term(t); known {
		return m.position(t.Index, term)
	}
	return sprintf("%d@?", m.written(t.Index))
}

// position formats index@term, or only the index if the term is 0 (unknown).
func (m *Book) position(index, term uint64) string {
	if index == 0 || term == 0 {
		return sprintf("%d", m.written(index))
	}
	return sprintf("%d@%d", m.written(index), term)
}

// configText writes a configuration: "{1 2 3}", "{1 2 3}+{1 4}".
func (m *Book) configText(c *Config) string {
	if c == nil {
		return "?"
	}
	parts := make([]string, len(c.Quorums))
	for i := range c.Quorums {
		parts[i] = m.setText(c.Quorums[i])
	}
	s := strings.Join(parts, "+")
	if c.Learners.Len() > 0 {
		s += " learners " + m.setText(c.Learners)
	}
	return cmp.Or(s, "{}")
}

func (m *Book) setText(set Set) string {
	names := []string{}
	for _, id := range set.Members() {
		names = append(names, m.Name(id))
	}
	return "{" + strings.Join(names, " ") + "}"
}

// written returns an index as the trace writes it, which may count from 0. Every index in the text of a breach goes through it.
func (m *Book) written(index uint64) any { return conventions.Written(m.Group.Conventions, index) }

// lastText is [State.Last] with the index as the trace writes it.
func (m *Book) lastText(c *State) string {
	if c.LastIndex > 0 && c.Has&HasLastTerm == 0 {
		return sprintf("%d@?", m.written(c.LastIndex))
	}
	return m.position(c.LastIndex, c.LastTerm)
}

// acknowledgedText says which voters have acknowledged an entry. Other servers stand apart, since they do not count.
func (m *Machine) acknowledgedText(config *Config, held Set) string {
	var voters, others Set
	for _, id := range held.Members() {
		if config == nil || config.IsVoter(id) {
			voters.Add(id)
		} else {
			others.Add(id)
		}
	}
	text := sprintf("of the voters %s, only %s have acknowledged it", m.configText(config), m.setText(voters))
	switch voters.Len() {
	case 0:
		text = sprintf("none of the voters %s has acknowledged it", m.configText(config))
	case 1:
		text = sprintf("of the voters %s, only %s has acknowledged it", m.configText(config), m.setText(voters))
	}
	if others.Len() > 0 {
		text += sprintf("; a copy on %s does not count, since only voters do", m.setText(others))
	}
	return text
}

// weakestLogText writes the end of the least up-to-date log that a server may have. A candidate that is behind it is behind all.
func (m *Machine) weakestLogText(ls *Logs) string {
	if ls.any || ls.n < 2 {
		return m.logsText(ls)
	}
	weakest := slices.MinFunc(ls.all(), func(a, b Log) int {
		return cmp.Or(cmp.Compare(m.lastTerm(&a), m.lastTerm(&b)), cmp.Compare(a.End, b.End))
	})
	return m.logText(&weakest)
}
