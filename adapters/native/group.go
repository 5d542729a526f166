package native

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/ownlog/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// group is a Raft group of the trace while it is read.
type group struct {
	*spec.Group
	texts map[string]spec.ConfigID // configurations, by the JSON text that stands for them

	voters       spec.ConfigID // the header's; 0 if it names none
	reconfigured bool          // a line has shown another configuration, or a change to one
	started      spec.Set      // servers that have acted

	unnumbered bool // some line has no number, or one that may follow a gap

	promisesGrow bool // the header promises every message, and leaves the rest to the lines; see [group.promiseSteps]
}

// header is what the header line of a group declares.
type header struct {
	profile spec.Profile
	shows   spec.Facts
	voters  string // as JSON; empty if there are none

	complete bool // no line of the group is missing
	decoded  bool // the lines were converted from another format, and not written by a recorder

	wholeRun     bool // see [spec.Group.WholeRun]
	listed       bool // shows is the header's own list, and not the default
	everyMessage bool // every message has a line at both ends
	voterLists   int  // how many headers have listed the voters

	stated  conventions.Value // how the program logs
	learned conventions.Value // what a reader has concluded about that so far; later lines may correct it
}

// messageFacts is what "everyMessage" promises. Without the configuration, majorities would not be checked.
const messageFacts = spec.ShowsSends | spec.ShowsReceives | spec.ShowsPreVote | spec.ShowsConfig

// promised returns the kinds of facts that a trace with this header shows completely from its first line on.
func (h *header) promised() spec.Facts {
	switch {
	case h.impliesMessages() && h.wholeRun && !h.listed:
		return h.shows | impliedRunFacts
	case h.impliesMessages():
		return h.shows
	case h.wholeRun:
		return h.shows | lineFacts | messageFacts
	case !h.everyMessage:
		return h.shows
	case h.listed:
		return h.shows | messageFacts
	}
	return messageFacts
}

// promiseSteps extends the promise of every message to the steps of the servers, once a line shows that the recorder
// writes such steps. A trace of messages alone promises none.
func (g *group) promiseSteps(a *spec.Action) {
	switch a.Kind {
	case spec.Restart:
		g.Shows |= spec.ShowsRestart
	case spec.Timeout:
		g.Shows |= spec.ShowsTerm | spec.ShowsRole | spec.ShowsVote
	case spec.Apply:
		g.Shows |= spec.ShowsApply | spec.ShowsContents
	case spec.TakeSnapshot:
		g.Shows |= spec.ShowsSnapshots
	case spec.ChangeConfiguration:
		g.Shows |= spec.ShowsConfigLog
	}
}

// Declared implements [adapters.Declaring].
func (d *decoder) Declared() string {
	describe := func(h header) string {
		return fmt.Sprintf("%+v %x %s %t", h.profile, h.promised(), strings.Join(strings.Fields(h.voters), ""), h.complete)
	}
	text := describe(d.common)
	for _, name := range slices.Sorted(maps.Keys(d.own)) {
		text += fmt.Sprintf("\n%q %s", name, describe(d.own[name]))
	}
	return text
}

// declare reads a header. It applies to the named group, or else to all groups without their own header. Omitted keys
// keep their values.
func (d *decoder) declare(m *members, name string, named bool) {
	if v := m[keyHeader]; d.number("tracecheck", v) != version {
		d.wrong("tracecheck", v, "1, the version of the format that this program reads")
	}
	h := d.common
	if own, ok := d.own[name]; ok && named {
		h = own
	}
	if v, ok := m.get(keyProfile); ok {
		h.profile = d.profile(v)
	}
	if v, ok := m.get(keyShows); ok {
		h.shows = d.facts(v)
		h.listed = true
	}
	if v, ok := m.get(keyEveryMessage); ok {
		h.everyMessage = d.truth("everyMessage", v)
	}
	if v, ok := m.get(keyWholeRun); ok {
		h.wholeRun = d.truth("wholeRun", v)
	}
	if v, ok := m.get(keyDecoded); ok {
		h.decoded = d.truth("decoded", v)
	}
	if v, ok := m.get(keyConventions); ok {
		h.stated = d.conventions("conventions", v)
	}
	if v, ok := m.get(keyLearned); ok {
		h.learned = d.conventions("learned", v)
	}
	if v, ok := m.get(keyComplete); ok {
		h.complete = d.truth("complete", v)
	}
	if v, ok := m.get(keyVoters); ok {
		h.voters = strings.Clone(v.Raw)
		h.voterLists++
		d.group = newGroup(&spec.Groups{}, "", &h) // a throwaway group, to validate the voters
		d.config("voters", v.Raw)
		d.group = nil
	}
	if d.bad != "" {
		return
	}
	if named {
		d.own[strings.Clone(name)] = h
		if g := d.byName[name]; g != nil {
			d.redeclare(m, g, &h)
		}
		return
	}
	d.common = h
	for name, g := range d.byName {
		if _, ok := d.own[name]; !ok {
			d.redeclare(m, g, &h)
		}
	}
}

// redeclare applies a header line to a group that has begun.
func (d *decoder) redeclare(m *members, g *group, h *header) {
	h = d.withFlags(*h)
	g.WholeRun = h.wholeRun
	g.Profile = h.profile
	g.Shows = h.promised()
	g.promisesGrow = h.everyMessage && !h.listed
	g.Complete = h.complete || d.groups.Complete
	g.Counted = g.Complete
	g.adopt(h)
	if m.hasAny(keyVoters) {
		g.VoterLists = max(g.VoterLists, h.voterLists)
		was := g.voters
		d.setVoters(g, h)
		g.Redeclared = g.Redeclared || was != 0 && g.voters != was
	}
}

// facts reads "shows": the kinds of facts that the trace logs completely.
func (d *decoder) facts(v gjson.Result) (shows spec.Facts) {
	d.list("shows", v, func(v gjson.Result) {
		for i, name := range factNames {
			if v.Type == gjson.String && v.Str == name {
				shows |= 1 << i
				return
			}
		}
		d.unknownWord("shows", v, factNames)
	})
	return shows
}

// choose selects the group of the current line, and creates it on first use.
func (d *decoder) choose(name string) {
	if d.group != nil && d.group.Name == name {
		return
	}
	if d.group = d.byName[name]; d.group != nil {
		return
	}
	name = strings.Clone(name)
	h, ok := d.own[name]
	if !ok {
		h = d.common
	}
	h = *d.withFlags(h)
	d.group = newGroup(d.groups, name, &h)
	d.group.Apart = d.member
	d.byName[name] = d.group
	d.setVoters(d.group, &h)
}

func newGroup(groups *spec.Groups, name string, h *header) *group {
	g := &group{Group: groups.Get(name, h.profile, h.promised()), texts: make(map[string]spec.ConfigID)}
	g.Recorded = !h.decoded && !h.impliesMessages()
	g.WholeRun = h.wholeRun
	g.RunsOn = g.Recorded && !g.WholeRun && !slices.Contains(driven, h.profile.Name)
	g.VoterLists = max(g.VoterLists, h.voterLists)
	g.promisesGrow = h.everyMessage && !h.listed
	g.Complete = g.Complete || h.complete
	g.adopt(h)
	return g
}

// count updates [spec.Group.Counted]: gaps are detectable only while every line has a consecutive seq.
func (d *decoder) count(a *spec.Action) {
	g := d.group
	g.unnumbered = g.unnumbered || a.Seq == 0 || a.Flags&(spec.SparseSeq|spec.ClockSeq) != 0
	g.Counted = g.Complete || !g.unnumbered
	if g.Implied != 0 && (g.Apart || g.Conventions.Denies(conventions.InOrder)) { // no message puts the lines back in order
		g.Counted = false
	}
}

// setVoters gives a group the voters of its header.
func (d *decoder) setVoters(g *group, h *header) {
	if h.voters == "" {
		return
	}
	current := d.group
	d.group = g
	g.voters = d.config("voters", h.voters)
	g.Voters = g.voters
	g.reconfigured = false
	d.group = current
}

// firstConfig gives the header's configuration to a voter that starts without showing one. It stops after the first
// configuration change, because the header may then be stale.
func (g *group) firstConfig(a *spec.Action) {
	if a.Suffrage != 0 || a.Kind == spec.ChangeConfiguration || a.Kind == spec.ApplyConfiguration || g.showsOtherVoters(a) {
		g.reconfigured = true
	}
	isSettled := g.Conventions.Knows(conventions.FixedVoters) // the machine then takes the voters from the group
	if g.voters == 0 || g.reconfigured || isSettled || (a.Before.Has|a.After.Has)&spec.HasConfig != 0 {
		return
	}
	again := a.Kind == spec.Restart || a.Flags&spec.Restarted != 0
	if g.started.Has(a.Server) && !again || !g.ConfigOf(g.voters).IsVoter(a.Server) {
		return
	}
	g.started.Add(a.Server)
	side := &a.Before
	if a.Kind == spec.Restart {
		side = &a.After // a restart forgets what was known before it
	}
	side.Has |= spec.HasConfig
	side.Config = g.voters
}

// showsOtherVoters reports whether a line has a configuration entry that may differ from the header's.
func (g *group) showsOtherVoters(a *spec.Action) bool {
	differs := func(c spec.ConfigID) bool {
		return c == 0 || g.voters == 0 || !slices.Equal(g.ConfigOf(c).Quorums, g.ConfigOf(g.voters).Quorums)
	}
	for i := range a.Entries {
		if e := &a.Entries[i]; e.Kind == spec.Configuration && differs(e.Config) {
			return true
		}
	}
	return false
}

// withFlags adds to a header what the user has declared on the command line.
func (d *decoder) withFlags(h header) *header {
	if d.groups.WholeRun && !h.wholeRun {
		h.wholeRun, h.listed = true, false // its list was made for a part of a run
	}
	h.complete = h.complete || h.wholeRun
	if h.voters == "" && d.groups.Voters != nil {
		list, _ := json.Marshal(d.groups.Voters) // strings cannot fail
		h.voters, h.voterLists = string(list), 1
	}
	return &h
}
