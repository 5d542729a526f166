package promise

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var replays = flag.Bool("replays", false, "also replay the scripts of kept hunts, which needs Linux and Python")

var violation = regexp.MustCompile(`(?m)^violation ([A-Z]\d+) `)

// TestKeptFiles uses what a release has written for its users: mappings from `mapping new`, kept hunts and kept quorums.
// They are in kept.zip. Each line of kept.txt has a command, and that release's exit status and violations.
func TestKeptFiles(t *testing.T) {
	lists, err := filepath.Glob("testdata/*/kept.txt")
	require.NoError(t, err)
	require.NotEmpty(t, lists)
	today := newSurvey(t, "../../..")
	corrected := map[string]string{}
	for _, change := range today.corrections("kept-corrections.txt") {
		old, right, _ := strings.Cut(change, " -> ")
		corrected[old] = right
	}
	for _, list := range lists {
		dir := unpack(t, filepath.Join(filepath.Dir(list), "kept.zip"))
		for line := range strings.Lines(string(today.read(list))) {
			command, want, _ := strings.Cut(strings.TrimSpace(line), ": ")
			want = cmp.Or(corrected[strings.TrimSpace(line)], want)
			if strings.HasPrefix(command, "hunt --replay") && !*replays {
				continue
			}
			words, keptAgain := strings.Fields(command), t.TempDir()
			if words[0] == "hunt" {
				words = slices.Insert(words, 1, "--keep", keptAgain)
			}
			out, status := today.run(dir, words...)
			if words[0] == "hunt" && status == 1 {
				hasSameNames(t, filepath.Join(dir, "hunt/kept"), keptAgain)
			}
			var rules []string
			for _, match := range violation.FindAllStringSubmatch(out, -1) {
				rules = append(rules, match[1])
			}
			assert.Equal(t, want, outcomeOf(status, rules), "%s: tracecheck %s", list, command)
		}
	}
}

// hasSameNames demands that a folder has a file or folder of each name that an older one has.
func hasSameNames(t *testing.T, older, folder string) {
	entries, err := os.ReadDir(older)
	require.NoError(t, err)
	for _, e := range entries {
		_, err := os.Stat(filepath.Join(folder, e.Name()))
		assert.NoError(t, err, "a release wrote it")
	}
}

// outcomeOf writes an exit status with each rule once, such as "exit 1 I08 V01".
func outcomeOf(status int, rules []string) string {
	slices.Sort(rules)
	return strings.TrimSpace(fmt.Sprint("exit ", status, " ", strings.Join(slices.Compact(rules), " ")))
}
