package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/doctest"
)

// TestBook runs every command that the README and the pages of docs/ show.
//
// A line that begins with "$" is run, and the lines below it must begin its output, in
// that order; "…" stands for any lines, but not for the first. It runs in the root of the repository,
// or in the folder that a comment in front of the block names: <!-- in samples/x -->.
// A block after <!-- as NAME --> is a file for the commands of the next block. [statusOf] gives the exit status.
//
// A line "tracecheck …" without the dollar is an example for the reader's own files.
// It runs on samples instead, see [example], and testdata/book/answers.txt has what it must say.
// One that needs Kafka runs where that is, see [doctest.Need].
func TestBook(t *testing.T) {
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	ran := 0
	var answers strings.Builder
	for _, page := range doctest.Pages(root) {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		name, _ := filepath.Rel(root, page)
		t.Run(name, func(t *testing.T) {
			reader := example{root: root, page: filepath.Base(page), folder: t.TempDir(), answers: &answers}
			base := root
			for _, b := range blocks(string(text)) {
				if b.file != "" {
					base = t.TempDir()
					require.NoError(t, os.WriteFile(filepath.Join(base, b.file), []byte(strings.Join(b.lines, "\n")+"\n"), 0o644))
					continue
				}
				ran += b.run(t, reader, filepath.Join(base, b.folder))
				base = root
			}
		})
	}
	require.Greater(t, ran, 10, "the pages show no commands any more")
	if runtime.GOOS == "linux" { // elsewhere --open is not run, and paths may look different
		compare(t, "testdata/book/answers.txt", answers.String())
	}
}

// block is what stands between two lines of ```.
type block struct {
	folder string // in which its commands run, such as "samples/spec/lock-server"; "" is the root
	file   string // the name of the file that it shows, if any
	lines  []string
}

var (
	inFolder = regexp.MustCompile(`^<!-- in (\S+) -->$`)
	asFile   = regexp.MustCompile(`^<!-- as (\S+) -->$`)
)

// blocks returns the blocks of a page.
func blocks(page string) (found []block) {
	next, open := block{}, false
	for line := range strings.Lines(page) {
		line = strings.TrimRight(line, "\n")
		fence := strings.HasPrefix(line, "```")
		switch {
		case fence && !open:
			found = append(found, next)
			open = true
		case fence:
			next, open = block{}, false
		case open:
			b := &found[len(found)-1]
			b.lines = append(b.lines, line)
		default:
			if m := inFolder.FindStringSubmatch(line); m != nil {
				next.folder = m[1]
			}
			if m := asFile.FindStringSubmatch(line); m != nil {
				next.file = m[1]
			}
		}
	}
	return found
}

// run runs the commands of a block, and returns how many there were.
func (b block) run(t *testing.T, reader example, dir string) (n int) {
	for i := 0; i < len(b.lines); i++ {
		line := b.lines[i]
		command, shown := strings.CutPrefix(line, "$ ")
		isFlag := strings.HasPrefix(strings.TrimSpace(line), "-") // its text may name a topic of the help
		if !shown && (isFlag || doctest.Args(command) == nil) {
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
		t.Chdir(dir)
		output, status := runPipeline(t, command)
		contains(t, line, output, want)
		require.Equal(t, statusOf(t, command, want), status, "%s\n%s", line, output)
	}
	return n
}

// runPipeline runs tracecheck in this process, and other programs, such as cat, in a shell.
func runPipeline(t *testing.T, pipeline string) (output string, status int) {
	stdin, stderr := new(bytes.Buffer), new(bytes.Buffer)
	for command := range strings.SplitSeq(pipeline, " | ") {
		stdout := new(bytes.Buffer)
		if args := doctest.Args(command); args != nil {
			status = run(newInterrupt(), args, stdin, stdout, stderr)
		} else {
			shell := exec.Command("sh", "-c", command)
			shell.Stdin, shell.Stdout = stdin, stdout
			require.NoError(t, shell.Run(), command)
		}
		stdin = stdout
	}
	return stdin.String() + stderr.String(), status
}

// statusOf returns the exit status that a page promises: that of a comment "# exits N", 1 if it quotes a violation, and otherwise 0.
func statusOf(t *testing.T, command string, quoted []string) int {
	if _, number, found := strings.Cut(command, "# exits "); found {
		status, err := strconv.Atoi(number)
		require.NoError(t, err, command)
		return status
	}
	if slices.ContainsFunc(quoted, func(line string) bool { return strings.HasPrefix(line, "violation") }) {
		return 1
	}
	return 0
}

// contains demands that the output has the wanted lines, in their order and from its first line on. Between two of
// them there may be others only where "…" stands.
func contains(t *testing.T, command, output string, want []string) {
	t.Helper()
	lines := strings.Split(output, "\n")
	if len(want) > 0 {
		assert.Equal(t, strings.TrimRight(lines[0], " "), want[0], "%s\nmust be shown with its first line", command)
	}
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
