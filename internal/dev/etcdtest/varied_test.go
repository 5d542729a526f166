//go:build with_tla

package etcdtest

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"
)

var (
	runs  = flag.Int("runs", 300, "number of clusters to run")
	first = flag.Int64("seed", time.Now().UnixNano()%1_000_000_000, "seed of the first cluster")
	lines = flag.Int("lines", 3000, "length of a trace")
)

// TestVariedSetUps runs new clusters and checks the trace of each, first as it is and then
// with lines left out. To repeat a failure: -seed N -runs 1.
func TestVariedSetUps(t *testing.T) {
	failed := 0
	for seed := *first; seed < *first+int64(*runs); seed++ {
		c := run(t, seed)
		for _, v := range c.views() {
			wrong := check(v.lines, v.whole)
			if v.whole && c.explains(wrong) { // the partial views may show its consequences
				t.Logf("seed %d meets a fault of the library: %s", seed, wrong)
				break
			}
			if wrong != "" {
				t.Errorf("seed %d, %s: %s\n%+v\nthe trace is in %s", seed, v.name, wrong, c.setup, keep(v.lines))
				failed++
				break
			}
		}
	}
	t.Logf("%d of %d clusters flagged, seeds from %d on", failed, *runs, *first)
}

// explains reports whether a finding names a published fault, and a crash of the run has set that fault up.
func (c *cluster) explains(finding string) bool {
	return c.lostCandidacy && strings.Contains(finding, "issue 551") || c.toreChange && strings.Contains(finding, "issue 558")
}

// run runs the cluster of a seed. raft takes its election timeouts from crypto/rand, and
// sleeps before it traces a receipt: here it sleeps on the clock of a bubble, which costs no time.
func run(t *testing.T, seed int64) (c *cluster) {
	cryptotest.SetGlobalRandom(t, uint64(seed))
	synctest.Test(t, func(*testing.T) { c = record(seed, *lines) })
	return c
}

// A view is a trace as a user may have it.
type view struct {
	name  string
	lines [][]byte
	whole bool // no line is missing
}

func (c *cluster) views() []view {
	all := c.trace.lines
	alone := strconv.FormatUint(c.pick().id, 10)
	views := []view{
		{"whole trace", all, true},
		{"tracing switched on midway", all[c.rand.Intn(len(all)):], false},
		{"file of server " + alone + " alone", c.trace.of(alone), false},
	}
	if !c.reused { // else the lines that tell the old server from the new one may be missing
		views = append(views, view{"tracing switched on server by server", c.trace.rollout(c.rand.Intn), false})
	}
	return views
}

// TestSeedsRepeat holds that a seed decides everything.
func TestSeedsRepeat(t *testing.T) {
	for seed := *first; seed < *first+5; seed++ {
		if !reflect.DeepEqual(run(t, seed).trace, run(t, seed).trace) {
			t.Errorf("seed %d has two traces", seed)
		}
	}
}

// TestRareRuns repeats runs that new seeds seldom produce.
func TestRareRuns(t *testing.T) {
	for seed, what := range map[int64]string{
		880773050: "two of three servers restart with a vote and an empty log, so they look like a new cluster",
		171486474: "a server that was taken for part of a new cluster restarts before its next line in the old one",
		470375069: "a server learns a term through a pre-vote, from a peer that was taken for part of a new cluster",
		171487938: "the leader has removed itself when the operator adds a server again",
		643876484: "a leader appends in the term of the bootstrapped entries, and a restarted server applies them all again",
	} {
		for _, v := range run(t, seed).views() {
			if wrong := check(v.lines, v.whole); wrong != "" {
				t.Errorf("seed %d (%s), %s: %s\nthe trace is in %s", seed, what, v.name, wrong, keep(v.lines))
			}
		}
	}
}

// TestRareRunsOfModule repeats runs in which the lines hide from Raft.tla what has happened.
func TestRareRunsOfModule(t *testing.T) {
	defer func(was bool) { *withModule = was }(*withModule)
	*withModule = true
	for seed, what := range map[int64]string{
		6400085:   "a request replaces entries by as many others, and commits some of them",
		64200031:  "a restart brings back an older log of the same length",
		470375069: "a term comes from a peer that was taken for part of a new cluster",
	} {
		for _, v := range run(t, seed).views() {
			if wrong := check(v.lines, v.whole); wrong != "" {
				t.Errorf("seed %d (%s), %s: %s\nthe trace is in %s", seed, what, v.name, wrong, keep(v.lines))
			}
		}
	}
}

// keep writes a trace to a temporary file that outlasts the test, and returns its path.
func keep(lines [][]byte) string {
	f, err := os.CreateTemp("", "etcdtest-*.ndjson")
	must(err)
	_, err = f.Write(append(bytes.Join(lines, []byte("\n")), '\n'))
	must(errors.Join(err, f.Close()))
	return f.Name()
}
