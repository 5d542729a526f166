package plain

import (
	"bytes"
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file decides which server takes the step of a line; see [decoder.actor]. A key may name that server, or the event may imply
// it, or else it is the server whose file this is. The file also resolves the names of peers, since one server may appear as "n1",
// as "1" and as "n1:7000".

// writers is what a log has shown of the servers that write it.
type writers struct {
	file     string // the server whose log it is, as the caller has named it
	first    string // the first server that a line has named as its own
	several  bool   // another line has named another one
	disputed string // the path of a key that may not name the server after all

	namesServers bool // one of its first lines names a server, so the name of the file is not taken for a server
}

// Introduce implements [adapters.Introduced].
func (d *decoder) Introduce(file string, head [][]byte) {
	d.writers.file = file
	d.LookAhead(head)
	hasState := false
	for _, text := range head {
		o := d.format.Parse(string(text))
		if l := &o.Fields; o.Syntax == jsonline.Valid && (l.hasAny(names.Server, names.Members) || l.subject != "") {
			d.writers.namesServers = true
		}
		hasState = hasState || o.Syntax == jsonline.Valid && o.Fields.hasWholeState()
		o.Release()
	}
	if hasState && d.headers == nil {
		for _, text := range head {
			d.firstLines = append(d.firstLines, bytes.Clone(text))
		}
	}
}

// isOutsider reports whether a value of the server key names no server. A test harness writes these on its own lines.
func isOutsider(name string) bool {
	switch name {
	case "", "-", "*", "-1", "sim", "simulator", "net", "network", "client", "cluster", "harness", "system", "nemesis", "checker":
		return true
	}
	return false
}

// isNobody reports whether a name is a word for no server.
func isNobody(name string) bool {
	switch name {
	case "", "-1", "-", "*", "none", "None", "nil", "Nil", "null", "undefined", "nobody", "all", "client":
		return true
	}
	return name[0] == '<' // "<nil>", "<undetermined>"
}

// actor returns the server that takes the step of the line, or "".
func (d *decoder) actor() string {
	l, w := d.l, &d.writers
	if name := l.text(names.Server); !isOutsider(name) {
		return name
	}
	mayBeOwn := !l.has(names.Server) && !l.has(names.Members) && !w.several
	if mayBeOwn && d.member {
		return w.file
	}
	if name := l.actorByStep(); name != "" || !mayBeOwn {
		return name
	}
	return d.onlyWriter()
}

// actorByStep returns the server that the other values of a line imply, or "". A message with both ends and no direction has
// been sent at some time, so it counts as a receipt.
func (l *line) actorByStep() string {
	e := &l.event
	isVoterOrFollower := l.has(names.Voter) && l.hasAny(names.Candidate, names.Leader) && !e.Receives
	switch {
	case l.subject != "":
		return l.subject
	case e.Step.Topic() == names.OfProcess:
		return l.text(names.To)
	case e.Step == names.BecomeLeader, e.Step == names.AdvanceCommit:
		return l.text(names.Leader)
	case e.Step == names.Timeout:
		return l.text(names.Candidate)
	case !e.IsMessage():
	case e.Sends:
		return l.text(names.From)
	case e.OfSpec && !e.Receives && l.result == spec.Unknown && l.has(names.OwnTerm): // either end may log that name beside its own term
	case isVoterOrFollower:
		return l.text(names.Voter)
	case l.has(names.From):
		return l.text(names.To)
	}
	return ""
}

// testOwnLines keeps a trace from passing that has only messages between servers. Nobody takes a step on such a line, so hardly any
// rule applies.
func (d *decoder) testOwnLines() {
	const about = "only messages"
	l := d.l
	namesWriter := l.event.Sends || l.event.Receives || l.has(names.Server) || d.member
	switch {
	case d.c.hasOwnLines:
	case l.event.IsMessage() && l.has(names.From) && !namesWriter:
		d.raise(about, `these lines show only messages; to check them as one-way RPCs, put the fields of each under "message", as in `+
			`{"from":"a","to":"b","type":"RequestVoteReply","message":{"term":1,"voteGranted":true}}`)
	default:
		d.c.hasOwnLines = true
		conventions.Settle(&d.c.Recording, about)
	}
}

// onlyWriter returns the server of a line that names none, in a log that is checked alone. The log may as well have the lines
// of all servers, so that is a guess.
func (d *decoder) onlyWriter() string {
	w, stated := &d.writers, d.mapping.Conventions
	if !d.l.needsServer() || stated.Denies(conventions.OwnFile) {
		return ""
	}
	isSure := stated.Holds(conventions.OwnFile)
	if !isSure {
		d.guess(conventions.OwnFile.Guess())
	}
	switch {
	case w.first != "" && w.first != w.file:
		return w.first
	case w.namesServers:
		return w.first
	case !isSure:
		d.ask("", `no line names its server. If a key does, map it to "server". If this is the log of one server, pass the logs of `+
			"the others too, or", "conventions: {ownFile: true}")
	}
	return w.file
}

// needsServer reports whether a line could break a rule if we knew its server.
func (l *line) needsServer() bool {
	switch l.event.Step {
	case names.Timeout, names.BecomeLeader, names.ChangeRole, names.Restart, names.Recover:
		return l.hasTerm()
	case names.Append, names.Truncate, names.AdvanceCommit, names.Apply:
		return l.hasAny(names.Index, names.Entries, names.Commit, names.NewCommit)
	}
	return l.grantsVote() || l.isState()
}

// grantsVote reports whether the line has a yes to a request for a vote, at either end.
func (l *line) grantsVote() bool {
	return l.event.Step == names.RequestVote && !l.pre && cmp.Or(l.result, l.event.Result) == spec.Holds
}

// withoutServer reads a line whose server is unknown.
func (d *decoder) withoutServer() adapters.Outcome {
	l := d.l
	isStep := l.event.Step.Topic() == names.OfRole && l.isStated()
	if !l.needsServer() && !isStep {
		return noStep
	}
	if l.title == "" {
		d.ask("", "no key of this line names its server. If one does", `keys: {"ITS KEY": server}`)
		return notUnderstood
	}
	d.ask(l.title, fmt.Sprintf("the event %q does not name its server. Pass one file for each server. If a key names it, map that to "+
		`"server". To check the other lines without this event`, l.title), eventLine(l.title, "ignore"))
	return notUnderstood
}

// askRivalServer asks which of two keys names the server if their values differ, and reports whether the line must wait for
// the answer.
func (d *decoder) askRivalServer(name string) bool {
	l, w := d.l, &d.writers
	path := l.paths[names.Server]
	if w.disputed != "" && path == w.disputed {
		return true
	}
	if l.rivalPath == "" || l.rival == name {
		return false
	}
	w.disputed = path
	d.ask(l.rivalPath, fmt.Sprintf("is the server %q or %q? If it is the first", path, l.rivalPath), fmt.Sprintf("keys: {%q: server}", path))
	return true
}

// noteWriter records that the current server has a line.
func (d *decoder) noteWriter(name string) {
	w, acting := &d.writers, &d.shared().acting
	if w.first == "" {
		w.first = strings.Clone(name)
	}
	w.several = w.several || d.l.has(names.Server) && name != w.first
	if acting.Has(d.s.id) {
		return
	}
	acting.Add(d.s.id)
	idMayBeOfEvent := d.serverMayBeID() && d.l.title != "" && !d.c.Configured(d.s.id)
	if idMayBeOfEvent { // until a second line has it: a server has several lines, and an event has one
		d.guess(keyIs(d.l.paths[names.Server], names.Server))
	}
}

// serverMayBeID reports whether the key for the server may only number the events. The file of one server leaves no such doubt.
func (d *decoder) serverMayBeID() bool { return d.l.serverIsID && !d.member }

// resolve returns the name that the mapping gives to a server.
func (d *decoder) resolve(name string) string {
	if len(d.mapping.Servers) == 0 { // the lookup costs a call even then
		return name
	}
	if own, ok := d.mapping.Servers[name]; ok {
		return own
	}
	return name
}

// server returns the server of a name, or nil if the name stands for none.
func (d *decoder) server(name string) *server {
	if isNobody(name) {
		return nil
	}
	return d.c.serverOf(d.c.Server(jsonline.Bytes(d.resolve(name))))
}

func (c *cluster) serverOf(id spec.ID) *server {
	for int(id) >= len(c.servers) {
		c.servers = append(c.servers, &server{id: spec.ID(len(c.servers))})
	}
	return c.servers[id]
}

// peer returns the server that the current line names under a key, or nil.
func (d *decoder) peer(k names.Key) *server {
	name, own := d.resolve(d.l.text(k)), d.c.NameOf(d.s.id)
	switch {
	case isAddress(name):
		return d.peerAt(name)
	case d.l.text(k) == name && isNumberOf(name, own):
		return d.s
	}
	return d.server(name)
}

// peerAt returns the server whose name is an address, or its host. Any other address may be a second name of some server.
func (d *decoder) peerAt(address string) *server {
	host := addressParts().FindStringSubmatch(address)[1]
	for _, id := range d.shared().acting.Members() {
		if name := d.c.NameOf(id); address == name || strings.HasPrefix(host+".", name+".") {
			return d.c.serverOf(id)
		}
	}
	if _, isStated := d.mapping.Servers[address]; !isStated && !d.c.Configured(d.c.Find(address)) {
		d.guess(otherServer(address, "NAME"))
	}
	if isAddress(d.c.NameOf(d.s.id)) { // its own lines may follow
		return d.server(address)
	}
	return d.c.serverOf(d.c.StandIn(strings.Clone(address)))
}

// otherServer returns the guess that a name is not a second one of some server.
func otherServer(name, of string) conventions.Guess {
	return conventions.Guess{
		Text:    fmt.Sprintf("%q is not another name of a server in the trace", name),
		Section: "servers", Name: strconv.Quote(name), Yes: strconv.Quote(name), No: strconv.Quote(of),
	}
}

// mayBeOneServer reports whether two names only have different forms, as "n1" and "1" do.
func (d *decoder) mayBeOneServer(a, b string) bool {
	_, isStated := d.mapping.Servers[a]
	return isSameServer(a, b) && !isStated
}

var addressParts = lazy.MustCompile(`^(?:\w+://)?(\[[\w:]+\]|[\w.-]*):\d{2,5}/?$`)

func isAddress(name string) bool {
	return len(name) >= len(":80") && strings.IndexByte(name, ':') >= 0 && addressParts().MatchString(name)
}

// isNumberOf reports whether a name is only the number in another, as "1" is in "node1".
func isNumberOf(number, name string) bool {
	if number == "" || len(number) >= len(name) {
		return false
	}
	stem, ends := strings.CutSuffix(name, number)
	return ends && strings.Trim(number, "0123456789") == "" && !strings.ContainsAny(stem, "0123456789")
}
