package plain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// appends reads the entries that a leader creates, or that a follower takes.
func (d *decoder) appends(c spec.State) {
	l, s := d.l, d.s
	entries := d.newEntries()
	isRequest := l.event.Step == names.ClientRequest
	leads := cmp.Or(c.Role, s.role) == spec.Leader && c.CurrentTerm <= s.term || c.Role == spec.Leader
	mayBeRefused := isRequest && entries == nil && l.name != "ClientRequest"
	if l.result == spec.Fails || mayBeRefused {
		d.step(spec.Observe, c)
		return
	}
	if !leads && !isRequest {
		d.trustWrites(entries)
	}
	if n := len(entries); n > 0 {
		last := entries[n-1].Index
		if c.LastIndex < last { // the line comes before the write
			forget(&c, logEnd)
		}
		if (leads || isRequest) && entries[0].Index > s.end+1 || isNoOp(l.name) {
			d.c.Profile.AppliesCommandsOnly = true
		}
		s.end = last
	}
	if !leads && !isRequest {
		if entries != nil || !d.acknowledgesBatch(c) {
			d.takesEntries(c, entries)
		}
		return
	}
	for i := range entries {
		entries[i].Term = cmp.Or(entries[i].Term, c.CurrentTerm)
	}
	d.actsAs(spec.Leader, &c)
	a := d.step(spec.ClientRequest, c)
	a.Entries = append(a.Entries, entries...)
}

const impliedWrites = spec.ImpliedWrites | spec.ImpliedBatches

// trustWrites stops implying the writes of followers if the first that a whole run shows leaves no gap. A line with
// the contents of an entry is about that entry alone. One without may name only an end of a batch.
func (d *decoder) trustWrites(entries []spec.Entry) {
	isFirst := !d.c.copied
	if d.c.copied = true; entries == nil || d.member || !d.c.WholeRun {
		return
	}
	e := entries[0]
	if isFirst && e.Index <= d.s.end+1 {
		d.c.Implied &^= impliedWrites
	}
	switch {
	case d.l.hasAny(names.Command, names.Value, names.Entries):
	case e.Term == 0 && len(d.l.unread) > 0: // one of those keys may count further entries
		d.c.Implied |= impliedWrites
	case e.Index > d.s.end+1:
		d.c.Implied |= spec.ImpliedBatches
	}
}

// acknowledgesBatch adds what a follower's write proves if it only counts its entries: the log matches the leader's that far.
// It reports whether the line is of that kind.
func (d *decoder) acknowledgesBatch(c spec.State) bool {
	l := d.l
	if !l.has(names.PrevIndex) || !l.has(names.Count) || c.CurrentTerm == 0 {
		return false
	}
	leader := cmp.Or(d.server(l.text[names.Leader]), d.leaderOf(c.CurrentTerm))
	if leader != nil {
		d.step(spec.Send, c).Message = spec.Message{
			Type: spec.AppendEntriesResponse, Has: spec.MsgTerm | spec.MsgSuccess | spec.MsgMatch, From: d.s.id, To: leader.id,
			Term: c.CurrentTerm, Success: true, Match: d.position(names.PrevIndex) + l.number[names.Count],
		}
	}
	return leader != nil
}

// takesEntries adds a follower's write. Without entries, the log may have become any that a leader can make of it.
func (d *decoder) takesEntries(c spec.State, entries []spec.Entry) {
	if d.c.Implied&spec.ImpliedEntries != 0 {
		d.distrustRequests()
	}
	a := d.step(spec.Observe, c)
	if a.Entries = append(a.Entries, entries...); entries == nil && a.After.Has&spec.HasLastIndex == 0 {
		a.Flags, a.Entries = spec.Tentative, append(a.Entries, spec.Entry{})
	}
}

// truncates reads a truncation. Its index may be the first entry that goes, or the last that stays.
func (d *decoder) truncates(c spec.State) {
	k := d.l.first(names.FirstIndex, names.Index)
	if k == names.NoKey || c.Has&spec.HasLastIndex != 0 {
		d.takesEntries(c, nil)
		return
	}
	index := d.position(k)
	if d.s.role == spec.Leader && c.CurrentTerm == d.s.term && index < d.s.end {
		c.Has, c.LastIndex = c.Has|spec.HasLastIndex, index
	}
	if index > 0 && index <= d.s.commit && !d.style.compacts && strings.Contains(names.Simple(d.l.paths[k]), "from") {
		c.Has, c.LastIndex = c.Has|spec.HasLastIndex, index-1
	}
	a := d.step(spec.Observe, c)
	a.Flags, a.Entries = spec.Tentative, append(a.Entries, spec.Entry{Index: index + 1})
}

func (d *decoder) commits(c spec.State) {
	l := d.l
	index := c.CommitIndex
	if l.has(names.Index) && !l.has(names.NewCommit) {
		index = d.position(names.Index)
		if strings.HasSuffix(names.Simple(l.paths[names.Index]), "offset") { // a high watermark is exclusive
			index = l.number[names.Index]
		}
		setCommit(&c, max(index, c.CommitIndex, d.s.commit))
	}
	if c.Has&spec.HasCommit == 0 {
		d.ask(l.name, fmt.Sprintf("no key of the event %q has the commit index", l.name), "name that key under keys")
	}
	if d.s.role == spec.Leader && c.CurrentTerm == d.s.term && c.Role == spec.UnknownRole { // nobody else can have told it
		setRole(&c, spec.Leader)
	}
	d.step(spec.AdvanceCommitIndex, c)
	if e := d.entryOf(l, &d.style.logForm); e.Term != 0 && index != 0 {
		a := d.add(spec.Acknowledge)
		e.Index = index
		a.After, a.Index, a.Term, a.Entries = c, index, e.Term, append(a.Entries, e)
	}
}

func (d *decoder) applies(c spec.State) {
	l := d.l
	k := l.first(names.Index, names.Applied)
	if k == names.NoKey {
		d.ask(l.name, fmt.Sprintf("no key of the event %q has the index of the entry", l.name), "name that key under keys")
		return
	}
	e := d.entryOf(l, &d.style.applyForm)
	e.Index, d.style.applies = d.position(k), true
	if !l.hasAny(names.Command, names.Value) { // one line may stand for several entries
		d.c.Profile.AppliesCommandsOnly = true
	}
	d.step(spec.Observe, c)
	a := d.add(spec.Apply)
	a.After.Has, a.After.CommitIndex = c.Has&spec.HasCommit, c.CommitIndex
	a.Index, a.Term, a.Entries = e.Index, e.Term, append(a.Entries, e)
	a.HashedApart = d.style.applyForm != d.style.logForm
}

// compacts notes a snapshot. From then on, a length is no index, and a state machine may skip entries.
func (d *decoder) compacts() {
	d.distrustRequests()
	d.style.compacts, d.c.Profile.AppliesCommandsOnly = true, true
	if d.s.role != spec.Leader {
		d.takesEntries(spec.State{}, nil)
	}
}

// takesSnapshot reads a server's own snapshot, which must end with a committed entry.
func (d *decoder) takesSnapshot() {
	l := d.l
	d.compacts()
	mayBeOfVariables := l.isState() && names.Simple(l.name) == "snapshot"
	if l.has(names.SnapshotIndex) && !mayBeOfVariables {
		a := d.add(spec.TakeSnapshot)
		a.Index, a.Term = d.position(names.SnapshotIndex), l.number[names.SnapshotTerm]
	}
}

// passesSnapshot reads a line about a leader's snapshot. The receiver may discard it, so only the state beside it counts.
func (d *decoder) passesSnapshot() {
	l, e := d.l, d.l.event
	d.compacts()
	c := d.state()
	isLocal := !e.Sends && !e.Receives && !e.Request && !e.Response && !l.hasAny(names.From, names.To)
	if isLocal && l.has(names.SnapshotIndex) && l.number[names.Term] == d.s.term {
		c = d.localState()
	}
	d.step(spec.Observe, c)
}
