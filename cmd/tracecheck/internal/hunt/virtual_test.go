package hunt

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/dev/toyraft"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// virtualToy accepts the virtual clock.
func virtualToy(bugs ...toyraft.Bug) program {
	return func(ctx context.Context, folder string, in io.Reader, out, _ io.Writer) {
		dice := rand.New(rand.NewPCG(0, 0))
		toyraft.Run(ctx, in, out, toyraft.Config{Folder: folder, Timeout: time.Second, Bugs: bugs, Rand: dice, Hunted: true, Virtual: true})
	}
}

// filtered changes each line that a program prints. The function also gets the name of the server.
func filtered(p program, change func(name, line string) string) program {
	return func(ctx context.Context, folder string, in io.Reader, out, stderr io.Writer) {
		var rest string
		p(ctx, folder, in, writerFunc(func(text []byte) (n int, err error) {
			lines := strings.Split(rest+string(text), "\n")
			rest = lines[len(lines)-1]
			for _, line := range lines[:len(lines)-1] {
				_, err = fmt.Fprintln(out, change(filepath.Base(folder), line))
			}
			return len(text), err
		}), stderr)
	}
}

func replayed(t *testing.T, path string, p program) result {
	s, err := script.Load(path)
	require.NoError(t, err)
	var o Options
	o.Replay(s)
	r := huntFor(t, p, o)
	require.NoError(t, r.err)
	return r
}

func contents(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

func TestFindingsShrinkToRegressionTests(t *testing.T) {
	bugs := []toyraft.Bug{toyraft.LogNotStored}
	if !testing.Short() {
		bugs = append(bugs, toyraft.VoteErased, toyraft.LocalRead, toyraft.HalfOfJoint, toyraft.StaleSnapshot)
	}
	for _, bug := range bugs {
		found := huntFor(t, virtualToy(bug), Options{Durable: true, Seed: 1, maxRuns: 200})
		require.Equal(t, replay.Violation, found.report.Summary.Verdict, found)
		require.Contains(t, found.notes("script"), "The run repeats")
		require.LessOrEqual(t, strings.Count(found.notes("step"), "\n"), 40, bug)

		again := replayed(t, found.Script, virtualToy(bug))
		require.Equal(t, contents(t, found.Trace), contents(t, again.Trace))
		require.Equal(t, contents(t, found.History), contents(t, again.History))
		mended := replayed(t, found.Script, virtualToy())
		require.Zero(t, mended.report.ExitCode(), mended)
		require.Contains(t, mended.notes("replay"), "still applied")
	}
}

// TestStoredScript plays one of version 1, which every later release must be able to do.
func TestStoredScript(t *testing.T) {
	const path = "testdata/vote-not-stored.json"
	r := replayed(t, path, virtualToy(toyraft.VoteNotStored))
	require.Equal(t, []string{"V01"}, r.rules())
	require.Regexp(t, `\d\. n\d is killed; restarts`, r.notes("step"))

	mute := filtered(virtualToy(), func(_, line string) string { return strings.Replace(line, `"dest":"n`, `"dest":"c9`, 1) })
	for why, p := range map[string]program{"no longer sends any": mute, "needs the virtual clock": toy(1)} {
		r := replayed(t, path, p)
		require.Equal(t, 4, r.report.ExitCode(), r)
		require.Contains(t, r.report.Summary.Doubt.Why, why)
	}
}

// flakyToy has a bug in every third cluster.
func flakyToy() program {
	var clusters sync.Map
	var count atomic.Int64
	return func(ctx context.Context, folder string, in io.Reader, out, stderr io.Writer) {
		number, _ := clusters.LoadOrStore(filepath.Dir(folder), sync.OnceValue(func() int64 { return count.Add(1) }))
		if number.(func() int64)()%3 == 0 {
			virtualToy(toyraft.VoteNotStored)(ctx, folder, in, out, stderr)
		} else {
			virtualToy()(ctx, folder, in, out, stderr)
		}
	}
}

func TestFlakyScripts(t *testing.T) {
	s, err := script.Load("testdata/vote-not-stored.json")
	require.NoError(t, err)
	o := Options{For: time.Minute}
	o.Replay(s)
	found := huntFor(t, flakyToy(), o)
	require.Equal(t, []string{"V01"}, found.rules())
	require.Contains(t, found.notes("script"), "of 20 showed the finding")
	require.Contains(t, found.notes("script"), "one replay first differed at step")
	s, err = script.Load(found.Script)
	require.NoError(t, err)
	require.InDelta(t, 6.5, s.Flaky.Failed, 0.5)
	require.Equal(t, 1, replayed(t, found.Script, flakyToy()).report.ExitCode())

	require.Equal(t, usualReplays, replaysFor(&script.Odds{Failed: 19, Replays: 20}))
	require.Equal(t, 89, replaysFor(&script.Odds{Failed: 2, Replays: 20}))
}

func TestReplayThatBreaksAnotherRule(t *testing.T) {
	s, err := script.Load("testdata/vote-not-stored.json")
	require.NoError(t, err)
	s.Finding = "I01"
	var o Options
	o.Replay(s)
	require.Contains(t, huntFor(t, virtualToy(toyraft.VoteNotStored), o).notes("replay"), "kept for I01, but this replay has first shown V01")
}

// TestShrinkingGoesOnFromAScript: the kept script has steps that its finding does not need.
func TestShrinkingGoesOnFromAScript(t *testing.T) {
	s, err := script.Load("testdata/vote-not-stored.json")
	require.NoError(t, err)
	needed := len(s.Steps)
	s.Steps = append([]script.Step{{ID: 90, Do: script.Read, Server: "n0"}, {ID: 91, Do: script.Read, Server: "n1"}}, s.Steps...)
	o := Options{For: time.Minute}
	o.Replay(s)
	s, err = script.Load(huntFor(t, virtualToy(toyraft.VoteNotStored), o).Script)
	require.NoError(t, err)
	require.LessOrEqual(t, len(s.Steps), needed)
	require.Nil(t, s.Flaky)
}

// TestLongRunGivesWayToAnother pretends that no step can go from a long script.
func TestLongRunGivesWayToAnother(t *testing.T) {
	if testing.Short() {
		t.Skip("it searches for seconds; make test-long runs it")
	}
	s, err := script.Load("testdata/vote-not-stored.json")
	require.NoError(t, err)
	s.Steps = append(slices.Repeat([]script.Step{{ID: 90, Do: script.Read, Server: "n0"}}, 70), s.Steps...)
	h := &hunt{Options: Options{Launch: launch(virtualToy(toyraft.VoteNotStored)), Durable: true, Seed: 1, maxRuns: 200}, scratch: t.TempDir()}
	synctest.Test(t, func(t *testing.T) {
		h.began = time.Now()
		long := shrunk{run: h.playScript(t.Context(), *s)}
		require.Greater(t, long.size(), readableSteps)
		other := h.startOver(t.Context(), long, &tally{runs: 1}, lessons{timeout: time.Second})
		require.Equal(t, "V01", other.finding)
		require.Less(t, len(other.story), 20)

		unrepeated := shrunk{run: &run{checks: long.checks, hunt: h, plan: plan{folder: t.TempDir()}}}
		require.NotEmpty(t, h.startOver(t.Context(), unrepeated, &tally{runs: 1}, lessons{timeout: time.Second}).story)

		h.script = s
		require.Same(t, long.run, h.startOver(t.Context(), long, &tally{runs: 1}, lessons{timeout: time.Second}).run)
	})
}

// TestWeighedRunShrinksInFewReplays: the steps that an old acknowledgement needs are spread over three terms.
func TestWeighedRunShrinksInFewReplays(t *testing.T) {
	h := &hunt{Options: Options{Launch: launch(virtualToy(toyraft.OldAcknowledgement)), Durable: true}, scratch: t.TempDir()}
	playing(t, "late-to-reelected")
	synctest.Test(t, func(t *testing.T) {
		h.began = time.Now()
		found := h.play(t.Context(), plan{nodes: 5, seed: 1, drive: (*run).explore, lessons: lessons{timeout: time.Second}})
		require.Equal(t, "C01", found.finding)
		small, _ := h.reproduce(t.Context(), found, 0, new(tally))
		whole := small.asScript()

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		replays := 0
		steps := script.Shrink(ctx, whole.Steps, 1, func(candidates [][]script.Step) (int, []script.Step) {
			for _, steps := range candidates {
				if replays++; replays == 12 {
					cancel()
				}
				shorter := whole
				shorter.Steps = steps
				if r := h.playScript(t.Context(), shorter); r.shows(found) {
					return 0, r.steps
				}
			}
			return -1, nil
		})
		require.Less(t, len(steps), len(whole.Steps)/2)
	})
}

func TestBurstIsOneStep(t *testing.T) {
	h := &hunt{Options: Options{Launch: launch(virtualToy())}, scratch: t.TempDir()}
	deliver := func(id int, to, from string, kind spec.MessageType, cause, nth int) script.Step {
		return script.Step{ID: id, Do: script.Deliver, Server: to, Message: script.Message{From: from, Kind: kind.String(), Cause: cause, Nth: nth}}
	}
	synctest.Test(t, func(t *testing.T) {
		h.began = time.Now()
		r := h.playScript(t.Context(), script.Script{Nodes: 3, Steps: []script.Step{
			{ID: 1, Do: script.TimeOut, Server: "n0"}, deliver(2, "n1", "n0", ask, 1, 0), deliver(3, "n0", "n1", vote, 2, 0),
			{ID: 4, Do: script.Write, Server: "n0", Key: script.Keys - 1, Value: 7, Times: 9},
			deliver(5, "n1", "n0", replicate, 4, 0), deliver(6, "n1", "n0", replicate, 4, 1), deliver(7, "n0", "n1", ack, 6, 0),
		}})
		require.Len(t, r.story, 7)
		require.Regexp(t, `^n0 is asked for a burst of 9 writes, of the values 7-15 .*; does so 6 more times; .*entry 9, after 8@1, commit 0\)$`, r.story[3].sentence())
		require.Contains(t, r.story[5].sentence(), "AppendEntries of step 4 (term 1, entry 2, after 1@1, commit 0)")
		require.Contains(t, r.story[6].sentence(), "confirms the writes of the values 7-8")
		require.Contains(t, contents(t, r.record.History), `"value":[0,8]`)
	})
}

func TestPowerLossThatTestsNothing(t *testing.T) {
	h, took := &hunt{Options: Options{PowerLoss: true}}, tally{kills: 9, losses: 2}
	require.Empty(t, h.powerUntested(took, lessons{syncs: true}))
	require.Contains(t, h.powerUntested(took, lessons{syncs: true, unfollowed: "uses Linux AIO"}), "the program uses Linux AIO")
	require.Contains(t, h.powerUntested(took, lessons{}), "no server synced a file")
	require.Contains(t, h.powerUntested(tally{kills: 9}, lessons{syncs: true}), "never had an unsynced write")
	h.script = new(script.Script)
	require.Empty(t, h.powerUntested(tally{kills: 9}, lessons{syncs: true}), "the missing sync was added")
}

// TestScriptRepeatsItsRun: a replay of all steps writes what the scenes or the walk have written.
func TestScriptRepeatsItsRun(t *testing.T) {
	h := &hunt{Options: Options{Launch: launch(virtualToy()), Durable: true}, scratch: t.TempDir()}
	for _, drive := range []func(*run){(*run).explore, (*run).walk} {
		synctest.Test(t, func(t *testing.T) {
			h.began = time.Now()
			r := h.play(t.Context(), plan{nodes: 3, seed: 2, drive: drive, lessons: lessons{timeout: time.Second}})
			require.True(t, r.passed, r.finding)
			require.Equal(t, contents(t, r.record.Trace), contents(t, h.playScript(t.Context(), r.asScript()).record.Trace))
		})
	}
}

var runs = flag.Int("runs", 4, "how many runs to play on the virtual clock")

func TestCorrectRaftPassesOnTheVirtualClock(t *testing.T) {
	r := huntFor(t, virtualToy(), Options{Durable: true, Seed: 1, maxRuns: *runs + 1})
	require.NoError(t, r.err)
	require.Zero(t, r.report.ExitCode(), r)
	require.NotZero(t, r.configs)
	require.Zero(t, r.undecided)
	require.Equal(t, *runs+1, r.runs)
}

// TestSeedGivesOneHunt takes the first seed whose finding comes so late that its run has the lessons of other runs than the first.
// Which seed that is changes with the walk.
func TestSeedGivesOneHunt(t *testing.T) {
	if testing.Short() {
		t.Skip("it searches for seconds; make test-long runs it")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	options := Options{Durable: true, Seed: 1, maxRuns: 200}
	huntWith := func(workers int) result {
		runtime.GOMAXPROCS(workers)
		return huntFor(t, virtualToy(toyraft.VoteNotStored), options)
	}
	many := huntWith(12)
	for many.runs <= window(0)+1 {
		options.Seed++
		require.LessOrEqual(t, options.Seed, uint64(30), "every seed finds this bug early, so the test needs a rarer one")
		many = huntWith(12)
	}
	t.Logf("seed %d finds the bug in run %d", options.Seed, many.runs)
	one := huntWith(1)
	require.Equal(t, one.tally, many.tally)
	require.Equal(t, contents(t, one.Script), contents(t, many.Script))
	require.Equal(t, contents(t, one.Trace), contents(t, many.Trace))
}

// TestOrderedLinks numbers the messages in their bodies, and looks at those that arrive.
func TestOrderedLinks(t *testing.T) {
	var count atomic.Int64
	numbered := filtered(virtualToy(), func(_, line string) string {
		return strings.Replace(line, `"body":{`, fmt.Sprintf(`"body":{"stamp":"%09d",`, count.Add(1)), 1)
	})
	h := &hunt{Options: Options{Launch: launch(numbered), Ordered: true, Faults: Random}, scratch: t.TempDir()}
	for _, drive := range []func(*run){(*run).explore, (*run).walk} {
		synctest.Test(t, func(t *testing.T) {
			h.began = time.Now()
			r := h.play(t.Context(), plan{nodes: 3, seed: 1, drive: drive, lessons: lessons{timeout: time.Second}})
			last := map[link]string{}
			for line := range strings.Lines(contents(t, r.record.Trace)) {
				if is := gjson.GetMany(line, "delivered", "from", "to", "request.stamp"); is[0].Exists() && is[0].Raw != undelivered {
					l := link{is[1].Str, is[2].Str}
					require.Greater(t, is[3].Str, last[l])
					last[l] = is[3].Str
				}
			}
			require.GreaterOrEqual(t, len(last), 4, "the links of one leader")
		})
	}
}

func TestServersOffTheVirtualClock(t *testing.T) {
	for message, instead := range map[string]string{"did not say within 20s that it is idle": "", "time of its next tick": `{"idle":"soon"}`,
		"has stopped the virtual clock: a mutex": `{"blocked":"a mutex"}`} {
		p := filtered(virtualToy(), func(_, line string) string {
			if strings.HasPrefix(line, `{"idle"`) {
				return instead
			}
			return line
		})
		require.ErrorContains(t, huntFor(t, p, Options{}).err, message)
	}
}
