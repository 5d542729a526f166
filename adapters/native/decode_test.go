package native

import (
	"bytes"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// TestLines: testdata/lines has mistakes as people make them, each with what is said of it. What is wrong with a line is
// said precisely, and only what makes it unreadable makes it damaged.
func TestLines(t *testing.T) {
	datadriven.RunTest(t, "testdata/lines", func(t *testing.T, td *datadriven.TestData) string {
		var out strings.Builder
		for _, line := range strings.Split(td.Input, "\n") {
			writeOutcome(&out, outcomes(&spec.Groups{}, []byte(line))[0])
		}
		return out.String()
	})
	require.Equal(t, "not valid JSON", outcomes(&spec.Groups{}, []byte(`{"action":`+strings.Repeat("[", 100_000)))[0].Why)
	require.Equal(t, "not a JSON object", outcomes(&spec.Groups{}, []byte(strings.Repeat("[", 100_000)))[0].Why)
}

func writeOutcome(out *strings.Builder, o adapters.Outcome) {
	out.WriteString([]string{"checked", "ignored", "unrecognised", "damaged"}[o.Verdict])
	if o.Why != "" {
		out.WriteString(": " + o.Why)
	}
	if o.Warn != nil {
		out.WriteString(", " + o.Warn.Name)
	}
	for _, m := range o.Mistakes {
		out.WriteString("\n   " + m.Rule.Name + ": " + m.Text)
	}
	out.WriteByte('\n')
}

// decodeOne decodes lines and returns the last as an action with its group.
func decodeOne(t *testing.T, lines ...string) (spec.Action, *spec.Group) {
	t.Helper()
	groups := &spec.Groups{}
	d := Adapter.New(groups)
	var a spec.Action
	for _, line := range lines {
		a.Reset()
		o := d.Decode(&ingest.Record{Data: []byte(line)}, &a)
		require.Nil(t, o.Warn, line)
		require.Less(t, o.Verdict, adapters.Unrecognised, "%s: %s", line, o.Why)
	}
	return a, groups.List[a.Group]
}

// TestShortForms: what a line leaves out because it is plain is filled in.
func TestShortForms(t *testing.T) {
	a, g := decodeOne(t, `{"action":"AppendEntries","server":1,"message":{"to":2,"prevLogIndex":7,"entries":[{"term":3},{"term":4}]}}`)
	require.Equal(t, "1", g.NameOf(a.Message.From), "who sends is one end of the message")
	require.Equal(t, uint64(2), a.Message.Entries)
	require.Equal(t, []spec.Entry{{Index: 8, Term: 3}, {Index: 9, Term: 4}}, a.Entries, "entries follow prevLogIndex")

	a, g = decodeOne(t, `{"action":"HandleAppendEntriesResponse","server":"1","message":{"from":"2"}}`)
	require.Equal(t, "1", g.NameOf(a.Message.To))

	a, _ = decodeOne(t, `{"action":"Apply","server":"1","entry":{"index":7,"term":3,"hash":"ff"},"stateHash":"00fe"}`)
	require.Equal(t, [2]uint64{7, 3}, [2]uint64{a.Index, a.Term})
	require.Equal(t, []spec.Entry{{Index: 7, Term: 3, HasHash: true, Hash: 0xff}}, a.Entries)
	require.Equal(t, uint64(0xfe), a.Hash)

	a, _ = decodeOne(t, `{"action":"Observe","server":"1","entry":{"config":["1"]}}`)
	require.Equal(t, spec.Configuration, a.Entries[0].Kind)
}

// TestNames: numbers and strings of the same digits are one server, in any way
// of writing "no vote".
func TestNames(t *testing.T) {
	a, g := decodeOne(t, `{"action":"Observe","server":7,"after":{"votedFor":"7"}}`)
	require.Equal(t, a.Server, a.After.VotedFor)
	require.Equal(t, "7", g.NameOf(a.Server))
	for _, none := range []string{"null", `""`} {
		a, _ = decodeOne(t, `{"action":"Observe","server":"1","after":{"votedFor":`+none+`}}`)
		require.Equal(t, spec.State{Has: spec.HasVote}, a.After)
	}
}

// TestIdentity: a message is one and the same if both ends write the same id.
func TestIdentity(t *testing.T) {
	id := func(text string) uint64 {
		a, _ := decodeOne(t, `{"action":"Heartbeat","server":"1","message":{"id":`+text+`}}`)
		return a.Message.ID
	}
	require.Equal(t, uint64(18446744073709551615), id("18446744073709551615"))
	require.Equal(t, id("42"), id(`"42"`))
	require.Equal(t, id(`"n1:42"`), id(`"n1:42"`))
	require.NotEqual(t, id(`"n1:42"`), id(`"n1:43"`))
}

// TestVoters: the header's configuration is that of each of its voters from the
// first line on and after a restart, until the trace shows another.
func TestVoters(t *testing.T) {
	const header = `{"tracecheck":1,"voters":["1","2","3"]}`
	voters := func(c spec.ConfigID, g *spec.Group) int {
		if c == 0 {
			return 0
		}
		return g.ConfigOf(c).Quorums[0].Len()
	}
	a, g := decodeOne(t, header, `{"action":"Timeout","server":"1"}`)
	require.Equal(t, 3, voters(a.Before.Config, g))
	a, _ = decodeOne(t, header, `{"action":"Timeout","server":"1"}`, `{"action":"Stop","server":"1"}`)
	require.Zero(t, a.Before.Has)
	a, g = decodeOne(t, header, `{"action":"Timeout","server":"1"}`, `{"action":"Restart","server":"1"}`)
	require.Equal(t, 3, voters(a.After.Config, g))
	a, _ = decodeOne(t, header, `{"action":"Timeout","server":"4"}`)
	require.Zero(t, a.Before.Has, "who is no voter learns its configuration elsewhere")
	for _, change := range []string{
		`{"action":"ChangeConfiguration","server":"1"}`,
		`{"action":"Observe","server":"1","after":{"config":["1","2"]}}`,
		`{"action":"ClientRequest","server":"1","entry":{"index":1,"kind":"config"}}`,
	} {
		a, _ = decodeOne(t, header, change, `{"tracecheck":1,"shows":["terms"]}`, `{"action":"Restart","server":"2"}`)
		require.Zero(t, a.After.Has, change)
	}
}

// TestHeaders: a header without a group speaks of every group without its own.
func TestHeaders(t *testing.T) {
	groups := &spec.Groups{}
	for _, o := range outcomes(groups,
		[]byte(`{"action":"Stop","server":"1","group":"early"}`),
		[]byte(`{"tracecheck":1,"profile":"etcd-raft","shows":["terms"]}`),
		[]byte(`{"tracecheck":1,"group":"own","profile":{"name":"paper","bootstrapTerm":1}}`),
		[]byte(`{"tracecheck":1,"profile":"ccf"}`),
		[]byte(`{"action":"Stop","server":"1","group":"own"}`),
		[]byte(`{"action":"Stop","server":"1","group":7}`),
	) {
		require.Less(t, o.Verdict, adapters.Unrecognised)
	}
	var got []string
	for _, g := range groups.List {
		got = append(got, g.Name+": "+g.Profile.Name)
		require.Equal(t, spec.ShowsTerm, g.Shows)
	}
	require.Equal(t, []string{"early: ccf", "own: paper", "7: ccf"}, got)
	require.Equal(t, uint64(1), groups.List[1].Profile.BootstrapTerm)
	require.False(t, groups.List[1].Profile.SelfVoteOnTimeout)

	_, g := decodeOne(t, `{"action":"Stop","server":"1"}`)
	require.Equal(t, Presets["raft"], g.Profile)
	require.Zero(t, g.Shows&(spec.ShowsSends|spec.ShowsReceives|spec.ShowsPersist), "nobody said that nothing is missing")
}

// TestComplete: a header may say of one group, or of all, that no line is missing.
func TestComplete(t *testing.T) {
	_, g := decodeOne(t, `{"action":"Stop","server":"1"}`)
	require.False(t, g.Counted)
	groups := &spec.Groups{}
	outcomes(groups,
		[]byte(`{"action":"Stop","server":"1","group":"early"}`),
		[]byte(`{"tracecheck":1,"complete":true}`),
		[]byte(`{"tracecheck":1,"group":"own","complete":false}`),
		[]byte(`{"action":"Stop","server":"1","group":"own"}`),
		[]byte(`{"action":"Stop","server":"1","group":"late"}`),
	)
	var complete []string
	for _, g := range groups.List {
		if g.Counted {
			complete = append(complete, g.Name)
		}
	}
	require.Equal(t, []string{"early", "late"}, complete)
}

// TestNumbered: while all lines are numbered, none is missing unnoticed.
func TestNumbered(t *testing.T) {
	groups := &spec.Groups{}
	d := Adapter.New(groups)
	for _, c := range []struct {
		line string
		want bool
	}{
		{`{"action":"Restart","server":"1","seq":1}`, true},
		{`{"action":"Restart","server":"2","seq":1}`, true},
		{`{"action":"Stop","server":"2"}`, false},
		{`{"action":"Stop","server":"1","seq":2}`, false},
		{`{"action":"Stop","server":"1","group":"times","seq":1700000000,"flags":["clock-seq"]}`, false},
	} {
		var a spec.Action
		d.Decode(&ingest.Record{Data: []byte(c.line)}, &a)
		require.Equal(t, c.want, groups.List[a.Group].Counted, c.line)
	}
}

func TestSniff(t *testing.T) {
	for _, c := range []struct {
		lines string
		want  int
	}{
		{`{"tracecheck":1}`, 100},
		{"started\n" + `{"action":"Timeout","server":"1"}`, 90},
		{`{"action":"Send"}`, 0},
		{`{"name":"Timeout"}`, 0},
		{`{"tracecheck":1`, 0},
	} {
		require.Equal(t, c.want, Adapter.Sniff(bytes.Split([]byte(c.lines), []byte("\n"))), c.lines)
	}
}

// TestSpan: a finding points at the value after the step rather than before it,
// and at the entry wherever it stands.
func TestSpan(t *testing.T) {
	line := []byte(`{"action":"AppendEntries","server":"1","before":{"currentTerm":1},"after":{"currentTerm":2},` +
		`"message":{"to":"2","term":3,"prevLogIndex":4,"entries":[{"index":5,"term":6}]}}`)
	d := Adapter.New(&spec.Groups{})
	for field, want := range map[spec.Field]string{
		spec.FieldAction: `"AppendEntries"`, spec.FieldTerm: "2", spec.FieldPeer: `"2"`, spec.FieldMessageTerm: "3",
		spec.FieldMessageIndex: "4", spec.FieldEntryIndex: "5", spec.FieldEntryTerm: "6", spec.FieldVote: "",
	} {
		start, end := d.Span(line, field)
		require.Equal(t, want, string(line[start:end]))
	}
	for field := range spec.NumFields {
		require.NotEmpty(t, spans[field], "field %d", field)
	}
}

// requireConsistentMachine replays lines, and checks after each one how the fields of the machine relate.
func requireConsistentMachine(t *testing.T, text []byte) {
	groups := &spec.Groups{}
	d := Adapter.New(groups)
	books := map[uint32]*spec.Book{}
	for i, line := range bytes.Split(text, []byte("\n")) {
		var a spec.Action
		if d.Decode(&ingest.Record{Data: line}, &a).Verdict != adapters.Checked || a.Server == spec.Nil {
			continue
		}
		if books[a.Group] == nil {
			books[a.Group] = spec.Open(groups.List[a.Group], spec.NothingMissing)
		}
		a.Ref = spec.Ref(i + 1)
		books[a.Group].Step(&a)
		require.NoError(t, books[a.Group].Protocol.(*spec.Machine).Validate())
	}
}

func FuzzDecode(f *testing.F) {
	for _, line := range examples(f) {
		f.Add([]byte(line))
	}
	f.Add([]byte(strings.Join(examples(f), "\n")))
	f.Fuzz(func(t *testing.T, text []byte) {
		requireConsistentMachine(t, text)
		line, _, _ := bytes.Cut(text, []byte("\n"))
		groups := &spec.Groups{}
		d := Adapter.New(groups)
		var out bytes.Buffer
		e := NewEncoder(&out, groups)
		for range 2 { // the second reading meets what the first has left behind
			var a spec.Action
			o := d.Decode(&ingest.Record{Data: line}, &a)
			require.LessOrEqual(t, o.Verdict, adapters.Damaged)
			require.Equal(t, o.Verdict == adapters.Checked, o.Why == "")
			if o.Verdict == adapters.Checked {
				require.NoError(t, e.Encode(&a))
			}
		}
		for _, o := range outcomes(&spec.Groups{}, bytes.Split(out.Bytes(), []byte("\n"))...) {
			require.NotEqual(t, adapters.Damaged, o.Verdict, "%s: %s", out.Bytes(), o.Why)
		}
		for field := range spec.NumFields {
			start, end := d.Span(line, field)
			require.True(t, 0 <= start && start <= end && end <= len(line))
		}
	})
}
