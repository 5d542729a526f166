package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// releaseList has the commits of all releases, the oldest first.
const releaseList = "internal/dev/api/releases.txt"

// control is a release, built on this machine. No figure from another machine can tell a slower machine from slower code.
type control struct {
	commit string
	source string // its tree, with its program and its benchmark
}

// lastRelease returns the last commit in the text of [releaseList].
func lastRelease(text string) string {
	commits := strings.Fields(text)
	return commits[len(commits)-1]
}

// buildControl builds a release in a folder, by default the last one.
func buildControl(folder, release string) control {
	commit := cmp.Or(release, lastRelease(string(must(os.ReadFile(releaseList)))))
	c := control{commit, filepath.Join(folder, commit)}
	printedBy(".", "git", "archive", "--prefix", commit+"/", "-o", c.source+".tar", commit)
	printedBy(".", "tar", "-xf", c.source+".tar", "-C", folder)
	printedBy(c.source, "go", "build", "-buildvcs=false", "-o", program, "./cmd/tracecheck")
	printedBy(c.source, "go", "build", "-buildvcs=false", "-ldflags=-funcalign=64", "-o", c.benchmark(), "./internal/dev/bench") // as the Makefile does
	return c
}

func (c control) program() string   { return filepath.Join(c.source, program) }
func (c control) benchmark() string { return filepath.Join(c.source, "bin", "bench") }

// perLine measures a recording with the release's own benchmark, and returns the ratio to gjson. has is false if it lacks that row.
func (c control) perLine(name string) (ratio float64, has bool) {
	return lastColumn(printedBy(c.source, c.benchmark(), "-rows", "^"+regexp.QuoteMeta(name)+"$"), name)
}

// lastColumn returns the last figure in a row of a table in Markdown.
func lastColumn(table, name string) (figure float64, has bool) {
	for line := range strings.Lines(table) {
		if strings.HasPrefix(line, fmt.Sprintf("| %s |", name)) {
			words := strings.Fields(strings.ReplaceAll(line, "|", " "))
			return must(strconv.ParseFloat(words[len(words)-1], 64)), true
		}
	}
	return 0, false
}

// printedBy runs a command in a folder, and returns what it has printed. The command must succeed.
func printedBy(folder, name string, args ...string) string {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stderr = folder, os.Stderr
	return strings.TrimSpace(string(must(cmd.Output())))
}
