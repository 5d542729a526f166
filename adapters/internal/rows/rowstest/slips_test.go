package rowstest

import (
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// slips are the small mistakes that people make in a row: what they meant, and what they may type.
var slips = []struct {
	meant *regexp.Regexp
	typed func(meant string) []string
}{
	{regexp.MustCompile(`[a-z]`), func(s string) []string { return []string{strings.ToUpper(s)} }},
	{regexp.MustCompile(` `), func(string) []string { return []string{"", "  ", "\u00a0", `\\s+`} }},
	{regexp.MustCompile(`[^ ]`), func(s string) []string { return []string{" " + s, s + " "} }},
	{regexp.MustCompile(`"[^"]*"`), func(s string) []string {
		inner := strings.Trim(s, `"`)
		return []string{"“" + inner + "”", "'" + s + "'", `"'` + inner + `'"`, "`" + inner + "`", `"^` + inner + `$"`, `"/` + inner + `/"`}
	}},
	{regexp.MustCompile(`\*`), func(string) []string { return []string{".*", ".+", "%s", "%v", `\\S+`, "(.*)", "{}"} }},
	{regexp.MustCompile(`[:,\[\]]`), func(s string) []string { return []string{`\\` + s} }},
	{regexp.MustCompile(`\{\w+(\+1)?\}`), func(s string) []string {
		name := strings.Trim(s, "{}")
		return []string{"%d", "{}", "{" + s + "}", "$" + s, "{ " + name + " }", "{" + name + ":d}", "%(" + name + ")s", `(\\d+)`, "(?P<" + name + `>\\w+)`}
	}},
}

// slipped returns a mapping with one slip in the text of a row.
func slipped(dice *rand.Rand, source string) string {
	rows := regexp.MustCompile(`(?m)^(?:  - \w+|every): (.*)$`).FindAllStringSubmatchIndex(source, -1)
	for {
		row, slip := rows[dice.IntN(len(rows))], slips[dice.IntN(len(slips))]
		text := source[row[2]:row[3]]
		if places := slip.meant.FindAllStringIndex(text, -1); places != nil {
			at := places[dice.IntN(len(places))]
			typed := slip.typed(text[at[0]:at[1]])
			return source[:row[2]+at[0]] + typed[dice.IntN(len(typed))] + source[row[2]+at[1]:]
		}
	}
}

// TestSlips: with one slip in a row, a mapping is refused, or it neither passes a faulty sample nor accuses a legal one.
func TestSlips(t *testing.T) {
	const samples, program = "../../../../samples/", "../../../../samples/json/programs/raft-consensus/"
	seeds := 400
	if testing.Short() {
		seeds = 5
	}
	for _, sample := range []struct{ mapping, legal, faulty string }{
		{samples + "rows/mapping.yaml", samples + "rows/healthy/trace.log", samples + "rows/different-entries/trace.log"},
		{program + "rows.yaml", program + "ok", program + "bad-forgets-term"},
		{"testdata/votes/mapping.yaml", "testdata/go.log", "testdata/votes/double-vote.log"},
	} {
		source, err := os.ReadFile(sample.mapping)
		require.NoError(t, err)
		verdicts := func(source string) (legal, faulty replay.Verdict, err error) {
			m, err := mapping.Parse("m.yaml", []byte(source))
			if err != nil {
				return "", "", err
			}
			return worstOf(t, m, sample.legal), worstOf(t, m, sample.faulty), nil
		}
		legal, faulty, err := verdicts(string(source))
		require.NoError(t, err)
		require.Equal(t, []replay.Verdict{replay.Conforms, replay.Violation}, []replay.Verdict{legal, faulty}, sample.mapping)
		for seed := range seeds {
			typed := slipped(rand.New(rand.NewPCG(uint64(seed), 1)), string(source))
			if legal, faulty, err := verdicts(typed); err == nil {
				assert.NotEqual(t, replay.Violation, legal, "seed %d:\n%s", seed, typed)
				assert.NotEqual(t, replay.Conforms, faulty, "seed %d:\n%s", seed, typed)
			}
		}
	}
}

// worstOf returns the verdict that decides the exit status for the logs at a path.
func worstOf(t *testing.T, m *mapping.Mapping, path string) replay.Verdict {
	reports, err := check.Files([]string{path}, check.Options{Adapter: &check.Choice{Adapter: m.Adapter()}})
	require.NoError(t, err)
	worst := replay.Conforms
	for _, r := range reports {
		if worst != replay.Violation && r.Summary.Verdict != replay.Conforms {
			worst = r.Summary.Verdict
		}
	}
	return worst
}
