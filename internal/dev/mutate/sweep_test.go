package mutate

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
)

var (
	sweepSeed   = flag.Uint64("sweep.seed", 1, "chooses the places of the faults")
	sweepPlaces = flag.Int("sweep.places", 1, "how many places of a run get each kind of fault")
)

// TestSweep plants the common bugs in real runs that log little. Each run ends at its fault, so no later line gives that away.
func TestSweep(t *testing.T) {
	paths, err := filepath.Glob("testdata/steps/*.ndjson")
	require.NoError(t, err)
	for format, write := range map[string]func([]step) []step{"json": slices.Clone[[]step], "native": asNative} {
		t.Run(format, func(t *testing.T) {
			planted, found, kinds := 0, 0, make(map[string]bool)
			for _, path := range paths {
				run := readSteps(t, path)
				assert.NotEqual(t, tracecheck.Violation, checkSteps(t, format, write(run)).Verdict(), "%s is legal", path)
				for _, p := range choose(plantings(run)) {
					report := checkSteps(t, format, write(slices.Concat(run[:p.place], p.steps)))
					assert.NotEqual(t, tracecheck.Conforms, report.Verdict(), "%s:%d: %s: %v", path, p.place+1, p.kind, p.steps)
					planted++
					kinds[p.kind] = true
					if report.Verdict() == tracecheck.Violation {
						found++
					} else {
						t.Logf("%s:%d: %s: %s: %v", path, p.place+1, report.Verdict(), p.kind, p.steps)
					}
				}
			}
			t.Logf("%d of %d faults are violations", found, planted)
			assert.GreaterOrEqual(t, 100*found, 95*planted)
			assert.Greater(t, len(kinds), 20)
		})
	}
}

// step is a line of JSON.
type step map[string]any

func (s step) text(key string) string {
	text, _ := s[key].(string)
	return text
}

func (s step) number(key string) float64 {
	n, _ := s[key].(float64)
	return n
}

func (s step) has(key string) bool { return s[key] != nil }

// with returns a copy of s that has other values too.
func (s step) with(values step) step {
	merged := maps.Clone(s)
	maps.Copy(merged, values)
	return merged
}

// pick returns some values of s under new keys. names has each old key, followed by its new one.
func (s step) pick(names ...string) step {
	picked := step{}
	for pair := range slices.Chunk(names, 2) {
		if s.has(pair[0]) {
			picked[pair[1]] = s[pair[0]]
		}
	}
	return picked
}

func readSteps(t *testing.T, path string) (run []step) {
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	for line := range bytes.Lines(data) {
		var s step
		require.NoError(t, json.Unmarshal(line, &s))
		run = append(run, s)
	}
	return run
}

func checkSteps(t *testing.T, adapter string, run []step) *tracecheck.Report {
	var lines bytes.Buffer
	for _, s := range run {
		require.NoError(t, json.NewEncoder(&lines).Encode(s))
	}
	report, err := tracecheck.Check(&lines, tracecheck.Options{Adapter: adapter})
	require.NoError(t, err)
	require.NotEqual(t, tracecheck.Damaged, report.Verdict(), "%v", report.Err())
	return report
}

// planting is a fault, as the steps that replace the rest of a run from some place on.
type planting struct {
	kind  string
	place int
	steps []step
}

// choose draws some plantings of each kind.
func choose(all []planting) (chosen []planting) {
	rand.New(rand.NewPCG(*sweepSeed, 0)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	taken := make(map[string]int)
	for _, p := range all {
		if taken[p.kind]++; taken[p.kind] <= *sweepPlaces {
			chosen = append(chosen, p)
		}
	}
	return chosen
}

// plantings returns every fault that fits somewhere in a run.
func plantings(run []step) (all []planting) {
	groups := make(map[string]*sweptGroup)
	for place, s := range run {
		name := s.text("group")
		if groups[name] == nil {
			groups[name] = &sweptGroup{servers: map[string]*sweptServer{}, committed: map[float64]float64{}, applied: map[float64]string{}}
		}
		faults := groups[name].faults(s)
		for _, kind := range slices.Sorted(maps.Keys(faults)) {
			all = append(all, planting{kind, place, faults[kind]})
		}
		groups[name].note(s)
	}
	return all
}

// sweptGroup is what the earlier lines of a group have stated.
type sweptGroup struct {
	servers   map[string]*sweptServer
	committed map[float64]float64 // by the term of the leader that has said so
	applied   map[float64]string  // who first applied a command at an index
}

type sweptServer struct {
	term, commit float64 // the highest since its start
	promised     float64 // the highest term in which it has voted or led
	leads        float64 // the term that it leads, or 0
}

func (g *sweptGroup) server(name string) *sweptServer {
	g.servers[name] = cmp.Or(g.servers[name], &sweptServer{})
	return g.servers[name]
}

// other returns a server that is none of some, or "".
func (g *sweptGroup) other(some ...string) string {
	for _, name := range slices.Sorted(maps.Keys(g.servers)) {
		if !slices.Contains(some, name) {
			return name
		}
	}
	return ""
}

func (g *sweptGroup) committedBefore(term float64) (index float64) {
	for t, n := range g.committed {
		if t < term {
			index = max(index, n)
		}
	}
	return index
}

func (g *sweptGroup) note(s step) {
	own, term := g.server(s.text("server")), s.number("currentTerm")
	if term > own.term {
		own.term, own.leads = term, 0
	}
	switch s.text("action") {
	case "Restart":
		own.term, own.commit, own.leads = term, 0, 0
	case "BecomeFollower", "Stop":
		own.leads = 0
	case "VoteAccepted":
		own.promised = max(own.promised, term)
	case "BecomeLeader":
		own.promised, own.leads = max(own.promised, term), term
	case "AdvanceCommitIndex":
		own.commit = max(own.commit, s.number("commitIndex"))
		if own.leads != 0 && own.leads == term {
			g.committed[term] = own.commit
		}
	case "Apply":
		if s.has("command") && s.has("index") {
			g.applied[s.number("index")] = cmp.Or(g.applied[s.number("index")], s.text("server"))
		}
	}
}

// faults returns the steps that may take the place of s, by the kind of their fault.
func (g *sweptGroup) faults(s step) map[string][]step {
	name, action, term := s.text("server"), s.text("action"), s.number("currentTerm")
	own, needed := g.server(name), g.committedBefore(term)
	bare := s.pick("server", "server", "group", "group", "action", "action")
	inTerm := bare.with(step{"currentTerm": term})
	faults := make(map[string][]step)
	plantIf := func(fits bool, kind string, steps ...step) {
		if fits {
			faults[kind] = steps
		}
	}
	plantIf(term > 0 && own.term > 1 && action != "Restart", "the term falls in "+action, s.with(step{"currentTerm": own.term - 1}))
	switch action {
	case "Restart":
		plantIf(own.promised > 0, "a restart loses one term", bare.with(step{"currentTerm": own.promised - 1}))
	case "Timeout":
		plantIf(needed > 1, "a candidate without a committed entry wins", inTerm.with(step{"ownLastIndex": needed - 1}), inTerm.with(step{"action": "BecomeLeader"}))
	case "VoteAccepted":
		candidate := cmp.Or(s.text("candidateId"), name)
		rival, votesForOther := g.other(name, candidate), term > 0 && candidate != name
		plantIf(votesForOther && rival != "", "a second vote", s, s.with(step{"candidateId": rival}))
		logs := step{"ownLastIndex": 99.0, "ownLastTerm": term - 1, "candidateLastIndex": 98.0, "candidateLastTerm": term - 1}
		plantIf(votesForOther && term > 1, "a vote for a shorter log", s.with(logs))
	case "BecomeLeader":
		plantIf(term > 0 && g.other(name) != "", "a second leader", s, inTerm.with(step{"server": g.other(name)}))
		plantIf(needed > 1, "a leader lacks a committed entry", inTerm.with(step{"ownLastIndex": needed - 1}))
	case "ClientRequest":
		plantIf(needed > 1, "a leader appends over a committed entry", inTerm.with(step{"index": needed}))
	case "HandleAppendEntries":
		accepts := step{"messageTerm": term, "from": s["from"], "prevLogIndex": 99.0, "prevLogTerm": term, "entries": []any{}, "success": true}
		conflict := step{"ownLastIndex": 99.0, "ownLastTerm": term - 1}
		plantIf(term > 1 && s.has("from"), "a follower ignores the previous entry", inTerm.with(accepts).with(conflict))
	case "AdvanceCommitIndex":
		plantIf(own.commit > 1, "a committed entry is truncated", bare.with(step{"action": "Truncate", "fromIndex": own.commit}))
		plantIf(own.commit > 1 && own.leads != 0 && own.leads == term, "a leader's commit index falls", s.with(step{"commitIndex": own.commit - 1}))
	case "Apply":
		first := g.applied[s.number("index")]
		plantIf(s.has("command") && first != "" && first != name, "another command is applied", s.with(step{"command": "something else"}))
	}
	return faults
}
