package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/doctest"
)

// TestBook runs every command that the README and the pages of docs/ show.
//
// A line "$ tracecheck …" is run, and the lines below it must be in its output, in
// that order; "…" stands for any lines between. It runs in the root of the repository,
// or in the folder that a comment in front of the block names: <!-- in samples/x -->.
//
// A line "tracecheck …" without the dollar is an example for the reader's own files.
// It runs on samples instead, see [example]. One that needs Kafka runs where that is, see [doctest.Need].
func TestBook(t *testing.T) {
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	ran := 0
	for _, page := range doctest.Pages(root) {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		name, _ := filepath.Rel(root, page)
		t.Run(name, func(t *testing.T) {
			reader := example{root: root, page: filepath.Base(page), folder: t.TempDir()}
			for _, b := range blocks(string(text)) {
				ran += b.run(t, reader)
			}
		})
	}
	require.Greater(t, ran, 10, "the pages show no commands any more")
}

// block is what stands between two lines of ```.
type block struct {
	folder string // in which its commands run, such as "samples/spec/lock-server"; "" is the root
	lines  []string
}

var inFolder = regexp.MustCompile(`^<!-- in (\S+) -->$`)

// blocks returns the blocks of a page. TestDocs looks after the demo.
func blocks(page string) (found []block) {
	if before, demo, found := strings.Cut(page, demoBegin); found {
		_, after, _ := strings.Cut(demo, demoEnd)
		page = before + after
	}
	folder, open := "", false
	for line := range strings.Lines(page) {
		line = strings.TrimRight(line, "\n")
		fence := strings.HasPrefix(line, "```")
		switch {
		case fence && !open:
			found = append(found, block{folder: folder})
			open = true
		case fence:
			folder, open = "", false
		case open:
			b := &found[len(found)-1]
			b.lines = append(b.lines, line)
		default:
			if m := inFolder.FindStringSubmatch(line); m != nil {
				folder = m[1]
			}
		}
	}
	return found
}

// run runs the commands of a block, and returns how many there were.
func (b block) run(t *testing.T, reader example) (n int) {
	for i := 0; i < len(b.lines); i++ {
		line := b.lines[i]
		command, shown := strings.CutPrefix(line, "$ ")
		args := doctest.Args(command)
		if args == nil {
			continue
		}
		n++
		if !shown {
			reader.run(t, command)
			continue
		}
		var want []string
		for i+1 < len(b.lines) && !strings.HasPrefix(b.lines[i+1], "$ ") {
			i++
			want = append(want, b.lines[i])
		}
		t.Chdir(filepath.Join(reader.root, b.folder))
		stdout, stderr, _ := tracecheck(t, args...)
		contains(t, line, stdout+stderr, want)
	}
	return n
}

// contains demands that the output has the wanted lines, in their order. Between two of
// them there may be others only where "…" stands.
func contains(t *testing.T, command, output string, want []string) {
	t.Helper()
	lines := strings.Split(output, "\n")
	at, skip := 0, true
	for _, w := range want {
		if strings.TrimSpace(w) == "…" {
			skip = true
			continue
		}
		for skip && at < len(lines) && strings.TrimRight(lines[at], " ") != w {
			at++
		}
		require.Less(t, at, len(lines), "%s\ndoes not print:\n%s\nbut:\n%s", command, w, output)
		require.Equal(t, w, strings.TrimRight(lines[at], " "), "%s\nprints:\n%s", command, output)
		at, skip = at+1, false
	}
}
