package rafttest

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	checker "github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// unsafeSteps names the traces in testdata/guards that lose or change a committed entry, each with the rule of the step that
// causes it. Real libraries wrote the last two. The others are synthetic.
var unsafeSteps = map[string]string{
	"commit-outlives-its-log": "P06", "configuration-goes-back": "M08", "deposed-leader-tells-a-later-commit": "C16",
	"founded-twice": "M07", "leads-a-term-twice": "V18", "unchecked-configurations": "C01", "unsent-vote-is-not-judged": "V03",
	"vote-for-a-lost-log": "V17", "wiped-before-its-removal-commits": "M06", "yes-in-an-old-term": "V15",
	"request-after-stepping-down": "C16", "commit-after-stepping-down": "C16",
	"legal-steps-lose-an-entry": "V17", "skipped-command-passes": "C08",
}

func guardTrace(name string) string { return "testdata/guards/" + name + ".ndjson.gz" }

func reportOf(t *testing.T, name string, o checker.Options) *report.Report {
	reports, err := checker.Files([]string{guardTrace(name)}, o)
	require.NoError(t, err)
	return reports[0]
}

// TestUnsafeSteps: the first finding is the cause, and not the damage. The control differs in that step, and conforms.
func TestUnsafeSteps(t *testing.T) {
	for name, rule := range unsafeSteps {
		t.Run(name, func(t *testing.T) {
			r := reportOf(t, name, checker.Options{})
			require.Equal(t, replay.Violation, r.Summary.Verdict)
			require.Equal(t, rule, r.Findings[0].Rule.ID)
			if _, err := os.Stat(guardTrace(name + ".control")); err == nil {
				require.Equal(t, replay.Conforms, reportOf(t, name+".control", checker.Options{}).Summary.Verdict)
			}
		})
	}
}

func written(t *testing.T, r *report.Report) (text string, document gjson.Result) {
	var summary, json bytes.Buffer
	require.NoError(t, report.Summary(&summary, r, report.TextOptions{}))
	require.NoError(t, report.JSON(&json, []*report.Report{r}))
	return summary.String(), gjson.Get(json.String(), "traces.0")
}

func TestHazards(t *testing.T) {
	strict := checker.Options{FailOn: "loss,hazard"}
	for name, issue := range map[string]string{"forgotten-term": "issue 551", "commit-past-request": "issue 733"} {
		r := reportOf(t, "hazard-"+name, checker.Options{})
		text, document := written(t, r)
		require.Equal(t, 1, strings.Count(text, issue), text)
		require.Equal(t, name, document.Get("hazards.0.name").Str)
		require.Positive(t, document.Get("hazards.0.position.line").Int())
		require.Equal(t, 0, r.ExitCode())
		require.Equal(t, 1, reportOf(t, "hazard-"+name, strict).ExitCode())
		require.Equal(t, 0, reportOf(t, "hazard-"+name+".control", strict).ExitCode())
	}
}

func TestAssumptionsAreNamed(t *testing.T) {
	for name, kinds := range map[string][]any{
		"unchecked-configurations":         {"active-configurations", "signed-commits"},
		"wiped-before-its-removal-commits": {"wiped-server"},
		"founded-twice":                    nil,
	} {
		text, document := written(t, reportOf(t, name+".control", checker.Options{}))
		require.ElementsMatch(t, kinds, document.Get("assumptions.#.kind").Value(), name)
		require.Equal(t, kinds != nil, strings.Contains(text, " it is assumed that "), text)
	}
}

// soleVoter is the start of a synthetic trace, in which a has won term 2 and has committed nothing.
const soleVoter = `{"tracecheck":1,"voters":["a"],"profile":{"configOnApply":true},"complete":true,` +
	`"shows":["terms","roles","last-index","entry-terms","commit-index","sent-messages","received-messages","configuration","restarts"],` +
	`"action":"Restart","server":"a","after":{"currentTerm":1,"lastLogIndex":0,"commitIndex":0,"config":["a"]}}
{"action":"Timeout","server":"a","after":{"currentTerm":2}}
{"action":"BecomeLeader","server":"a"}
{"action":"ChangeConfiguration","server":"a","entries":[{"index":1,"term":2,"kind":"config","config":{"voters":["b"],"outgoing":["a"]}}]}
`

// inJoint goes on until a has applied its joint configuration.
const inJoint = `{"action":"AdvanceCommitIndex","server":"a","index":1}
{"action":"Observe","server":"a","after":{"lastLogIndex":1,"config":{"voters":["b"],"outgoing":["a"]}}}
`

// TestAssumptionsOnlyWhereNeeded: each trace differs from its control in the one value that needs the assumption.
func TestAssumptionsOnlyWhereNeeded(t *testing.T) {
	for kind, c := range map[string]struct{ lines, needs, control string }{
		"term-first":     {`{"action":"Restart","server":"a","after":{"currentTerm":1,"lastLogIndex":%s}}`, "1", "0"},
		"joint-given-up": {inJoint + `{"action":"Observe","server":"a","after":{"config":[%q]}}`, "a", "b"},
		"fresh-reads":    {inJoint + `{"action":%q,"server":"a","read":1}` + "\n" + `{"action":"Read","server":"a","read":1}`, "Read", "BeginRead"},
	} {
		for with, want := range map[string][]string{c.needs: {kind}, c.control: nil} {
			s, err := checkWith(fmt.Appendf([]byte(soleVoter), c.lines, with), replay.Options{})
			require.NoError(t, err)
			var kinds []string
			for _, a := range s.Unproved {
				kinds = append(kinds, a.Kind.String())
			}
			require.Equal(t, want, kinds, "%s with %q", kind, with)
		}
	}
}

// TestConfigGoesBackWhileAppending: the command that a leader appends on a line does not explain other voters on that line.
func TestConfigGoesBackWhileAppending(t *testing.T) {
	const appends = `{"action":"ClientRequest","server":"a","entries":[{"index":2,"term":2,"kind":"command"}],` +
		`"after":{"lastLogIndex":2,"lastLogTerm":2,"commitIndex":1,"config":["a"]}}`
	s, err := checkWith([]byte(soleVoter+inJoint+appends), replay.Options{})
	require.NoError(t, err)
	require.Contains(t, findings(s), "M08")
}
