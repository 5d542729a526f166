//go:build unix

package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

// TestArrival: the same bytes get the same verdict, rules and lines, however they arrive.
func TestArrival(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	traces, err := filepath.Glob("../../samples/*/*/trace*")
	require.NoError(t, err)
	require.NotEmpty(t, traces)
	var all sync.WaitGroup
	running := make(chan struct{}, 16) // a live check mostly waits
	for _, trace := range traces {
		running <- struct{}{}
		all.Go(func() {
			defer func() { <-running }()
			t.Run(strings.TrimPrefix(filepath.Dir(trace), "../../samples/"), func(t *testing.T) { arrives(t, sampleAt(t, trace)) })
		})
	}
	all.Wait()
}

func arrives(t *testing.T, s sample) {
	if s.logs == nil {
		t.Skip("Kafka's disks are folders, and cannot arrive in another way")
	}
	asFiles := func(path string, text []byte) (string, error) { return path, os.WriteFile(path, text, 0o644) }
	want := checked(t, nil, s.arguments(t, asFiles))
	require.NotEmpty(t, want.verdict)

	assert.Equal(t, want, checked(t, nil, s.arguments(t, asGzip)), "gzipped")
	assert.Equal(t, want, checked(t, nil, s.arguments(t, asNamedPipe)), "through named pipes")
	if len(s.logs) == 1 {
		var text []byte
		args := s.arguments(t, func(_ string, log []byte) (string, error) {
			text = log
			return "-", nil
		})
		assert.Equal(t, want.ofStdin(), checked(t, bytes.NewReader(text), args), "on stdin")
	}

	isHistory := func(log string) bool { return strings.HasPrefix(filepath.Base(log), "history.") }
	if slices.ContainsFunc(s.logs, isHistory) {
		return // a history is checked once, so it cannot share a verdict with logs that are followed
	}

	// A log that is still being written does not show all constants of a specification, so --follow needs them.
	if i := slices.Index(s.flags, "--spec"); i >= 0 && constants[filepath.Base(s.flags[i+1])] != "" {
		config := filepath.Join(t.TempDir(), "all.cfg")
		require.NoError(t, os.WriteFile(config, []byte("CONSTANTS "+constants[filepath.Base(s.flags[i+1])]), 0o644))
		s.flags = append(s.flags, "--config", config)
	}
	got := followed(t, s.arguments(t, asFiles), want.lines)
	assert.Equal(t, want, got, "with --follow")
}

var constants = map[string]string{
	"LockServer.tla": `Client = {"alice", "bob", "carol", "dave"} Lock = {"disk", "tape"} None = None`,
	"Outbox.tla":     `Order = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20}`,
	"Versions.tla":   `User = {"ann", "ben", "cleo"} Document = {"budget", "plan"}`,
}

// sample is the input of a sample.
type sample struct {
	dir   string
	flags []string          // without --node
	logs  []string          // relative to dir; nil if there are disks
	nodes map[string]string // the names that --node gives to logs
}

func sampleAt(t *testing.T, trace string) sample {
	s := sample{dir: filepath.Dir(trace), nodes: map[string]string{}}
	args := arguments(s.dir, trace)
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "--node":
			i++
			name, log, _ := strings.Cut(args[i], "=")
			s.nodes[log] = name
			s.logs = append(s.logs, log)
		case arg == "--spec", arg == "-m", arg == "--config":
			i++
			s.flags = append(s.flags, arg, filepath.Join(s.dir, args[i]))
		case arg == "-a", arg == "--assume", arg == "--group":
			i++
			s.flags = append(s.flags, arg, args[i])
		case strings.HasPrefix(arg, "-"):
			s.flags = append(s.flags, arg)
		default:
			require.NoError(t, fs.WalkDir(os.DirFS(s.dir), arg, func(path string, e fs.DirEntry, err error) error {
				if err == nil && !e.IsDir() {
					s.logs = append(s.logs, path)
				}
				return err
			}))
		}
	}
	slices.Sort(s.logs)
	s.logs = slices.Compact(s.logs)
	if slices.ContainsFunc(s.logs, regexp.MustCompile(`\d{20}\.|meta\.properties`).MatchString) {
		s.logs = nil
	}
	return s
}

// arguments puts each log into a new folder with deliver, which returns the argument for it.
func (s sample) arguments(t *testing.T, deliver func(path string, text []byte) (string, error)) []string {
	dir, args := t.TempDir(), slices.Clone(s.flags)
	for _, log := range s.logs {
		text, err := os.ReadFile(filepath.Join(s.dir, log))
		require.NoError(t, err)
		if unpacked, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
			text, err = io.ReadAll(unpacked)
			require.NoError(t, err)
		}
		path := filepath.Join(dir, strings.TrimSuffix(log, ".gz"))
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		arg, err := deliver(path, text)
		require.NoError(t, err)
		if name := s.nodes[log]; name != "" {
			arg = "--node=" + name + "=" + arg
		}
		args = append(args, arg)
	}
	return args
}

func asGzip(path string, text []byte) (string, error) {
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	if _, err := w.Write(text); err != nil {
		return "", err
	}
	if err := w.Close(); err != nil {
		return "", err
	}
	return path + ".gz", os.WriteFile(path+".gz", packed.Bytes(), 0o644)
}

func asNamedPipe(path string, text []byte) (string, error) {
	if err := syscall.Mkfifo(path, 0o644); err != nil {
		return "", err
	}
	go func() { _ = os.WriteFile(path, text, 0o644) }() // a failure shows as another verdict
	return path, nil
}

// answer is what must not depend on the way.
type answer struct {
	verdict  string
	findings []string // "violation V01 n1.log:51", sorted
	lines    uint64
}

func answerIn(document string) (a answer) {
	a.verdict = gjson.Get(document, "verdict").Str
	for _, trace := range gjson.Get(document, "traces").Array() {
		a.lines += trace.Get("lines.read").Uint()
		for _, f := range trace.Get("findings").Array() {
			file := strings.TrimSuffix(filepath.Base(f.Get("position.source").Str), ".gz")
			a.findings = append(a.findings, fmt.Sprintf("%s %s %s:%s", f.Get("class"), f.Get("rule.id"), file, f.Get("position.line")))
		}
	}
	slices.Sort(a.findings)
	return a
}

func (a answer) ofStdin() answer {
	a.findings = slices.Clone(a.findings)
	for i, f := range a.findings {
		a.findings[i] = regexp.MustCompile(`\S+:`).ReplaceAllString(f, "<stdin>:")
	}
	return a
}

func checked(t *testing.T, stdin io.Reader, args []string) answer {
	var out, errs bytes.Buffer
	code := run(newInterrupt(), append([]string{"check", "-o", "json"}, args...), stdin, &out, &errs)
	assert.NotContains(t, []int{2, 5}, code, "%s", &errs)
	return answerIn(out.String())
}

var linesTotal = regexp.MustCompile(`(?m)^tracecheck_lines_total\S* ?.*} (\d+)$`)

// followed follows files until the metrics have counted all their lines.
func followed(t *testing.T, args []string, lines uint64) answer {
	var out, errs running
	in, ended := newInterrupt(), make(chan struct{})
	go func() {
		defer close(ended)
		run(in, append([]string{"check", "-o", "json", "--follow", "--metrics", ":0"}, args...), nil, &out, &errs)
	}()
	metrics := &scraper{t, &errs}
	assert.Eventually(t, func() bool {
		select {
		case <-ended: // nothing can grow
			return true
		default:
		}
		var read uint64
		for _, count := range linesTotal.FindAllStringSubmatch(metrics.scrape(), -1) {
			n, _ := strconv.ParseUint(count[1], 10, 64)
			read += n
		}
		return read >= lines
	}, time.Minute, 20*time.Millisecond)
	in.request()
	<-ended
	a := answerIn(out.text())
	if a.verdict == "" {
		a.verdict = errs.text()
	}
	return a
}
