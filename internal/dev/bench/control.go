package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// controls builds the programs whose figures are on the page. The yardsticks do not scale from one machine to another as
// tracecheck does, so only such a program can tell a slower machine from slower code.
type controls struct{ folder string }

// of returns the commit that wrote a row of the page, and the path of its program.
func (c controls) of(row string) (commit, path string) {
	commit = printedBy("git", "log", "-1", "--format=%h", "-S", row, "--", page)
	if commit == "" {
		panic(fmt.Sprintf("no commit has the row %q of %s", row, page))
	}
	source := filepath.Join(c.folder, commit)
	path = filepath.Join(source, program)
	if _, err := os.Stat(path); err != nil {
		printedBy("git", "archive", "--prefix", commit+"/", "-o", source+".tar", commit)
		printedBy("tar", "-xf", source+".tar", "-C", c.folder)
		printedBy("go", "build", "-C", source, "-buildvcs=false", "-o", path, "./cmd/tracecheck")
	}
	return commit, path
}

// printedBy runs a command that must succeed, and returns what it has printed.
func printedBy(name string, args ...string) string {
	cmd := exec.Command(name, args...)
	cmd.Stderr = os.Stderr
	return strings.TrimSpace(string(must(cmd.Output())))
}
