package find

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// follows is a synthetic line in which a member of etcd follows a1.
func follows(server string, second int) string {
	const line = `{"level":"info","ts":"2026-03-01T10:00:%02d.000Z","logger":"raft","msg":"%s became follower at term %[1]d"}` + "\n" +
		`{"level":"info","ts":"2026-03-01T10:00:%02[1]d.001Z","logger":"raft","msg":"raft.node: %[2]s elected leader a1 at term %[1]d"}` + "\n"
	return fmt.Sprintf(line, second, server)
}

// TestInspect: how many logs are found in a file.
func TestInspect(t *testing.T) {
	ofA, ofB := follows("a1", 1)+follows("a1", 30), follows("b2", 1)+follows("b2", 30)
	for name, c := range map[string]struct {
		text  string
		parts int
	}{
		"one log":                  {ofA, 0},
		"cat":                      {ofA + ofB, 2},
		"headings":                 {"==> a.log <==\n" + ofA + "==> b.log <==\n" + ofB, 2},
		"a clock that is set back": {ofA + follows("a1", 10), 0},
		"an excerpt, and then all": {"$ tail -n 2 a.log\n" + follows("a1", 30) + "$ cat a.log\n" + ofA, 1},
	} {
		path := filepath.Join(t.TempDir(), "log")
		require.NoError(t, os.WriteFile(path, []byte(c.text), 0o644))
		f := new(Options).inspect(ingest.File{Path: path})
		assert.True(t, f.kind().Recognised(), name)
		assert.Len(t, f.parts, c.parts, name)
	}
}
