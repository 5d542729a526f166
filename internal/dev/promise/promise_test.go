package promise

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	release = flag.String("release", "", "add what a release offers to testdata, under this name")
	tree    = flag.String("tree", "../../..", "the checkout of that release")
)

// exitOfSample matches the exit status of a stored trace that is a sample. [TestReleasedSamples] compares those.
var exitOfSample = regexp.MustCompile(`(/trace\.\w+): exit \d+`)

func linesRead(stored string) []string {
	return strings.Split(exitOfSample.ReplaceAllString(stored, "$1"), "\n")
}

func TestPromises(t *testing.T) {
	today := newSurvey(t, "../../..")
	offers := today.all()
	releases, err := filepath.Glob("testdata/*")
	require.NoError(t, err)
	require.NotEmpty(t, releases)
	for _, folder := range releases {
		t.Run(filepath.Base(folder), func(t *testing.T) {
			for line := range strings.Lines(string(today.read(filepath.Join(folder, "offers.txt")))) {
				offer := strings.TrimSpace(line)
				assert.True(t, slices.Contains(offers, offer) || today.acceptsRetired(offer), "gone: %s", offer)
			}
			stored := unpack(t, filepath.Join(folder, "stored.zip"))
			then := string(today.read(filepath.Join(folder, "stored.txt")))
			assert.Equal(t, linesRead(then), linesRead(today.opens(stored)))
		})
	}
}

// acceptsRetired reports whether the offer is a rule that is no longer listed, but still works wherever a rule is named.
func (s *survey) acceptsRetired(offer string) bool {
	words := strings.Fields(offer)
	if words[0] != "rule" {
		return false
	}
	for _, name := range words[1:] {
		text, _ := s.run("", "explain", name)
		_, skipped := s.run("", "check", "--skip", name, s.healthy())
		_, alone := s.run("", "check", "--rule", name, s.healthy())
		if !strings.HasPrefix(text, words[1]+" "+words[2]) || skipped != 0 || alone == 2 {
			return false
		}
	}
	return true
}

func TestAddRelease(t *testing.T) {
	if *release == "" {
		t.Skip("it runs once for each release, with -release")
	}
	then := newSurvey(t, *tree)
	offers := then.all()
	folder := filepath.Join("testdata", *release)
	require.NoError(t, os.Mkdir(folder, 0o755), "what a release offered is never written again")
	require.NoError(t, os.WriteFile(filepath.Join(folder, "offers.txt"), []byte(strings.Join(offers, "\n")+"\n"), 0o644))
	verdicts, healths := then.sampleOutcomes()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "samples.txt"), verdicts, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "health.txt"), healths, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "drafts.txtar"), then.drafts(), 0o644))

	archive := filepath.Join(folder, "stored.zip")
	pack(t, then.tree, archive)
	require.NoError(t, os.WriteFile(filepath.Join(folder, "stored.txt"), []byte(then.opens(unpack(t, archive))), 0o644))
}
