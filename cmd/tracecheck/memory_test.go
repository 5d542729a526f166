package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestMemoryOfFiles: a trace that needs many times the memory that it may have ends with exit 3 and no verdict.
func TestMemoryOfFiles(t *testing.T) {
	trace := bytes.NewBufferString(`{"tracecheck":1,"voters":[1,2,3]}` + "\n")
	for group := range 100_000 {
		fmt.Fprintf(trace, `{"group":%d,"action":"Timeout","server":1,"after":{"role":"Candidate","currentTerm":1}}`+"\n", group)
	}
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	require.NoError(t, os.WriteFile(path, trace.Bytes(), 0o644))

	p := start(t, "check", "--memory", "64MiB", path)
	_ = p.Wait() // the status is in ProcessState
	require.Equal(t, 3, p.ProcessState.ExitCode(), p.errs.text())
	require.Contains(t, p.errs.text(), "needs more than 64 MiB of memory")
	require.NotContains(t, p.errs.text(), "nothing wrong")

	_, errs, code := tracecheck(t, "check", "--memory", "10MB", path)
	require.Equal(t, 2, code)
	require.Contains(t, errs, "it takes a size of at least 64MB")
}
