package check_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// TestLogThatBreaksAtOnceIsNotEmpty: an empty file beside the logs is skipped. One that cannot be unpacked has no line either, but
// what it holds is unread. Here that is the log which shows the violation.
func TestLogThatBreaksAtOnceIsNotEmpty(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../samples/hashicorp/vault-2.0-forced/trace")))
	const headerOfGzip, invalidBlock = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03", "\x07\x00\x00\x00"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "n3.log.gz"), []byte(headerOfGzip+invalidBlock), 0o644))

	reports, _ := check.Files([]string{dir}, check.Options{})
	require.Len(t, reports, 2)
	require.NotZero(t, report.ExitCodeOf(reports))
}
