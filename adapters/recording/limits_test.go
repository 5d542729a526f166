package recording_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// In these synthetic runs, "a leader 1 a 0 abc 1 1=abcd" is a state: server, role, term, vote, commit index, voters, and the terms of
// its entries. The second of those sets the voters.
const (
	aLeads  = "a candidate 1 a 0 abc; b follower 1 a 0 abc; a leader 1 a 0 abc 1; b follower 1 a 0 abc 1; a leader 1 a 1 abc 1;"
	addsD   = aLeads + "a leader 1 a 1 abcd 1 1=abcd; b follower 1 a 1 abcd 1 1=abcd;"
	aLags   = aLeads + "a leader 1 a 1 abc 1 1=abcd 1; b follower 1 a 1 abc 1 1=abcd 1;"
	applied = aLeads + "a leader 1 a 1 abc 1 1=abcd; b follower 1 a 1 abc 1 1=abcd; a leader 1 a 2 abcd 1 1=abcd;"
	removal = applied + "a leader 1 a 2 abcd 1 1=abcd 1=abc; b follower 1 a 2 abcd 1 1=abcd 1=abc;"
	bStands = aLeads + "b candidate 2 b 0 abc 1;"
	twoDone = aLeads + "a leader 1 a 1 abc 1 1; b follower 1 a 1 abc 1 1; a leader 1 a 2 abc 1 1; b follower 1 a 2 abc 1 1;"
)

// excusesAndLimits has each legal run beside the nearest one that breaks a rule.
var excusesAndLimits = []struct{ name, profile, start, legal, faulty, rule string }{
	{"a later entry sets earlier voters", "", addsD + "c follower 1 - 1 abcd 1 1=abcd; a leader 1 a 2 abcd 1 1=abcd;",
		"a leader 1 a 2 abc 1 1=abcd 1=abc; b follower 1 a 2 abc 1 1=abcd; b follower 1 a 2 abc 1 1=abcd 1=abc",
		"b follower 1 a 2 abc 1 1=abcd", "M05"},
	{"the log has the same voters twice", "", addsD + "c follower 1 - 1 abcd 1 1=abcd; a leader 1 a 2 abc 1 1=abcd 1=abc; c follower 1 - 2 abc 1 1=abcd 1=abc;" +
		"a leader 1 a 3 abc 1 1=abcd 1=abc; a leader 1 a 3 abcd 1 1=abcd 1=abc 1=abcd;",
		"b follower 1 a 3 abc 1 1=abcd 1=abc 1=abcd",
		"b follower 1 a 3 abcd 1 1=abcd 1=abc 1=abcd; c follower 1 - 3 abcd 1 1=abcd 1=abc 1=abcd; a leader 1 a 4 abcd 1 1=abcd 1=abc 1=abcd;" +
			"a leader 1 a 4 abc 1 1=abcd 1=abc 1=abcd", "M05"},
	{"the entry of the voters is lost", "", aLeads + "a leader 1 a 1 abcd 1 1=abcd; b candidate 2 b 0 abc 1; c follower 2 b 0 abc; b leader 2 b 0 abc 1 2;",
		"a follower 2 - 1 abc 1 2", "a follower 2 - 1 abc 1 1=abcd", "M05"},
	{"the log is applied again after a restart", "configOnApply", applied + "b follower 1 a 2 abcd 1 1=abcd;",
		"b restarts; b follower 1 a 2 abcd 1 1=abcd; b follower 1 a 2 abc 1 1=abcd", "b follower 1 a 2 abc 1 1=abcd", "M05"},
	{"a joiner is told the committed voters", "configOnApply", "d follower 0 - 0 d;" + applied + "d follower 1 - 0 abcd;",
		"d follower 1 - 1 abcd 1", "d candidate 2 d 0 abcd", "M05"},
	{"a joiner starts with the committed voters", "configOnApply", applied + "d follower 1 - 0 abcd;",
		"d follower 1 - 1 abcd 1", "d candidate 2 d 0 abcd", "M05"},
	{"only a joiner is ahead of its log", "configOnApply", applied, "d follower 1 - 0 abcd", "b follower 1 a 1 abcd 1 1=abcd", "M05"},
	{"a newcomer campaigns by its starting voters", "", "d follower 0 - 0 abcd;" + addsD, "d candidate 1 d 0 abcd", "d candidate 1 d 0 ad", "M05"},
	{"the voters before the step count the change", "", aLags, "a leader 1 a 2 abcd 1 1=abcd 1", "a leader 1 a 3 abcd 1 1=abcd 1", "C01"},
	{"voters that were left count no more", "", aLags,
		"a leader 1 a 2 abc 1 1=abcd 1", "a leader 1 a 1 abcd 1 1=abcd 1; a leader 1 a 2 abcd 1 1=abcd 1", "C01"},
	{"unless the profile says so", "countsByFormerConfig", addsD, "a leader 1 a 2 abcd 1 1=abcd",
		"a leader 1 a 1 abcd 1 1=abcd 1; b follower 1 a 1 abcd 1 1=abcd 1; a leader 1 a 3 abcd 1 1=abcd 1", "C01"},
	{"voters count only once they are applied", "configOnApply", removal,
		"c follower 1 - 0 abc 1 1=abcd 1=abc; a leader 1 a 3 abc 1 1=abcd 1=abc", "a leader 1 a 3 abc 1 1=abcd 1=abc", "C01"},
	{"a crash hides a win", "", bStands, "c follower 2 b 0 abc; b restarts; b follower 2 b 0 abc 1 2", "b restarts; b follower 2 b 0 abc 1 2", "P03"},
	{"a crash hides an append", "", aLeads + "a leader 1 a 1 abc 1 1; a restarts;", "a follower 1 a 0 abc 1 1 1", "a follower 1 a 0 abc", "P03"},
	{"only a leader's uncounted entry may be unstored", "", aLeads + "a leader 1 a 1 abc 1 1; b follower 1 a 1 abc 1 1;",
		"a restarts; a follower 1 a 0 abc 1", "b restarts; b follower 1 a 0 abc 1", "P03"},
	{"a crash hides a term", "", bStands + "c follower 1 - 0 abc; c restarts;", "c follower 2 - 0 abc", "c follower 0 - 0 abc", "P02"},
	{"a crash hides a truncation", "", bStands + "a leader 1 a 1 abc 1 1; c follower 1 - 0 abc 1 1; a restarts; a follower 1 a 0 abc 1; a follower 2 b 0 abc 1;",
		"b leader 2 b 0 abc 1 2; c restarts; c follower 2 - 0 abc 1", "c restarts; c follower 2 - 0 abc 1", "P03"},
	{"a crash hides a vote", "", bStands + "a leader 1 a 1 abc 1 1;",
		"c follower 1 - 0 abc 1; c restarts; c follower 2 b 0 abc 1", "c follower 1 - 0 abc 1 1; c restarts; c follower 2 b 0 abc 1 1", "V03"},
	{"a crash brings back no replaced entry", "", bStands + "a leader 1 a 1 abc 1 1; c follower 2 b 0 abc; b leader 2 b 0 abc 1 2;",
		"a restarts; a follower 2 - 0 abc 1 1; b restarts; b follower 2 b 0 abc 1",
		"a follower 2 - 1 abc 1 2; a restarts; a follower 2 - 0 abc 1 1", "P03"},
	{"the role changes before the term", "", "a candidate 1 a 0 abc; b follower 1 a 0 abc; b candidate 1 a 0 abc;",
		"b candidate 2 b 0 abc", "b leader 1 a 0 abc", "V07"},
	{"a late request lowers the commit index", "commitMayFall", twoDone,
		"b follower 1 a 1 abc 1 1; b candidate 2 b 1 abc 1 1; c follower 2 b 0 abc; b leader 2 b 1 abc 1 1", "a leader 1 a 1 abc 1 1", "C06"},
}

func TestExcusesAndTheirLimits(t *testing.T) {
	for _, c := range excusesAndLimits {
		t.Run(c.name, func(t *testing.T) {
			assert.Empty(t, brokenRules(t, c.profile, c.start+c.legal, false), "the machine and States.tla allow the legal run")
			assert.Empty(t, brokenRules(t, c.profile, c.start+c.legal, true), "it passes with only the ends of its logs")
			assert.Contains(t, brokenRules(t, c.profile, c.start+c.faulty, false), c.rule)
		})
	}
}

// Once the entry of the later voters is in use, it must not be taken for an earlier entry with the same voters.
func TestVotersGoBackAfterLaterCommit(t *testing.T) {
	const run = addsD + "a leader 1 a 1 abcd 1 1=abcd 1; b follower 1 a 1 abcd 1 1=abcd 1; c follower 1 - 1 abcd 1 1=abcd 1;" +
		"a leader 1 a 3 abcd 1 1=abcd 1; b follower 1 a 3 abcd 1 1=abcd 1;"
	assert.Empty(t, brokenRules(t, "commitMayFall", run+"b follower 1 a 1 abcd 1 1=abcd 1", false))
	findings := findingsOf(t, "commitMayFall", run+"b follower 1 a 1 abc 1 1=abcd 1", false, false)
	require.NotEmpty(t, findings)
	assert.Contains(t, findings[0].Message, "went back from configuration {a b c d} to {a b c}")
}

func TestVotersGoBackToBootstrappedOnes(t *testing.T) {
	const removesC = "a follower 1 - 3 abc E; b follower 1 - 3 abc E; c follower 1 - 3 - E; a candidate 2 a 3 abc E; b follower 2 a 3 abc E;" +
		"a leader 2 a 3 abc E 2; b follower 2 a 3 abc E 2; a leader 2 a 4 abc E 2; a leader 2 a 4 abc E 2 2=ab; b follower 2 a 4 abc E 2 2=ab;" +
		"a leader 2 a 5 ab E 2 2=ab;"
	after := func(profile, steps string) []*report.Finding {
		return findingsOf(t, profile, strings.ReplaceAll(removesC+steps, "E", "1=a 1=ab 1=abc"), false, false)
	}
	assert.Empty(t, after("configOnApply", "c follower 2 - 3 a E 2 2=ab; c follower 2 - 3 ab E 2 2=ab; c follower 2 - 3 abc E 2 2=ab"),
		"it applies its first entries late")
	findings := after("", "a leader 2 a 5 abc E 2 2=ab")
	require.Len(t, findings, 1)
	assert.Contains(t, findings[0].Message, "went back from configuration {a b} to {a b c}")
}

func TestUnshownEntrySetsVoters(t *testing.T) {
	assert.Empty(t, brokenRules(t, "", aLeads+"a leader 1 a 1 abcd 1 1", true))
	assert.Contains(t, brokenRules(t, "", aLeads+"a leader 1 a 1 abcd 1 1", false), "M05", "all entries are shown")
	const twoChanges = aLeads + "a leader 1 a 1 ab 1; a leader 1 a 1 a 1"
	assert.Empty(t, brokenRules(t, "", twoChanges+" 1", true))
	assert.Contains(t, brokenRules(t, "", twoChanges, true), "M05", "one entry cannot hold both")

	const bootstrapped = "a follower 1 - 3 abc 1 1 1; b follower 1 - 3 - 1 1 1; a candidate 2 a 3 abc 1 1 1; b follower 2 a 3 - 1 1 1; a leader 2 a 3 abc 1 1 1 2;"
	assert.Empty(t, brokenRules(t, "configOnApply", bootstrapped+"b follower 2 a 3 a 1 1 1; b follower 2 a 3 ab 1 1 1", true), "it applies its first entries late")
	assert.Contains(t, brokenRules(t, "", "a candidate 1 a 0 abc; b follower 1 a 0 abc; a leader 1 a 0 abcd", true), "M05", "there is no entry")
}

func TestEndsOfBootstrappedLogs(t *testing.T) {
	const election = "a candidate 2 a 0 abc E; b follower 2 a 0 abc; a leader 2 a 0 abc E; b follower 2 a 0 abc E; a leader 2 a 0 abc E 2;" +
		"b restarts; b follower 2 a 0 abc E; b follower 2 a 0 abc E 2; a leader 2 a 2 abc E 2"
	for _, entry := range []string{"0=abc", "1=abc"} {
		for _, start := range []string{"", "a follower 0 - 0 -;"} {
			run := strings.ReplaceAll(start+"a follower 1 - 0 abc E;"+election, "E", entry)
			assert.Empty(t, brokenRules(t, "", run, true), run)
		}
	}
	assert.NotEmpty(t, brokenRules(t, "", "a follower 1 - 0 abc; a follower 1 - 0 abc 1", true), "this entry has set no voters")
}

// brokenRules checks a run. Unless it shows only the ends of its logs, States.tla checks it too.
func brokenRules(t *testing.T, profile, run string, onlyEnds bool) (ids []string) {
	for _, f := range findingsOf(t, profile, run, onlyEnds, !onlyEnds) {
		t.Log(f.Message)
		ids = append(ids, f.Rule.ID)
	}
	return ids
}

func findingsOf(t *testing.T, profile, run string, onlyEnds, withModule bool) []*report.Finding {
	if profile != "" {
		profile = strconv.Quote(profile) + ":true"
	}
	var trace strings.Builder
	fmt.Fprintf(&trace, `{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true,"profile":{%s}}`+"\n", profile)
	for step := range strings.SplitSeq(run, ";") {
		require.NoError(t, json.NewEncoder(&trace).Encode(lineOfWords(strings.Fields(step), onlyEnds)))
	}
	o, err := check.NewOptions("", "", false)
	require.NoError(t, err)
	o.Module = withModule
	reports, err := check.All(t.Context(), []check.Source{{Name: "trace", Pipe: strings.NewReader(trace.String())}}, o)
	require.NoError(t, err)
	return reports[0].Findings
}

func lineOfWords(words []string, onlyEnds bool) map[string]any {
	if words[1] == "restarts" {
		return map[string]any{"restart": words[0]}
	}
	voters := func(names string) any { return map[string]any{"voters": strings.Split(strings.Trim(names, "-"), "")} }
	state := map[string]any{
		"server": words[0], "role": words[1], "term": json.Number(words[2]), "votedFor": strings.Trim(words[3], "-"),
		"commitIndex": json.Number(words[4]), "config": voters(words[5]), "lastLogIndex": len(words) - 6, "lastLogTerm": 0,
	}
	log := []any{}
	for i, word := range words[6:] {
		term, names, setsVoters := strings.Cut(word, "=")
		entry := map[string]any{"index": i + 1, "term": json.Number(term)}
		if setsVoters {
			entry["config"] = voters(names)
		}
		log, state["lastLogTerm"] = append(log, entry), json.Number(term)
	}
	if !onlyEnds {
		state["log"] = log
	}
	return state
}
