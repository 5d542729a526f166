package plain

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file drafts a mapping for `tracecheck mapping new`. A mapping is a YAML file that says what the keys and events of a program's
// JSON mean. The check trusts whatever a mapping states, so the draft has each doubtful entry as a comment. It therefore changes no
// verdict until the user edits it.

// draft collects the entries of the mapping from some sample lines.
type draft struct {
	keys, unread map[string]string // what each path stands for
	events       map[string]*draftEvent
	addresses    map[string]bool // by which the lines name peers
	guesses      []conventions.Guess
	conventions  conventions.Value

	objects      int
	isOfRaft     bool
	hasSentences bool
}

type draftEvent struct {
	event    names.Event
	step     string // that the draft gives it
	isLikely bool
	lines    int
	sample   string
}

// Scaffold writes how some lines are read, as a mapping file. It returns nil if they are no JSON events.
func Scaffold(lines [][]byte) []byte {
	dr := &draft{keys: make(map[string]string), unread: make(map[string]string), events: make(map[string]*draftEvent)}
	dr.addresses = make(map[string]bool)
	for _, text := range lines {
		if l := parse(unmapped(), string(text)); l.shape != nil {
			dr.see(&l, text)
		}
	}
	if !dr.isOfRaft && (dr.hasSentences || 2*dr.objects <= len(lines)) {
		return nil
	}
	dr.decode(lines)
	dr.keepReading(lines)
	out := bytes.NewBufferString(`# How the JSON of a trace is read; see docs/json.md. Use it with: tracecheck check -m FILE TRACE
# What this file states is sure. A line in a comment is only likely: check it, and take off the # if it is right.
name: my-raft
# firstIndex: 0
`)
	dr.writeKeys(out)
	dr.writeEvents(out)
	dr.writeServers(out)
	dr.writeConventions(out)
	return out.Bytes()
}

func (dr *draft) see(l *line, text []byte) {
	dr.objects++
	dr.isOfRaft = dr.isOfRaft || l.isOfRaft()
	if l.title != "" {
		if dr.events[l.title] == nil {
			dr.events[l.title] = &draftEvent{event: l.event, sample: sampleOf(text)}
		}
		dr.events[l.title].lines++
		dr.hasSentences = dr.hasSentences || names.KeyOf(l.titlePaths[0]) == names.Message
	}
	if l.event.Step.Topic() == names.NoTopic && l.title != "" && !l.hasTerm() { // its keys are not those of Raft
		return
	}
	for _, k := range keysOfPeers {
		if name := l.text(k); isAddress(name) && !isAddress(l.text(names.Server)) {
			dr.addresses[name] = true
		}
	}
	for path, k := range l.keys() {
		dr.keys[path] = cmp.Or(l.written[path].key, k).String()
	}
	for _, path := range l.unread {
		dr.unread[path] = "ignore"
	}
	if l.has(names.Server) && l.serverIsWeak {
		dr.unread[l.paths[names.Server]] = "server"
		delete(dr.keys, l.paths[names.Server])
	}
	if l.rivalPath != "" {
		dr.unread[l.rivalPath], dr.unread[l.paths[names.Server]] = "server", "server"
		delete(dr.keys, l.paths[names.Server])
	}
}

// sampleOf returns a line for a comment, without the bytes that a terminal would act on.
func sampleOf(text []byte) string {
	const longest = 200
	sample := strings.Map(func(r rune) rune {
		if !strconv.IsPrint(r) {
			return '?'
		}
		return r
	}, string(text[:min(len(text), longest)]))
	if len(text) > longest {
		sample += "…"
	}
	return sample
}

// decode runs the real decoder over the lines, to learn what it has to guess. The draft has those entries as comments.
func (dr *draft) decode(lines [][]byte) {
	groups := &spec.Groups{}
	d := newDecoder(groups, Mapping{}, unmapped())
	for _, text := range lines {
		var first spec.Action
		d.Decode(&ingest.Record{Data: text}, &first)
		for a := &first; a != nil && len(dr.guesses) < mostInTable; a = a.Then {
			dr.guesses = conventions.Union(dr.guesses, a.Guesses)
		}
	}
	if len(groups.List) > 0 {
		dr.conventions = groups.List[0].Conventions
	}
	for path, key := range dr.keys {
		if key == names.Index.String() && d.counter.countsLines() {
			dr.unread[path] = "ignore"
			delete(dr.keys, path)
		}
	}
	for title, e := range dr.events {
		e.chooseStep(title, dr.guesses)
	}
}

func (e *draftEvent) chooseStep(title string, guesses []conventions.Guess) {
	guess := slices.IndexFunc(guesses, func(g conventions.Guess) bool { return g.Section == "events" && g.Name == strconv.Quote(title) })
	switch {
	case guess >= 0:
		e.step, e.isLikely = guesses[guess].Yes, true
	case e.event.Step == names.Dismiss, e.event.Step == names.Ignore:
		e.step, e.isLikely = "ignore", true
	default:
		e.step, e.isLikely = e.event.String(), e.event.Certainty == names.Likely || e.event.Step.Topic() == names.NoTopic
	}
}

// mostInTable limits the keys and the events of a draft.
const mostInTable = 500

func sortedKeys[V any](table map[string]V) []string {
	return slices.Sorted(maps.Keys(table))[:min(len(table), mostInTable)]
}

func (dr *draft) writeKeys(out *bytes.Buffer) {
	out.WriteString(`
# The path of each key, and what it stands for. "PATH in EVENT" gives a key a meaning within one event.
keys:
`)
	for _, path := range sortedKeys(dr.keys) {
		fmt.Fprintf(out, "  %q: %s\n", path, dr.keys[path])
	}
	for _, path := range sortedKeys(dr.unread) {
		if dr.keys[path] == "" {
			fmt.Fprintf(out, "  # %q: %s\n", path, dr.unread[path])
		}
	}
}

func (dr *draft) writeEvents(out *bytes.Buffer) {
	out.WriteString(`
# The step of each event, or ignore if it changes no term, role, vote, log or commit index. In a name, # stands for any number,
# and {candidateId} or another key for its value.
# Steps: Timeout, BecomeLeader, BecomeFollower, UpdateTerm, ClientRequest, Append, Truncate, AdvanceCommitIndex, Apply, Stop, Restart,
# Observe (it only shows values), and messages such as SendRequestVote, VoteAccepted or HandleAppendEntriesResponse.
events:
`)
	for _, title := range sortedKeys(dr.events) {
		e, comment := dr.events[title], ""
		if e.isLikely {
			comment = "# "
		}
		fmt.Fprintf(out, "  # %d× %s\n  %s%q: %s\n", e.lines, e.sample, comment, title, e.step)
	}
}

// writeServers lists the names that may be second ones of a server. The braces make the file a mapping for JSON even if all
// its entries are comments.
func (dr *draft) writeServers(out *bytes.Buffer) {
	out.WriteString("\n# Other names of a server, such as its address.\nservers: {\n")
	for _, g := range dr.guesses {
		if g.Section == "servers" {
			fmt.Fprintf(out, "  # %s: %s,\n", g.Name, g.No)
		}
	}
	for _, address := range sortedKeys(dr.addresses) {
		fmt.Fprintf(out, "  # %q: NAME,\n", address)
	}
	out.WriteString("}\n")
}

func (dr *draft) writeConventions(out *bytes.Buffer) {
	out.WriteString("\n# How the program logs, as far as these lines show it.\nconventions:\n")
	for c, holds := range dr.conventions.Known() {
		fmt.Fprintf(out, "  # %s: %t  # %s\n", c, holds, c.Means())
	}
}
