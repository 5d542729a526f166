package plaintest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

type object = map[string]any

// step is an action of the simulator, with the true state of its server after it.
type step struct {
	spec.Action
	state spec.State
}

var voters = []string{"n1", "n2", "n3"}

func name(id spec.ID) any {
	if id == spec.Nil {
		return nil
	}
	return voters[id-1]
}

func draw(seed uint64, length int, bug simulate.Bug) (steps []step) {
	o := simulate.Options{Seed: seed, Servers: len(voters), Steps: length, Loss: 0.1, Duplicate: 0.05, Restarts: 0.01, Partitions: 0.01, Batch: 2, Bug: bug}
	simulate.Run(&spec.Groups{}, o, func(a *spec.Action) {
		if a.Kind != spec.Read && a.ReadID == 0 && a.Kind != spec.DropMessage && a.Kind != spec.DuplicateMessage {
			steps = append(steps, step{*a, a.After})
			steps[len(steps)-1].Entries = slices.Clone(a.Entries)
		}
	})
	return steps
}

// stateOf returns all variables of the server, or only those that its step is about.
func stateOf(s *step, whole bool) object {
	c, all := &s.state, object{}
	for field, values := range map[spec.StateFields]object{
		spec.HasTerm: {"currentTerm": c.CurrentTerm}, spec.HasRole: {"role": c.Role.String()}, spec.HasVote: {"votedFor": name(c.VotedFor)},
		spec.HasCommit: {"commitIndex": c.CommitIndex}, spec.HasLastIndex: {"lastLogIndex": c.LastIndex}, spec.HasLastTerm: {"lastLogTerm": c.LastTerm},
	} {
		isNeeded := s.Kind == spec.Restart || field == spec.HasTerm || field == spec.HasCommit && s.Kind == spec.AdvanceCommitIndex ||
			field == spec.HasVote && s.Kind == spec.Observe
		if c.Has&field != 0 && (whole || isNeeded) {
			maps.Copy(all, values)
		}
	}
	return all
}

func entriesOf(s *step) []object {
	all := []object{}
	for _, e := range s.Entries {
		all = append(all, object{"index": e.Index, "term": e.Term, "hash": fmt.Sprintf("%x", e.Hash)})
	}
	return all
}

func messageOf(s *step) object {
	m := &s.Message
	o := object{"from": name(m.From), "to": name(m.To), "term": m.Term}
	maps.Copy(o, map[spec.MessageType]object{
		spec.RequestVoteRequest:    {"lastLogIndex": m.LogIndex, "lastLogTerm": m.LogTerm},
		spec.RequestVoteResponse:   {"voteGranted": m.Success},
		spec.AppendEntriesRequest:  {"prevLogIndex": m.LogIndex, "prevLogTerm": m.LogTerm, "entries": entriesOf(s), "leaderCommit": m.Commit},
		spec.AppendEntriesResponse: {"success": m.Success, "matchIndex": m.Match},
		spec.HeartbeatRequest:      {"leaderCommit": m.Commit},
	}[m.Type])
	if m.Entries != uint64(len(s.Entries)) {
		o["entries"] = m.Entries
	}
	return o
}

func nested(s *step, action, server, state, message string, whole bool) object {
	o := object{action: s.Name(), server: name(s.Server), state: stateOf(s, whole), "_line": s.Seq}
	switch {
	case s.Message.Type != spec.NoMessage:
		o[message] = messageOf(s)
	case len(s.Entries) == 1:
		o["entry"] = entriesOf(s)[0]
	case len(s.Entries) > 1:
		o["entries"] = entriesOf(s)
	case s.Index != 0:
		o["index"] = s.Index
	}
	return o
}

func flat(s *step) object {
	o := nested(s, "Action", "NodeID", "a", "b", false)
	for _, key := range []string{"a", "b"} {
		inner, _ := o[key].(object)
		maps.Copy(o, inner)
		delete(o, key)
	}
	return o
}

// wire logs each message as "send" or "recv".
func wire(s *step) object {
	o := nested(s, "ev", "node", "state", "msg", true)
	if m, ok := o["msg"].(object); ok {
		o["ev"], m["type"] = map[spec.Kind]string{spec.Send: "send", spec.Receive: "recv"}[s.Kind], s.Message.Type.String()
	}
	return o
}

// effects logs no message but the answers, in the words of a logger.
func effects(s *step) object {
	m, o := &s.Message, nested(s, "msg", "node_id", "fields", "request", s.Kind != spec.Send)
	delete(o, "request")
	switch {
	case s.Kind == spec.Send && m.Type == spec.RequestVoteResponse && m.Success:
		o["msg"], o["candidate"], o["term"] = "granted vote", name(m.To), m.Term
	case s.Kind == spec.Send && m.Type == spec.AppendEntriesResponse && m.Success:
		o["msg"], o["match_index"], o["term"] = "append accepted", m.Match, m.Term
	case m.Type != spec.NoMessage:
		return nil
	}
	return o
}

func states(s *step) object {
	o := stateOf(s, true)
	if o["id"] = name(s.Server); len(o) < 7 {
		return nil
	}
	return o
}

// bare has no state but that of a restart or a commit.
func bare(s *step, action, server string) object {
	o := nested(s, action, server, "after", "message", false)
	if s.Kind == spec.Timeout || s.Kind == spec.BecomeLeader || s.Kind == spec.ClientRequest || s.Message.Type != spec.NoMessage {
		delete(o, "after")
	}
	return o
}

func ours(s *step) object { return nested(s, "action", "server", "after", "message", true) }

var styles = []struct {
	name     string
	line     func(*step) object
	messages bool // it shows every message
}{
	{"native", ours, true},
	{"native, least", func(s *step) object { return nested(s, "action", "server", "after", "message", false) }, true},
	{"nested", func(s *step) object { return nested(s, "event", "node", "state", "msg", true) }, true},
	{"flat, least", flat, true},
	{"native, bare", func(s *step) object { return bare(s, "action", "server") }, false},
	{"bare", func(s *step) object { return bare(s, "event", "node") }, false},
	{"wire", wire, false},
	{"effects", effects, false},
	{"states", states, false},
}

// write gives each step one line, which is empty if the style leaves the step out.
func write(steps []step, line func(*step) object, firstLines bool) string {
	var text strings.Builder
	for i := range steps {
		if o := line(&steps[i]); o != nil && (firstLines || i >= len(voters)) {
			b, _ := json.Marshal(o)
			text.Write(b)
		}
		text.WriteByte('\n')
	}
	return text.String()
}

var wholeRun = check.Options{WholeRun: true, Voters: voters}

func judge(t testing.TB, text string, o check.Options) *report.Report {
	source := check.Source{Name: "trace", Open: func() (*ingest.Source, error) { return ingest.NewReader(strings.NewReader(text), "trace", 0) }}
	reports, err := check.All(t.Context(), []check.Source{source}, o)
	require.NoError(t, err)
	return reports[0]
}

func withMapping(t testing.TB, o check.Options, text string) check.Options {
	m, err := mapping.Parse("map.yaml", []byte(text))
	require.NoError(t, err)
	o.Adapter = &check.Choice{Adapter: m.Adapter()}
	return o
}

// outcome is the verdict and the line of the first finding about Raft. detail quotes that finding.
func outcome(r *report.Report) (short, detail string) {
	for _, f := range r.Findings {
		if detail = fmt.Sprintf("%s %s: %s", f.Rule.ID, f.Message, f.Line); !f.Rule.Quality() {
			return fmt.Sprint(r.Summary.Verdict, " at ", f.Pos.Line), detail
		}
	}
	return string(r.Summary.Verdict), detail + r.Incomplete
}

func TestLegalRunsConformInEachStyle(t *testing.T) {
	seeds := uint64(12)
	if testing.Short() {
		seeds = 4
	}
	for seed := range seeds {
		steps := draw(seed, 500, "")
		for _, style := range styles {
			text := write(steps, style.line, seed%2 == 0)
			for _, o := range []check.Options{wholeRun, {}} {
				if got, detail := outcome(judge(t, text, o)); got != "conforms" {
					t.Errorf("seed %d, %s, whole run %t: %s: %s", seed, style.name, o.WholeRun, got, detail)
				}
			}
		}
	}
}

// TestLegalRunsWithoutSomeLines: whichever lines are missing, a legal run is not accused.
func TestLegalRunsWithoutSomeLines(t *testing.T) {
	seeds := uint64(40)
	if testing.Short() {
		seeds = 3
	}
	for seed := range seeds {
		random := rand.New(rand.NewPCG(seed, 0))
		steps := slices.DeleteFunc(draw(seed, 400, ""), func(step) bool { return random.Uint64N(2+seed%10) == 0 })
		for _, style := range styles {
			r := judge(t, write(steps, style.line, true), check.Options{})
			_, detail := outcome(r)
			require.NotEqual(t, replay.Violation, r.Summary.Verdict, "seed %d, %s: %s", seed, style.name, detail)
		}
	}
}

// TestNativeWholeRuns has what plain events lack: snapshots, pre-votes and changes of the voters.
func TestNativeWholeRuns(t *testing.T) {
	for seed := range uint64(20) {
		var text strings.Builder
		groups := &spec.Groups{}
		e := native.NewEncoder(&text, groups)
		simulate.Run(groups, simulate.Random(seed, 600), func(a *spec.Action) { require.NoError(t, e.Encode(a)) })
		if got, detail := outcome(judge(t, text.String(), check.Options{WholeRun: true})); got != "conforms" {
			t.Errorf("seed %d: %s: %s", seed, got, detail)
		}
	}
}

// TestUndeclaredRun: nobody has said that no line is missing, so only evidence against a majority prevents a pass.
func TestUndeclaredRun(t *testing.T) {
	run := `{"nodes":["a","b","c"]}` + "\n" + election(1, "a", "b")
	for i := 1; i <= 30; i++ {
		run += entry("a", 1, i, 1) + entry("b", 1, i, 1) + commit("a", 1, i)
	}
	commitsAlone := entry("a", 1, 31, 1) + commit("a", 1, 31)
	winsAlone := event("b", "ElectionStarted", 2, "") + event("b", "BecameLeader", 2, "")
	rivals := event("a", "StepDown", 1, "") + event("c", "StepDown", 1, "") + event("a", "ElectionStarted", 2, "") + event("c", "VoteGranted", 2, `,"candidate":"a"`)
	for name, c := range map[string]struct{ then, evidence string }{
		"a copy has no line":    {commitsAlone, ""},
		"a vote has no line":    {winsAlone, ""},
		"the copy comes late":   {commitsAlone + entry("b", 1, 31, 1), "only on later lines"},
		"the vote comes late":   {winsAlone + event("a", "VoteGranted", 2, `,"candidate":"b"`), "only on later lines"},
		"the votes are another": {rivals + winsAlone, "voted for another candidate"},
	} {
		path := filepath.Join(t.TempDir(), "trace.ndjson")
		require.NoError(t, os.WriteFile(path, []byte(run+c.then), 0o600))
		s := checkRun(t, path, check.Options{}).Summary
		require.Equal(t, c.evidence == "", s.Verdict == replay.Conforms, "%s: %s", name, s.Doubt.Why)
		require.Contains(t, s.Doubt.Why, c.evidence, name)
		require.Equal(t, c.evidence == "", strings.Contains(fmt.Sprint(s.Notes), "if none are, add --whole-run"), name)
		require.Equal(t, replay.Violation, judge(t, run+c.then, check.Options{WholeRun: true}).Summary.Verdict, name)
	}
}

// TestRequestVouchesForItself: a leader announces a commit with the first copy of an entry, and only the handlers have lines. An
// earlier copy may lack its line, so that is a violation only in a whole run. But the lines speak against it, however few they are.
func TestRequestVouchesForItself(t *testing.T) {
	const vote = `{"node_id":"%s","event":"handle_request_vote","current_term":1,"term":1,"candidate_id":"n1","vote_granted":true}` + "\n"
	const apply = `{"node_id":"%s","event":"apply","current_term":1,"index":1,"command":"x"}` + "\n"
	const accept = `{"node_id":"%s","event":"handle_append_entries","current_term":1,"term":1,"leader_id":"n1","prev_log_index":0,` +
		`"prev_log_term":0,"entries":[{"term":1,"command":"x"}],"leader_commit":%d,"success":true}` + "\n"
	votes := fmt.Sprintf(vote+vote, "n2", "n3")
	for _, c := range []struct {
		lines   string
		isLegal bool
	}{
		{fmt.Sprintf(accept+accept, "n2", 0, "n3", 1), true},
		{fmt.Sprintf(accept+accept, "n2", 1, "n3", 1), false},
		{fmt.Sprintf(apply+accept+apply+accept, "n2", "n2", 1, "n3", "n3", 1), false},
	} {
		path := filepath.Join(t.TempDir(), "trace.ndjson")
		require.NoError(t, os.WriteFile(path, []byte(votes+c.lines), 0o600))
		s := checkRun(t, path, check.Options{}).Summary
		require.Equal(t, c.isLegal, s.Verdict == replay.Conforms, c.lines)
		require.Equal(t, c.isLegal, !strings.Contains(s.Doubt.Why, "this breaks C01"), s.Doubt.Why)
		require.Equal(t, c.isLegal, checkRun(t, path, wholeRun).Summary.Verdict != replay.Violation, c.lines)
	}
}

// TestFaultsInEachStyle: the styles with every message find a fault at one step, and the others at none before it.
func TestFaultsInEachStyle(t *testing.T) {
	for i, bug := range []simulate.Bug{
		simulate.VotesTwice, simulate.CandidateVotes, simulate.AnyLogWins, simulate.OneVoteTooFew, simulate.CountsRefusals, simulate.KeepsTerm,
		simulate.NoOpOfOldTerm, simulate.MatchFromOwnLog, simulate.CommitsOldTerm, simulate.AppliesTwice, simulate.AppliesOtherCommand,
		simulate.AcknowledgesOnAppend, simulate.StoresNoTerm, simulate.StoresNoLog, simulate.LeavesGap, simulate.AppendsAgain,
		simulate.StoresOtherCommand, simulate.CommitsPastLog,
	} {
		var steps []step
		var first *report.Report
		for seed := uint64(0); first == nil || first.Summary.Violations == 0; seed++ {
			require.Less(t, seed, uint64(100), "%s never shows", bug)
			steps = draw(seed, 400, bug)
			first = judge(t, write(steps, ours, true), wholeRun)
		}
		want, _ := outcome(first)
		for _, style := range styles {
			for _, firstLines := range []bool{true, false} {
				if testing.Short() && firstLines != (i%2 == 0) {
					continue
				}
				r := judge(t, write(steps, style.line, firstLines), wholeRun)
				got, detail := outcome(r)
				isEarly := len(r.Findings) > 0 && r.Findings[0].Pos.Line < first.Findings[0].Pos.Line
				if style.messages && got != want || isEarly {
					t.Errorf("%s, %s: %s, want %s: %s", bug, style.name, got, want, detail)
				}
			}
		}
	}
}

// BenchmarkAgainstNative checks one run in two styles; its events fill 100 MB. Run it with -cpu 1, so that the times are those of the CPU.
func BenchmarkAgainstNative(b *testing.B) {
	steps := draw(1, 600_000, "")
	var paths [2]string
	for i, style := range []int{1, 3} {
		paths[i] = filepath.Join(b.TempDir(), "trace.ndjson")
		require.NoError(b, os.WriteFile(paths[i], []byte(write(steps, styles[style].line, true)), 0o600))
	}
	var took [2]time.Duration
	for b.Loop() {
		for i, path := range paths {
			began := time.Now()
			reports, err := check.Files([]string{path}, wholeRun)
			took[i] += time.Since(began)
			require.NoError(b, errors.Join(err, report.Err(reports)))
		}
	}
	b.ReportMetric(float64(took[1])/float64(took[0]), "plain/native")
}

func FuzzLines(f *testing.F) {
	for _, style := range styles {
		f.Add(write(draw(1, 30, ""), style.line, true))
	}
	conversations, err := filepath.Glob("../testdata/lines/*.txt")
	require.NoError(f, err)
	for _, path := range conversations {
		text, err := os.ReadFile(path)
		require.NoError(f, err)
		for one := range strings.SplitSeq(string(text), "\n\n") {
			f.Add(one)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		o := wholeRun
		o.Adapter = &check.Choice{Adapter: check.Named("json")}
		require.NotEmpty(t, judge(t, text, o).Summary.Verdict)
	})
}

// TestDatesThatBeginLate: a collector has swapped a vote and the win that needs it. The dates show that, also if a long
// beginning of the trace has none.
func TestDatesThatBeginLate(t *testing.T) {
	var text strings.Builder
	for i := range 1500 {
		fmt.Fprintf(&text, `{"node":%q,"role":"follower","term":0,"tick":%d}`+"\n", voters[i%3], i)
	}
	text.WriteString(`{"time":"2026-03-01T10:00:00.021Z","node":"n1","event":"election_started","term":1}
{"time":"2026-03-01T10:00:00.028Z","node":"n2","event":"vote_granted","term":1,"candidate":"n1"}
{"time":"2026-03-01T10:00:00.035Z","node":"n1","event":"became_leader","term":1}
{"time":"2026-03-01T10:00:00.042Z","node":"n2","event":"election_started","term":2}
{"time":"2026-03-01T10:00:00.056Z","node":"n2","event":"became_leader","term":2}
{"time":"2026-03-01T10:00:00.049Z","node":"n3","event":"vote_granted","term":2,"candidate":"n2"}
`)
	short, detail := outcome(judge(t, text.String(), wholeRun))
	require.Equal(t, "inconclusive at 1505", short, detail)
}
