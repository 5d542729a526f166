package member

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// These tests are here because only this package reaches all ways in which lines arrive. Their pauses are on a fake clock.

var (
	deliverySeed  = flag.Uint64("deliveries.seed", 1, "TestDeliveries: chooses the pieces and the envelopes")
	deliveryFiles = flag.String("deliveries.files", samples+"*/*/trace.*", "TestDeliveries: the inputs")
)

const samples = "../../../../samples/"

// way delivers the pieces of a text, with a pause after each.
type way struct {
	name    string
	deliver func(t *testing.T, pieces [][]byte) []*report.Report
}

var (
	streams = []way{{"pipe", byPipe}, {"open pipe", byOpenPipe}, {"followed file", byFollowedFile}}
	topics  = []way{{"topic", byTopic}, {"consumer group", byGroup}}
)

// TestDeliveries: each sample, plain or in an envelope, has the verdict and the violations of its file, however it is cut.
func TestDeliveries(t *testing.T) {
	eachSample(t, func(t *testing.T, text []byte, random *rand.Rand) {
		wrapped := inEnvelopes(t, text, random)
		for i, text := range [][]byte{text, wrapped} {
			file := byFile(t, text)
			for _, w := range slices.Concat(streams, topics) {
				want := answerOf(file)
				switch { // see "What only finished input allows" in docs/live.md
				case w.name == "pipe":
				case file[0].History != nil:
					want = "inconclusive []"
				case strings.Contains(file[0].Summary.Doubt.Why, "if none are, add --whole-run"):
					want = "conforms []"
				}
				assert.Equal(t, want, answerOf(w.deliver(t, cut(text, random))), "%s, wrapped: %v", w.name, i > 0)
			}
		}
	})
}

// inEnvelopes wraps the lines of a text as a runtime does, or Fluent Bit with the manual's settings, or Filebeat.
func inEnvelopes(t *testing.T, text []byte, random *rand.Rand) (wrapped []byte) {
	forms := []string{
		"CRI", "CRI in parts", "json-file",
		`{"@timestamp":1798686000.5,"log":%s,"cluster":"east","host":"box"}`,
		`{"@timestamp":"2026-03-01T10:00:00.000Z","message":%s,"log":{"file":{"path":"/var/log/raft.log"}},"host":{"name":"box"}}`,
	}
	form := forms[random.IntN(len(forms))]
	if form[0] != '{' {
		return inputtest.Named(form).Write([]inputtest.File{{Name: "log", Text: text}})[0].Text
	}
	for line := range strings.Lines(string(text)) {
		quoted, err := json.Marshal(strings.TrimSuffix(line, "\n"))
		require.NoError(t, err)
		wrapped = fmt.Appendf(wrapped, form+"\n", quoted)
	}
	return wrapped
}

// TestJoinedDeliveries: the logs of a cluster come as one stream, whose first line shows nothing. A topic may leave the verdict
// open, since it cannot sort the servers' names out first, but it accuses no healthy cluster and passes no faulty one.
func TestJoinedDeliveries(t *testing.T) {
	folders, err := filepath.Glob(samples + "*/*/trace")
	require.NoError(t, err)
	for i, folder := range folders {
		logs, _ := filepath.Glob(folder + "/*.log*")
		if len(logs) < 2 || testing.Short() && i%8 > 0 {
			continue
		}
		t.Run(strings.TrimPrefix(folder, samples), func(t *testing.T) {
			files, err := inputtest.Read(folder)
			require.NoError(t, err)
			text := append([]byte("Attaching to the servers\n"), inputtest.Named("compose").Write(files)[0].Text...)
			want, random := report.VerdictOf(byFile(t, text)), seeded(t)
			for _, w := range streams {
				assert.Equal(t, want, report.VerdictOf(w.deliver(t, cut(text, random))), w.name)
			}
			asOne, err := check.Files(logs, check.Options{Clusters: map[string]string{folder: "one"}}) // as a key says
			require.NoError(t, err)
			want = report.VerdictOf(asOne)
			for _, w := range topics {
				got := report.VerdictOf(w.deliver(t, cut(text, random)))
				assert.Contains(t, []replay.Verdict{want, replay.Inconclusive}, got, w.name)
			}
		})
	}
}

// eachSample runs a test on each sample that is one file.
func eachSample(t *testing.T, test func(*testing.T, []byte, *rand.Rand)) {
	paths, err := filepath.Glob(*deliveryFiles)
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		t.Run(strings.TrimPrefix(path, samples), func(t *testing.T) {
			src, err := ingest.Open(path, 0)
			require.NoError(t, err)
			var text []byte
			require.NoError(t, check.Each(src, func(line []byte) { text = append(append(text, line...), '\n') }))
			test(t, text, seeded(t))
		})
	}
}

func seeded(t *testing.T) *rand.Rand {
	return rand.New(rand.NewPCG(*deliverySeed, uint64(crc32.ChecksumIEEE([]byte(t.Name())))))
}

// cut cuts a text after its first line, and then anywhere. The first pieces are short.
func cut(text []byte, random *rand.Rand) (pieces [][]byte) {
	for n, most := bytes.IndexByte(text, '\n')+1, 200; n < len(text); n, most = 1+random.IntN(most), 3*most {
		pieces, text = append(pieces, text[:n]), text[n:]
	}
	return append(pieces, text)
}

// answerOf returns the verdict, and the rule and line of each violation.
func answerOf(reports []*report.Report) string {
	var violations []string
	for _, r := range reports {
		for _, f := range r.Findings {
			if f.Verdict() == replay.Violation {
				violations = append(violations, placeOf(f))
			}
		}
	}
	slices.Sort(violations)
	return fmt.Sprint(report.VerdictOf(reports), " ", violations)
}

func placeOf(f *report.Finding) string {
	if f.Pos.Unit == "offset" {
		return fmt.Sprint(f.Rule.ID, "@", f.Pos.Line+1)
	}
	return fmt.Sprint(f.Rule.ID, "@", f.Pos.Line)
}

func byFile(t *testing.T, text []byte) []*report.Report {
	path := filepath.Join(t.TempDir(), "log")
	require.NoError(t, os.WriteFile(path, text, 0o600))
	reports, err := check.Files([]string{path}, check.Options{})
	require.NoError(t, err)
	return reports
}

func byPipe(t *testing.T, pieces [][]byte) (reports []*report.Report) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		go func() {
			trickle(t, w, pieces)
			w.Close()
		}()
		reports = watch(t.Context(), t, check.Source{Name: "log", Pipe: r, Live: true}, nil)
	})
	return reports
}

func byOpenPipe(t *testing.T, pieces [][]byte) []*report.Report {
	reports, _ := whileOpen(t, pieces)
	return reports
}

// whileOpen interrupts the check of a pipe after the last piece. It also returns the findings that came before that.
func whileOpen(t *testing.T, pieces [][]byte) (reports []*report.Report, shown []*report.Finding) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		defer w.Close()
		ctx := untilWritten(t, w, pieces)
		reports = watch(ctx, t, check.Source{Name: "log", Pipe: r, Live: true}, func(f *report.Finding) error {
			if ctx.Err() == nil {
				shown = append(shown, f)
			}
			return nil
		})
	})
	accuses := slices.ContainsFunc(shown, func(f *report.Finding) bool { return f.Verdict() == replay.Violation })
	assert.False(t, accuses && report.VerdictOf(reports) != replay.Violation, "a violation was shown, and taken back")
	return reports, shown
}

func byFollowedFile(t *testing.T, pieces [][]byte) (reports []*report.Report) {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer file.Close()
	synctest.Test(t, func(t *testing.T) {
		reports = watch(untilWritten(t, file, pieces), t, check.Source{Path: file.Name(), Live: true}, nil)
	})
	return reports
}

func untilWritten(t *testing.T, w io.Writer, pieces [][]byte) context.Context {
	ctx, interrupt := context.WithCancel(t.Context())
	go func() {
		defer interrupt()
		trickle(t, w, pieces)
	}()
	return ctx
}

func trickle(t *testing.T, w io.Writer, pieces [][]byte) {
	const pause = 1501 * time.Millisecond
	time.Sleep(pause)
	for _, piece := range pieces {
		_, err := w.Write(piece)
		assert.NoError(t, err)
		time.Sleep(pause)
	}
}

func watch(ctx context.Context, t *testing.T, s check.Source, found func(*report.Finding) error) (reports []*report.Report) {
	batch, err := check.Gather(ctx, []check.Source{s}, check.Options{})
	require.NoError(t, err)
	defer batch.Close()
	for results, err := range batch.Run(ctx, func(p check.Pass) { p.Watch(check.Watcher{Found: found}) }) {
		require.NoError(t, err)
		for _, r := range results {
			reports = append(reports, r.Report)
		}
	}
	return reports
}

// fetches is a partition of which each fetch brings the lines that end in one piece.
type fetches struct {
	lines []string
	ends  []int // how many lines there are after each
	next  int
}

func fetchesOf(pieces [][]byte) *fetches {
	f, n := &fetches{lines: slices.Collect(strings.Lines(string(slices.Concat(pieces...))))}, 0
	for _, piece := range pieces {
		n += bytes.Count(piece, []byte("\n"))
		f.ends = append(f.ends, n)
	}
	return f
}

func (f *fetches) Ready() bool  { return !slices.Contains(f.ends, f.next) }
func (f *fetches) Close() error { return nil }

func (f *fetches) Next() (*ingest.Row, error) {
	if f.next == len(f.lines) {
		return nil, io.EOF
	}
	f.next++
	return &ingest.Row{Value: []byte(f.lines[f.next-1]), Offset: uint64(f.next - 1)}, nil
}

func byTopic(t *testing.T, pieces [][]byte) []*report.Report {
	open := func() (*ingest.Source, error) { return ingest.NewFeed(fetchesOf(pieces), "log", 0), nil }
	return watch(t.Context(), t, check.Source{Name: "log", Open: open, Shipped: true, Live: true}, nil)
}

// byGroup gives the partition to another member after each piece.
func byGroup(t *testing.T, pieces [][]byte) []*report.Report {
	p, f := newTopicOf(t), fetchesOf(pieces)
	for i, line := range f.lines {
		if p.write("log", strings.TrimSuffix(line, "\n")); slices.Contains(f.ends, i+1) {
			require.NoError(t, p.loadShare().save())
		}
	}
	return p.finish()
}

// finish returns the reports of a member who reads the partition to its end.
func (p *topicOf) finish() (reports []*report.Report) {
	p.run.End = func(r *report.Report) error {
		reports = append(reports, r)
		return nil
	}
	p.run.shares = map[int]*share{0: p.loadShare()}
	_, err := p.run.finish()
	require.NoError(p.t, err)
	return reports
}

// TestCallsWhileOpen: a fault that rests on the calls so far is shown at once. One that a late line could explain is shown as
// inconclusive, and that line clears it.
func TestCallsWhileOpen(t *testing.T) {
	const header = `{"tracecheck":1,"voters":["a","b","c"],"complete":true}` + "\n"
	vote := func(from, to string, term int, granted bool) string {
		return fmt.Sprintf(`{"from":%q,"to":%q,"request":{"term":%d,"candidateId":%[1]q,"lastLogIndex":0,"lastLogTerm":0},`+
			`"reply":{"term":%[3]d,"voteGranted":%t}}`+"\n", from, to, term, granted)
	}
	const replicates = `{"from":"a","to":"b","request":{"term":1,"leaderId":"a","prevLogIndex":0,"prevLogTerm":0,` +
		`"entries":[{"term":1,"command":"x"}],"leaderCommit":0},"reply":{"term":1,"success":true}}` + "\n"
	commits := strings.Replace(replicates, `"leaderCommit":0`, `"leaderCommit":1`, 1)
	for _, c := range []struct{ first, then, shown, answer string }{
		{vote("a", "b", 1, true) + replicates + commits, vote("c", "b", 2, true), "violation V03@5", "violation [V03@5]"},
		{vote("a", "b", 1, false), replicates, "inconclusive V07@3", "violation [V07@3]"},
		{vote("a", "b", 1, false) + replicates, vote("a", "c", 1, true), "inconclusive V07@3", "conforms []"},
	} {
		reports, shown := whileOpen(t, [][]byte{[]byte(header), []byte(c.first), []byte(c.then)})
		require.Len(t, shown, 1, c.answer)
		assert.Equal(t, c.shown, fmt.Sprint(shown[0].Verdict(), " ", placeOf(shown[0])))
		assert.Equal(t, c.answer, answerOf(reports))
	}
}

// TestEveryKeyHasAVerdict: also one that nobody can read, and one whose first records were too many to keep.
func TestEveryKeyHasAVerdict(t *testing.T) {
	p := newTopicOf(t)
	var summary strings.Builder
	p.run.Log = &summary
	p.write("web", "GET / HTTP/1.1")
	for range 150 {
		p.write("late", strings.Repeat("noise ", 1200))
	}
	require.NoError(t, p.loadShare().save())
	text, err := os.ReadFile(samples + "etcd-raft/prevote/trace.ndjson")
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		p.write("raft", strings.TrimSpace(line))
		p.write("late", strings.TrimSpace(line))
	}
	assert.Equal(t, 4, report.ExitCodeOf(p.finish()))
	assert.Contains(t, summary.String(), "3 keys of 1 partition: 1 conforms, 2 inconclusive")
	assert.Contains(t, summary.String(), fmt.Sprintf("records %d read", len(p.records)))
	assert.Regexp(t, `inconclusive .* key "web": .*GET /`, summary.String())
}

// TestBatchingProducers: each server sends its lines in batches of its own. That accuses nobody, and excuses no lost term.
func TestBatchingProducers(t *testing.T) {
	for sample, never := range map[string]replay.Verdict{"mutant-hardstate-lost": replay.Conforms, "restarts": replay.Violation} {
		text, err := os.ReadFile(samples + "etcd-raft/" + sample + "/trace.ndjson")
		require.NoError(t, err)
		random := seeded(t)
		for range 10 {
			var sent []byte
			batches := make([][]byte, 10)
			for line := range bytes.Lines(text) {
				server := gjson.GetBytes(line, "event.nid").Int()
				if batches[server] = append(batches[server], line...); random.IntN(20) == 0 {
					sent, batches[server] = append(sent, batches[server]...), nil
				}
			}
			assert.NotEqual(t, never, report.VerdictOf(byGroup(t, [][]byte{sent, slices.Concat(batches...)})), sample)
		}
	}
}

// TestServersOfOneHost: the envelopes name one origin, but its starts are those of several servers, and no loss of data.
func TestServersOfOneHost(t *testing.T) {
	text, err := os.ReadFile(samples + "kraft/4.4-snapshots/trace.log")
	require.NoError(t, err)
	wrapped := inputtest.Named("Fluent Bit").Write([]inputtest.File{{Name: "box", Text: text}})[0].Text
	for _, w := range topics {
		assert.Equal(t, "conforms []", answerOf(w.deliver(t, cut(wrapped, seeded(t)))), w.name)
	}
}

// TestMarkedPreVote: a flag that says "pre-vote" is no guess, so a double vote beside it needs no second reading.
func TestMarkedPreVote(t *testing.T) {
	const vote = `{"from":%q,"to":"b","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0,"is_pre_vote":%t},"reply":{"term":1,"voteGranted":true}}` + "\n"
	for isPreVote, want := range map[bool]string{false: "violation [V01@3]", true: "conforms []"} {
		text := `{"tracecheck":1,"voters":["a","b","c"]}` + "\n" + fmt.Sprintf(vote, "a", false) + fmt.Sprintf(vote, "c", isPreVote)
		for _, w := range slices.Concat(streams, topics) {
			assert.Equal(t, want, answerOf(w.deliver(t, cut([]byte(text), seeded(t)))), w.name)
		}
	}
}

// TestRestartOfAnotherProducer: its record may be older than the acknowledgement before it. Only the server's own line orders the two.
func TestRestartOfAnotherProducer(t *testing.T) {
	const (
		start = `{"action":"Timeout","server":"n1","currentTerm":1}
{"action":"HandleRequestVoteRequest","server":"n2","currentTerm":1,"from":"n1","messageTerm":1,"voteGranted":true}
{"action":"BecomeLeader","server":"n1","currentTerm":1}
{"action":"ClientRequest","server":"n1","currentTerm":1,"index":1}
`
		sends    = `{"action":"SendAppendEntriesResponse","server":"n2","currentTerm":1,"to":"n1","messageTerm":1,"success":true,"matchIndex":1}` + "\n"
		receives = `{"action":"HandleAppendEntriesResponse","server":"n1","currentTerm":1,"from":"n2","messageTerm":1,"success":true,"matchIndex":1}` + "\n"
		restarts = `{"action":"Restart","server":"n2","currentTerm":1,"ownLastIndex":0}` + "\n"
	)
	assert.Equal(t, "violation [P03@6]", answerOf(byFile(t, []byte(start+receives+restarts))))
	assert.Equal(t, "conforms []", answerOf(byFile(t, []byte(start+restarts+receives))))
	assert.Equal(t, "conforms []", answerOf(byGroup(t, [][]byte{[]byte(start + receives + restarts)})))
	assert.Equal(t, "violation [P03@7]", answerOf(byGroup(t, [][]byte{[]byte(start + sends + receives + restarts)})))
}
