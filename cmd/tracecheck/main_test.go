package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"flag"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

var update = flag.Bool("update", false, "rewrite want.txt and the generated pages")

func TestMain(m *testing.M) {
	// The tests of watchers mostly wait, so more run at once than there are cores. The command line can still override that.
	if err := flag.Set("test.parallel", strconv.Itoa(runtime.GOMAXPROCS(0)+6)); err != nil {
		panic(err)
	}
	testscript.Main(m, map[string]func(){"tracecheck": main})
}

// TestScripts runs the command line as a user does. It builds the program, which starts four times as fast as the binary of
// the tests, and the scripts start it some 700 times.
func TestScripts(t *testing.T) {
	t.Parallel()
	samples, err := filepath.Abs("../../samples")
	require.NoError(t, err)
	trace, err := os.ReadFile(filepath.Join(samples, "etcd-raft/replication/trace.ndjson"))
	require.NoError(t, err)
	programs := t.TempDir()
	out, err := exec.Command("go", "build", "-ldflags=-w", "-o", programs, ".").CombinedOutput()
	require.NoError(t, err, "%s", out)
	inputs := t.TempDir() // each script gets a copy
	for name, data := range disfigured(trace) {
		require.NoError(t, os.WriteFile(filepath.Join(inputs, name), data, 0o644))
	}
	require.NoError(t, perServer(samples, inputs))
	testscript.Run(t, testscript.Params{
		Dir:  "testdata/script",
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "pack": pack},
		Setup: func(e *testscript.Env) error {
			e.Setenv("SAMPLES", samples)
			e.Setenv("PATH", programs+string(filepath.ListSeparator)+e.Getenv("PATH"))
			e.Setenv("GOGC", os.Getenv("GOGC"))
			return os.CopyFS(e.WorkDir, os.DirFS(inputs))
		},
	})
}

// exits runs a program and demands its exit status: exits 3 tracecheck check x.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits status program [argument ...]")
	}
	code := 0
	var failed *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &failed) {
		code = failed.ExitCode()
	} else {
		ts.Check(err)
	}
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("exit status %d instead of %s", code, args[0])
	}
}

// pack writes files and folders into a tar.gz, each under its last name: pack b.tgz logs/n1 logs/n2.
func pack(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: pack archive path ...")
	}
	var paths []string
	for _, path := range args[1:] {
		paths = append(paths, ts.MkAbs(path))
	}
	archive, err := tarOf(paths...)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), archive, 0o644))
}

// tarOf returns a tar.gz of files and folders, each under its last name.
func tarOf(paths ...string) ([]byte, error) {
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	w := tar.NewWriter(z)
	for _, top := range paths {
		parent := os.DirFS(filepath.Dir(top))
		err := fs.WalkDir(parent, filepath.Base(top), func(path string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			data, err := fs.ReadFile(parent, path)
			if err != nil {
				return err
			}
			if err := w.WriteHeader(&tar.Header{Name: path, Mode: 0o644, Size: int64(len(data))}); err != nil {
				return err
			}
			_, err = w.Write(data)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	err := errors.Join(w.Close(), z.Close())
	return packed.Bytes(), err
}

// disfigured returns a trace in the shapes in which files reach us, by name.
func disfigured(trace []byte) map[string][]byte {
	first, rest, _ := bytes.Cut(trace, []byte("\n"))
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(trace) // into memory
	_ = z.Close()
	join := func(parts ...[]byte) []byte { return bytes.Join(parts, nil) }
	nl := []byte("\n")
	return map[string][]byte{
		"packed.ndjson":       packed.Bytes(),
		"packed-cut.ndjson":   packed.Bytes()[:packed.Len()/2],
		"crlf.ndjson":         join([]byte("\xef\xbb\xbf"), bytes.ReplaceAll(trace, nl, []byte("\r\n"))),
		"unterminated.ndjson": bytes.TrimSuffix(trace, nl),
		"cut.ndjson":          trace[:len(trace)-100],
		"binary.ndjson":       join(bytes.Replace(first, []byte(`"msg":"trace"`), []byte("\"msg\":\"tr\xffce\""), 1), nl, rest),
		"garbage.ndjson":      join(first, nl, []byte("\x00\x01\x7fELF\xfe"), nl, []byte("{\x00\xff"), nl, rest),
		"twice.ndjson":        join(first, nl, first, nl, rest),
	}
}

// tracecheck runs the program in this process. How fast it was is left out of
// what it printed.
func tracecheck(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	code = run(newInterrupt(), args, strings.NewReader(""), &out, &errs)
	kept := []string{}
	for line := range strings.Lines(errs.String()) {
		if !strings.HasPrefix(line, "  speed ") {
			kept = append(kept, line)
		}
	}
	return out.String(), strings.Join(kept, ""), code
}

// compare compares a text with a file, or rewrites the file.
func compare(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
		return
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	if got != string(want) {
		t.Errorf("%s is not what the program says now; run `make golden docs` and read the difference\n%s", path, difference(string(want), got))
	}
}

// difference returns the lines in which two texts differ, the old ones first, at most 40 of each.
func difference(old, now string) string {
	a, b := strings.Split(old, "\n"), strings.Split(now, "\n")
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return "-" + strings.Join(a[:min(40, len(a))], "\n-") + "\n+" + strings.Join(b[:min(40, len(b))], "\n+")
}

// TestEveryRuleIsDocumented: every rule says what it demands, where that stands
// and what a trace has to show for it.
func TestEveryRuleIsDocumented(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range allRules() {
		require.NotEmpty(t, r.Statement, r.ID)
		require.False(t, strings.HasSuffix(r.Statement, "."), r.ID)
		require.Regexp(t, `^[AVLCSMPKDIQREXGHT]\d\d$`, r.ID)
		require.Regexp(t, `^[a-z]+(-[a-z]+)*$`, r.Name)
		require.False(t, seen[r.ID] || seen[r.Name], "%s %s stands twice", r.ID, r.Name)
		seen[r.ID], seen[r.Name] = true, true
		if !r.Quality() && !r.Alarm() && r.ID[0] != 'T' {
			require.NotEmpty(t, r.Cite, r.ID)
			require.NotZero(t, r.Needs, r.ID)
		}
	}
}

// TestEveryCommandHasExamples: two at least, each of the command itself.
func TestEveryCommandHasExamples(t *testing.T) {
	for _, c := range newRoot(newInterrupt(), io.Discard).Commands() {
		lines := strings.Split(c.Example, "\n")
		require.GreaterOrEqual(t, len(lines), 2, c.Name())
		for _, line := range lines {
			require.Contains(t, line, c.Name())
		}
	}
}

// TestInterrupt: an interrupt ends the reading although the log is silent, and
// what was found so far is told.
func TestInterrupt(t *testing.T) {
	data, err := os.ReadFile("../../samples/etcd-raft/replication/trace.ndjson")
	require.NoError(t, err)
	silent, log := io.Pipe()
	in := newInterrupt()
	go func() {
		_, _ = log.Write(data) // returns when the program has taken it
		in.signal(os.Interrupt)
	}()
	var out, errs bytes.Buffer
	code := run(in, []string{"check", "-o", "json", "-"}, silent, &out, &errs)
	require.Equal(t, 130, code)
	require.Contains(t, errs.String(), "interrupted: what follows is about the lines read so far")
	require.Contains(t, out.String(), `"incomplete": "interrupted"`)
}

// TestSignals: only Ctrl-C ends the program at once when it comes again, and nothing does harm at the end. What a command
// does not hear ends it, too.
func TestSignals(t *testing.T) {
	in := newInterrupt()
	require.True(t, in.signal(syscall.SIGTERM), "nobody hears it")
	require.NoError(t, in.listen().Err())
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGTERM, syscall.SIGTERM, os.Interrupt} {
		require.False(t, in.signal(s))
		require.ErrorIs(t, in.ctx.Err(), context.Canceled)
	}
	require.True(t, in.signal(os.Interrupt))
	in.ending.Store(true)
	require.False(t, in.signal(os.Interrupt))
}

// TestBugOfOurs: a panic is told with the line that was being checked.
func TestBugOfOurs(t *testing.T) {
	defer func(before []*adapters.Adapter) { check.BuiltIn = before }(check.BuiltIn)
	check.BuiltIn = append(check.BuiltIn, &adapters.Adapter{
		Name: "broken", Sniff: func([][]byte) int { return 0 },
		New: func(*spec.Groups) adapters.Decoder { return brokenDecoder{} },
	})
	_, errs, code := tracecheck(t, "check", "-a", "broken", "../../samples/etcd-raft/replication/trace.ndjson")
	require.Equal(t, 5, code)
	require.Contains(t, errs, "internal error at ../../samples/etcd-raft/replication/trace.ndjson:1: oh\n")
	require.Contains(t, errs, "please report it")
	require.Contains(t, errs, "brokenDecoder")
}

type brokenDecoder struct{ adapters.Decoder }

func (brokenDecoder) Decode(*ingest.Record, *spec.Action) adapters.Outcome { panic("oh") }

func TestSuggest(t *testing.T) {
	known := []string{"V01", "one-vote-per-term", "json", "ndjson"}
	require.Equal(t, ` (did you mean "V01"?)`, suggest("v1", known))
	require.Equal(t, ` (did you mean "ndjson"?)`, suggest("ndjso", known))
	require.Equal(t, ` (did you mean "one-vote-per-term"?)`, suggest("one-vote-per-tern", known))
	require.Equal(t, "", suggest("snapshot", known))
}
