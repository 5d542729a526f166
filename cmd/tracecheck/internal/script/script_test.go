package script

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const sample = `{"version":1,"nodes":3,"seed":7,"timeout":1000,"steps":[
{"id":1,"do":"timeout","server":"n0"},
{"id":2,"do":"deliver","server":"n1","after":5,"message":{"from":"n0","kind":"RequestVoteRequest","cause":1}},
{"id":3,"do":"cut_power","server":"n1","seed":4,"cut":{"at":"sync","later":1}}
]}
`

func TestStoredForm(t *testing.T) {
	s, err := parse([]byte(sample))
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "script.json")
	require.NoError(t, s.Save(path))
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, sample, string(text))
}

func TestDamagedScripts(t *testing.T) {
	for _, c := range [][3]string{
		{"\n]}\n", "", "line 4: the script is damaged"},
		{`"version":1`, `"version":2`, "upgrade tracecheck"},
		{`"version":1,`, ``, "no script of a hunt"},
		{`"after":5`, `"after":"5"`, "line 3: the script is damaged"},
		{`"after":5`, `"after":-5`, "step 2 has an"},
		{`"after"`, `"aftre"`, "aftre"},
		{`"nodes":3`, `"flaky":{"failed":3,"replays":0},"nodes":3`, `"flaky" must have`},
		{`"nodes":3`, `"nodes":300`, "from 3 to 9"},
		{`"do":"timeout"`, `"do":"dance"`, `step 1 does "dance"`},
		{`"do":"timeout"`, `"do":"timeout","times":2`, `which only a write can have`},
		{`"do":"timeout"`, `"do":"write","times":1001`, `not from 1 to 1000`},
		{`"from":"n0"`, `"from":"n7"`, `step 2 names the server "n7"`},
	} {
		_, err := parse([]byte(strings.Replace(sample, c[0], c[1], 1)))
		require.ErrorContains(t, err, c[2])
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(sample))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := parse(text)
		require.NotEqual(t, s == nil, err == nil)
	})
}

func TestShrinkKeepsWhatIsNeeded(t *testing.T) {
	var steps []Step
	for id := range 500 {
		steps = append(steps, Step{ID: id + 1, Do: Write, Server: "n0"})
	}
	for _, i := range []int{3, 200, 201, 470} {
		steps[i].Do = Restart
	}
	needed := []Step{steps[3], steps[200], steps[201], steps[470]}
	fails := func(candidate []Step) bool {
		lacks := func(n Step) bool { return !slices.ContainsFunc(candidate, func(s Step) bool { return s.ID == n.ID }) }
		return !slices.ContainsFunc(needed, lacks)
	}
	for _, width := range []int{1, 8} {
		require.Equal(t, needed, Shrink(t.Context(), steps, width, func(candidates [][]Step) (int, []Step) {
			if first := slices.IndexFunc(candidates, fails); first >= 0 {
				return first, candidates[first]
			}
			return -1, nil
		}))
	}
}

// TestShrinkGathersCalls: the finding needs 50 entries, and a server takes calls only after it has timed out. Each of the six
// has taken ten, so hardly a step could go by itself.
func TestShrinkGathersCalls(t *testing.T) {
	var steps []Step
	for _, name := range Names(6) {
		steps = append(steps, Step{Do: TimeOut, Server: name})
		steps = append(steps, slices.Repeat([]Step{{Do: Read, Server: name}, {Do: Write, Server: name}}, 5)...)
	}
	fails := func(candidate []Step) bool {
		leader, entries := "", 0
		for _, step := range candidate {
			if step.Do == TimeOut {
				leader = step.Server
			} else if step.Server == leader {
				entries += step.Calls()
			}
		}
		return entries >= 50
	}
	shrunk := Shrink(t.Context(), steps, 1, func(candidates [][]Step) (int, []Step) {
		if first := slices.IndexFunc(candidates, fails); first >= 0 {
			return first, candidates[first]
		}
		return -1, nil
	})
	require.Len(t, shrunk, 2)
	require.Equal(t, 50, shrunk[1].Times)
}

func TestShortenedBurstKeepsItsDeliveries(t *testing.T) {
	burst := func(times int, delivered ...int) []Step {
		steps := []Step{{ID: 1, Do: Write, Times: times}}
		for _, nth := range delivered {
			steps = append(steps, Step{Do: Deliver, Message: Message{Cause: 1, Nth: nth}})
		}
		return steps
	}
	require.Equal(t, burst(9, 0, 1), shortened(burst(24, 0, 1), 0, 15))
	require.Equal(t, burst(9, 0, 7), shortened(burst(24, 0, 22), 0, 15))
	require.Equal(t, burst(9), shortened(burst(9), 0, 9))
}

// TestShrinkKeepsTimes: the finding needs a read at 90 ms, and the ticks before it only make that time pass.
func TestShrinkKeepsTimes(t *testing.T) {
	var steps []Step
	for i := range int64(9) {
		steps = append(steps, Step{ID: int(i + 1), Do: Tick, Server: "n0", At: (i + 1) * 10_000})
	}
	steps = append(steps, Step{ID: 10, Do: Read, Server: "n0", At: 90_000})
	shrunk := Shrink(t.Context(), steps, 1, func(candidates [][]Step) (int, []Step) {
		for i, candidate := range candidates {
			var now int64
			for _, step := range candidate {
				if now += step.After; step.Do == Tick {
					now += 10_000
				} else if now == 90_000 {
					return i, candidate
				}
			}
		}
		return -1, nil
	})
	require.Equal(t, []Step{{ID: 10, Do: Read, Server: "n0", After: 90_000, At: 90_000}}, shrunk)
}

// TestShrinkThinsAtOnce: every tenth of 500 steps is needed, so no long part can go.
func TestShrinkThinsAtOnce(t *testing.T) {
	var steps []Step
	for id := 1; id <= 500; id++ {
		steps = append(steps, Step{ID: id, Do: Deliver, Server: "n0", Needs: []int{id - 10}})
	}
	isSpare := func(s Step) bool { return s.ID%10 != 0 }
	needed := slices.DeleteFunc(slices.Clone(steps), isSpare)
	var tried []string
	Shrink(t.Context(), steps, 1, func(candidates [][]Step) (int, []Step) {
		for _, c := range candidates {
			require.NotContains(t, tried, fmt.Sprint(c))
			tried = append(tried, fmt.Sprint(c))
			if len(slices.DeleteFunc(slices.Clone(c), isSpare)) == len(needed) {
				return 0, c
			}
		}
		return -1, nil
	})
	require.Contains(t, tried[:10], fmt.Sprint(needed))
}
