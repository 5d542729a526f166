package plain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

type decoder struct {
	groups   *spec.Groups
	mapping  Mapping
	clusters map[string]*cluster
	runs     int      // how many have ended
	voters   []string // as a line has listed them; nil if none has
	wholeRun bool     // a header says so
	complete bool     // likewise
	strict   bool     // the trace has our header, so an unknown key is a mistake
	member   bool     // the other servers have files of their own
	style    style
	reading  reading
	mistakes adapters.Mistakes

	format  *jsonline.Format[line] `state:"-"`
	current `state:"-"`
}

// current is the state of the line that is being decoded.
type current struct {
	l       *line
	c       *cluster
	s       *server
	head    *spec.Action   // its first step
	last    *spec.Action   // its last step so far; nil if it has none
	spare   []*spec.Action // memory for the steps after the first
	used    int
	tick    int64        // the last time of a simulation; 0 if there is none
	entries []spec.Entry // memory for a list
}

// cluster is a group of the trace.
type cluster struct {
	*spec.Group
	servers []*server       // by id
	said    map[said]uint64 // the recent messages that lines have sent, with the highest matchIndex
	elected bool
	copied  bool // a line has shown a follower's write
}

// server is what the lines have last shown of a server.
type server struct {
	id              spec.ID
	hasTerm         bool
	term            uint64
	role            spec.Role
	vote            spec.ID
	observes        bool
	hasObserverRole bool         // its last role was written as "observer"
	led             uint64       // the last term that it has led
	stood           uint64       // the last term in which it has campaigned
	stoodBy         string       // the event that said so last
	stoodBlindly    bool         // it has begun an election, and no line has shown the term yet
	timedOut        bool         // its last line has announced an election, without the new term
	offer           spec.Message // its last request for a vote
	request         spec.Message // the last AppendEntries that it has received, until it answers
	commit          uint64
	end             uint64       // of its log
	log             []spec.Entry // if lines show it whole
	logText         string
}

// style is what the lines so far have shown of how the program logs.
type style struct {
	numbering
	announces     map[string]bool // by the name of a Timeout: its line comes before the new term, or repeats another
	sends         uint32          // a bit for each type of message that a line has sent
	ours          bool            // a line has named an answer as the native format does, so each message has its lines
	hidesRequests bool            // a follower has taken entries that no earlier line has brought it
	pads          bool            // each line has every key, with 0 or false where it does not apply
	disputed      string          // the path of a key that may not name the server after all
	applies       bool
	compacts      bool // logs may have lost their first entries
	logForm       form
	applyForm     form
}

func newDecoder(groups *spec.Groups, m Mapping, format *jsonline.Format[line]) *decoder {
	d := &decoder{groups: groups, mapping: m, format: format, clusters: make(map[string]*cluster)}
	d.style.announces = make(map[string]bool)
	if m.FromZero {
		d.style.shifted = [numCounters]bool{indexes: true, ends: true, commits: true}
	}
	return d
}

// Member implements [adapters.Member].
func (d *decoder) Member(string) { d.member = true }

// Clock implements [adapters.Clocked] for the time of a simulation, which orders the files of its servers.
func (d *decoder) Clock() (int64, bool) { return d.tick, d.tick > 0 }

// readClock reads such a time. Larger numbers are dates, which package ingest reads.
func (d *decoder) readClock() {
	const firstDate, fractions = 1e9, 1e6
	if t, err := strconv.ParseFloat(d.l.text[names.Time], 64); err == nil && t < firstDate {
		d.tick = int64(t*fractions) + 1
	}
}

func ignored(why string) adapters.Outcome {
	return adapters.Outcome{Verdict: adapters.Ignored, Why: why}
}

// Decode implements [adapters.Decoder].
func (d *decoder) Decode(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	if d.format == nil { // after a resume
		d.format = d.mapping.format()
	}
	o := d.format.Of(rec)
	defer o.Release()
	switch o.Syntax {
	case jsonline.NoObject:
		return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "not a JSON object"}
	case jsonline.Invalid:
		return adapters.Outcome{Verdict: adapters.Damaged, Why: "not valid JSON"}
	}
	d.mistakes.Reset()
	d.l, d.head, d.last, d.used = &o.Fields, a, nil, 0
	if d.member {
		d.readClock()
	}
	out := d.line()
	out.Mistakes = d.mistakes.List
	return out
}

func (d *decoder) line() adapters.Outcome {
	l := d.l
	name := l.actor()
	step := l.event.Step
	switch {
	case l.header != "":
		d.declare(gjson.Parse(l.header))
		if d.listVoters(""); l.name == "" {
			return ignored("header")
		}
	case step == names.Begin, name == "" && step == names.Restart:
		d.beginRun()
		return ignored("header")
	case step == names.Ignore, l.down && step != names.Stop && step != names.Restart:
		return ignored("not a step of a server")
	}
	switch {
	case name == "" && (l.name == "" || step == names.Observe):
		return d.statesOfAll()
	case name == "" && (step == names.ClientRequest || step == names.Acknowledge || step == names.Dismiss):
		return ignored("not a step of a server")
	case step == names.Unknown && l.name != "":
		title := withoutNumbers(l.name)
		return d.ask(title, fmt.Sprintf("unknown event %q", title), "name its step under events, or ignore it")
	case name == "":
		return d.ask(l.name, fmt.Sprintf("no key of the event %q names its server", l.name), "name that key under keys, or ignore the event")
	case l.name == "" && !l.isState():
		return d.ask("", "no key names the event of this line, and it is no state", "name that key under keys")
	case l.paths[names.Server] == d.style.disputed && d.style.disputed != "":
		return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "not understood"}
	case l.rivalPath != "" && l.rival != name:
		d.style.disputed = l.paths[names.Server]
		return d.ask(l.rivalPath, fmt.Sprintf("is the server %q or %q?", l.paths[names.Server], l.rivalPath), "keep one of them under keys")
	}
	l.takeOwnState(d.format)
	return d.steps(name)
}

// steps adds the steps that a line shows of one server.
func (d *decoder) steps(name string) adapters.Outcome {
	l := d.l
	if w := l.wrong; w != nil {
		return d.ask(w.path, fmt.Sprintf("%q is %.60s; expected %s", w.path, w.value, w.want), "name that key under keys, or ignore it")
	}
	if l.event.Step == names.Restart && d.voters == nil {
		d.listVoters(name)
	}
	d.choose(l.text[names.Group])
	if d.s = d.server(name); d.s == nil {
		return ignored("not a step of a server")
	}
	d.noteReading()
	d.dropPadding()
	d.learnNumbering()
	d.beginElections()
	d.followObserverRole()
	if l.event.IsMessage() {
		d.message()
	} else {
		d.localStep()
	}
	if d.last == nil {
		d.add(spec.Observe)
	}
	return adapters.Outcome{}
}

// dropPadding forgets the values that a program writes only because one struct serves all its events.
func (d *decoder) dropPadding() {
	l := d.l
	if d.style.pads = d.style.pads || l.event.Step == names.Timeout && l.result == spec.Fails; !d.style.pads {
		return
	}
	if !l.event.IsMessage() || l.event.Result != spec.Unknown || l.event.Sends && !l.event.Response {
		l.result = spec.Unknown
	}
	for k := names.OwnTerm; k < names.Granted; k++ {
		if l.number[k] == 0 && l.negative&(1<<k) == 0 && k != names.Index {
			l.present &^= 1 << k
		}
	}
}

// ask reports a line that cannot be read until the user says how. word identifies the question.
func (d *decoder) ask(word, question, answer string) adapters.Outcome {
	d.mistakes.List = append(d.mistakes.List, adapters.Mistake{
		Rule: adapters.UnknownValue, About: word, Word: `"` + word + `"`,
		Text: question + " (run `tracecheck mapping new TRACE > map.yaml`, " + answer + ", and check with -m map.yaml)",
	})
	return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "not understood"}
}

// outsiders are what a line has in place of a server if it is about the test.
var outsiders = []string{"", "-", "*", "-1", "sim", "simulator", "net", "network", "client", "cluster", "harness", "system", "nemesis", "checker"}

// actor returns the server that takes the step of a line, or "". A message with both ends and no direction has been
// sent at some time, so it counts as a receipt.
func (l *line) actor() string {
	name, e := l.text[names.Server], l.event
	switch {
	case !slices.Contains(outsiders, name):
		return name
	case e.IsMessage() && e.Sends:
		return l.text[names.From]
	case e.IsMessage() && l.has(names.Voter) && l.hasAny(names.Candidate, names.Leader) && !e.Receives:
		return l.text[names.Voter]
	case e.IsMessage() && l.has(names.From), e.Step == names.Stop, e.Step == names.Restart:
		return l.text[names.To]
	case e.Step == names.BecomeLeader, e.Step == names.AdvanceCommit:
		return l.text[names.Leader]
	case e.Step == names.Timeout:
		return l.text[names.Candidate]
	}
	return ""
}

// statesOfAll reads a line without a server. It may list the servers, or show the state of each.
func (d *decoder) statesOfAll() adapters.Outcome {
	whole := d.l
	if len(d.clusters) == 0 {
		d.listVoters("")
	}
	var states []line
	for name, text := range whole.members() {
		if l := parse(d.format, text); l.isState() && !l.down {
			l.text[names.Server], l.text[names.Group] = cmp.Or(l.text[names.Server], name), whole.text[names.Group]
			states = append(states, l)
		}
	}
	if states == nil && whole.hasAny(names.Term, names.OwnTerm) && len(d.clusters) > 0 {
		return d.ask("", "no key names the server of this line", "name that key under keys")
	}
	// Within one line, a vote follows its candidacy, and a leader counts what its followers have done.
	turn := [...]int{spec.Candidate: -1, spec.Leader: 1}
	slices.SortStableFunc(states, func(a, b line) int { return turn[a.role] - turn[b.role] })
	out := ignored("not a step of a server")
	for i := 0; i < len(states) && out.Verdict != adapters.Unrecognised; i++ {
		d.l = &states[i]
		out = d.steps(d.l.text[names.Server])
	}
	return out
}

// declare reads our header.
func (d *decoder) declare(header gjson.Result) {
	d.strict = header.Get("tracecheck").Exists()
	d.wholeRun = d.wholeRun || header.Get("wholeRun").Bool()
	d.complete = d.complete || header.Get("complete").Bool()
	d.refuseUnread()
}

// beginRun reads a line with which a test begins. If a leader has been elected before, what follows is another cluster.
func (d *decoder) beginRun() {
	if c := d.clusters[d.l.text[names.Group]]; c != nil && c.elected && d.l.actor() == "" {
		if !d.l.hasAny(names.Voters, names.Members) && !slices.Contains(d.l.unread, "seed") {
			return // only a phase of the test
		}
		d.runs++
		clear(d.clusters)
	}
	d.listVoters(d.l.actor())
}

// listVoters takes the voters from the list on a first line. self is the server whose peers they may be.
func (d *decoder) listVoters(self string) {
	list := func(k names.Key) (all []string) {
		for _, name := range gjson.Parse(d.l.text[k]).Array() {
			if name.Type != gjson.JSON {
				all = append(all, strings.Clone(name.String()))
			}
		}
		return all
	}
	voters, observers := list(d.l.first(names.Voters, names.Members)), list(names.Observers)
	if voters == nil {
		return
	}
	if self != "" && !d.l.has(names.Voters) {
		voters = append(voters, strings.Clone(self))
	}
	d.voters = slices.DeleteFunc(voters, func(name string) bool { return slices.Contains(observers, name) })
}

// choose selects the cluster of the line, and creates it on first use.
func (d *decoder) choose(name string) {
	if d.c = d.clusters[name]; d.c != nil {
		return
	}
	name = strings.Clone(name)
	title := name
	if d.runs > 0 {
		title = strings.TrimSpace(fmt.Sprintf("%s run %d", name, d.runs+1))
	}
	g := d.groups.Get(title, profile, partialFacts)
	d.c = &cluster{Group: g, said: make(map[said]uint64)}
	d.clusters[name] = d.c
	g.Plain, g.Apart, g.Implied = true, d.member, spec.ImpliedRequests|spec.ImpliedVotes|spec.ImpliedAcks|impliedAppends|impliedWrites
	if g.WholeRun = d.wholeRun || d.groups.WholeRun; g.WholeRun {
		g.Shows = wholeFacts
	} else {
		g.Implied |= spec.ImpliedCopies
	}
	g.Complete = g.Complete || g.WholeRun || d.complete
	g.Counted = g.Complete && !d.member // without the messages, nothing puts the lines of several files in order
	listed := d.groups.Voters
	if listed == nil {
		listed = d.voters
	}
	var voters spec.Set
	for _, voter := range listed {
		voters.Add(g.Server([]byte(voter)))
	}
	if voters.Len() > 0 {
		g.Voters, g.VoterLists = g.Config(spec.Config{Quorums: []spec.Set{voters}}), 1
	}
}

// server returns the server of a name, or nil if the name stands for none.
func (d *decoder) server(name string) *server {
	switch name {
	case "", "-1", "-", "*", "none", "None", "nil", "Nil", "null", "all", "client":
		return nil
	}
	c := d.c
	id := c.Server(jsonline.Bytes(name))
	for int(id) >= len(c.servers) {
		c.servers = append(c.servers, &server{id: spec.ID(len(c.servers))})
	}
	return c.servers[id]
}

// add appends a step of the server to those of the line.
func (d *decoder) add(kind spec.Kind) *spec.Action {
	a := d.head
	if d.last != nil {
		if d.used == len(d.spare) {
			d.spare = append(d.spare, new(spec.Action))
		}
		if a = d.spare[d.used]; d.member { // a merge reads ahead, and keeps the steps of several lines
			a = new(spec.Action)
		}
		a.Reset()
		d.last.Then = a
		d.used++
	}
	a.Kind, a.Group, a.Server = kind, d.c.Index, d.s.id
	d.last = a
	return a
}
