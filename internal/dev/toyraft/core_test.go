package toyraft

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/spec/own"
)

var firstSeed = flag.Uint64("seed", 0, "the first run of TestEditedStates")

// differences are the kinds of states about which the machine and States.tla disagree on purpose, with the reasons.
var differences = map[string]string{
	"only the machine: V02": "the core lets a candidate vote for another, as raft.tla does",
	"only the machine: V04": "the core lets a follower vote for itself",
	"only the machine: V05": "the core lets a candidate skip terms",
	"only the machine: V06": "the core lets a leader campaign without stepping down",
	"only the machine: V13": "the core lets a follower enter a term that nobody has begun",

	"only the module: V05 a new term":                   "the machine lets a follower turn candidate and vote without a new term",
	"only the module: V11 the term has a leader":        severalMessages,
	"only the module: V12 a follower takes":             severalMessages,
	"only the module: P03 keeps its entries":            "the machine lets the hidden step before a crash take a later leader's entries",
	"only the module: V03 up to date, for the leader":   "that vote decides nothing, and some programs note their leader in votedFor",
	"only the module: V04 was asked, at a restart":      "the machine checks only what a restart must keep, since the last step before a crash may have no state",
	"only the module: C03 was told, as a former leader": "the machine lets it show a commit later for which it had the copies as leader",
}

const severalMessages = "the machine lets one step take a leader's entries and then enter a later term"

// edits change one value of a state.
var edits = []struct {
	name  string
	apply func(state object, voters []string, r *rand.Rand)
}{
	{"term", func(s object, _ []string, r *rand.Rand) { s["term"] = neighbour(s["term"], r) }},
	{"commit", func(s object, _ []string, r *rand.Rand) { s["commitIndex"] = neighbour(s["commitIndex"], r) }},
	{"role", func(s object, _ []string, r *rand.Rand) {
		s["role"] = []string{"follower", "candidate", "leader"}[r.IntN(3)]
	}},
	{"vote", func(s object, voters []string, r *rand.Rand) {
		s["votedFor"] = nil
		if i := r.IntN(len(voters) + 1); i < len(voters) {
			s["votedFor"] = voters[i]
		}
	}},
	{"drop", func(s object, _ []string, _ *rand.Rand) {
		log := s["log"].([]object)
		s["log"] = log[:max(0, len(log)-1)]
	}},
	{"add", func(s object, _ []string, _ *rand.Rand) {
		s["log"] = append(slices.Clone(s["log"].([]object)), object{"term": max(1, s["term"].(int)), "command": 1 << 30})
	}},
}

func neighbour(n any, r *rand.Rand) int { return max(0, n.(int)+2*r.IntN(2)-1) }

// TestEditedStates cuts a legal run, and edits its last state. The machine and the module must both accept it, or both refuse it.
func TestEditedStates(t *testing.T) {
	clusters, editsOfRun := uint64(40), 25
	if testing.Short() {
		clusters, editsOfRun = 2, 15
	}
	counts := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+clusters; seed++ {
		c, r := legalRun(t, seed), rand.New(rand.NewPCG(seed, 0))
		lines := statesOf(c)
		require.Equal(t, "both accept", compare(t, encode(t, lines)), "seed %d", seed)
		for n := 0; n < editsOfRun; {
			at, edit := 1+len(c.voters)+r.IntN(len(lines)-1-len(c.voters)), edits[r.IntN(len(edits))]
			state := maps.Clone(lines[at])
			if state["role"] != nil {
				edit.apply(state, c.voters, r)
			}
			if fmt.Sprint(state) == fmt.Sprint(lines[at]) {
				continue
			}
			n++
			trace := encode(t, append(lines[:at:at], state))
			kind := narrow(compare(t, trace), lines[:at], state)
			counts[kind]++
			if strings.HasPrefix(kind, "both") || differences[kind] != "" {
				continue
			}
			t.Errorf("seed %d, edit %d of the %s: %s", seed, n, edit.name, kind)
			if *keep != "" {
				require.NoError(t, os.WriteFile(filepath.Join(*keep, fmt.Sprintf("edit-%d-%d.ndjson", seed, n)), []byte(trace), 0o600))
			}
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		t.Log(counts[kind], kind)
	}
	assert.Positive(t, counts["both accept"])
	assert.Positive(t, counts["both refuse"])
}

// statesOf returns the lines of a run, with whole logs after their snapshots.
func statesOf(c *cluster) []object {
	w := way{states: []string{"role", "term", "votedFor", "commitIndex", "log"}}
	lines := []object{{"tracecheck": 1, "voters": c.voters, "wholeRun": true}}
	for _, e := range c.steps {
		for _, line := range w.lines(&e, false) {
			if covered := e.after.lastIndex() - len(e.after.Log); line["role"] != nil {
				line["snapshotIndex"], line["snapshotTerm"] = covered, e.after.termAt(covered)
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func encode(t *testing.T, lines []object) string {
	var trace strings.Builder
	for _, line := range lines {
		require.NoError(t, json.NewEncoder(&trace).Encode(line))
	}
	return trace.String()
}

var quoted = regexp.MustCompile(`"[^"]*"|$`)

// compare says who refuses a trace, and by which rule or guard.
func compare(t *testing.T, trace string) string {
	o, err := check.NewOptions("", "", false)
	require.NoError(t, err)
	o.Module = true
	reports, err := check.All(context.Background(), []check.Source{{Name: "trace", Pipe: strings.NewReader(trace)}}, o)
	require.NoError(t, err)
	var machine, module string
	for _, f := range slices.Backward(reports[0].Findings) {
		if f.Rule == own.Rules[0] {
			module = "only the module: " + strings.Trim(quoted.FindString(f.Message), `"`)
		} else {
			machine = "only the machine: " + f.Rule.ID
		}
	}
	switch {
	case module == "" && reports[0].Summary.Module.Unchecked, strings.Contains(machine, ": Q"):
		return "unread"
	case machine == "" && module == "":
		return "both accept"
	case machine != "" && module != "":
		return "both refuse"
	}
	return machine + module
}

// narrow adds to a kind of difference the circumstance that may excuse it.
func narrow(kind string, before []object, state object) string {
	hasLed := func(server, term any) bool {
		return slices.ContainsFunc(before, func(s object) bool { return s["server"] == server && s["term"] == term && s["role"] == "leader" })
	}
	log, committed := state["log"].([]object), state["commitIndex"].(int)-state["snapshotIndex"].(int)
	isOwn := func(entry object) bool { return hasLed(state["server"], entry["term"]) }
	switch guard := strings.TrimPrefix(kind, "only the module: "); {
	case guard == "V03 up to date" && hasLed(state["votedFor"], state["term"]):
		return kind + ", for the leader"
	case guard == "V04 was asked" && before[len(before)-1]["restart"] != nil:
		return kind + ", at a restart"
	case guard == "C03 was told" && slices.ContainsFunc(log[committed-1:], isOwn):
		return kind + ", as a former leader"
	}
	return kind
}
