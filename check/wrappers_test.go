package check

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// wrappers are the ways in which loggers, collectors and people wrap a line.
var wrappers = map[string]string{
	"logrus":      `time="{time}" level=info msg={quoted} component=store`,
	"logrus JSON": `{"level":"info","msg":{json},"time":"{time}"}`,
	"klog":        `I{klog}       7 store.go:12] {line}`,
	"CRI":         `{time} stderr F {line}`,
	"json-file":   `{"log":{json-line},"stream":"stderr","time":"{time}"}`,
	"docker -t":   `{time} {line}`,
	"journald":    `{"__REALTIME_TIMESTAMP":"{micros}","_HOSTNAME":"h1","MESSAGE":{json}}`,
	"journalctl":  `{syslog} h1 store[7]: {line}`,
	"compose":     `store-1  | {line}`,
	"kubectl":     `[pod/store-0/store] {line}`,
	"stern":       `store-0 store {line}`,
	"grep -n":     `{number}:{line}`,
	"svlogd":      `@4000000069a40e5a1c2d3e4f {line}`,
	"indent":      `    {line}`,
}

// TestWrappers: every ordinary log gives the same result in every wrapper.
func TestWrappers(t *testing.T) {
	logs := map[string][]string{}
	for _, sample := range []string{"hashicorp/election", "hashicorp/vote-amnesia", "etcd-server/two-leaders", "kraft/3.9-static"} {
		text, err := os.ReadFile("../samples/" + sample + "/trace.log")
		require.NoError(t, err)
		lines := strings.Split(strings.TrimSpace(string(text)), "\n")
		logs[sample] = lines[:min(len(lines), 100)]
	}
	paths, err := filepath.Glob("../adapters/mapping/mappings/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		m, err := ReadMapping(path)
		require.NoError(t, err)
		for _, test := range m.Tests {
			logs[m.Name] = append(logs[m.Name], test.Lines...)
		}
	}
	path := filepath.Join(t.TempDir(), "trace.log")
	for name, lines := range logs {
		want := outcomeOf(t, path, wrap("{line}", lines))
		for wrapper, form := range wrappers {
			assert.Equal(t, want, outcomeOf(t, path, wrap(form, lines)), "%s in %s", name, wrapper)
		}
	}
}

// wrap fills in a wrapper for each line. The wrapper's clock follows that of the lines.
func wrap(form string, lines []string) string {
	var out strings.Builder
	var stamps ingest.Stamps
	asJSON := func(text string) string {
		quoted, _ := json.Marshal(text) // cannot fail for a string
		return string(quoted)
	}
	at := time.Date(2015, 1, 1, 0, 0, 0, 0, time.UTC)
	for k, line := range lines {
		if stamp, ok := stamps.Read([]byte(line)); ok {
			at = time.Unix(0, stamp.Time).UTC()
		}
		out.WriteString(strings.NewReplacer(
			"{line}", line, "{quoted}", fmt.Sprintf("%q", line), "{json}", asJSON(line), "{json-line}", asJSON(line+"\n"),
			"{time}", at.Format("2006-01-02T15:04:05.000000000Z"), "{klog}", at.Format("0102 15:04:05.000000"),
			"{syslog}", at.Format(time.Stamp), "{micros}", fmt.Sprint(at.UnixMicro()), "{number}", fmt.Sprint(k+1),
		).Replace(form) + "\n")
	}
	return out.String()
}

// outcomeOf checks a log, and sums up what must not depend on the wrapper.
func outcomeOf(t *testing.T, path, log string) (result string) {
	require.NoError(t, os.WriteFile(path, []byte(log), 0o644))
	reports, err := Files([]string{path}, Options{})
	if err != nil {
		return err.Error()
	}
	for _, r := range reports {
		if r.Story == nil {
			return "no adapter"
		}
		moments := len(r.Story.Moments)
		for _, part := range r.Story.Parts {
			moments += len(part.Moments)
		}
		result += fmt.Sprintf("%s: %v, %d checked, %d moments", r.Adapter, r.Summary.Verdict, r.Lines.Checked, moments)
	}
	return result
}

// TestSorted: a healthy log with whole seconds is no violation after sort(1).
func TestSorted(t *testing.T) {
	for _, sample := range []string{"etcd-server/kills-and-restarts", "kraft/3.9-static", "kraft/4.4-leader-killed"} {
		text, err := os.ReadFile("../samples/" + sample + "/trace.log")
		require.NoError(t, err)
		lines := strings.Split(regexp.MustCompile(`(:\d\d:\d\d)[.,]\d+`).ReplaceAllString(string(text), "$1"), "\n")
		slices.Sort(lines)
		assert.Contains(t, outcomeOf(t, filepath.Join(t.TempDir(), "trace.log"), wrap("{line}", lines)), "inconclusive", sample)
	}
}
