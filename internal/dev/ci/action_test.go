package ci

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"
)

const root = "../../.."

// action is what the tests need to know of action.yml.
type action struct {
	Inputs map[string]struct {
		Default  string
		Required bool
	}
	Runs struct {
		Using string
		Steps []struct {
			Shell, Run string
			Env        map[string]string
		}
	}
}

// run runs the steps of the action as GitHub does, with the given inputs, in the folder
// samples/etcd-raft. It returns what they print, and the exit status of the last one.
func run(t *testing.T, inputs map[string]string, runner map[string]string) (out string, code int) {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("there is no bash")
	}
	text, err := os.ReadFile(filepath.Join(root, "action.yml"))
	require.NoError(t, err)
	var a action
	require.NoError(t, yaml.Unmarshal(text, &a))
	require.Equal(t, "composite", a.Runs.Using)
	for name := range inputs {
		require.Contains(t, a.Inputs, name)
	}
	path, err := filepath.Abs(root)
	require.NoError(t, err)
	environment := append(os.Environ(), "GITHUB_ACTION_PATH="+path)
	for name, value := range runner {
		environment = append(environment, name+"="+value)
	}
	for _, step := range a.Runs.Steps {
		require.Equal(t, "bash", step.Shell)
		c := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step.Run)
		c.Dir, c.Env = filepath.Join(root, "samples/etcd-raft"), environment
		for name, value := range step.Env {
			value = regexp.MustCompile(`\$\{\{ inputs\.(\w+) \}\}`).ReplaceAllStringFunc(value, func(s string) string {
				input := strings.Fields(s)[1][len("inputs."):]
				declared, is := a.Inputs[input]
				require.True(t, is, "the input %s is not declared", input)
				if given, is := inputs[input]; is {
					return given
				}
				return declared.Default
			})
			require.NotContains(t, value, "${{")
			c.Env = append(c.Env, name+"="+value)
		}
		printed, err := c.CombinedOutput()
		out += string(printed)
		if failed := (*exec.ExitError)(nil); errors.As(err, &failed) {
			return out, failed.ExitCode()
		}
		require.NoError(t, err)
	}
	return out, 0
}

// TestAction builds the source of the action and checks traces with it.
func TestAction(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds the program with flags of its own; make test-long runs it")
	}
	dir := t.TempDir()
	runner := map[string]string{
		"RUNNER_TEMP": dir, "GITHUB_PATH": filepath.Join(dir, "path"), "GITHUB_STEP_SUMMARY": filepath.Join(dir, "summary.md"),
	}
	junit := filepath.Join(dir, "junit.xml")
	out, code := run(t, map[string]string{
		"path": "mutant-double-*/trace.ndjson\nreplication/trace.ndjson\n", "args": "--separate --max-violations 1", "junit": junit,
	}, runner)
	require.Equal(t, 1, code, out)
	require.Contains(t, out, "\n::error file=mutant-double-vote/trace.ndjson,line=51,title=V01 one-vote-per-term::")
	require.Contains(t, out, "\n2 traces: 1 conforms, 1 violation\n")
	for file, text := range map[string]string{
		runner["GITHUB_STEP_SUMMARY"]: "**2 traces: 1 conforms, 1 violation**",
		runner["GITHUB_PATH"]:         filepath.Join(dir, "tracecheck") + "\n",
		junit:                         `<testsuites tests="2" failures="1">`,
	} {
		got, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Contains(t, string(got), text)
	}
	out, code = run(t, map[string]string{"path": "replication/trace.ndjson"}, runner)
	require.Zero(t, code, out)
}

// release writes a release whose binary is a script that prints its arguments.
func release(t *testing.T, checksum string) (url string) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("the binary of this release is a shell script")
	}
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("there is no curl")
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	archive := tar.NewWriter(z)
	script := "#!/bin/sh\necho \"released: $*\"\n"
	require.NoError(t, archive.WriteHeader(&tar.Header{Name: "tracecheck/tracecheck", Mode: 0o755, Size: int64(len(script))}))
	_, err := archive.Write([]byte(script))
	require.NoError(t, errors.Join(err, archive.Close(), z.Close()))
	if checksum == "" {
		checksum = fmt.Sprintf("%x", sha256.Sum256(packed.Bytes()))
	}
	releases := t.TempDir()
	dir := filepath.Join(releases, "download/v0.2.0")
	require.NoError(t, os.MkdirAll(dir, 0o755))
	name := fmt.Sprintf("tracecheck_%s_%s.tar.gz", runtime.GOOS, runtime.GOARCH)
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), packed.Bytes(), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "checksums.txt"), []byte(checksum+"  "+name+"\n"), 0o644))
	return "file://" + releases
}

// TestActionDownloads downloads a release, and refuses one whose checksum is wrong.
func TestActionDownloads(t *testing.T) {
	inputs := map[string]string{"path": "a trace", "version": "v0.2.0"}
	out, code := run(t, inputs, map[string]string{"RUNNER_TEMP": t.TempDir(), "TRACECHECK_RELEASES": release(t, "")})
	require.Zero(t, code, out)
	require.Contains(t, out, "released: check -o github -- a trace\n")

	out, code = run(t, inputs, map[string]string{"RUNNER_TEMP": t.TempDir(), "TRACECHECK_RELEASES": release(t, "0123")})
	require.NotZero(t, code)
	require.Regexp(t, `install.sh: the checksum of tracecheck_\w+.tar.gz is wrong`, out)

	inputs["version"] = "v0.9.0"
	out, code = run(t, inputs, map[string]string{"RUNNER_TEMP": t.TempDir(), "TRACECHECK_RELEASES": release(t, "")})
	require.NotZero(t, code)
	require.Contains(t, out, "install.sh: cannot download ")
}
