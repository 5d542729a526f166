package rowstest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// TestClusterStartsOver: where nothing divides the tests, a new cluster is a question. The faults of single servers stay violations.
func TestClusterStartsOver(t *testing.T) {
	const (
		open, bad = replay.Inconclusive, replay.Violation

		start  = "n1 starts 0, n2 starts 0, n3 starts 0, "
		short  = "n1 stands 1, n2 backs n1 in 1, n1 wins 1, "
		long   = short + "n2 stands 2, n1 backs n2 in 2, n2 wins 2, "
		second = "n2 stands 1, n3 backs n2 in 1, n2 wins 1, "
	)
	spell := strings.NewReplacer(", ", "\n", "starts", "starts in term", "stands", "became candidate in term", "backs", "granted vote to",
		" in ", " in term ", "wins", "became leader in term")
	for name, c := range map[string]struct {
		log  string
		want replay.Verdict
	}{
		"go test":                        {long + second + "PASS, ", open},
		"go test after a failed test":    {short + "--- FAIL: TestA (0.00s), " + long + second, open},
		"pytest -sq":                     {long + "., " + second + "., ", open},
		"dots before the next line":      {long + "." + second + "., ", open},
		"a dot hides who goes back":      {short + "." + second, open},
		"an unknown runner":              {"ok 1 - elects, " + short + "ok 2 - again, " + second, open},
		"the same run twice":             {short + short, open},
		"with the starts":                {start + short + start + "n3 stands 1, n3 wins 1, ", open},
		"a smaller cluster":              {short + "n4 backs n1 in 1, n5 backs n1 in 1, " + start + second, open},
		"a split vote":                   {long + "n1 stands 1, n3 stands 1, n3 stands 2, n3 wins 2, ", open},
		"nobody wins the second":         {long + "n1 stands 1, n2 stands 1, ", open},
		"only wins are logged":           {"n1 wins 1, n2 wins 2, n3 wins 1, ", open},
		"a split brain":                  {short + "n3 stands 1, n3 wins 1, ", bad},
		"a split brain in term 2":        {"n1 stands 1, n1 stands 2, n1 wins 2, n3 stands 1, n3 stands 2, n3 wins 2, ", bad},
		"a double vote":                  {short + "n3 stands 1, n2 backs n3 in 1, n3 wins 1, ", bad},
		"one term falls":                 {long + "n1 stands 1, ", bad},
		"the others go on":               {long + "n1 stands 1, n2 stands 3, n2 wins 3, ", bad},
		"one server forgets its term":    {start + long + "n2 starts 0, " + second, bad},
		"an excerpt":                     {"n1 stands 7, n1 wins 7, n2 stands 8, n2 wins 8, n2 stands 7, n2 wins 7, ", bad},
		"all forget within a known test": {"=== RUN   TestA, " + start + long + start + second, bad},
	} {
		assert.Equal(t, c.want, checked(t, elections, spell.Replace(c.log), check.Options{}).Summary.Verdict, name)
	}
}

func TestPlainEventsStartOver(t *testing.T) {
	const first = "n1 Timeout 1, n1 BecomeLeader 1, n2 Timeout 2, n2 BecomeLeader 2, "
	for steps, want := range map[string]replay.Verdict{
		first + "n2 Timeout 1, n2 BecomeLeader 1, ": replay.Inconclusive,
		first + "n2 Timeout 1, ":                    replay.Violation,
		first + "n3 Timeout 2, n3 BecomeLeader 2, ": replay.Violation,
	} {
		log := regexp.MustCompile(`(n.) (\w+) (.), `).ReplaceAllString(steps, `{"node":"$1","event":"$2","term":$3}`+"\n")
		assert.Equal(t, want, check.Reader(strings.NewReader(log), "pipe", check.Options{}).Summary.Verdict, steps)
	}
}
