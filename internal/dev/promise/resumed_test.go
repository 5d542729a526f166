package promise

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

// TestResumedWatchers starts today's program on the --state folders that a release's program has written. They are in
// resumed.zip, and resumed.txtar says what must come of each.
func TestResumedWatchers(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc")
	}
	lists, err := filepath.Glob("testdata/*/resumed.txtar")
	require.NoError(t, err)
	require.NotEmpty(t, lists)
	today := newSurvey(t, "../../..")
	for _, list := range lists {
		dir := unpack(t, filepath.Join(filepath.Dir(list), "resumed.zip"))
		for _, watcher := range txtar.Parse(today.read(list)).Files {
			t.Run(filepath.Dir(list)+"/"+watcher.Name, func(t *testing.T) {
				t.Parallel()
				lines := strings.Split(strings.TrimSpace(string(watcher.Data)), "\n")
				report := resume(t, today.program, filepath.Join(dir, watcher.Name), strings.Fields(lines[0]))
				for _, line := range lines[1:] {
					path, want, _ := strings.Cut(line, " ")
					assert.Regexp(t, "^"+want+"$", gjson.Get(report, "traces.0."+path+"|@ugly").String(), path)
				}
			})
		}
	}
}

// resume adds the lines in rest/ to some logs, follows them to their end, and returns the report.
func resume(t *testing.T, program, dir string, logs []string) (report string) {
	lines := 0
	for _, log := range logs {
		if strings.HasPrefix(log, "--") { // a flag
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, log))
		require.NoError(t, err)
		rest, _ := os.ReadFile(filepath.Join(dir, "rest", log)) // not every log grows
		text = append(text, rest...)
		require.NoError(t, os.WriteFile(filepath.Join(dir, log), text, 0o644))
		lines += strings.Count(string(text), "\n")
	}
	arguments := strings.Fields("check --follow --state state --metrics 127.0.0.1:0 -o json")
	watcher := exec.CommandContext(t.Context(), program, append(arguments, logs...)...)
	var stdout, said strings.Builder
	watcher.Dir, watcher.Stdout = dir, &stdout
	watcher.Env = append(os.Environ(), "PWD=/proc/self/cwd") // a state belongs to absolute paths
	pipe, err := watcher.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, watcher.Start())

	url, stderr := "", io.TeeReader(pipe, &said)
	for scanner := bufio.NewScanner(stderr); url == "" && scanner.Scan(); {
		url = metricsURL.FindString(scanner.Text())
	}
	require.NotEmpty(t, url, said.String())
	require.Eventually(t, func() bool { return linesCountedAt(url) == lines }, time.Minute, 50*time.Millisecond)
	require.NoError(t, watcher.Process.Signal(syscall.SIGTERM))
	_, err = io.Copy(io.Discard, stderr)
	require.NoError(t, err)
	_ = watcher.Wait() // a violation is no success
	assert.NotRegexp(t, "starting again|lines may be missing|state is damaged", said.String())
	assert.Equal(t, fmt.Sprint(lines), gjson.Get(stdout.String(), "traces.0.lines.read").Raw)
	return stdout.String()
}

var lineCounter = regexp.MustCompile(`(?m)^tracecheck_lines_total\{.*\} (\d+)$`)

func linesCountedAt(url string) (sum int) {
	answer, err := http.Get(url)
	if err != nil {
		return 0
	}
	defer answer.Body.Close()
	page, _ := io.ReadAll(answer.Body) // the caller asks again
	for _, match := range lineCounter.FindAllSubmatch(page, -1) {
		count, _ := strconv.Atoi(string(match[1]))
		sum += count
	}
	return sum
}
