package hunt

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/power"
	"github.com/tracecheck/tracecheck/internal/dev/toyraft"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// These tests run whole hunts with servers that are goroutines. What the hunt takes for the real clock is that of synctest.

// goroutine is a [child.Process].
type goroutine struct {
	io.Reader
	io.Writer
	kill func()
	done chan struct{}

	mu      sync.Mutex
	resumed chan struct{} // nil unless it is paused
}

type program func(ctx context.Context, folder string, in io.Reader, out, stderr io.Writer)

func launch(run program) child.Launch {
	return func(s child.Setting) (child.Process, error) {
		ctx, cancel := context.WithCancel(context.Background())
		in, toIn := io.Pipe()
		fromOut, out := io.Pipe()
		g := &goroutine{Reader: fromOut, Writer: toIn, done: make(chan struct{})}
		g.kill = func() {
			cancel()
			g.Pause(false)
			in.Close()
			out.Close()
		}
		go func() {
			defer close(g.done)
			defer g.kill()
			defer func() {
				if cause := recover(); cause != nil { // the process crashes
					fmt.Fprintln(s.Stderr, "panic:", cause)
				}
			}()
			run(ctx, s.Folder, in, pausing{g, out}, s.Stderr)
		}()
		return g, nil
	}
}

func (g *goroutine) Disk() *power.Disk { return nil }

func (g *goroutine) Kill() { g.kill() }

func (g *goroutine) Wait() string {
	<-g.done
	return "exit status 2"
}

func (g *goroutine) Pause(paused bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.resumed != nil {
		close(g.resumed)
	}
	if g.resumed = nil; paused {
		g.resumed = make(chan struct{})
	}
}

// pausing stops a server at the next line that it prints.
type pausing struct {
	of  *goroutine
	out io.Writer
}

func (p pausing) Write(line []byte) (int, error) {
	p.of.mu.Lock()
	resumed := p.of.resumed
	p.of.mu.Unlock()
	if resumed != nil {
		<-resumed
	}
	return p.out.Write(line)
}

func toy(seed uint64, bugs ...toyraft.Bug) program {
	var starts atomic.Uint64
	return func(ctx context.Context, folder string, in io.Reader, out, _ io.Writer) {
		dice := rand.New(rand.NewPCG(seed, starts.Add(1)))
		toyraft.Run(ctx, in, out, toyraft.Config{Folder: folder, Timeout: time.Second, Bugs: bugs, Rand: dice, Hunted: true})
	}
}

type result struct {
	*Outcome
	report *report.Report
	err    error
}

func (r result) rules() (ids []string) {
	for _, f := range r.report.Findings {
		ids = append(ids, f.Rule.ID)
	}
	return ids
}

// notes returns the texts of a topic.
func (r result) notes(topic string) (text string) {
	for _, n := range r.report.Summary.Notes {
		if n.Topic == topic {
			text += n.Text + "\n"
		}
	}
	return text
}

func (r result) String() string {
	faults, _ := os.ReadFile(r.Log)
	text := fmt.Sprintf("%s\n%s: %s", faults, r.report.Summary.Verdict, r.report.Summary.Doubt.Why)
	for _, f := range r.report.Findings {
		text += fmt.Sprintf("\n%s %s: %s", f.Pos, f.Rule.ID, f.Message)
	}
	return text
}

func huntFor(t *testing.T, p program, o Options) (r result) {
	o.Launch, o.Folder = launch(p), t.TempDir()
	synctest.Test(t, func(t *testing.T) { r.Outcome, r.err = Run(t.Context(), o) })
	if r.Outcome != nil {
		reports, err := check.Files(r.Evidence(), o.Check)
		require.NoError(t, err)
		require.Len(t, reports, 1)
		r.report = reports[0]
		r.Describe(r.report, false)
	}
	return r
}

// playing makes all hunts of a test play one scene.
func playing(t *testing.T, name string) {
	all := scenes
	t.Cleanup(func() { scenes = all })
	only := *all[slices.IndexFunc(all, func(s *scene) bool { return s.name == name })]
	only.fits = nil
	scenes = []*scene{&only}
}

// TestScenesFindTheirBugs: each bug is found by the scene that was written for it, under a rule that fits.
func TestScenesFindTheirBugs(t *testing.T) {
	cases := map[toyraft.Bug]struct {
		scene string
		rules []string
	}{
		toyraft.LogNotStored:     {"restart-all", []string{"V10", "V03", "I04"}},
		toyraft.VoteNotStored:    {"rivals-and-restart", []string{"V01"}},
		toyraft.TermNotStored:    {"restart-without-vote", []string{"I06"}},
		toyraft.VoteErased:       {"rivals", []string{"V01"}},
		toyraft.LongerLogWins:    {"longer-older-log", []string{"V03"}},
		toyraft.LateVote:         {"late-to-candidate", []string{"V07"}},
		toyraft.ObeysOldLeader:   {"stale-leader", []string{"V16"}},
		toyraft.PrevTermIgnored:  {"prev-conflict", []string{"L01"}},
		toyraft.AlwaysTruncates:  {"late-to-follower", []string{"V10"}},
		toyraft.MatchFromOwnLog:  {"late-to-leader", []string{"C01"}},
		toyraft.Figure8:          {"figure-8", []string{"C02"}},
		toyraft.LocalRead:        {"paused-leader", []string{"H09"}},
		toyraft.SnapshotTermLost: {"snapshot", []string{"V10"}},
		toyraft.StaleSnapshot:    {"late-after-snapshot", []string{"V10"}},

		toyraft.OldAcknowledgement:   {"late-to-reelected", []string{"C01"}},
		toyraft.LateRejection:        {"late-to-leader", []string{"A07"}},
		toyraft.SnapshotKeepsTail:    {"snapshot-over-conflict", []string{"L01", "V10"}},
		toyraft.AcknowledgesWholeLog: {"acknowledged-stale-entries", []string{"C01"}},
	}
	for _, bug := range toyraft.Bugs {
		t.Run(string(bug), func(t *testing.T) {
			playing(t, cases[bug].scene)
			o, verdict := Options{For: 10 * time.Minute, Durable: true, Seed: 1}, replay.Violation
			switch bug {
			case toyraft.OldAcknowledgement:
				o.Nodes = 5
			case toyraft.LateRejection:
				verdict = replay.Alarm
			}
			r := huntFor(t, toy(1, bug), o)
			require.NoError(t, r.err)
			require.Equal(t, verdict, r.report.Summary.Verdict, r)
			require.True(t, slices.ContainsFunc(r.rules(), func(id string) bool { return slices.Contains(cases[bug].rules, id) }), r)
			require.Less(t, r.Elapsed, 10*time.Minute, "it stops at the violation")
		})
	}
}

var seeds = flag.Uint64("seeds", 1, "how many hunts to run for each size of cluster")

func TestCorrectRaftPasses(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	for _, nodes := range []int{3, 5} {
		for seed := range *seeds {
			r := huntFor(t, toy(seed), Options{For: 90 * time.Second, Nodes: nodes, Durable: true, Seed: seed})
			require.NoError(t, r.err)
			require.Equal(t, replay.Conforms, r.report.Summary.Verdict, r)
			for _, s := range r.report.Summary.Situations {
				if slices.Contains([]string{"second-candidate", "stale-leader", "restart-with-entries", "snapshot-overtakes-log"}, s.Name) {
					require.NotZero(t, s.Count, s.Name)
				}
			}
			require.InDelta(t, 0.8, r.timeout.Seconds(), 0.3, "the longest election timeout is a second")
		}
	}
}

func TestScenesNameSituations(t *testing.T) {
	for _, s := range scenes {
		for _, name := range s.causes {
			require.True(t, slices.ContainsFunc(replay.Situations(), func(known replay.Situation) bool { return known.Name == name }), name)
		}
	}
}
