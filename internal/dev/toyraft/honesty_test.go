package toyraft

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

var (
	update = flag.Bool("update", false, "rewrite the table in docs/recorders.md")
	keep   = flag.String("keep", "", "a folder for the traces of the runs that fail")
)

// runsOfBug is how many runs the manual's table has in each cell.
const runsOfBug = 10

func runs() int {
	if testing.Short() {
		return 1
	}
	return runsOfBug
}

// cell counts the answers for one bug in one way of recording.
type cell struct {
	found   int
	omitted bool // the list of some run has left the bug out
}

// isUnproven reports whether the way claims to show the bug, and no run has shown it. The short test goes on until one has.
func (c cell) isUnproven() bool { return c.omitted && c.found == 0 }

// A pass must name each bug that has acted, and a bug that the list leaves out must be found.
func TestAPassNamesTheBugThatHasActed(t *testing.T) {
	table := map[string][]cell{}
	for _, b := range replay.Bugs() {
		cells := make([]cell, len(ways))
		table[b.ID] = cells
		t.Run(b.ID, func(t *testing.T) {
			require.Contains(t, classics, b.ID)
			for seed, acted := uint64(0), 0; acted < runs() || acted < runsOfBug && slices.ContainsFunc(cells, cell.isUnproven); seed++ {
				require.Less(t, seed, uint64(2000), "the bug hardly ever acts")
				c := classics[b.ID].run(t, seed)
				if c == nil {
					continue
				}
				acted++
				for i, w := range ways {
					r, trace := w.check(t, c)
					isListed := slices.Contains(r.Summary.Unseen.IDs(), b.ID)
					if r.Summary.Verdict == replay.Violation {
						cells[i].found++
					}
					cells[i].omitted = cells[i].omitted || !isListed && r.Summary.Unseen != nil
					if r.ExitCode() == 0 && !isListed {
						fail(t, w, seed, r, trace, "the pass does not name the bug")
					}
				}
			}
			for i, w := range ways {
				assert.False(t, cells[i].isUnproven(), "%s: the list leaves the bug out, but no run shows it", w.name)
			}
		})
	}
	if !testing.Short() && !strings.Contains(flag.Lookup("test.run").Value.String(), "/") {
		compareWithManual(t, table)
	}
}

// The ways with more rows and the whole run are what the passes of the others advise, so the advice accuses nobody either.
func TestNoWayAccusesACorrectRun(t *testing.T) {
	for seed := range uint64(4 * runs()) {
		c := legalRun(t, seed)
		for _, w := range ways {
			if r, trace := w.check(t, c); len(r.Findings) > 0 {
				fail(t, w, seed, r, trace, "a correct run has a finding")
			}
		}
	}
}

func fail(t *testing.T, w way, seed uint64, r *report.Report, trace, why string) {
	t.Helper()
	if *keep != "" {
		name := strings.NewReplacer("/", "-", " ", "-").Replace(fmt.Sprint(t.Name(), " ", w.name, " ", seed, ".log"))
		require.NoError(t, os.WriteFile(filepath.Join(*keep, name), []byte(trace), 0o600))
	}
	if len(r.Findings) > 0 {
		why += fmt.Sprintf(": line %d, %s %s", r.Findings[0].Pos.Line, r.Findings[0].Rule.ID, r.Findings[0].Message)
	}
	t.Errorf("%s, seed %d: %s", w.name, seed, why)
}

func compareWithManual(t *testing.T, table map[string][]cell) {
	const page, start = "../../../docs/recorders.md", "| bug | the server |"
	head, rule, body := start, "| --- | --- |", ""
	for _, w := range ways {
		if w.column != "" {
			head, rule = head+" "+w.column+" |", rule+" ---: |"
		}
	}
	for _, b := range replay.Bugs() {
		body += fmt.Sprintf("| `%s` | %s |", b.ID, b.Does)
		for i, c := range table[b.ID] {
			if ways[i].column != "" {
				body += fmt.Sprintf(" %d |", c.found)
			}
		}
		body += "\n"
	}
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	before, rest, _ := strings.Cut(string(text), start)
	_, after, _ := strings.Cut(rest, "\n\n")
	want := before + head + "\n" + rule + "\n" + body + "\n" + after
	if *update {
		require.NoError(t, os.WriteFile(page, []byte(want), 0o600))
		return
	}
	assert.Equal(t, want, string(text), "run this test with -update")
}

// The example of the README and the manual is a run of this Raft.
func TestTheSampleOfStatesIsARun(t *testing.T) {
	c := newCluster(t, 0, false, TermZero)
	defer c.close()
	c.do("a", message{}, (*server).timeOut)
	for _, name := range []string{"b", "a"} { // the request, and its reply
		m := c.network[slices.IndexFunc(c.network, func(m message) bool { return m.Dest == name })]
		c.do(name, m, func(s *server) { s.handle(m.envelope) })
	}
	c.start("b", c.servers["b"].Folder)

	_, trace := way{states: []string{"role", "term", "votedFor", "commitIndex", "log"}}.check(t, c)
	sample, err := os.ReadFile("../../../samples/json/term-lost/trace.ndjson")
	require.NoError(t, err)
	list := func(lines string) string { return "[" + strings.ReplaceAll(strings.TrimSpace(lines), "\n", ",") + "]" }
	assert.JSONEq(t, list(string(sample)), list(trace))
}
