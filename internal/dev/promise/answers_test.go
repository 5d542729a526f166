package promise

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var program = flag.String("program", "", "the built program of the release, for TestAddAnswers")

// healthyRuns match a legal run of each program among today's samples. The other runs of that program lie beside it.
var healthyRuns = []string{"samples/json/programs/*/ok", "samples/rows/healthy"}

func isLegal(run string) bool {
	return strings.HasPrefix(filepath.Base(run), "ok") || filepath.Base(run) == "healthy"
}

// logOf returns the path that is checked for a run.
func logOf(run string) string {
	if _, err := os.Stat(filepath.Join(run, "arguments")); err == nil {
		return filepath.Join(run, "trace.log")
	}
	return run
}

// draftFor returns what `mapping new` writes for a run. Releases before 93d79f12 draft from one file.
func (s *survey) draftFor(run string) (draft string, ok bool) {
	files, err := filepath.Glob(filepath.Join(run, "*"))
	require.NoError(s, err)
	for _, log := range append([]string{logOf(run)}, files...) {
		if draft, status := s.run("", "mapping", "new", log); status == 0 {
			return draft, true
		}
	}
	return "", false
}

// statusBy returns the exit status for a run that is checked by a draft.
func (s *survey) statusBy(draft []byte, run string) int {
	path := filepath.Join(s.TempDir(), "draft.yaml")
	require.NoError(s, os.WriteFile(path, draft, 0o644))
	_, status := s.run("", "check", "-m", path, logOf(run))
	return status
}

// answers returns an archive with the draft for each healthy run, by its folder. Its comment has the exit status of each run by that draft.
func (s *survey) answers() []byte {
	var archive txtar.Archive
	nameOf := func(path string) string { return filepath.ToSlash(path[len(s.tree)+1:]) }
	for _, pattern := range healthyRuns {
		for _, healthy := range s.glob(pattern) {
			draft, ok := s.draftFor(healthy)
			if _, status := s.testMapping([]byte(draft)); !ok || status != 0 { // it has never worked
				continue
			}
			archive.Files = append(archive.Files, txtar.File{Name: nameOf(healthy), Data: []byte(draft)})
			for _, run := range s.glob(nameOf(filepath.Dir(healthy)) + "/*") {
				if info, err := os.Stat(run); err == nil && info.IsDir() {
					archive.Comment = fmt.Appendf(archive.Comment, "%s %d\n", nameOf(run), s.statusBy([]byte(draft), run))
				}
			}
		}
	}
	return txtar.Format(&archive)
}

// TestAddAnswers records the answers of a release's drafts, once.
func TestAddAnswers(t *testing.T) {
	if *program == "" {
		t.Skip("it runs once for each release, with -release and -program")
	}
	today, err := filepath.Abs("../../..")
	require.NoError(t, err)
	path := filepath.Join("testdata", *release, "answers.txtar")
	require.NoFileExists(t, path, "what a release answered is never written again")
	require.NoError(t, os.WriteFile(path, (&survey{T: t, tree: today, program: *program}).answers(), 0o644))
}

// TestReleasedAnswers: an unedited draft of a release works no worse today, unless draft-corrections.txt says why it must. Worse means that
// it can no longer be written or fails its own test, that a legal run no longer conforms or is accused, or that a fault is no violation.
func TestReleasedAnswers(t *testing.T) {
	archives, err := filepath.Glob("testdata/*/answers.txtar")
	require.NoError(t, err)
	require.NotEmpty(t, archives)
	today := newSurvey(t, "../../..")
	var worse []string
	for _, path := range archives {
		archive, drafts := txtar.Parse(today.read(path)), map[string][]byte{}
		for _, draft := range archive.Files {
			drafts[filepath.Dir(draft.Name)] = draft.Data
			_, ok := today.draftFor(filepath.Join(today.tree, draft.Name))
			assert.True(t, ok, "mapping new fails for %s", draft.Name)
			out, status := today.testMapping(draft.Data)
			assert.Zero(t, status, "%s, the draft for %s:\n%s", path, draft.Name, out)
		}
		for line := range strings.Lines(string(archive.Comment)) {
			var run string
			var then int
			_, err := fmt.Sscan(line, &run, &then)
			require.NoError(t, err)
			now := today.statusBy(drafts[filepath.Dir(run)], filepath.Join(today.tree, run))
			mayBeWorse := then == 1
			if isLegal(run) {
				mayBeWorse = then == 0 || now == 1
			}
			if now != then && mayBeWorse {
				worse = append(worse, fmt.Sprintf("%s %s: exit %d -> exit %d", filepath.Base(filepath.Dir(path)), run, then, now))
			}
		}
	}
	assert.ElementsMatch(t, today.corrections("draft-corrections.txt"), worse)
}
