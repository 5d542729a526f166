package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// notChecks are the targets of the Makefile that build, measure or rewrite something, or only repeat other checks.
var notChecks = strings.Fields("help help-all quick build ci docs golden profile faults screenshots bench bench-ask hunt-yield")

// runAsModule gives the nested module of each target that .ci/run vets and tests without make.
var runAsModule = map[string]string{
	"test-disks": "internal/dev/disktest",
	"test-etcd":  "internal/dev/etcdtest",
	"test-page":  "internal/dev/pagetest",
}

// skips makes the tools say that they have skipped tests, in the words of gotestsum and of go test.
const skips = `case "$*" in
  test) printf '    --- SKIP: TestA/b\nDONE 90 tests, 7 skipped in 2s\n' ;;
  test-kafka* | test-clusters*) echo '--- SKIP: TestReal (0.00s)' ;;
esac
`

// commandsOf runs a copy of .ci/run with tools that only record their arguments, and returns those commands in sorted order.
// The tools fail if their arguments contain failing.
func commandsOf(t *testing.T, failing string, args ...string) (commands []string, output string, err error) {
	if runtime.GOOS != "linux" {
		t.Skip("the script needs bash and nproc")
	}
	dir := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	write(".ci/run", textOf(t, "../../../.ci/run"))
	write("commands", "")
	for _, tool := range strings.Fields("make go") {
		write("bin/"+tool, "#!/bin/sh\necho \""+tool+" $*\" >>commands\necho ok\n"+skips+"case \"$*\" in *\"$FAILING\"*) [ -z \"$FAILING\" ] ;; esac\n")
	}
	write("bin/tracecheck", "#!/bin/sh\ncat\n")
	for _, installed := range strings.Fields("promtool chromium shellcheck apt-get") {
		write("bin/"+installed, "#!/bin/sh\n")
	}
	cmd := exec.Command("bash", append([]string{filepath.Join(dir, ".ci/run")}, args...)...)
	cmd.Env = append(os.Environ(), "PATH="+filepath.Join(dir, "bin")+":"+os.Getenv("PATH"), "RECORDINGS=somewhere", "FAILING="+failing)
	out, err := cmd.CombinedOutput()
	commands = slices.Sorted(strings.Lines(textOf(t, filepath.Join(dir, "commands"))))
	return slices.Compact(commands), string(out), err
}

func textOf(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

// TestGate runs the script outside of any repository, so no commit can choose its checks.
func TestGate(t *testing.T) {
	commands, out, err := commandsOf(t, "")
	require.NoError(t, err, out)
	for _, target := range strings.Fields("test test-sweeps lint test-releases api proof race test-kafka test-clusters") {
		assert.Regexp(t, "(?m)^make "+target+"( |$)", strings.Join(commands, ""))
	}
	assert.Contains(t, out, "1 in: a real Apache Kafka")
	assert.Regexp(t, `== passed in \d+ s; skipped tests: 9; pieces not run: [1-9]\d* of \d+\n$`, out)
}

func TestContributingNamesEachPiece(t *testing.T) {
	_, pieces, err := commandsOf(t, "", "pieces")
	require.NoError(t, err)
	page := textOf(t, "../../../CONTRIBUTING.md")
	for piece := range strings.FieldsSeq(pieces) {
		assert.True(t, strings.Contains(page, "`"+piece+"`"), "CONTRIBUTING.md does not say which change needs the piece %s", piece)
	}
}

func TestAllRunsEveryCheck(t *testing.T) {
	commands, out, err := commandsOf(t, "", "all")
	require.NoError(t, err, out)
	ran, makefile := strings.Join(commands, ""), textOf(t, "../../../Makefile")
	targets := regexp.MustCompile(`(?m)^([a-z-]+):.*## `).FindAllStringSubmatch(makefile, -1)
	require.NotEmpty(t, targets)
	for _, match := range targets {
		target := match[1]
		command := regexp.MustCompile(`(?m)^make (.* )?` + target + `( |$)`)
		if module := runAsModule[target]; module != "" {
			command = regexp.MustCompile("go test -C " + module + " ")
		}
		assert.True(t, command.MatchString(ran) || slices.Contains(notChecks, target),
			"`.ci/run all` does not run `make %s`. Add a step to a piece of .ci/run, or add the target to notChecks in run_test.go", target)
	}

	// A test of the lab is chosen by its package, or else by its name.
	packages, err := filepath.Glob("../lab/*/*_test.go")
	require.NoError(t, err)
	for _, path := range packages {
		assert.Contains(t, makefile, " ./"+filepath.Base(filepath.Dir(path))+" ", "no target of the Makefile runs %s", path)
	}
	files, err := filepath.Glob("../lab/*_test.go")
	require.NoError(t, err)
	chosen := regexp.MustCompile(`internal/dev/lab && go test .* -run (Test\w+) \.[ \n]`).FindAllStringSubmatch(makefile, -1)
	for _, path := range files {
		for _, test := range regexp.MustCompile(`(?m)^func (Test\w+)`).FindAllStringSubmatch(textOf(t, path), -1) {
			runs := func(pattern []string) bool { return strings.HasPrefix(test[1], pattern[1]) }
			assert.True(t, slices.ContainsFunc(chosen, runs), "no target of the Makefile runs %s of the lab", test[1])
		}
	}
}

func TestPiecesMakeUpAll(t *testing.T) {
	all, _, _ := commandsOf(t, "", "all")
	_, pieces, err := commandsOf(t, "", "pieces")
	require.NoError(t, err)
	var inPieces []string
	for piece := range strings.FieldsSeq(pieces) {
		commands, out, err := commandsOf(t, "", piece)
		require.NoError(t, err, out)
		require.Less(t, len(commands), len(all)/2, piece)
		inPieces = append(inPieces, commands...)
	}
	slices.Sort(inPieces)
	require.Equal(t, all, slices.Compact(inPieces))

	commands, _, err := commandsOf(t, "", "tests", "nonsense")
	require.Error(t, err)
	require.Empty(t, commands)
}

// TestFailureIsNotHidden: a check that fails ends the run in failure, also if it ran beside others or with little output.
func TestFailureIsNotHidden(t *testing.T) {
	for _, target := range []string{"lint", "-unattended", "test-bugs", "test-alerts", "fidelity"} {
		commands, out, err := commandsOf(t, target, "all")
		require.Error(t, err, target)
		require.Contains(t, out, "== failed", target)
		require.Contains(t, commands, "make release-check\n", "the run goes on after %s", target)
	}
}
