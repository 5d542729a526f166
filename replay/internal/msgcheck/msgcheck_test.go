package msgcheck

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// TestCalls judges the traces in testdata. A block begins with "allowed", or with "broken" and the rules that it breaks.
// The voters are a, b and c, unless "voters=(…)" follows. Each line is a call:
//
//	a b vote 2 last=5@1 yes                        a asks b for its vote in term 2, and gets it
//	a b append 2 prev=5@1 entries=2,2x commit=4 no the terms of the entries; a letter makes the contents differ
//	a b snapshot 2 last=9@2
//	b a acknowledge 2 match=7                      a reply that is a message of its own; so are "reject", "grant" and "refuse"
//	a uses 7@2 abc bcd                             a joint configuration, and its entry
//	a restarts                                     with "unsynced", candidates ask before their term is stored
//
// The reply is "yes", "no", or "maybe" if it has no result. "in=3" gives it another term than the request's, and
// "ends=4" says where the log of its sender ends, as "log=4" does in a reply of its own. "names=4" is its matchIndex.
// "id=7" ties a reply of its own to its request. "start" stands for a
// position that is null. "dropped", "delivered" and "late" say what has become of a message.
func TestCalls(t *testing.T) {
	broken := make(map[*spec.Rule]bool)
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			voters := []string{"a", "b", "c"}
			var want, got []string
			for _, arg := range td.CmdArgs {
				if arg.Key == "voters" {
					voters = arg.Vals
				} else {
					want = append(want, arg.Key)
				}
			}
			var out strings.Builder
			for _, f := range judge(t, voters, td.Input) {
				got = append(got, f.Rule.ID)
				broken[f.Rule] = true
				writeFinding(&out, &f)
			}
			require.Equal(t, want, got, "%s\n%s", td.Pos, &out)
			return out.String()
		})
	})
	for _, r := range Rules {
		require.True(t, broken[r], "no block breaks %s", r.ID)
	}
}

func judge(t *testing.T, voters []string, calls string) []Finding {
	g := new(spec.Groups).Get("", spec.Profile{SelfVoteOnTimeout: true}, spec.ShowsSends)
	var declared spec.State
	if len(voters) > 0 {
		var set spec.Set
		for _, name := range voters {
			set.Add(g.Server([]byte(name)))
		}
		declared.Config = g.Config(spec.Config{Quorums: []spec.Set{set}})
	}
	w := New(g)
	for i, line := range strings.Split(calls, "\n") {
		a := spec.Action{Kind: spec.Send, Ref: spec.Ref(i + 1), Before: declared}
		words := strings.Fields(line)
		switch a.Server = g.Server([]byte(words[0])); words[1] {
		case "restarts":
			g.Profile.AsksBeforeVoting = slices.Contains(words, "unsynced")
			w.Restart(&a)
		case "uses":
			parseConfig(t, g, words[2:], &a)
			w.Configure(&a, nil)
		default:
			w.Call(&a, parseCall(t, g, words, &a))
		}
	}
	w.Settle(0)
	return w.Take()
}

func parseConfig(t *testing.T, g *spec.Group, words []string, a *spec.Action) {
	_, err := fmt.Sscanf(words[0], "%d@%d", &a.Index, &a.Term)
	require.NoError(t, err)
	config := spec.Config{Quorums: make([]spec.Set, len(words)-1)}
	for i, names := range words[1:] {
		for _, name := range []byte(names) {
			config.Quorums[i].Add(g.Server([]byte{name}))
		}
	}
	a.After.Config = g.Config(config)
}

var messageTypes = map[string]spec.MessageType{
	"vote": spec.RequestVoteRequest, "prevote": spec.PreVoteRequest, "append": spec.AppendEntriesRequest,
	"snapshot": spec.InstallSnapshotRequest, "grant": spec.RequestVoteResponse, "refuse": spec.RequestVoteResponse,
	"acknowledge": spec.AppendEntriesResponse, "reject": spec.AppendEntriesResponse,
}

func parseCall(t *testing.T, g *spec.Group, words []string, a *spec.Action) *spec.Call {
	number := func(text string) uint64 {
		n, err := strconv.ParseInt(text, 10, 64)
		require.NoError(t, err, words)
		return uint64(n)
	}
	m := &a.Message
	*m = spec.Message{From: g.Server([]byte(words[0])), To: g.Server([]byte(words[1])), Type: messageTypes[words[2]], Term: number(words[3]), Has: spec.MsgTerm}
	if m.Type == spec.AppendEntriesRequest {
		m.Has |= spec.MsgEntries
	}
	reply := spec.Message{From: m.To, To: m.From, Term: m.Term, Has: spec.MsgTerm}
	var c spec.Call
	for _, word := range words[4:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "last", "prev":
			index, term, _ := strings.Cut(value, "@")
			m.LogIndex = number(index)
			m.LogTerm = number(term)
			m.Has |= position
		case "entries":
			for e := range strings.SplitSeq(value, ",") {
				term := strings.TrimRight(e, "x")
				a.Entries = append(a.Entries, spec.Entry{Term: number(term), Hash: uint64(len(e)), HasHash: true})
				m.Entries++
			}
		case "commit":
			m.Commit = number(value)
			m.Has |= spec.MsgCommit
		case "match":
			m.Match = number(value)
			m.Has |= spec.MsgMatch
		case "id":
			m.ID = number(value)
			m.Has |= spec.MsgID
		case "ends":
			c.LogEnd = number(value)
		case "dropped", "delivered", "late":
			c.ShowsDelivery, c.Undelivered, c.ArrivesLate = true, key == "dropped", key == "late"
		case "log":
			m.LogIndex = number(value)
			m.Has |= spec.MsgLogIndex
		case "names":
			reply.Match = number(value)
			reply.Has |= spec.MsgMatch
		case "below":
			c.BelowZero = int64(number(value))
		case "guessed":
			c.GuessedKind = true
		case "start":
			c.FromStart = true
		case "in":
			reply.Term = number(value)
		case "yes", "no":
			reply.Type = m.Type + 1
			reply.Success = key == "yes"
			reply.Has |= spec.MsgSuccess
		case "maybe":
			reply.Type = m.Type + 1
		default:
			t.Fatalf("unknown word %q", word)
		}
	}
	if isReply(m.Type) {
		m.Success = words[2] != "refuse" && words[2] != "reject"
		m.Has |= spec.MsgSuccess
		c.Reply = *m
		return &c
	}
	c.Request, c.Reply = *m, reply
	return &c
}

func writeFinding(out *strings.Builder, f *Finding) {
	fmt.Fprintf(out, "line %d: %s\n", f.Ref, f.Message)
	for _, e := range f.Why {
		fmt.Fprintf(out, "  line %d: %s %s\n", e.Ref, e.Server, e.What)
	}
	if f.ByAbsence {
		fmt.Fprintln(out, "  if every call is recorded")
	}
	if f.Unless != "" {
		fmt.Fprintln(out, "  unless", f.Unless)
	}
}

// TestHelpForMissingEntry: the cause that L01 suggests depends on what the follower c had before.
func TestHelpForMissingEntry(t *testing.T) {
	for want, before := range map[string]string{
		"not compare prevLogTerm":        "a c append 1 prev=0@0 entries=1,1 id=3 delivered\nc a acknowledge 1 id=3 delivered",
		"a repeated request twice":       "b c append 2 prev=0@0 entries=2 id=3 delivered\nc b acknowledge 2 id=3 delivered",
		"no line shows its log reaching": "b c append 2 prev=0@0 entries=2 id=3 dropped",
	} {
		found := judge(t, []string{"a", "b", "c"}, `a b vote 1 last=0@0 id=1 delivered
			b a grant 1 id=1 delivered
			b c vote 2 last=0@0 id=2 delivered
			a b grant 2 delivered
			`+before+`
			b c append 2 prev=0@0 entries=2,2 id=4 dropped
			b a vote 3 last=2@2 id=5 delivered
			a b grant 3 id=5 delivered
			b c append 3 prev=2@2 entries=3 id=6 delivered
			c b acknowledge 3 id=6 delivered`)
		i := slices.IndexFunc(found, func(f Finding) bool { return f.Rule == spec.PrevMatch })
		require.GreaterOrEqual(t, i, 0, want)
		require.Contains(t, found[i].Help, want)
	}
}

// TestHelpBlamesOnlyPossibleRestarts: candidate a votes for its rival, in a trace that the test's network has written.
func TestHelpBlamesOnlyPossibleRestarts(t *testing.T) {
	for restarted, isBlamed := range map[string]bool{"a": true, "b": false} {
		calls := `a b vote 1 last=0@0 id=1 delivered
			b a refuse 1 id=1 delivered
			` + restarted + ` restarts
			c a vote 1 last=0@0 id=1 delivered
			a c grant 1 id=1 delivered
			a restarts`
		found := judge(t, []string{"a", "b", "c"}, calls)
		require.Len(t, found, 1)
		require.Equal(t, isBlamed, strings.Contains(found[0].Help, "restart"), found[0].Help)
		require.Equal(t, isBlamed, strings.Contains(found[0].Help, "asksBeforeVoting"), found[0].Help)

		withKey := judge(t, []string{"a", "b", "c"}, strings.ReplaceAll(calls, "restarts", "restarts unsynced"))
		require.Equal(t, isBlamed, len(withKey) == 0, "the key is advised exactly if it helps")
	}
}

// TestHelpForLostEntry: c has acknowledged entry 3, and campaigns without it.
func TestHelpForLostEntry(t *testing.T) {
	for want, between := range map[string]string{
		"^it may .*truncate its log without a conflict$": "a c append 1 prev=3@1 yes",
		"installs a snapshot that is older than its log": "a c snapshot 1 last=2@1 yes",
	} {
		found := judge(t, []string{"a", "b", "c"}, `a b vote 1 last=0@0 yes
			a c append 1 prev=0@0 entries=1,1,1 yes
			`+between+`
			c b vote 2 last=2@1 yes`)
		require.Len(t, found, 1)
		require.Regexp(t, want, found[0].Help)
	}
}
