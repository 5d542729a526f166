package plain

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/entry"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// A line that is read as a state may name an action too, and show its message or its entry. This file reads those for package recording.
// It takes only what the name and the keys say, and neither guesses nor makes a step.

// Beside is what a line shows beside a whole state.
type Beside = hidden.Beside[spec.Message, spec.Entry]

// requestsBesideStates has the steps whose messages are read.
var requestsBesideStates = []names.Step{names.RequestVote, names.AppendEntries, names.Heartbeat}

// keysBesideStates are those of the messages and the entries.
var keysBesideStates = []names.Key{
	names.From, names.To, names.MessageTerm, names.ReplyTerm, names.Granted, names.Success, names.Match, names.OfferedIndex, names.OfferedTerm,
	names.PrevIndex, names.PrevTerm, names.Entries, names.LeaderCommit, names.Index, names.FirstIndex, names.EntryTerm, names.Command,
}

func (l *line) pathsBeside() []string {
	paths := slices.Clone(l.titlePaths)
	for _, k := range keysBesideStates {
		paths = append(paths, l.paths[k])
	}
	return paths
}

func (d *decoder) ReadBeside(rec *ingest.Record, state *spec.Action) *Beside {
	j := d.at(d.groups.List[state.Group].Name)
	if j.format == nil { // after a resume
		j.format = j.mapping.format()
	}
	o := j.format.Of(rec)
	defer o.Release()
	j.mistakes.Reset()
	j.rec, j.l, j.s = rec, &o.Fields, j.c.serverOf(state.Server)
	if slices.Contains(requestsBesideStates, j.l.event.Step) && !j.l.pre {
		return j.messagesBeside(state.After.CurrentTerm)
	}
	if j.l.event.Step == names.Append {
		return j.writeBeside()
	}
	return j.entryBeside()
}

func (d *decoder) CommandBeside(rec *ingest.Record, state *spec.Action, place int) *entry.Contents {
	j := d.at(d.groups.List[state.Group].Name)
	o := j.format.Of(rec)
	defer o.Release()
	item := `{"command":` + cmp.Or(o.Fields.text(names.Command), "null") + "}"
	if step := o.Fields.event.Step; step == names.AppendEntries || step == names.Append {
		item = cmp.Or(gjson.Get(o.Fields.text(names.Entries), strconv.Itoa(place)).Raw, item)
	}
	return new(j.contentsOf(item))
}

// stepsOfEntries has the actions that are about one entry, and change no variable by which a state would show that.
var stepsOfEntries = map[names.Step]spec.Kind{
	names.ClientRequest: spec.ClientRequest, names.Apply: spec.Apply, names.Acknowledge: spec.Acknowledge, names.Snapshot: spec.TakeSnapshot,
}

// entryBeside returns the step of the current line and its entry, or nil if it has none.
func (d *decoder) entryBeside() *Beside {
	l, step := d.l, stepsOfEntries[d.l.event.Step]
	if l.event.Reads {
		step = spec.Read
	}
	promisesLess := step != spec.Apply && (l.result == spec.Fails || l.has(names.Tally)) // as Kafka's acks do; a command that fails is still applied
	countsAlike := d.holds(conventions.IndexesFromZero) == d.holds(conventions.CommitsFromZero)
	if step == spec.Observe || !l.has(names.Index) && step != spec.ClientRequest || promisesLess || !countsAlike {
		return nil
	}
	e := spec.Entry{Term: l.number[names.EntryTerm]}
	usual := &d.contents.applyForm
	if step == spec.ClientRequest { // the state machine may get its commands in another form
		usual = &d.contents.logForm
	}
	if l.hasDocumentedCommand() { // other keys, such as "op", may be a logger's
		e = d.entryOn(l, usual)
	}
	beside := &Beside{Step: uint8(step), IsAsLogged: e.HasHash && e.Hash == d.hashAsState(l)}
	beside.HasOtherForm = cmp.Or(d.contents.logForm, *usual) != *usual
	if e.HasHash && step == spec.ClientRequest {
		e.Hash = d.hashAsState(l)
	}
	command := gjson.Parse(l.text(names.Command))
	beside.MayBeReworded = command.Type == gjson.JSON || gjson.Valid(command.Str) // as with a field that is left out, or quoted JSON
	e.Index = d.position(names.Index)
	beside.Entries = []spec.Entry{e}
	beside.IsBatch = l.isBatch()
	beside.FirstApplied, beside.StatesFirst = d.firstApplied(e.Index)
	return beside
}

func (l *line) hasDocumentedCommand() bool {
	return l.paths[names.Command] == "command" || l.paths[names.Command] == "entry.command"
}

// writeBeside returns the entries of an Append, or nil if it does not say where they are.
func (d *decoder) writeBeside() *Beside {
	l, entries := d.l, d.newEntries()
	countsAlike := d.countsAsStates() && d.holds(conventions.IndexesFromZero) == d.holds(conventions.EndsFromZero)
	endsBatch := !l.has(names.Entries) && l.has(names.FirstIndex) && l.number[names.FirstIndex] != l.number[names.Index]
	if entries == nil || !countsAlike || endsBatch {
		return nil
	}
	return &Beside{Entries: entries, IsBatch: l.has(names.Entries)}
}

// messagesBeside returns the messages of the current line, whose state has some term. It returns nil if their direction or their peer is open.
func (d *decoder) messagesBeside(ownTerm uint64) *Beside {
	l, e, self := d.l, d.l.event, d.s.id
	x := d.exchangeByName()
	asker, answerer := d.named(l.first(names.From, x.keyOfAsker(), names.Peer)).id, d.named(l.first(names.To, names.Voter, names.Peer)).id
	isEcho := !l.has(names.MessageTerm) && d.messageTerm() == ownTerm && x.result != spec.Holds // a logger may add its server's term to each line
	isAsker := asker == self || answerer != self && !l.has(names.From)
	asksByItsKeys := x.result == spec.Unknown && l.has(names.To) && isAsker // its name has no direction
	switch {
	case e.Receives && e.Response:
		return &Beside{Received: d.answerBeside(x, d.otherEnd(names.From, names.Voter, names.Peer), self, d.messageTerm())}
	case e.Response && e.Sends:
		return &Beside{Sent: d.answerBeside(x, self, d.otherEnd(names.To, x.keyOfAsker(), names.Peer), d.messageTerm())}
	case e.Response, e.Receives && (asker == spec.Nil || isEcho):
		return nil
	case e.Receives:
		term := d.messageTerm()
		if x.result == spec.Fails { // it tells a stale asker its own term
			term = ownTerm
		}
		request, _ := d.requestBeside(x.request, asker, self)
		answer := d.answerBeside(x, self, asker, cmp.Or(l.number[names.ReplyTerm], term))
		repeatsStaleTerm := l.has(names.ReplyTerm) && max(answer.Term, request.Term) < ownTerm // so a yes is for the whole request
		if repeatsStaleTerm && answer.Success && answer.Type == spec.AppendEntriesResponse && !l.has(names.Match) {
			answer.Has, answer.Match = answer.Has|spec.MsgMatch, request.LogIndex+request.Entries
		}
		return &Beside{Received: request, Sent: answer}
	case e.Sends, asksByItsKeys:
		request, entries := d.requestBeside(x.request, self, cmp.Or(answerer, self)) // a broadcast names its sender as the receiver
		return &Beside{Sent: request, Entries: slices.Clone(entries)}
	}
	return nil
}

// otherEnd returns the peer of an answer, by the first of some keys. If that names its own server, the answer may keep the ends of its request.
func (d *decoder) otherEnd(keys ...names.Key) spec.ID {
	peer := d.named(d.l.first(keys...)).id
	for _, k := range [...]names.Key{names.From, names.To} {
		if peer == d.s.id {
			peer = cmp.Or(d.named(k).id, peer)
		}
	}
	return peer
}

// requestBeside is [decoder.request] for a line with a whole state. A bare end of a log is that of the state.
func (d *decoder) requestBeside(kind spec.MessageType, from, to spec.ID) (spec.Message, []spec.Entry) {
	if !d.countsAsStates() || kind == spec.RequestVoteRequest && !d.l.has(names.OfferedIndex) {
		return spec.Message{Type: kind, Has: spec.MsgTerm, From: from, To: to, Term: d.messageTerm()}, nil
	}
	m, entries := d.request(kind, from, to)
	mayChangeVoters := strings.Contains(d.l.text(names.Entries), `"config"`)
	for i, e := range entries {
		if e.HasHash && e.Hash != entry.HashOfNoOps && !mayChangeVoters {
			entries[i].Kind = spec.Command
		}
	}
	return m, entries
}

// answerBeside returns the answer on the current line. It has no type unless the line shows its result and both its ends.
func (d *decoder) answerBeside(x *exchange, from, to spec.ID, term uint64) spec.Message {
	if x.result == spec.Unknown || from == spec.Nil || to == spec.Nil || x.request == spec.HeartbeatRequest {
		return spec.Message{}
	}
	m := spec.Message{Type: x.request + 1, Has: spec.MsgTerm | spec.MsgSuccess, From: from, To: to, Term: term, Success: x.result == spec.Holds}
	if m.Success && m.Type == spec.AppendEntriesResponse && d.l.has(names.Match) && d.countsAsStates() {
		m.Has, m.Match = m.Has|spec.MsgMatch, d.position(names.Match)
	}
	return m
}

// countsAsStates reports whether the positions in messages can be compared with those of the states. A program that counts from 0 may
// do so only for some of them, and a message must not change how the states are read.
func (d *decoder) countsAsStates() bool {
	endsFromZero := d.holds(conventions.EndsFromZero)
	showsOtherWay := !endsFromZero && d.l.hasNegative(names.OfferedIndex, names.PrevIndex, names.LeaderCommit)
	d.c.countsOtherwise = d.c.countsOtherwise || showsOtherWay
	return !d.c.countsOtherwise && endsFromZero == d.holds(conventions.CommitsFromZero)
}
