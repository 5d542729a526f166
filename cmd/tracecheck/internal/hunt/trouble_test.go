package hunt

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// Programs that misbehave in other ways than by breaking Raft.

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// altered is the correct Raft, with print in charge of each line that it prints after ten seconds.
func altered(print func(line []byte, out, stderr io.Writer, exit func())) program {
	correct := toy(1)
	return func(ctx context.Context, folder string, in io.Reader, out, stderr io.Writer) {
		ctx, exit := context.WithCancel(ctx)
		defer exit()
		from := time.Now().Add(10 * time.Second)
		correct(ctx, folder, in, writerFunc(func(line []byte) (int, error) {
			if time.Now().Before(from) {
				return out.Write(line)
			}
			print(line, out, stderr, exit)
			return len(line), nil
		}), stderr)
	}
}

func TestCrashIsAnAlarm(t *testing.T) {
	r := huntFor(t, altered(func(_ []byte, _, stderr io.Writer, exit func()) {
		fmt.Fprint(stderr, "an old line\npanic: index out of range\n", strings.Repeat("a frame\n", 100))
		exit()
	}), Options{For: time.Minute})
	require.NoError(t, r.err)
	require.Equal(t, replay.Alarm, r.report.Summary.Verdict, r)
	require.Equal(t, []string{"A07"}, r.rules())
	require.Equal(t, "printed: panic: index out of range", r.report.Findings[0].Why[0].What)
}

func TestSignalsOnTheVirtualClockAreNoAlarm(t *testing.T) {
	r := huntFor(t, altered(func(_ []byte, _, stderr io.Writer, exit func()) {
		fmt.Fprint(stderr, "fatal error: select on synctest channel from outside bubble\n", strings.Repeat("\ta frame\n", 100))
		exit()
	}), Options{For: time.Minute})
	require.ErrorContains(t, r.err, "signal.Notify")
	require.Empty(t, r.rules())
}

func TestRunsThatShowTooLittle(t *testing.T) {
	for why, c := range map[string]struct {
		program program
		budget  time.Duration
	}{
		"no progress after healing": {altered(func([]byte, io.Writer, io.Writer, func()) {}), time.Minute},
		"reached too little":        {toy(1), 4 * time.Second},
		"floods the network": {altered(func(_ []byte, out, _ io.Writer, _ func()) {
			_, _ = out.Write(bytes.Repeat([]byte(`{"src":"n0","dest":"c9","body":{"type":"again"}}`+"\n"), 7000))
		}), time.Minute},
	} {
		r := huntFor(t, c.program, Options{For: c.budget})
		require.NoError(t, r.err, why)
		require.Equal(t, replay.Inconclusive, r.report.Summary.Verdict, r)
		require.Contains(t, r.report.Summary.Doubt.Why, why)
	}
}

func TestProgramsOffTheProtocol(t *testing.T) {
	prints := func(text string) program {
		return func(ctx context.Context, _ string, _ io.Reader, out, _ io.Writer) {
			_, _ = io.WriteString(out, text)
			<-ctx.Done()
		}
	}
	for message, p := range map[string]program{
		`printed a line that is no message: "Listening"`: prints("Listening\n"),
		"did not answer init within 60 seconds":          prints(""),
		"without ending the line":                        prints(strings.Repeat("x", maxLine+1)),
		`"seq-kv", which is neither`:                     prints(`{"src":"n0","dest":"seq-kv","body":{}}` + "\n"),
		"ended before it answered init":                  func(context.Context, string, io.Reader, io.Writer, io.Writer) {},
	} {
		require.ErrorContains(t, huntFor(t, p, Options{For: time.Minute}).err, message)
	}
}

// TestReplyToAnEarlierLife: the new life of a server has used the same id for another call.
func TestReplyToAnEarlierLife(t *testing.T) {
	newLife := func() *life { return &life{killed: make(chan struct{})} }
	old, restarted, callee := newLife(), newLife(), newLife()
	reply := func(id string) *message {
		m := &message{from: "n1", to: "n0", sender: callee, receiver: restarted, body: `{"in_reply_to":` + id + `}`}
		m.address()
		return m
	}
	callee.owe(&message{from: "n0", sender: old, body: `{"msg_id":7}`})
	close(old.killed)
	callee.owe(&message{from: "n0", sender: restarted, body: `{"msg_id":7}`})
	callee.owe(&message{from: "n0", sender: restarted, body: `{"msg_id":8}`})
	require.True(t, reply("7").callerIsGone())
	require.False(t, reply("8").callerIsGone())
}
