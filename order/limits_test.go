package order

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// written is the lines of one server.
type written struct{ lines []*Line }

func (w *written) Ahead(k int) *Line {
	if k >= len(w.lines) {
		return nil
	}
	return w.lines[k]
}

func (w *written) Take() { w.lines = w.lines[1:] }

// add appends a line, whose time is so long after the start. Its action may be nil.
func (w *written) add(at time.Duration, a *spec.Action) *Line {
	l := &Line{Action: a, Time: int64(time.Hour + at), Grain: 1}
	w.lines = append(w.lines, l)
	return l
}

// mergeOf merges the lines of the servers 1 and 2, which show both ends of each message.
func mergeOf(groups int, one, two *written) *Merge {
	all := &spec.Groups{}
	for _, name := range []string{"", "other"}[:groups] {
		g := all.Get(name, spec.Profile{}, bothEnds)
		g.Server([]byte("1"))
		g.Server([]byte("2"))
	}
	return NewMerge(all, []string{"1", "2"}, []Lines{one, two})
}

func drain(m *Merge) {
	for m.Next() >= 0 {
	}
}

// ends returns the two ends of a message from one of the two servers to the other.
func ends(t spec.MessageType, from spec.ID, term uint64) (send, receive *spec.Action) {
	m := spec.Message{Type: t, From: from, To: 3 - from, Term: term, Has: spec.MsgTerm}
	return &spec.Action{Kind: spec.Send, Server: m.From, Message: m}, &spec.Action{Kind: spec.Receive, Server: m.To, Message: m}
}

// TestTolerance: a message that seems to arrive less than 5 ms before it was sent is not reported, nor is one whose stamps
// are coarser than the difference.
func TestTolerance(t *testing.T) {
	contradictions := func(early, grain time.Duration) int {
		one, two := &written{}, &written{}
		send, receive := ends(spec.RequestVoteRequest, 1, 1)
		one.add(early, send).Grain = int64(grain)
		two.add(0, receive)
		m := mergeOf(1, one, two)
		drain(m)
		return len(m.Clocks())
	}
	require.Zero(t, contradictions(5*time.Millisecond-1, 1))
	require.Equal(t, 1, contradictions(5*time.Millisecond, 1))
	require.Zero(t, contradictions(time.Second-1, time.Second))
	require.Equal(t, 1, contradictions(time.Second, time.Second))
}

// TestWindow: two servers wait for each other. If both messages are sent within 512 lines, the server that is further behind
// continues. If one is sent later, the server that waits for it does.
func TestWindow(t *testing.T) {
	first := func(sentInLine int) int {
		one, two := &written{}, &written{}
		oneSends, twoReceives := ends(spec.RequestVoteRequest, 1, 1)
		twoSends, oneReceives := ends(spec.RequestVoteRequest, 2, 1)
		one.add(0, oneReceives)
		for len(one.lines) < sentInLine-1 {
			one.add(0, nil)
		}
		one.add(0, oneSends)
		two.add(time.Second, twoReceives)
		two.add(time.Second, twoSends)
		return 1 + mergeOf(1, one, two).Next()
	}
	require.Equal(t, 1, first(512))
	require.Equal(t, 2, first(513))
}

// TestMailSize: where the logs of one group show only elections, a message is remembered for at least 512 later ones to its
// receiver, and for fewer than 1,024. Otherwise the numbers are 8,192 and 16,384.
func TestMailSize(t *testing.T) {
	remembered := func(groups int, others spec.MessageType, before, after int) bool {
		one, two := &written{}, &written{}
		send, receive := ends(spec.RequestVoteRequest, 1, 1)
		for i := range before + 1 + after {
			if other, _ := ends(others, 1, uint64(i+2)); i != before {
				one.add(0, other)
			} else {
				one.add(0, send)
			}
		}
		two.add(time.Second, nil) // it comes to the receipt when all is sent
		two.add(time.Second, receive)
		drain(mergeOf(groups, one, two))
		return receive.Flags&spec.Unplaced == 0
	}
	for _, c := range []struct {
		name   string
		groups int
		others spec.MessageType
		size   int
	}{
		{"only elections", 1, spec.RequestVoteRequest, 512},
		{"entries", 1, spec.AppendEntriesRequest, 8192},
		{"heartbeats", 1, spec.HeartbeatRequest, 8192},
		{"elections of several groups", 2, spec.RequestVoteRequest, 8192},
	} {
		require.True(t, remembered(c.groups, c.others, c.size-1, c.size), c.name)
		require.False(t, remembered(c.groups, c.others, c.size-1, c.size+1), c.name)
		require.True(t, remembered(c.groups, c.others, 0, 2*c.size-1), c.name)
		require.False(t, remembered(c.groups, c.others, 0, 2*c.size), c.name)
	}
}
