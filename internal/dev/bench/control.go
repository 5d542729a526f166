package main

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// releaseList has the commits of all releases, the oldest first.
const releaseList = "internal/dev/api/releases.txt"

// onRequest is the file that lets a benchmark be a [measurer].
const onRequest = "internal/dev/bench/onrequest.go"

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
	must(0, os.WriteFile(filepath.Join(c.source, onRequest), must(os.ReadFile(onRequest)), 0o644))
	printedBy(c.source, "go", "build", "-buildvcs=false", "-o", program, "./cmd/tracecheck")
	printedBy(c.source, "go", "build", "-buildvcs=false", "-ldflags=-funcalign=64", "-o", c.benchmark(), "./internal/dev/bench") // as the Makefile does
	return c
}

func (c control) program() string   { return filepath.Join(c.source, program) }
func (c control) benchmark() string { return filepath.Join(c.source, "bin", "bench") }

// printedBy runs a command in a folder, and returns what it has printed. The command must succeed.
func printedBy(folder, name string, args ...string) string {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stderr = folder, os.Stderr
	return strings.TrimSpace(string(must(cmd.Output())))
}
