package promise

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

// samplePatterns match what `tracecheck check` is given in the samples of a release.
var samplePatterns = []string{"samples/*/*/trace*", "samples/bugs/*/*.tar.gz", "samples/etcd-disks"}

// clusterPatterns match the logs of real clusters under faults. Only their health is compared.
var clusterPatterns = []string{
	"story/testdata/faults/*", "story/testdata/late/*", "story/testdata/mistakes/*", "story/testdata/recordings/*", "story/testdata/states/*",
}

// TestReleasedSamples checks each release's own samples, which it takes from the history of the repository. Their exit statuses,
// rule ids and health must be those that the release gave, unless corrections.txt says why those were wrong.
func TestReleasedSamples(t *testing.T) {
	lists, err := filepath.Glob("testdata/*/samples.txt")
	require.NoError(t, err)
	require.NotEmpty(t, lists)
	today := newSurvey(t, "../../..")
	outcomes := map[string]outcome{} // by digest, since most samples are the same in all releases
	var changes []string
	for _, list := range lists {
		tree := filesOf(t, filepath.Base(filepath.Dir(list)), "samples", "story/testdata")
		healths, _ := os.ReadFile(filepath.Join(filepath.Dir(list), "health.txt")) // releases before d7822ec8 reported none
		for line := range strings.Lines(string(today.read(list)) + string(healths)) {
			sample, then, _ := strings.Cut(strings.TrimSpace(line), ": ")
			digest := today.digest(tree, sample)
			if outcomes[digest] == (outcome{}) {
				outcomes[digest] = today.outcome(filepath.Join(tree, sample))
			}
			now := outcomes[digest].verdict
			if strings.HasPrefix(then, "health ") {
				now = outcomes[digest].health
			}
			if now != then {
				changes = append(changes, fmt.Sprintf("%s: %s -> %s", sample, then, now))
			}
		}
	}
	slices.Sort(changes)
	changes = slices.Compact(changes)

	listed := today.corrections("corrections.txt")
	if unlisted := without(changes, listed); unlisted != "" {
		t.Errorf("These samples of a release have another result now. If the old one was right, fix the program.\n"+
			"Otherwise add this to internal/dev/promise/corrections.txt, with your reason:\n\n# WHY THE OLD RESULT WAS WRONG\n%s", unlisted)
	}
	if outdated := without(listed, changes); outdated != "" {
		t.Errorf("These changes no longer occur. Delete them from internal/dev/promise/corrections.txt:\n\n%s", outdated)
	}
}

// without returns the lines that are not among the others.
func without(lines, others []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) }), "\n")
}

// corrections returns the changes in a file. Each of its paragraphs must begin with a reason.
func (s *survey) corrections(file string) (changes []string) {
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(s.read(file))), "\n\n") {
		assert.Regexp(s, `^# .*[a-z]`, paragraph, "a correction needs its reason")
		lines := strings.Split(paragraph, "\n")
		changes = append(changes, slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "#") })...)
	}
	return changes
}

// filesOf returns a directory with those of some folders that a release has.
func filesOf(t *testing.T, release string, folders ...string) (tree string) {
	if exec.Command("git", "cat-file", "-e", release+"^{commit}").Run() != nil {
		t.Skip("it needs the history of the repository") // make lint fails then, so CI cannot miss it
	}
	isMissing := func(folder string) bool {
		return exec.Command("git", "cat-file", "-e", release+":"+folder).Run() != nil
	}
	archive := filepath.Join(t.TempDir(), "files.zip")
	arguments := append([]string{"-C", "../../..", "archive", "-0", "-o", archive, release}, slices.DeleteFunc(folders, isMissing)...)
	out, err := exec.Command("git", arguments...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return unpack(t, archive)
}

// digest is the same for samples with the same path and input.
func (s *survey) digest(tree, sample string) string {
	hash := sha256.New()
	fmt.Fprintln(hash, sample)
	input := sample
	if _, err := os.Stat(filepath.Join(tree, sample, "../arguments")); err == nil {
		input = filepath.Join(sample, "../..") // they may name the files of a neighbour
	}
	require.NoError(s, filepath.WalkDir(filepath.Join(tree, input), func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && d.Name() != "want.txt" {
			fmt.Fprintln(hash, strings.TrimPrefix(path, tree))
			hash.Write(s.read(path))
		}
		return err
	}))
	return string(hash.Sum(nil))
}

// outcome is what a program may rely on in the report of a sample.
type outcome struct {
	verdict string // the exit status with the rules of the findings: "exit 1 I08 V01"
	health  string // "health degraded"
}

// outcome checks a sample.
func (s *survey) outcome(sample string) outcome {
	report, status := s.checkSample(sample, "-o", "json")
	var rules []string
	for _, id := range gjson.Get(report, "traces.#.findings.#.rule.id|@flatten").Array() {
		rules = append(rules, id.String())
	}
	return outcome{outcomeOf(status, rules), "health " + gjson.Get(report, "health").Str}
}

// sampleOutcomes returns the samples.txt and the health.txt of the checkout.
func (s *survey) sampleOutcomes() (verdicts, healths []byte) {
	for _, pattern := range slices.Concat(samplePatterns, clusterPatterns) {
		for _, path := range s.glob(pattern) {
			name, o := filepath.ToSlash(path[len(s.tree)+1:]), s.outcome(path)
			if slices.Contains(samplePatterns, pattern) {
				verdicts = fmt.Appendf(verdicts, "%s: %s\n", name, o.verdict)
			}
			healths = fmt.Appendf(healths, "%s: %s\n", name, o.health)
		}
	}
	return verdicts, healths
}
