package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/formal"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/own"
)

func TestModulesArePrinted(t *testing.T) {
	out, _, code := tracecheck(t, "spec", "modules")
	require.Zero(t, code)
	for _, want := range []string{" MODULE Raft ", "==> raft/binding.yaml <==", " MODULE KRaft ", "==> kraft/binding.yaml <==", " MODULE Core ", " MODULE States "} {
		require.Contains(t, out, want)
	}
}

// TestOwnVariant goes the way of spec/formal/README.md: the module that is written accepts a real trace and refuses a faulty
// one, and an edit of it counts.
func TestOwnVariant(t *testing.T) {
	const sample = "../../samples/native/instrument-your-raft/trace.ndjson"
	dir := t.TempDir()
	_, _, code := tracecheck(t, "spec", "modules", dir)
	require.Zero(t, code)
	module := filepath.Join(dir, "raft", "Raft.tla")
	check := func(trace string) (report string, code int) {
		out, summary, code := tracecheck(t, "check", "--spec", module, "-m", filepath.Join(dir, "raft", "binding.yaml"), trace)
		return out + summary, code
	}
	edit := func(from, to, old, now string) {
		text, err := os.ReadFile(from)
		require.NoError(t, err)
		require.Contains(t, string(text), old)
		require.NoError(t, os.WriteFile(to, []byte(strings.Replace(string(text), old, now, 1)), 0o644))
	}

	report, code := check(sample)
	require.Zero(t, code, report)
	require.Contains(t, report, "conforms")

	faulty := filepath.Join(dir, "faulty.ndjson")
	edit(sample, faulty, `"AdvanceCommitIndex","after":{"commitIndex":1,`, `"AdvanceCommitIndex","after":{"commitIndex":4,`)
	report, code = check(faulty)
	require.Equal(t, 1, code, report)
	require.Contains(t, report, "CommitPart(n2, 4) is not a step of Raft.tla")

	edit(module, module, `/\ IsQuorum(i, Electors(i))`, `/\ votesGranted[i] = Server`)
	report, code = check(sample)
	require.NotZero(t, code, report)
	require.Contains(t, report, "BecomeLeader(n2) is not a step of Raft.tla")

	_, complaint, code := tracecheck(t, "spec", "modules", dir)
	require.Equal(t, 3, code)
	require.Contains(t, complaint, "exists already, so nothing was written")
}

// TestPlaces: what a rule names as its place is defined in that module, and explain says so.
func TestPlaces(t *testing.T) {
	defined := make(map[string]bool)
	for _, name := range formal.Specifications {
		m, err := formal.Parse(formal.Folder(name), name)
		require.NoError(t, err)
		for definition := range m.Defs {
			defined[name+"!"+definition] = true
		}
	}
	for _, r := range allRules() {
		for _, place := range strings.Fields(r.Place) {
			require.True(t, defined[place], "%s names %s", r.ID, place)
		}
		hasOrigin := r.Place != "" || r.Cite != "" || r.Quality() || r.Alarm() || slices.Contains(own.Rules, r)
		require.True(t, hasOrigin, "%s has neither a place nor a source", r.ID)
	}
	for rule, want := range map[string]string{
		"V01": "place    HandleRequestVoteRequest in Raft.tla",
		"I01": "place    ElectionSafety in Raft.tla; ElectionSafety in KRaft.tla",
		"R01": "place    in neither Raft.tla nor KRaft.tla: it comes from the source below",
	} {
		out, _, _ := tracecheck(t, "explain", rule)
		require.Contains(t, out, want)
	}
	out, _, _ := tracecheck(t, "rules", "-o", "json")
	require.Equal(t, "Raft!HandleRequestVoteRequest", gjson.Get(out, `#(id=="V01").places.0`).String())
}

// TestEveryRuleHasPlace: each finding of the two machines names an action or an invariant of its module.
func TestEveryRuleHasPlace(t *testing.T) {
	for module, rules := range map[string][]*spec.Rule{"Raft": spec.Rules, "KRaft": kraft.Rules} {
		for _, r := range rules {
			require.Contains(t, " "+r.Place, " "+module+"!", r.ID)
		}
	}
}

// TestSpecRaft: each sample of the native format and of etcd-io/raft gets the same verdict with --spec raft, and the module
// refuses a faulty one at the line of the first violation.
func TestSpecRaft(t *testing.T) {
	t.Parallel()
	var traces []string
	for _, folder := range []string{"native", "etcd-raft", "hashicorp-wrapped"} {
		found, err := filepath.Glob("../../samples/" + folder + "/*/trace.*json")
		require.NoError(t, err)
		traces = append(traces, found...)
	}
	require.Greater(t, len(traces), 20)
	for _, trace := range traces {
		plain, _, want := tracecheck(t, "check", "-o", "json", trace)
		out, problems, status := tracecheck(t, "check", "--spec", "raft", trace)
		require.Equal(t, want, status, trace)
		says := "are allowed by Raft.tla"
		if want == 1 {
			says = "Raft.tla rejects line " + gjson.Get(plain, `traces.0.findings.#(class=="violation").position.line`).String() + "\n"
		} else if strings.Contains(trace, "restart-after-change") {
			says = "not checked against Raft.tla"
		}
		require.Contains(t, out+problems, says, trace)
	}
}
