package hunt

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/dev/toyraft"
	"github.com/tracecheck/tracecheck/spec"
)

// TestWhatMayCarryAWrite gives a server one input after the other. After those with a "+", it sends a message of an unknown kind.
func TestWhatMayCarryAWrite(t *testing.T) {
	type input struct {
		do      script.Verb
		m       *message
		overdue bool
	}
	inputs := map[string]input{
		"read": {do: read}, "overdue read": {do: read, overdue: true}, "write": {do: write}, "change": {do: script.SetVoters},
		"tick":            {do: script.Tick},
		"heartbeat":       {do: script.Deliver, m: &message{kind: replicate}},
		"acknowledgement": {do: script.Deliver, m: &message{kind: ack, agrees: true}},
		"forwarded read":  {do: script.Deliver, m: &message{}},
		"forwarded write": {do: script.Deliver, m: &message{mayCarryWrite: true}},
	}
	mayCarry := func(virtual bool, openWrites int, steps ...string) bool {
		r, s := &run{}, &server{}
		r.virtual, r.openWrites = virtual, openWrites
		m := &message{sender: &life{server: s}}
		for _, step := range steps {
			sends := step[0] == '+'
			if sends {
				step = step[1:]
			}
			require.Contains(t, inputs, step)
			s.beginStep(script.Step{Do: inputs[step].do}, inputs[step].m, inputs[step].overdue)
			if sends {
				r.noteForward(m)
			}
		}
		return m.mayCarryWrite
	}
	for why, steps := range map[string][]string{
		"it is forwarded at once":         {"+write"},
		"it is forwarded again":           {"+forwarded write"},
		"it waits for a leader":           {"write", "+heartbeat"},
		"it goes in a batch with a read":  {"write", "+read"},
		"its timer fires in a later read": {"write", "+read", "+overdue read"},
		"it is next in a queue":           {"write", "+read", "+forwarded read"},
		"it is retried":                   {"+write", "+tick"},
		"it is a change of the voters":    {"+change"},
	} {
		require.True(t, mayCarry(true, 1, steps...), why)
	}
	for why, steps := range map[string][]string{
		"the server never had one":  {"read", "+tick"},
		"it has left before a read": {"+write", "+overdue read"},
		"a leader probes":           {"+write", "+forwarded read"},
		"a leader confirms a read":  {"+write", "+acknowledgement"},
	} {
		require.False(t, mayCarry(true, 1, steps...), why)
	}
	require.False(t, mayCarry(true, 0, "write", "+tick"), "every write is answered")
	require.True(t, mayCarry(false, 1, "+write", "+read"), "the real clock has no steps")
}

func delivery(id int, to, from, kind string, cause int) script.Step {
	return script.Step{ID: id, Do: script.Deliver, Server: to, Message: script.Message{From: from, Kind: kind, Cause: cause}}
}

// election makes a server the leader with one vote, in the steps from id to id+4.
func election(id int, leader, voter string) []script.Step {
	return []script.Step{
		{ID: id, Do: script.TimeOut, Server: leader}, delivery(id+1, voter, leader, ask.String(), id), delivery(id+2, leader, voter, vote.String(), id+1),
		{ID: id + 3, Do: script.TimeOut, Server: leader}, delivery(id+4, voter, leader, replicate.String(), id+3),
	}
}

func TestOnlyAForwardedReadArrivesTwice(t *testing.T) {
	h := &hunt{Options: Options{Launch: launch(virtualToy())}, scratch: t.TempDir()}
	steps := append(election(1, "n0", "n1"),
		script.Step{ID: 6, Do: write, Server: "n1", Key: 1, Value: 1}, delivery(7, "n0", "n1", "write", 6), delivery(8, "n0", "n1", "write", 6),
		script.Step{ID: 9, Do: read, Server: "n1", Key: 1}, delivery(10, "n0", "n1", "read", 9), delivery(11, "n0", "n1", "read", 9))
	synctest.Test(t, func(t *testing.T) {
		h.began = time.Now()
		arrivals := counts{}
		for _, step := range h.playScript(t.Context(), script.Script{Nodes: 3, Steps: steps}).steps {
			arrivals[step.Message.Kind]++
		}
		require.Equal(t, 1, arrivals["write"])
		require.Equal(t, 2, arrivals["read"])
	})
}

// TestStaleReadsAreNoLoss: the script ends with two reads at a deposed leader, so its own history looks like a loss.
func TestStaleReadsAreNoLoss(t *testing.T) {
	steps := append(election(1, "n0", "n1"), election(6, "n1", "n2")...)
	steps = append(steps,
		script.Step{ID: 11, Do: write, Server: "n1", Value: 1},
		delivery(12, "n2", "n1", replicate.String(), 11), delivery(13, "n1", "n2", ack.String(), 12),
		script.Step{ID: 14, Do: read, Server: "n0"}, script.Step{ID: 15, Do: read, Server: "n0"})
	for _, shrinkFor := range []time.Duration{0, time.Minute} {
		o := Options{For: shrinkFor}
		o.Replay(&script.Script{Nodes: 3, Steps: steps})
		r := huntFor(t, virtualToy(toyraft.LocalRead), o)
		require.Equal(t, []string{"H09"}, r.rules())
		require.Contains(t, r.report.Findings[0].Message, "stale read")
	}
}

// TestEchoKeepsTheOrder looks at the steps that an echo adds to a leader's term.
func TestEchoKeepsTheOrder(t *testing.T) {
	h := &hunt{Options: Options{Launch: launch(virtualToy())}, scratch: t.TempDir()}
	steps := append(election(1, "n0", "n1"), delivery(6, "n0", "n1", ack.String(), 5),
		script.Step{ID: 7, Do: read, Server: "n1"}, delivery(8, "n0", "n1", "read", 7))
	synctest.Test(t, func(t *testing.T) {
		h.began = time.Now()
		seen := map[int]bool{}
		for seed := range uint64(12) {
			r := h.playScript(t.Context(), script.Script{Nodes: 3, Seed: seed, Steps: steps}, func(r *run) { newWalker(r).echo("n0") })
			var kinds []string
			for _, step := range r.steps[len(steps):] {
				kinds = append(kinds, step.Message.Kind)
			}
			input := []string{spec.RequestVoteResponse.String(), ack.String(), "read"}
			require.Equal(t, input[len(input)-len(kinds):], kinds)
			seen[len(kinds)] = true
		}
		require.Equal(t, map[int]bool{1: true, 2: true, 3: true}, seen, "each kind begins a stretch")
	})
}
