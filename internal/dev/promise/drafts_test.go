package promise

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// draftPatterns match the logs from which a release drafts mappings: JSON in many styles, and the text of real systems.
var draftPatterns = []string{"cmd/tracecheck/testdata/plain/*/trace.ndjson", "samples/json/*/*.ndjson", "samples/*/healthy/trace.log"}

// election follows each line of first-lines.txt in a log of its own, because a draft may test only the first line.
const election = `{"node":"n1","event":"Timeout","term":2}
{"node":"n2","event":"VoteGranted","term":2,"candidate":"n1"}
{"node":"n1","event":"BecomeLeader","term":2}
`

// drafts returns an archive of what `mapping new` writes for these logs, without the drafts that fail their own test.
func (s *survey) drafts() []byte {
	var archive txtar.Archive
	add := func(name, log string) {
		draft, _ := s.run("", "mapping", "new", log)
		if _, status := s.testMapping([]byte(draft)); status == 0 {
			archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(draft)})
		}
	}
	for _, pattern := range draftPatterns {
		for _, log := range s.glob(pattern) {
			add(filepath.ToSlash(log[len(s.tree)+1:]), log)
		}
	}
	log := filepath.Join(s.TempDir(), "trace.ndjson")
	for line := range strings.Lines(string(s.read("first-lines.txt"))) {
		require.NoError(s, os.WriteFile(log, []byte(line+election), 0o644))
		add(strings.TrimSpace(line), log)
	}
	return txtar.Format(&archive)
}

func (s *survey) testMapping(text []byte) (out string, status int) {
	path := filepath.Join(s.TempDir(), "draft.yaml")
	require.NoError(s, os.WriteFile(path, text, 0o644))
	return s.run("", "mapping", "test", path)
}

// TestReleasedDrafts: a mapping that a release has drafted still passes the test that came with it.
func TestReleasedDrafts(t *testing.T) {
	archives, err := filepath.Glob("testdata/*/drafts.txtar")
	require.NoError(t, err)
	require.NotEmpty(t, archives)
	today := newSurvey(t, "../../..")
	for _, path := range archives {
		for _, draft := range txtar.Parse(today.read(path)).Files {
			out, status := today.testMapping(draft.Data)
			assert.Zero(t, status, "%s, the draft for %s:\n%s", path, draft.Name, strings.TrimSpace(out))
		}
	}
}
