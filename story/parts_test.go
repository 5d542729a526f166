package story_test

import (
	"flag"
	"fmt"
	"math/rand"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/incidenttest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

var (
	parts    = flag.Int("parts", 6, "how many parts of each recording to try")
	seed     = flag.Int64("seed", 1, "the seed of the first part")
	recorded = flag.String("recordings", "", "try the recordings that the lab has kept below this folder, and not the committed ones")
)

// TestPartsOfRecordings: without one server's log, or with only a stretch of each, an incident may become less exact, but
// never false. The judge is the lab's record of what it did to the cluster.
func TestPartsOfRecordings(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	told := 0
	truths := truthFiles(t)
	for _, path := range truths {
		run, err := incidenttest.Read(path)
		require.NoError(t, err)
		files := logsBeside(t, path)
		whole := storyOf(t, files)
		require.NotNil(t, whole, path)
		judge := func(s *story.Story, part string) {
			for _, i := range s.Incidents {
				told++
				if run.Contradicts(incidenttest.Incident{Server: labelIn(whole, i.Server), Kind: string(i.Kind), From: timeOf(i.From), To: timeOf(i.To)}) {
					t.Errorf("%s, %s: %s %s", filepath.Dir(path), part, timeOf(i.From).Format(time.TimeOnly), i.Text)
				}
			}
		}
		judge(whole, "all")
		for k := *seed; k < *seed+int64(*parts); k++ {
			part, ranges := stretches(files, k)
			if s := storyOf(t, part); s != nil {
				judge(s, ranges)
			}
		}
	}
	require.Greater(t, told, len(truths)**parts, "the parts tell too little to prove anything")
}

func truthFiles(t *testing.T) (paths []string) {
	folders := []string{"testdata/recordings/*", "../samples/*/*"}
	if *recorded != "" {
		folders = []string{filepath.Join(*recorded, "*", "*")}
	}
	for _, folder := range folders {
		found, err := filepath.Glob(filepath.Join(folder, incidenttest.Name))
		require.NoError(t, err)
		require.NotEmpty(t, found, folder)
		paths = append(paths, found...)
	}
	return paths
}

// logsBeside reads the logs of a recording. Those of a sample are in a folder of their own.
func logsBeside(t *testing.T, truthFile string) (files []file) {
	for _, folder := range []string{".", "trace"} {
		paths, err := filepath.Glob(filepath.Join(filepath.Dir(truthFile), folder, "n?.log.gz"))
		require.NoError(t, err)
		for _, path := range paths {
			files = append(files, read(t, path))
		}
	}
	require.NotEmpty(t, files, truthFile)
	return files
}

// stretches leaves out one log, or cuts each one, or does both. ranges says what is left.
func stretches(files []file, seed int64) (part []file, ranges string) {
	ranges = fmt.Sprintf("seed %d", seed)
	r := rand.New(rand.NewSource(seed))
	gone := r.Intn(len(files))
	for k, f := range files {
		if k == gone && seed%3 != 1 {
			continue
		}
		from, to := 0, len(f.lines)
		if seed%3 != 0 {
			from = r.Intn(to) * r.Intn(2)
			to = from + 1 + r.Intn(to-from)
		}
		part = append(part, file{f.name, f.lines[from:to]})
		ranges += fmt.Sprintf(", %s:%d-%d", f.name, from+1, to)
	}
	return part, ranges
}

// labelIn returns what the whole run calls a server. A part may know it only by its id.
func labelIn(whole *story.Story, name string) string {
	for _, s := range append([]*story.Story{whole}, whole.Parts...) {
		if s.Group == nil {
			continue
		}
		if id := s.Group.Find(name); id != spec.Nil {
			return s.Group.Label(id)
		}
	}
	return name
}

func timeOf(p story.Place) time.Time {
	if p.Time == 0 {
		return time.Time{}
	}
	return time.Unix(0, p.Time).UTC()
}

// storyOf returns the story of some logs, whatever their verdict; nil if they are not read as one trace.
func storyOf(t *testing.T, files []file) *story.Story {
	if reports := reportsOn(t, files); len(reports) == 1 {
		return reports[0].Story
	}
	return nil
}
