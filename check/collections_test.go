package check

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/report"
)

// TestCopiesAndUnlistedForms: these forms destroy nothing, so they get the very verdict of the plain logs.
func TestCopiesAndUnlistedForms(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	for _, folder := range []string{"../samples/hashicorp/vault-2.0-forced/trace", "../samples/rabbitmq-ra/4.2-members/trace"} {
		files := logsIn(t, folder)
		plain := checkFiles(t, files)
		for _, form := range slices.Concat(inputtest.Copies, inputtest.Unlisted, inputtest.Retold) {
			got := checkFiles(t, form.Write(slices.Clone(files)))
			assert.True(t, got.allowed(plain, form.Lossy), "%s as %s: %s", folder, form.Name, got.says)
		}
	}
}

// TestWrongFileFetched: a copy that is named like the log of another server keeps the others from passing.
func TestWrongFileFetched(t *testing.T) {
	files := logsIn(t, "../samples/etcd-server/3.7-mixed/trace")
	files[2].Text = files[0].Text
	assert.Equal(t, "inconclusive Q21", checkFiles(t, files).says)
}

// TestShuffledExport: the lines have finer times than the export, and those show their order.
func TestShuffledExport(t *testing.T) {
	files := logsIn(t, "testdata/forms/etcd-3.7.4-restored-majority-2")
	assert.Equal(t, 1, checkFiles(t, written(files, "export by milliseconds")).exit)
}

// TestNoLogs: saved reports and a system's other files change nothing.
func TestNoLogs(t *testing.T) {
	files := logsIn(t, "../samples/etcd-server/3.7-mixed/trace")
	quoted := "{\"level\":\"info\",\"logger\":\"raft\",\"msg\":\"a1 became leader at term 3\"}\n"
	for name, text := range map[string]string{
		"report.json": "{\n  \"schema\": 1,\n  \"tool\": \"tracecheck\"\n}\n",
		"result":      "violation I01 election-safety: two leaders\n   --> n1.log:3\n3 | " + quoted,
		"heap.pprof":  strings.Repeat("\x01\x02\xff\x03", 200) + "\n" + quoted,
		"etcd.pid":    "4711\n",
	} {
		assert.Equal(t, "conforms", checkFiles(t, append(slices.Clone(files), inputtest.File{Name: name, Text: []byte(text)})).says, name)
	}
}

// TestLimits: input beyond a limit is refused with its name and the flag that raises the limit.
func TestLimits(t *testing.T) {
	refusal := func(o Options, files ...inputtest.File) string {
		reports, err := Files([]string{filepath.Dir(saved(t, files...))}, o)
		require.NoError(t, err)
		require.Equal(t, 3, report.ExitCodeOf(reports))
		return reports[0].Incomplete
	}
	files := logsIn(t, "../samples/etcd-server/3.7-mixed/trace")
	assert.Regexp(t, "n1.log.*more than 2 servers.*--max-servers", refusal(Options{MaxServers: 2}, files...))
	assert.Regexp(t, "n1.log.*more than 2 servers.*--max-servers", refusal(Options{MaxServers: 2}, files[0]))

	defer ingest.SetLimits(ingest.Limits{})
	ingest.SetLimits(ingest.Limits{Files: 2})
	assert.Regexp(t, "logs.zip.*more than 2 files.*--max-files", refusal(Options{}, written(files, "zip")...))
	ingest.SetLimits(ingest.Limits{Unpacked: 1 << 10})
	for _, form := range []string{"gzip", "zstd", "zip"} {
		assert.Regexp(t, "log.*more than 1.0 KiB.*--max-unpacked", refusal(Options{}, written(files[:1], form)...), form)
	}
}

// TestBareMessages: the lines have no times, and their field has a name that nobody knows. Only an adapter can tell it.
func TestBareMessages(t *testing.T) {
	var export strings.Builder
	for i, server := range []string{"a1", "b2"} {
		for _, message := range []string{"became candidate at term 4", "became leader at term 4", "received MsgVoteResp from " + []string{"b2", "a1"}[i] + " at term 3"} {
			fmt.Fprintf(&export, `{"time":"2026-03-01T10:00:0%dZ","host":"h%[1]d","rule":"the usual rule","said":"raft INFO: %s %s"}`+"\n", i, server, message)
		}
	}
	assert.Contains(t, checkFiles(t, []inputtest.File{{Name: "export.json", Text: []byte(export.String())}}).says, "violation I01")
}

// TestBatchOfUnknownFields: one line has all records, and an adapter reads their only field.
func TestBatchOfUnknownFields(t *testing.T) {
	text := `{"rows":[{"x":"aaaaaaaaaaaaaaa1 became leader at term 2"},{"x":"bbbbbbbbbbbbbbb2 became leader at term 2"}]}`
	assert.EqualValues(t, 2, Reader(strings.NewReader(text), "export.json", Options{}).Lines.Checked)
}
