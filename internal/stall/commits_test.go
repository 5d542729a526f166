package stall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	stalls "github.com/tracecheck/tracecheck/internal/stall"
	"github.com/tracecheck/tracecheck/spec"
)

func TestStallsAgreeWithTheLastStates(t *testing.T) {
	inEachWay(t, func(t *testing.T, r *run) {
		r.lead('a', 'b')
		r.last = 2
		r.state('a', "leader", 'a', 0)
		answer := r.send('a', 'b', 2, 0)
		r.state('b', "follower", 'a', 0)
		answer(`"success":true`)
		r.heartbeats('a', 'b', 40, 0)
		got := stallsOf(t, r.texts()...)
		require.Len(t, got, 2)
		assert.Contains(t, got[0].Message, fmt.Sprintf("Server a has not committed entry %d ", r.index(2)))

		r.state('a', "leader", 'a', 2)
		r.state('b', "follower", 'a', 2)
		r.write('b', `"server":"b","applied":{"index":0}`)
		r.heartbeats('a', 'b', 40, 2)
		assert.Contains(t, stallsOf(t, r.texts()...)[0].Message, "has handed no entry to its service")

		r.write('b', `"server":"b","applied":{"index":1,"entry":"x"}`) // the service does not count a no-op
		r.heartbeats('a', 'b', 40, 2)
		got = stallsOf(t, r.texts()...)
		require.Len(t, got, 1)
		assert.Equal(t, "silent", got[0].Stage)
	})
}

func TestAServiceMayNotCountNoOps(t *testing.T) {
	afterEntries := func(count int) []stall {
		return stallsOf(t, elected+appendTo("b", 0, count, 0, true)+applies("a")+applies("b")+strings.Repeat(appendTo("b", count, 0, count, true), 40))
	}
	assert.Empty(t, afterEntries(2))
	assert.Len(t, afterEntries(3), 2, "one leader explains only one entry")
}

func TestASilentServerComesLast(t *testing.T) {
	got := stallsOf(t, elected+strings.Repeat(appendTo("c", 1, 0, 0, false), 40))
	require.Len(t, got, 2)
	assert.Equal(t, []string{"accept", "silent"}, []string{got[0].Stage, got[1].Stage})
}

// BenchmarkRound sends one entry to every follower. Ten times the servers should cost about ten times as much.
func BenchmarkRound(b *testing.B) {
	for _, servers := range []int{50, 500} {
		b.Run(fmt.Sprint(servers), func(b *testing.B) {
			g := new(spec.Groups).Get("", spec.Profile{}, 0)
			var voters spec.Set
			for i := range servers {
				voters.Add(g.Server(fmt.Append(nil, "s", i)))
			}
			g.Voters = g.Config(spec.Config{Quorums: []spec.Set{voters}})
			view, a := &stalls.View{Book: &spec.Book{Group: g}}, &spec.Action{Server: 1, Ref: 1}
			c := &spec.Call{
				Request: spec.Message{Type: spec.AppendEntriesRequest, Has: spec.MsgLogIndex, From: 1, Term: 1, LogTerm: 1, Entries: 1},
				Reply:   spec.Message{Type: spec.AppendEntriesResponse, Has: spec.MsgSuccess, To: 1, Term: 1, Success: true},
			}
			var w stalls.Watcher
			for b.Loop() {
				c.Request.LogIndex++
				for id := spec.ID(2); int(id) <= servers; id++ {
					c.Request.To, c.Reply.From = id, id
					w.SeeCall(view, a, c, &c.Request, &c.Reply)
				}
			}
		})
	}
}
