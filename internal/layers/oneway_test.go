package layers

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestOneWay: the command and the library reach a verdict only through Gather and Job.Run, and only verdict.go sets it.
func TestOneWay(t *testing.T) {
	shortcut := regexp.MustCompile(`check\.(Plan|Joined|Expand|Open|OpenReader|NewTrace|NewDriver)\(|\.Acquit\(`)
	verdict := regexp.MustCompile(`\bSummary\.Verdict = |\.Verdict = replay\.`)
	setters := 0
	for _, pattern := range []string{"*.go", "cmd/tracecheck/*.go", "cmd/tracecheck/internal/*/*.go", "check/*.go", "check/internal/*/*.go"} {
		paths, err := filepath.Glob(filepath.Join("..", "..", pattern))
		require.NoError(t, err)
		require.NotEmpty(t, paths, pattern)
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			if !strings.HasPrefix(pattern, "check/") {
				require.Empty(t, shortcut.FindString(string(text)), "%s goes around check.Gather and Job.Run", path)
			}
			if verdict.Match(text) {
				require.Equal(t, "verdict.go", filepath.Base(path), "%s sets the verdict", path)
				setters++
			}
		}
	}
	require.Equal(t, 1, setters)
}
