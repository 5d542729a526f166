package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRowsAcrossARestart: a watcher that reads by rows is restarted between the two lines that show a fault, and finds it.
func TestRowsAcrossARestart(t *testing.T) {
	t.Parallel()
	whole, err := os.ReadFile("../../samples/rows/different-entries/trace.log")
	require.NoError(t, err)
	lines := slices.Collect(strings.Lines(string(whole)))
	dir := t.TempDir()
	log := filepath.Join(dir, "raft.log")
	watchUntil := func(checked int) *process {
		p := start(t, "check", "-m", "../../samples/rows/mapping.yaml", "--follow", "--state", filepath.Join(dir, "state"), "--metrics", "127.0.0.1:0", log)
		(&scraper{t, &p.errs}).until(fmt.Sprintf(`tracecheck_lines_total{trace=%q,verdict="checked"} %d`, log, checked))
		return p
	}
	const beforeFault, stepsBeforeFault, steps = 100, 29, 87
	appendTo(t, log, lines[:beforeFault]...)
	p := watchUntil(stepsBeforeFault)
	require.Equal(t, 0, p.end(syscall.SIGTERM), "%s", p.errs.text())

	appendTo(t, log, lines[beforeFault:]...)
	p = watchUntil(steps)
	require.Equal(t, 1, p.end(syscall.SIGTERM), "%s", p.errs.text())
	require.Contains(t, p.errs.text(), "raft.log: continuing at line 101\n")
	require.Contains(t, p.errs.text(), "first at line 117, I05 state-machine-safety")
}
