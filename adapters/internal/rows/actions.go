package rows

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// translation turns one line into actions of the specification. It looks at no other line. This file has the steps without a
// message, and messages.go the others.
type translation struct {
	*values
	row   *row
	table *Table
	group *spec.Group
	self  spec.ID

	head, last *spec.Action // last is nil until there is an action
}

// add appends an action of the server, which has some state after it.
func (t *translation) add(kind spec.Kind, after spec.State) *spec.Action {
	a := t.head
	if t.last != nil {
		a = new(spec.Action)
		t.last.Then = a
	}
	a.Kind, a.Group, a.Server, a.After = kind, t.group.Index, t.self, after
	t.last = a
	return a
}

func (t *translation) id(h hole) spec.ID { return t.group.Server([]byte(t.text[h])) }

// state returns the variables of the server that the line shows.
func (t *translation) state() (s spec.State) {
	show := func(h hole, field spec.StateFields, variable *uint64) {
		if t.has(h) {
			s.Has, *variable = s.Has|field, t.number[h]
		}
	}
	show(currentTerm, spec.HasTerm, &s.CurrentTerm)
	show(commitIndex, spec.HasCommit, &s.CommitIndex)
	show(t.first(ownLastIndex, logLength), spec.HasLastIndex, &s.LastIndex)
	if s.LastIndex > 0 {
		show(ownLastTerm, spec.HasLastTerm, &s.LastTerm)
	}
	if t.row.kind != spec.Apply { // there it names the entry of the step
		show(lastApplied, spec.HasApplied, &s.AppliedIndex)
	}
	if s.Role = cmp.Or(t.row.role, t.role); s.Role != spec.UnknownRole {
		s.Has |= spec.HasRole
	}
	if t.has(votedFor) {
		s.Has, s.VotedFor = s.Has|spec.HasVote, t.id(votedFor)
	}
	return s
}

// translate adds all actions of the line.
func (t *translation) translate() {
	t.row.act(t)
	if t.has(wholeLog) {
		t.showsLog()
	}
}

// showsLog adds the entries of {log}. Entries without an index begin at 1, unless there are snapshots.
func (t *translation) showsLog() {
	log := t.log
	if len(log) > 0 && log[0].Term == 0 && t.table.entry.holes().has(entryTerm) {
		log = log[1:] // many programs keep a dummy before the first entry
	}
	if !t.table.shows.has(ofSnapshots) {
		number(log, 1)
	}
	if len(log) > 0 && log[0].Index != 0 {
		a := t.add(spec.Observe, t.state())
		a.After.Has |= spec.HasLastIndex
		a.After.LastIndex, a.Entries = log[len(log)-1].Index, append(a.Entries, log...)
	}
}

// number gives consecutive indexes to the entries that have none.
func number(list []spec.Entry, first uint64) {
	for i := range list {
		list[i].Index = cmp.Or(list[i].Index, first+uint64(i))
	}
}

// changes adds a step that needs nothing but the state after it.
func (t *translation) changes() { t.add(t.row.kind, t.state()) }

// observes is [translation.changes] for a line that may also say who leads the server's term. The server has heard from that one.
func (t *translation) observes() {
	if leader := t.id(leaderID); leader != spec.Nil && leader != t.self && t.number[currentTerm] > 0 {
		heard := t.add(spec.Receive, spec.State{})
		hidden.SetBasis(heard, hidden.KnownLeader)
		heard.Message = spec.Message{
			Type: spec.HeartbeatRequest, Has: spec.MsgTerm, From: leader, To: t.self, Term: t.number[currentTerm],
		}
	}
	t.changes()
}

// recovers adds a restart. A server that comes back as leader or candidate has only been paused.
func (t *translation) recovers() {
	if t.role > spec.Follower {
		t.add(spec.Observe, t.state())
		return
	}
	t.changes()
}

// campaigns adds the start of an election or a pre-vote. The log that the server offers in it is its own.
func (t *translation) campaigns() {
	for offered, own := range map[hole]hole{candidateLastIndex: ownLastIndex, candidateLastTerm: ownLastTerm} {
		if t.has(offered) && !t.has(own) {
			t.number[own], t.filled = t.number[offered], t.filled|setOf(own)
		}
	}
	t.changes()
}

// written returns the entries that the line adds to the log, as far as it says where they are.
func (t *translation) written() []spec.Entry {
	if !t.has(entries) {
		if t.number[index] == 0 {
			return nil
		}
		return []spec.Entry{t.entry()}
	}
	list := t.entries
	switch {
	case t.has(prevLogIndex):
		list = t.listedAfter(t.number[prevLogIndex])
	case t.number[fromIndex] > 0:
		list = t.listedAfter(t.number[fromIndex] - 1)
	case list == nil && t.number[index] > 0:
		list = []spec.Entry{t.entry()}
	}
	return slices.DeleteFunc(list, func(e spec.Entry) bool { return e.Index == 0 })
}

// listedAfter returns the entries that follow an index. Of a mere count, it returns the last.
func (t *translation) listedAfter(previous uint64) []spec.Entry {
	if t.entries == nil && t.number[entries] > 0 {
		return []spec.Entry{{Index: previous + t.number[entries]}}
	}
	number(t.entries, previous+1)
	return t.entries
}

// creates adds the entries of a leader, which have its term.
func (t *translation) creates() {
	a := t.add(spec.ClientRequest, t.state())
	for _, e := range t.written() {
		e.Term = cmp.Or(e.Term, t.number[currentTerm])
		a.Entries = append(a.Entries, e)
	}
}

// appends adds the entries that any server writes.
func (t *translation) appends() {
	a := t.add(spec.Observe, t.state())
	a.Entries = append(a.Entries, t.written()...)
	isEmptyList := t.has(entries) && t.number[entries] == 0
	if len(a.Entries) == 0 && !isEmptyList {
		mayChangeLog(a)
	}
}

// mayChangeLog marks a step that changes the log, unless it shows the result.
func mayChangeLog(a *spec.Action) {
	if a.After.Has&spec.HasLastIndex == 0 {
		a.Flags, a.Entries = spec.Tentative, append(a.Entries, spec.Entry{})
	}
}

func (t *translation) truncates() {
	a := t.add(spec.Observe, t.state())
	endsEarlier := a.After.Has&spec.HasLastIndex != 0 && a.After.LastIndex < t.number[fromIndex]
	if first := t.number[fromIndex]; first > 0 && !endsEarlier {
		a.After.Has = a.After.Has&^spec.HasLastTerm | spec.HasLastIndex
		a.After.LastIndex, a.After.LastTerm = first-1, 0
	}
	mayChangeLog(a)
}

// commits adds a new commit index. With {index}, the line is about one entry, and the commit index may be higher.
func (t *translation) commits() {
	a := t.add(spec.AdvanceCommitIndex, t.state())
	committed := t.number[t.first(index, commitIndex)]
	if !t.has(commitIndex) {
		a.Index = committed
	}
	if term := t.number[entryTerm]; term > 0 && committed > 0 {
		a = t.add(spec.Acknowledge, spec.State{})
		a.Index, a.Term = committed, term
	}
}

// applies adds an applied entry. A program may print a command in another way here than when it appends it, so applied commands
// are compared only with each other.
func (t *translation) applies() {
	e := t.entry()
	e.Index = t.number[t.first(index, lastApplied)]
	a := t.add(spec.Apply, t.state())
	a.Index, a.Term, a.Entries, a.HashedApart = e.Index, e.Term, append(a.Entries, e), true
}

// refersToEntry adds an answer to a client, or a snapshot. Without an index, the line only shows the state.
func (t *translation) refersToEntry() {
	a := t.add(spec.Observe, t.state())
	if t.number[index] > 0 {
		a.Kind, a.Index, a.Term = t.row.kind, t.number[index], t.number[entryTerm]
	}
}

// reconfigures adds a change of the voters. A row cannot say to which, so no majority is judged after it.
func (t *translation) reconfigures() {
	t.group.Adopt(t.group.Conventions.Stating(conventions.FixedVoters, false))
	t.changes()
	t.last.Note.Kind = spec.CountsVoters // without a number
}
