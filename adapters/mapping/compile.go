package mapping

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// Mapping is a validated, compiled mapping file.
type Mapping struct {
	Name, Title, Doc string
	Enable           string // how to make the system write these lines
	Cannot           string // what they do not show
	Tests            []Test

	profile   spec.Profile
	shows     spec.Facts
	envelope  *pattern        // nil without an envelope, and for JSON
	toTheEnd  bool            // the message is all that follows the envelope
	json      map[string]text // gjson paths by name, such as "message": "msg"; nil for text logs
	mark      words           // identifies the implementation's lines; if empty, all lines match
	detect    []*pattern
	sentinels []*pattern
	rows      []*row                    // lines, then ignore; the first match wins
	keywords  func() *adapters.Keywords // a line without any of them fits no row
	first     uint64                    // the index of the first entry, as the log counts: 1, or 0
	none      []string                  // the words for "no vote", such as "-1"
	set       map[string]bool           // the names that some line remembers
}

// row is one kind of line. Without an action it has nothing to check, but it may still set remembered values.
type row struct {
	line
	pattern *pattern
	begin   *pattern          // matches the first line of a multi-line record; may be nil
	fields  map[string]string // gjson paths by name
	acts    bool              // the row has an action
	kind    spec.Kind
	message spec.MessageType
	set     []value
	forget  []string
	needs   []string
	same    []value // the line is ignored unless each key has this value
	server  value
	group   value
	peer    value
	index   value
	term    value
	text    value // text, has, of and took belong to the note
	has     value
	of      value
	took    value
	before  []value
	after   []value
	about   []value // the message's fields
	entry   []value
}

// value is the right side of a key in a mapping: a literal, "$name", or a template.
type value struct {
	key, text string
	variable  bool    // text is a name to look up
	template  []value // for "${a} ${b}", its literals and variables in order; otherwise nil
}

// actions maps a step's name, such as "RequestVote", to its [spec.Kind] and [spec.MessageType].
var actions = func() map[string][2]int {
	m := make(map[string][2]int)
	for k := range spec.NumKinds {
		if k != spec.Send && k != spec.Receive {
			m[k.String()] = [2]int{int(k), 0}
			continue
		}
		for t := spec.RequestVoteRequest; t < spec.NumMessageTypes; t++ {
			m[spec.ActionName(k, t)] = [2]int{int(k), int(t)}
		}
	}
	return m
}()

// stateKeys are the keys of before and after.
var stateKeys = map[string]spec.StateFields{
	"role": spec.HasRole, "currentTerm": spec.HasTerm, "votedFor": spec.HasVote, "lastIndex": spec.HasLastIndex,
	"lastTerm": spec.HasLastTerm, "commitIndex": spec.HasCommit, "appliedIndex": spec.HasApplied,
	"snapshotIndex": spec.HasSnapshot, "snapshotTerm": spec.HasSnapshot, "firstIndex": spec.HasFirstIndex,
}

// messageKeys are the keys of message. The two servers have no presence bit.
var messageKeys = map[string]spec.MessageFields{
	"from": 0, "to": 0, "term": spec.MsgTerm, "logIndex": spec.MsgLogIndex, "logTerm": spec.MsgLogTerm,
	"entries": spec.MsgEntries, "lastTerm": spec.MsgLastTerm, "commit": spec.MsgCommit,
	"success": spec.MsgSuccess, "match": spec.MsgMatch,
}

var entryKeys = map[string]bool{"index": true, "term": true, "contents": true}

// factNames are the values of shows.
var factNames = map[string]spec.Facts{
	"term": spec.ShowsTerm, "role": spec.ShowsRole, "vote": spec.ShowsVote, "lastIndex": spec.ShowsLastIndex,
	"logTerms": spec.ShowsLogTerms, "contents": spec.ShowsContents, "commit": spec.ShowsCommit, "apply": spec.ShowsApply,
	"sends": spec.ShowsSends, "receives": spec.ShowsReceives, "restart": spec.ShowsRestart,
	"snapshots": spec.ShowsSnapshots, "preVote": spec.ShowsPreVote, "persist": spec.ShowsPersist,
}

// Parse reads a mapping file. Errors begin with file:line:column.
func Parse(name string, src []byte) (*Mapping, error) {
	f, err := decodeFile(name, src)
	if err != nil {
		return nil, err
	}
	m, err := f.compile()
	return m, adapters.InFile(name, err)
}

// compile validates the file and compiles its patterns. It stops at the first mistake.
func (f *file) compile() (*Mapping, error) {
	if f.Name.Value == "" {
		return nil, f.Name.Errorf("the key name is missing: give the mapping a name")
	}
	m := &Mapping{set: f.remembered(), Name: f.Name.Value, Title: f.Title, Doc: f.Doc, Tests: f.Tests, profile: f.Profile.spec(f.Name.Value)}
	m.Enable, m.Cannot, m.keywords = f.Enable, f.Cannot, sync.OnceValue(m.wordsOfRows)
	if err := f.conventions(m); err != nil {
		return nil, err
	}
	for _, s := range f.Shows {
		fact, ok := factNames[s.Value]
		if !ok {
			return nil, s.Errorf("unknown fact %q; expected one of %s", s.Value, keys(factNames))
		}
		m.shows |= fact
	}
	if err := f.Envelope.compile(m); err != nil {
		return nil, err
	}
	var err error
	if m.detect, err = patterns(f.Detect); err != nil {
		return nil, err
	}
	if m.sentinels, err = patterns(f.Sentinels); err != nil {
		return nil, err
	}
	for i := range f.Lines {
		r, err := f.Lines[i].compile(m)
		if err != nil {
			return nil, err
		}
		m.rows = append(m.rows, r)
	}
	for _, why := range slices.Sorted(maps.Keys(f.Ignore)) {
		p, err := compilePattern(f.Ignore[why])
		if err != nil {
			return nil, err
		}
		m.rows = append(m.rows, &row{line: line{Why: why}, pattern: p})
	}
	if len(m.rows)+len(m.sentinels) == 0 {
		return nil, f.Name.Errorf("the mapping has nothing to look for: add lines or sentinels")
	}
	return m, nil
}

// remembered returns the names that some line sets for later ones.
func (f *file) remembered() map[string]bool {
	names := make(map[string]bool)
	for i := range f.Lines {
		for name := range f.Lines[i].Set {
			names[name] = true
		}
	}
	return names
}

// conventions reads firstIndex and none.
func (f *file) conventions(m *Mapping) error {
	switch f.FirstIndex.Value {
	case "", "1":
		m.first = 1
	case "0":
	default:
		return f.FirstIndex.Errorf("firstIndex is 0 or 1, the index that the log gives to its first entry")
	}
	m.none = []string{"none"}
	for _, t := range f.None {
		m.none = append(m.none, t.Value)
	}
	return nil
}

func (p profile) spec(name string) spec.Profile {
	return spec.Profile{
		Name: name, SelfVoteOnTimeout: p.SelfVoteOnTimeout, SelfAck: p.SelfAck, ConfigOnApply: p.ConfigOnApply,
		AppliesCommandsOnly: p.AppliesCommandsOnly, SendsAfterStepDown: p.SendsAfterStepDown,
		AsksBeforeVoting: p.AsksBeforeVoting, CountsByFormerConfig: p.CountsByFormerConfig,
		ReplyInRequestTerm: p.ReplyInRequestTerm, BootstrapTerm: p.BootstrapTerm,
	}
}

// messageSuffix is how most envelopes end. It is cut off, so that the regular expression need not scan the message.
const messageSuffix = "(?P<message>.*)$"

func (e *envelope) compile(m *Mapping) (err error) {
	switch {
	case e.Regexp.Value != "" && len(e.JSON) > 0:
		return e.Regexp.Errorf("an envelope is a regexp or json, not both")
	case len(e.JSON) > 0:
		if e.JSON["message"].Value == "" {
			return e.Mark.Errorf("envelope: json needs the path of message")
		}
		m.json = e.JSON
	case e.Regexp.Value != "":
		before := e.Regexp
		if _, err := compilePattern(before); err != nil {
			return err
		}
		before.Value, m.toTheEnd = strings.CutSuffix(before.Value, messageSuffix)
		if m.envelope, err = compilePattern(before); err != nil {
			return err
		}
		m.mark = m.envelope.words
	}
	if e.Mark.Value != "" {
		m.mark = words{[]byte(e.Mark.Value)}
	}
	return nil
}

// compile validates one item of lines and turns it into a row.
func (l *line) compile(m *Mapping) (*row, error) {
	r := &row{line: *l, fields: make(map[string]string)}
	if l.Pattern.Value == "" {
		return nil, l.Action.Errorf("the key pattern is missing: the sentence to look for")
	}
	var err error
	if r.pattern, err = compilePattern(l.Pattern); err != nil {
		return nil, err
	}
	if l.Begin.Value != "" {
		if r.begin, err = compilePattern(l.Begin); err != nil {
			return nil, err
		}
	}
	if l.Action.Value != "" {
		step, ok := actions[l.Action.Value]
		if !ok {
			return nil, l.Action.Errorf("unknown action %q; expected one of %s", l.Action.Value, keys(actions))
		}
		r.acts, r.kind, r.message = true, spec.Kind(step[0]), spec.MessageType(step[1])
	} else if l.Why == "" && len(l.Set) == 0 && l.Note.Value == "" {
		return nil, l.Pattern.Errorf("a line needs an action, or the key why with a reason to ignore it")
	}
	if (l.Note.Value == "trouble" || l.Note.Value == "says") && l.Text.Value == "" {
		return nil, l.Note.Errorf("the key text is missing: write the sentence for the story, without the server's name at its start")
	}
	if _, known := notes[l.Note.Value]; !known && l.Note.Value != "" {
		return nil, l.Note.Errorf("unknown note %q; expected one of %s", l.Note.Value, keys(notes))
	}
	for k, path := range l.Fields {
		if m.json == nil {
			return nil, path.Errorf("fields are JSON paths, so they need a json envelope")
		}
		r.fields[k] = path.Value
	}
	return r, r.bind(m)
}

// bind validates and compiles the values of a row.
func (r *row) bind(m *Mapping) (err error) {
	known := func(k string) bool {
		if slices.Contains(r.pattern.names, k) || r.fields[k] != "" || m.json[k].Value != "" {
			return true
		}
		return m.envelope != nil && slices.Contains(m.envelope.names, k) || k == "server" || k == "group"
	}
	bind := func(key string, t text) value {
		if strings.Contains(t.Value, "${") {
			return value{key: key, template: parts(t.Value)}
		}
		v, isVariable := strings.CutPrefix(t.Value, "$")
		return value{key: key, text: v, variable: isVariable}
	}
	all := func(values map[string]text, allowed func(string) bool, names string) (list []value, err error) {
		for _, k := range slices.Sorted(maps.Keys(values)) {
			if allowed != nil && !allowed(k) {
				return nil, values[k].Errorf("unknown key %q; expected one of %s", k, names)
			}
			list = append(list, bind(k, values[k]))
		}
		return list, nil
	}
	if err := r.checkVariables(m, known); err != nil {
		return err
	}
	inState := func(k string) bool { _, ok := stateKeys[k]; return ok }
	inMessage := func(k string) bool { _, ok := messageKeys[k]; return ok }
	if r.set, err = all(r.Set, nil, ""); err != nil {
		return err
	}
	if r.before, err = all(r.Before, inState, keys(stateKeys)); err != nil {
		return err
	}
	if r.after, err = all(r.After, inState, keys(stateKeys)); err != nil {
		return err
	}
	if r.about, err = all(r.Message, inMessage, keys(messageKeys)); err != nil {
		return err
	}
	if r.entry, err = all(r.Entry, func(k string) bool { return entryKeys[k] }, keys(entryKeys)); err != nil {
		return err
	}
	for _, list := range []map[string]text{r.Before, r.After} {
		if role, ok := list["role"]; ok && !strings.HasPrefix(role.Value, "$") && roleNamed(role.Value) == spec.UnknownRole {
			return role.Errorf("unknown role %q; expected one of Candidate, Follower, Leader, PreCandidate", role.Value)
		}
	}
	if len(r.about) > 0 && r.message == spec.NoMessage {
		return r.Action.Errorf("a step without a message has no message fields")
	}
	if r.same, err = all(r.Same, nil, ""); err != nil {
		return err
	}
	for _, t := range r.Needs {
		r.needs = append(r.needs, t.Value)
	}
	for _, t := range r.Forget {
		r.forget = append(r.forget, t.Value)
	}
	r.server, r.group, r.peer = bind("server", r.Server), bind("group", r.Group), bind("peer", r.Peer)
	r.index, r.term = bind("index", r.Index), bind("term", r.Term)
	r.text, r.has, r.of, r.took = bind("text", r.Text), bind("has", r.Has), bind("of", r.Of), bind("took", r.Took)
	return nil
}

// checkVariables checks that every $name of a row is defined, on this line or by another line's set. The values of set itself
// must come from this line.
func (r *row) checkVariables(m *Mapping, here func(string) bool) error {
	check := func(t text, known func(string) bool) error {
		for _, v := range parts(t.Value) {
			name, variable := v.text, v.variable
			if !variable && !strings.Contains(t.Value, "${") {
				name, variable = strings.CutPrefix(v.text, "$")
			}
			if variable && !known(name) {
				return t.Errorf("nothing sets $%s%s: a value is a group of the pattern, as in (?P<%s>\\d+), a field, a value of the envelope, or set by another line",
					name, adapters.DidYouMean(name, r.namesHere(m)), name)
			}
		}
		return nil
	}
	anywhere := func(name string) bool { return here(name) || m.set[name] }
	for _, name := range slices.Sorted(maps.Keys(r.Set)) {
		if err := check(r.Set[name], here); err != nil {
			return err
		}
	}
	for _, values := range []map[string]text{r.Before, r.After, r.Message, r.Entry, r.Same} {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			if err := check(values[key], anywhere); err != nil {
				return err
			}
		}
	}
	for _, t := range []text{r.Server, r.Group, r.Peer, r.Index, r.Term, r.Text, r.Has, r.Of, r.Took} {
		if err := check(t, anywhere); err != nil {
			return err
		}
	}
	return nil
}

// namesHere lists the names that have a value on a line of this kind.
func (r *row) namesHere(m *Mapping) []string {
	names := slices.Concat(slices.Collect(maps.Keys(r.fields)), slices.Collect(maps.Keys(m.json)), slices.Collect(maps.Keys(m.set)), r.pattern.names)
	if m.envelope != nil {
		names = append(names, m.envelope.names...)
	}
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// parts cuts "a ${b} c" into a text, a variable and a text.
func parts(s string) (list []value) {
	for {
		before, rest, found := strings.Cut(s, "${")
		if before != "" {
			list = append(list, value{text: before})
		}
		if !found {
			return list
		}
		name, after, _ := strings.Cut(rest, "}")
		list = append(list, value{text: name, variable: true})
		s = after
	}
}

func patterns(texts []text) (list []*pattern, err error) {
	for _, t := range texts {
		p, err := compilePattern(t)
		if err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	return list, nil
}

// pattern is a regular expression with a cheap prefilter, which rejects most lines.
type pattern struct {
	*regexp.Regexp
	words words
	names []string // of the capture groups
}

func compilePattern(t text) (*pattern, error) {
	re, err := regexp.Compile(t.Value)
	if err != nil {
		return nil, t.Errorf("%v", err)
	}
	return &pattern{Regexp: re, words: wordsOf(t.Value), names: re.SubexpNames()}, nil
}

func keys[V any](m map[string]V) string {
	return strings.Join(slices.Sorted(maps.Keys(m)), ", ")
}

func roleNamed(s string) spec.Role {
	for r := spec.Follower; r <= spec.Leader; r++ {
		if strings.EqualFold(r.String(), s) {
			return r
		}
	}
	return spec.UnknownRole
}
