package mapping

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

func TestMistakesHaveTheirPlace(t *testing.T) {
	for src, want := range map[string]string{
		"name: x\ntitel: y\n": `m.yaml:2:1: unknown field "titel"`,
		"name: x\nlines:\n  - pattern: 'a('\n    action: Observe\n":                   "m.yaml:3:14: error parsing regexp",
		"name: x\nlines:\n  - pattern: a\n    action: Jump\n":                         `m.yaml:4:13: unknown action "Jump"`,
		"name: x\nlines:\n  - pattern: a\n    acton: Observe\n":                       `m.yaml:4:5: unknown field "acton"`,
		"name: x\nlines:\n  - pattern: a\n    action: Observe\n    after: {tem: 1}\n": `m.yaml:5:18: unknown key "tem"`,
		"name: x\nshows: [everything]\nlines: []\n":                                   `m.yaml:2:9: unknown fact "everything"`,
		"title: x\n":                        "m.yaml:1:1: the key name is missing",
		"name: [":                           "m.yaml:1:",
		"name: x\nlines:\n  - pattern: a\n": "m.yaml:3:14: a line needs an action",
	} {
		_, err := Parse("m.yaml", []byte(src))
		require.ErrorContains(t, err, want, src)
	}
}

func TestWordsOf(t *testing.T) {
	for pattern, want := range map[string]string{
		`^became (?P<x>\d+) of them`: " of them", `x.*|bcd`: "x bcd", `(?i)abc`: "", `(abcd)?e`: "e", `(abc){2}`: "abc",
		`a+(one|three)b?`: "one three", `(one|\d)`: "",
	} {
		best, _ := wordsOf(pattern)
		require.Equal(t, want, string(bytes.Join(best, []byte(" "))), pattern)
	}
	p, err := compilePattern(text{Value: `\[raft\.rs\] .*(?:vote|became)(?: twice)?`})
	require.NoError(t, err)
	require.True(t, p.mayMatch([]byte("[raft.rs] it became leader")))
	require.False(t, p.mayMatch([]byte("[raft.rs] it appended twice")))
}

func TestShape(t *testing.T) {
	a := Shape([]byte(`10:00:01 n1 became leader at term 7 id 8e9e05c52164694d "x"`))
	b := Shape([]byte(`11:30:02 n2 became leader at term 12 id 91bc3c398fb3c146 "yz"`))
	require.Equal(t, a, b)
	require.Contains(t, a, "became leader at term")
}

// TestScaffold: what is written for a log is a valid mapping with rows.
func TestScaffold(t *testing.T) {
	for _, log := range []string{
		"", "plain words\nn1 votes for n2 in term 3", `{"msg":"became leader at term 4"}`,
		"2024-01-01T10:00:00Z [INFO] raft: vote 'it' \x00\xff # : {\n2024-01-01T10:00:00Z [INFO] b",
		"n1: it's the leader's term 3, it became leader\nn1: commit 'x' index -1",
		`{"msg":"7","term":1,"commitIndex":2}`, `{"msg":"it's up","server":"a'b","term":1,"commitIndex":2,"vote":"\"0"}`,
	} {
		src := Scaffold(bytes.Split([]byte(log), []byte("\n")))
		m, err := Parse("new.yaml", src)
		require.NoError(t, err, string(src))
		require.NotNil(t, m.steps, log)
	}
}

// TestUnsetNames: a $name that has no value anywhere is a mistake, and the error says where it is.
func TestUnsetNames(t *testing.T) {
	const head = "name: x\nlines:\n  - pattern: 'leads in (?P<term>\\d+)'\n    action: BecomeLeader\n    "
	for line, want := range map[string]string{
		"after: {currentTerm: $trem}":  `m.yaml:5:26: nothing sets $trem (did you mean "term"?): a value is a group of the pattern, as in (?P<trem>\d+)`,
		"after: {currentTerm: $epoch}": "m.yaml:5:26: nothing sets $epoch: ",
		"server: '${host}-1'":          "m.yaml:5:13: nothing sets $host: ",
		"set: {campaign: $campaign}":   "m.yaml:5:21: nothing sets $campaign",
		"after: {currentTerm: $term}":  "",
		"server: $server":              "",
	} {
		_, err := Parse("m.yaml", []byte(head+line))
		if want == "" {
			require.NoError(t, err, line)
			continue
		}
		require.ErrorContains(t, err, want, line)
	}
}

// TestConventions: a log may count its entries from 0, and write what it likes where a server has no vote.
func TestConventions(t *testing.T) {
	m, err := Parse("m.yaml", []byte(`
name: x
firstIndex: 0
none: ['-', '0']
lines:
  - pattern: '^(?P<server>\S+) last (?P<last>\S+) commit (?P<commit>\S+) vote (?P<vote>\S+)$'
    action: Observe
    after: {lastIndex: $last, commitIndex: $commit, votedFor: $vote}
tests:
  - lines: ['n1 last 4 commit 0 vote n2', 'n1 last 0 commit -1 vote -', 'n1 last -1 commit -1 vote 0']
    want:
      - n1 Observe after.votedFor=n2 after.lastIndex=5 after.commitIndex=1
      - n1 Observe after.votedFor=none after.lastIndex=1 after.commitIndex=0
      - n1 Observe after.votedFor=none after.lastIndex=0 after.commitIndex=0
`))
	require.NoError(t, err)
	require.Empty(t, m.Run(m.Tests[0]))
	_, err = Parse("m.yaml", []byte("name: x\nfirstIndex: 2\n"))
	require.EqualError(t, err, "m.yaml:2:13: firstIndex is 0 or 1, the index that the log gives to its first entry")
}

// samples are the lines of the inline tests of a mapping.
func samples(m *Mapping) (lines []string) {
	for _, t := range m.Tests {
		lines = append(lines, t.Lines...)
	}
	return lines
}

// TestSniff: every mapping knows its own lines, and no line of another.
func TestSniff(t *testing.T) {
	for _, m := range Shipped() {
		for _, other := range Shipped() {
			var lines [][]byte
			for _, l := range samples(other) {
				lines = append(lines, []byte(l))
			}
			require.Equal(t, m == other, m.sniff(lines) > 0, "%s looks at lines of %s", m.Name, other.Name)
		}
	}
}

// TestSpan: a place lies in its line.
func TestSpan(t *testing.T) {
	for _, m := range Shipped() {
		d := m.Adapter().New(&spec.Groups{})
		d.(adapters.Introduced).Introduce("n1.log", nil)
		found := 0
		for _, l := range samples(m) {
			for f := range spec.NumFields {
				start, end := d.Span([]byte(l), f)
				require.True(t, 0 <= start && start <= end && end <= len(l), "%s: %q", m.Name, l)
				if end > start {
					found++
				}
			}
		}
		require.Positive(t, found, m.Name)
	}
}

// TestDeep: what would take gigabytes to parse is refused before.
func TestDeep(t *testing.T) {
	for text, want := range map[string]string{
		strings.Repeat("[", 400_000):              "m.yaml:1:1: lists and maps are nested more than 50 levels deep",
		strings.Repeat("{a: ", 400):               "m.yaml:1:1: lists and maps are nested more than 50 levels deep",
		"\n" + strings.Repeat("- ", 100_000):      "m.yaml:2:1: lists and maps are nested more than 50 levels deep",
		"name: " + strings.Repeat("x", 2_000_000): "m.yaml:1:1: the file has 2000006 bytes; the limit is 1048576",
	} {
		_, err := Parse("m.yaml", []byte(text))
		require.EqualError(t, err, want)
	}
}

func FuzzParse(f *testing.F) {
	for _, m := range Shipped() {
		src, err := files.ReadFile("mappings/" + m.Name + ".yaml")
		require.NoError(f, err)
		f.Add(src)
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		m, err := Parse("m.yaml", src)
		if err != nil {
			require.True(t, strings.HasPrefix(err.Error(), "m.yaml:"), err.Error())
			return
		}
		for _, test := range m.Tests {
			m.Run(test)
		}
	})
}

func FuzzLines(f *testing.F) {
	for _, m := range Shipped() {
		for _, l := range samples(m) {
			f.Add([]byte(l))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, m := range Shipped() {
			groups := &spec.Groups{}
			d := m.Adapter().New(groups)
			d.(adapters.Introduced).Introduce("n1.log", nil)
			var a spec.Action
			for l := range bytes.SplitSeq(text, []byte("\n")) {
				a.Reset()
				o := d.Decode(&ingest.Record{Data: l}, &a)
				require.NotEqual(t, o.Verdict == adapters.Checked, o.Why != "", m.Name)
				require.NotEmpty(t, Describe(&a, o, groups), m.Name)
				d.Span(l, spec.FieldTerm)
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	for _, m := range Shipped() {
		lines := samples(m)
		b.Run(m.Name, func(b *testing.B) {
			d := m.Adapter().New(&spec.Groups{})
			d.(adapters.Introduced).Introduce("n1.log", nil)
			var rec ingest.Record
			var a spec.Action
			data := make([][]byte, len(lines))
			for i, l := range lines {
				data[i] = []byte(l)
			}
			for i := 0; b.Loop(); i++ {
				rec.Data = data[i%len(data)]
				a.Reset()
				d.Decode(&rec, &a)
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "lines/s")
		})
	}
}

// TestPage: the example of docs/adapters/mapping.md is in order and its tests pass.
func TestPage(t *testing.T) {
	page, err := os.ReadFile("../../docs/adapters/mapping.md")
	require.NoError(t, err)
	_, rest, found := strings.Cut(string(page), "```yaml\n")
	require.True(t, found)
	src, _, _ := strings.Cut(rest, "```")
	m, err := Parse("example.yaml", []byte(src))
	require.NoError(t, err)
	require.Len(t, m.Tests, 1)
	require.Empty(t, m.Run(m.Tests[0]))
}

// TestSame: a line counts where its value is that of the line before it.
func TestSame(t *testing.T) {
	m, err := Parse("m.yaml", []byte(`
name: x
envelope: {regexp: '^(?P<server>n\d+) (?P<message>.*)$', mark: ' '}
lines:
  - pattern: '^asked by (?P<peer>\S+) in (?P<term>\d+), ticket (?P<ticket>\S+)$'
    action: HandleRequestVoteRequest
    set: {asker: $peer, asked: $ticket, askedTerm: $term}
    message: {from: $peer, term: $term}
  - pattern: '^grants ticket (?P<ticket>\S+)$'
    action: RespondRequestVote
    same: {ticket: $asked}
    forget: [asker, asked, askedTerm]
    message: {to: $asker, term: $askedTerm, success: "true"}
tests:
  - lines: ['n1 grants ticket a', 'n1 asked by n2 in 4, ticket b', 'n1 grants ticket a',
      'n1 asked by n2 in 4, ticket b', 'n1 grants ticket b', 'n1 grants ticket b']
    want:
      - 'ignored: depends on a value that is not known'
      - n1 HandleRequestVoteRequest from=n2 to=n1 term=4
      - 'ignored: depends on a value that is not known'
      - n1 HandleRequestVoteRequest from=n2 to=n1 term=4
      - n1 RespondRequestVote from=n1 to=n2 term=4 success=true
      - 'ignored: depends on a value that is not known'
`))
	require.NoError(t, err)
	require.Empty(t, m.Run(m.Tests[0]))
}

// TestMarkedWithoutEnvelope: a line of the source whose envelope is a new one is not
// taken for one of another part of the program.
func TestMarkedWithoutEnvelope(t *testing.T) {
	m, err := Parse("m.yaml", []byte(`
name: x
envelope: {regexp: '^raft (?P<server>n\d+): (?P<message>.*)$', mark: 'raft '}
lines: [{pattern: '^leads', action: BecomeLeader}]
`))
	require.NoError(t, err)
	require.Empty(t, m.Run(Test{
		Lines: []string{"raft n1: leads", "raft [n1] leads", "band n1 leads"},
		Want:  []string{"n1 BecomeLeader", "unrecognised", "ignored: not a Raft line"},
	}))
}

// TestRemarks: a log may say what the test did, which is part of the story.
func TestRemarks(t *testing.T) {
	m, err := Parse("m.yaml", []byte(`
name: mine
lines:
  - pattern: '^test: (?P<text>.*)'
    note: remark
  - pattern: '^(?P<server>\w+) leads (?P<term>\d+)'
    action: BecomeLeader
    after: {currentTerm: $term}
`))
	require.NoError(t, err)
	groups := &spec.Groups{}
	d := m.Adapter().New(groups)
	var a spec.Action
	out := d.Decode(&ingest.Record{Data: []byte("test: partition n5")}, &a)
	require.Equal(t, "ignored: remark · note remark partition n5", Describe(&a, out, groups))
	_, err = Parse("m.yaml", []byte("name: mine\nlines:\n  - {pattern: x, note: quorum}\n"))
	require.ErrorContains(t, err, `m.yaml:3:24: unknown note "quorum"; expected one of`)
}
