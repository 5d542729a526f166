package replay

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// TestLines runs the conversations of testdata/lines.txt. Under each `lines` stand the
// lines of a trace, such as
//
//	2 seq=4 term=3 log=9 commit=5     line 4 of server 2 shows these values
//	2 -> 3 heartbeat=5                server 2 sends a heartbeat of term 5
//	3 <- 2 heartbeat=5                server 3 receives it
//
// and after them what is wrong with each line, and what the machines are told. What does
// not stand there is in order.
func TestLines(t *testing.T) {
	datadriven.RunTest(t, "testdata/lines.txt", func(t *testing.T, td *datadriven.TestData) string {
		groups := &spec.Groups{}
		g := groups.Get("", spec.Profile{}, ^spec.Facts(0))
		for _, arg := range td.CmdArgs {
			switch arg.Key {
			case "announced":
				g.Profile.RolesAnnounced = true
			case "votes-unsent":
				g.Profile.VoteAnswersUnsent = true
			case "sends-hidden":
				g.Shows &^= spec.ShowsSends
			default:
				td.Fatalf(t, "unknown argument %s", arg.Key)
			}
		}
		l, out := newLines(g, nil), &strings.Builder{}
		for i, text := range strings.Split(strings.TrimSpace(td.Input), "\n") {
			a := written(t, g, strings.Fields(text))
			a.Ref = spec.Ref(i + 1)
			tell(out, l, &a, text)
		}
		switch {
		case l.mixture() != nil:
			out.WriteString("the trace proves nothing")
		case l.guesses() != nil:
			out.WriteString("the trace may prove nothing")
		case l.disorderFlaw() != nil:
			out.WriteString("the order of the lines proves nothing: " + l.disorderFlaw().Message)
		case out.Len() == 0:
			out.WriteString("in order")
		}
		return out.String()
	})
}

// TestLinesAreCounted: coverage says how often each rule was decided.
func TestLinesAreCounted(t *testing.T) {
	groups := &spec.Groups{}
	g := groups.Get("", spec.Profile{}, ^spec.Facts(0))
	l := newLines(g, nil)
	for _, text := range []string{"1 seq=1", "1 seq=2", "1 seq=2", "2 time=7", "2 -> 1 heartbeat=5", "1 <- 2 heartbeat=5", "1 <- 2 heartbeat=6", "1 <- 3 heartbeat=6"} {
		a := written(t, g, strings.Fields(text))
		l.look(&a)
	}
	for rule, want := range map[*spec.Rule]spec.Tally{
		quality.LinesInSequence: {Verified: 2, Broken: 1}, quality.TimeAdvances: {Verified: 1}, quality.MessageSent: {Verified: 1, Assumed: 1, Broken: 1},
	} {
		got, ok := l.tally(rule)
		require.True(t, ok)
		require.Equal(t, want, got, rule.Name)
	}
	_, ok := l.tally(spec.CommitQuorum)
	require.False(t, ok, "it is not judged here")
}

// tell writes what becomes of a line.
func tell(out *strings.Builder, l *lines, a *spec.Action, text string) {
	replay := l.look(a)
	flaws := l.flaws
	var told []string
	for _, b := range flaws {
		told = append(told, b.Rule.ID+" "+b.Rule.Name+": "+b.Message)
		for _, e := range b.Why {
			told = append(told, fmt.Sprintf("  line %d: server %s %s", e.Ref, e.Server, e.What))
		}
	}
	if !replay {
		told = append(told, "not replayed")
	}
	for _, f := range []struct {
		flag spec.ActionFlags
		what string
	}{{spec.LinesLost, "lines of any server are lost"}, {spec.OwnLinesLost, "lines of this server are lost"}, {spec.Unsent, "lines of the sender are lost"}} {
		if a.Flags&f.flag != 0 {
			told = append(told, "machines are told: "+f.what)
		}
	}
	if len(told) > 0 {
		fmt.Fprintf(out, "%s\n  %s\n", text, strings.Join(told, "\n  "))
	}
}

var messageWords = map[string]spec.MessageType{
	"heartbeat": spec.HeartbeatRequest, "append": spec.AppendEntriesRequest, "accept": spec.AppendEntriesResponse,
	"ask": spec.RequestVoteRequest, "grant": spec.RequestVoteResponse,
}

// written reads a line.
func written(t *testing.T, g *spec.Group, words []string) spec.Action {
	a := spec.Action{Kind: spec.Observe, Server: g.Server([]byte(words[0]))}
	for i := 1; i < len(words); i++ {
		key, value, _ := strings.Cut(words[i], "=")
		n, _ := strconv.ParseUint(value, 10, 64)
		s := &a.After
		switch kind := messageWords[key]; {
		case kind != 0:
			a.Message.Type, a.Message.Term, a.Message.Has = kind, n, spec.MsgTerm
		case key == "->" || key == "<-":
			i++
			peer := g.Server([]byte(words[i]))
			a.Kind, a.Message.From, a.Message.To = spec.Send, a.Server, peer
			if key == "<-" {
				a.Kind, a.Message.From, a.Message.To = spec.Receive, peer, a.Server
			}
		case key == "to":
			a.Message.To = g.Server([]byte(value))
		case key == "restarts":
			a.Kind = spec.Restart
		case key == "restarted":
			a.Flags |= spec.Restarted
		case key == "stands":
			a.Kind = spec.Timeout
		case key == "wins":
			a.Kind, s.Has, s.Role = spec.BecomeLeader, s.Has|spec.HasRole, spec.Leader
		case key == "follows":
			a.Kind, s.Has, s.Role = spec.BecomeFollower, s.Has|spec.HasRole, spec.Follower
		case key == "undated":
			a.Flags |= spec.Undated
		case key == "lost":
			a.Flags |= spec.LinesLost
		case key == "seq":
			a.Seq = n
		case key == "sparse":
			a.Seq, a.Flags = n, a.Flags|spec.SparseSeq
		case key == "time":
			a.Seq, a.Flags = n, a.Flags|spec.ClockSeq
		case key == "term":
			s.Has, s.CurrentTerm = s.Has|spec.HasTerm, n
		case key == "vote":
			s.Has, s.VotedFor = s.Has|spec.HasVote, g.Server([]byte(value))
		case key == "leads":
			s.Has, s.Role = s.Has|spec.HasRole, spec.Leader
		case key == "log":
			s.Has, s.LastIndex = s.Has|spec.HasLastIndex, n
		case key == "commit":
			s.Has, s.CommitIndex = s.Has|spec.HasCommit, n
		case key == "voters":
			c := spec.Config{Quorums: make([]spec.Set, 1)}
			for _, v := range strings.Split(value, ",") {
				c.Doubled = !c.Quorums[0].AddNew(g.Server([]byte(v))) || c.Doubled
			}
			s.Has, s.Config = s.Has|spec.HasConfig, g.Config(c)
		default:
			require.Fail(t, "unknown word", "%s", words[i])
		}
	}
	return a
}
