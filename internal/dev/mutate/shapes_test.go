package mutate

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

var shapeRuns = flag.Uint64("shape-runs", 24, "how many healthy runs, and how many faulty ones, are written in other shapes")

// shape is a way in which an implementation may write its messages.
type shape struct {
	Names     string // a key of names
	Nested    bool   // a position is an object, and null at the start of the log
	First     int64  // the index of the first entry
	Numbered  bool   // an entry has its index
	Result    string // a key of results
	OmitsZero bool
	Replies   string // "" if they are on the line of their request; otherwise what they say of it: "match", "id", "end" or "nothing"
}

// names are other spellings of the keys of Figure 2.
var names = map[string]*strings.Replacer{
	"paper": strings.NewReplacer(),
	"c":     strings.NewReplacer("LogIndex", "_log_idx", "LogTerm", "_log_term", "leaderCommit", "leader_commit", "voteGranted", "vote_granted"),
	"java":  strings.NewReplacer("prev", "previous", "leaderCommit", "commitIndex", "voteGranted", "granted", "entries", "logEntries"),
	"odd": strings.NewReplacer("prevLogIndex", "IndexOfPrev", "prevLogTerm", "TermOfPrev", "lastLog", "MyLast", "leaderCommit", "KnownCommit",
		"voteGranted", "IsAgree", "success", "IsAgree"),
	"nuraft":  strings.NewReplacer("prevLog", "lastLog", "leaderCommit", "commit_idx", "voteGranted", "accepted", "success", "accepted"),
	"foreign": strings.NewReplacer("prevLogIndex", "davor", "lastLogTerm", "zuletzt", "leaderCommit", "fest"),
}

// results write whether a reply agrees.
var results = map[string]func(key string, agrees bool) (string, any){
	"bool":   func(key string, agrees bool) (string, any) { return key, agrees },
	"bit":    func(key string, agrees bool) (string, any) { return key, either(agrees, 1, 0) },
	"reject": func(_ string, agrees bool) (string, any) { return "reject", !agrees },
	"word":   func(_ string, agrees bool) (string, any) { return "status", either(agrees, "OK", "REJECTED") },
	"errno":  func(_ string, agrees bool) (string, any) { return "result", either(agrees, 0, 1) },
	"true":   func(_ string, agrees bool) (string, any) { return "result", either(agrees, 1, 0) },
	"code":   func(_ string, agrees bool) (string, any) { return "code", either(agrees, 200, 409) },
}

func either[T any](first bool, a, b T) T {
	if first {
		return a
	}
	return b
}

func drawShape(seed uint64) shape {
	draw := rand.New(rand.NewPCG(seed, 52))
	pick := func(list string) string { return strings.Split(list, " ")[draw.IntN(strings.Count(list, " ")+1)] }
	return shape{
		Names: pick("paper paper c java odd nuraft foreign"), Nested: draw.IntN(3) == 0, First: []int64{1, 1, 0, 0, 2}[draw.IntN(5)],
		Numbered: draw.IntN(2) == 0, Result: pick("bool bool bool bit reject word errno true code"), OmitsZero: draw.IntN(3) == 0,
		Replies: pick("    match id end nothing"),
	}
}

// write returns the calls in this shape.
func (s shape) write(calls []*call) (written []*call) {
	for id, c := range calls {
		out := *c
		if c.Restart != "" {
			written = append(written, &out)
			continue
		}
		out.Request = s.message(c.Request)
		if s.Replies == "id" && !isReply(c.request.Type) {
			out.Request["msg_id"] = id + 1
		}
		written = append(written, &out)
		switch {
		case c.Reply == nil:
		case s.Replies == "":
			out.Reply = s.message(c.Reply)
		default:
			out.Reply = nil
			written = append(written, &call{From: c.To, To: c.From, Call: (c.request.Type + 1).String(), Request: s.loneReply(c, id+1)})
		}
	}
	return written
}

func (s shape) loneReply(c *call, id int) map[string]any {
	reply := s.message(c.Reply)
	match, has := reply["matchIndex"]
	if s.Replies != "match" {
		delete(reply, "matchIndex")
	}
	switch {
	case s.Replies == "id":
		reply["in_reply_to"] = id
	case s.Replies == "end" && has:
		reply["current_idx"] = match
	}
	return reply
}

// message writes the fields of Figure 2.
func (s shape) message(fields map[string]any) map[string]any {
	out := map[string]any{}
	for key, value := range fields {
		switch v := value.(type) {
		case bool:
			key, value = results[s.Result](key, v)
		case []entry:
			value = s.entries(v, fields["prevLogIndex"].(uint64))
		case uint64:
			if strings.HasSuffix(key, "Index") || key == "leaderCommit" {
				value = s.index(v)
			}
		}
		out[key] = value
	}
	for _, prefix := range []string{"prevLog", "lastLog"} {
		if index, has := fields[prefix+"Index"]; has && s.Nested {
			out[prefix] = either[any](index == uint64(0), nil, s.object(map[string]any{"index": out[prefix+"Index"], "term": out[prefix+"Term"]}))
			delete(out, prefix+"Index")
			delete(out, prefix+"Term")
		}
	}
	return s.object(out)
}

func (s shape) index(i uint64) int64 { return int64(i) + s.First - 1 }

func (s shape) entries(entries []entry, prev uint64) (list []map[string]any) {
	for i, e := range entries {
		fields := map[string]any{"term": e.Term, "command": e.Command}
		if s.Numbered {
			fields["index"] = s.index(prev + 1 + uint64(i))
		}
		list = append(list, s.object(fields))
	}
	return list
}

// object spells the keys, and leaves out the zeros.
func (s shape) object(fields map[string]any) map[string]any {
	out := map[string]any{}
	for key, value := range fields {
		if !s.OmitsZero || !slices.Contains([]string{"0", "false", "[]", "<nil>"}, fmt.Sprint(value)) {
			out[names[s.Names].Replace(key)] = value
		}
	}
	return out
}

// possible reports whether a Raft can have this shape. One whose positions are null has no dummy entry.
func (s shape) possible() bool { return !s.Nested || s.First < 2 }

func shapeFor(seed uint64) shape {
	for ; ; seed += 1 << 32 {
		if s := drawShape(seed); s.possible() {
			return s
		}
	}
}

// TestHealthyShapes: however a correct Raft writes its messages, they are no violation.
func TestHealthyShapes(t *testing.T) {
	verdicts := map[replay.Verdict]int{}
	for seed := range *shapeRuns {
		o := simulate.Random(seed, 800)
		o.Changes, o.Learners = 0, true
		run, s := Simulated(o), shapeFor(seed)
		r := checkCalls(t, headerOf(run.Group, run.Actions, true), s.write(callsOf(run.Group, run.Actions)))
		verdicts[r.Summary.Verdict]++
		if found := violationOf(r); found != "" {
			t.Errorf("seed %d, %+v: %s", seed, s, found)
		} else if r.Summary.Open > 0 {
			t.Logf("seed %d, %+v: inconclusive: %s", seed, s, r.Findings[0].Message)
		}
	}
	t.Log(verdicts)
	require.Greater(t, 4*verdicts[replay.Conforms], 3*int(*shapeRuns))
}

// TestFaultyShapes: a fault that is found in the plain shape is found in any other, or the report names what it could
// not read.
func TestFaultyShapes(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	bugs := []simulate.Bug{
		simulate.VotesTwice, simulate.AnyLogWins, simulate.OneVoteTooFew, simulate.MatchFromOwnLog, simulate.StoresNoLog,
		simulate.SendsWhenDeposed, simulate.SendsWithOwnTerm, simulate.LeadsFromCommit, simulate.AlwaysTruncates,
	}
	outcomes := map[string]int{}
	for seed, runs := uint64(0), uint64(0); runs < *shapeRuns; seed++ {
		bug := bugs[seed%uint64(len(bugs))]
		run := withBug(&Fault{ID: string(bug)}, seed)
		header, calls := headerOf(run.Group, run.Actions, true), callsOf(run.Group, run.Actions)
		plain := violationIn(t, header, calls)
		if plain == "" {
			continue
		}
		runs++
		s := shapeFor(seed)
		outcome := outcomeOf(checkCalls(t, header, s.write(calls)))
		outcomes[outcome]++
		if outcome == "missed" {
			t.Errorf("%s, seed %d, %+v misses %s", bug, seed, s, plain)
		}
	}
	t.Log(outcomes)
	require.Greater(t, 2*outcomes["found"], int(*shapeRuns))
}

func outcomeOf(r *report.Report) string {
	namesHeader := func(f *report.Finding) bool { return strings.Contains(f.Unless, `"keys"`) || f.Rule.Quality() }
	switch {
	case violationOf(r) != "":
		return "found"
	case len(r.Summary.Gaps) > 0, slices.ContainsFunc(r.Findings, namesHeader):
		return "named"
	}
	return "missed"
}
