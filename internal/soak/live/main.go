//go:build unix

// Command live leaves tracecheck running on logs that grow and are rotated every few seconds. Three hold a cluster each: one
// is renamed, one is copied and emptied, one is deleted. A fourth cluster has a log for each server, which are renamed.
// Meanwhile tracecheck is paused, and ended and started again, at random. Then it
// compares what was reported with what was written.
package main

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

func main() {
	program := flag.String("program", "bin/tracecheck", "what is tried")
	long := flag.Duration("for", time.Hour, "how long")
	seed := flag.Uint64("seed", uint64(time.Now().UnixNano()), "what decides when things happen")
	flag.Parse()
	fmt.Printf("soak: %s on rotated logs, seed %d\n", *long, *seed)
	if err := run(*program, *long, *seed); err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(1)
	}
}

var kinds = []struct {
	name   string
	files  []string
	rotate func(*log) error
}{
	{"renamed", []string{"renamed.log"}, (*log).rename},
	{"emptied", []string{"emptied.log"}, (*log).copyTruncate},
	{"deleted", []string{"deleted.log"}, (*log).remove},
	{"a log for each server", []string{"n1.log", "n2.log", "n3.log"}, (*log).rename},
}

func run(program string, long time.Duration, seed uint64) error {
	dir, err := os.MkdirTemp("", "soak")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	end := time.Now().Add(long)
	w := &watcher{program: program, dir: dir, random: rand.New(rand.NewPCG(seed, 9)), seen: seen{when: make(map[string]time.Time)}}
	var clusters []*cluster
	written := make(chan error, len(kinds))
	for i, kind := range kinds {
		c := &cluster{name: kind.name}
		for _, file := range kind.files {
			l := &log{path: filepath.Join(dir, file), rotate: kind.rotate, random: rand.New(rand.NewPCG(seed, uint64(len(w.logs))))}
			if err := l.open(); err != nil {
				return err
			}
			c.logs, w.logs = append(c.logs, l), append(w.logs, l.path)
		}
		clusters = append(clusters, c)
		go func() { written <- c.write(seed+uint64(i), end) }()
	}
	done := make(chan struct{})
	go w.look(done)
	failed := w.disturb(end)
	for range clusters {
		failed = errors.Join(failed, <-written)
	}
	if failed != nil {
		return failed
	}
	err = w.catchUp()
	close(done)
	if err != nil {
		return err
	}
	return compare(dir, clusters, w)
}

// watcher is the tracecheck that is tried.
type watcher struct {
	program, dir string
	logs         []string
	random       *rand.Rand
	process      *exec.Cmd
	starts       int
	pauses       int
	memory       []int // in MB, now and then
	seen         seen
	disturbed    [][2]time.Time // when it was paused, or not there
}

// look reads the report while it grows, until done is closed.
func (w *watcher) look(done <-chan struct{}) {
	for {
		select {
		case <-done:
			return
		case <-time.After(100 * time.Millisecond):
			w.seen.read(w.dir)
		}
	}
}

// disturbedBetween reports whether the watcher was paused or not there, or had just come back, between two moments.
func (w *watcher) disturbedBetween(from, to time.Time) bool {
	return slices.ContainsFunc(w.disturbed, func(d [2]time.Time) bool {
		return from.Before(d[1].Add(2*time.Second)) && to.After(d[0])
	})
}

func (w *watcher) start() error {
	w.starts++
	args := []string{"check", "--follow", "-q", "--state", filepath.Join(w.dir, "state"),
		"-o", "ndjson=" + filepath.Join(w.dir, "found.ndjson"), "-o", "json=" + filepath.Join(w.dir, "report.json")}
	w.process = exec.Command(w.program, append(args, w.logs...)...)
	w.process.Stderr = os.Stderr
	return w.process.Start()
}

// stop ends it as a supervisor does.
func (w *watcher) stop() error {
	if err := w.process.Process.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	_ = w.process.Wait() // the exit status is looked at next
	if code := w.process.ProcessState.ExitCode(); code != 0 && code != 1 && code != 3 && code != 4 {
		return fmt.Errorf("exit status %d", code)
	}
	return nil
}

// disturb pauses the watcher, and ends it and starts it again.
func (w *watcher) disturb(end time.Time) error {
	if err := w.start(); err != nil {
		return err
	}
	for time.Now().Before(end) {
		time.Sleep(time.Duration(5+w.random.IntN(10)) * time.Second)
		w.measure()
		began := time.Now()
		if w.random.IntN(2) == 0 {
			w.pauses++
			if err := w.process.Process.Signal(syscall.SIGSTOP); err != nil {
				return err
			}
			time.Sleep(time.Duration(1+w.random.IntN(8)) * time.Second)
			if err := w.process.Process.Signal(syscall.SIGCONT); err != nil {
				return err
			}
			w.disturbed = append(w.disturbed, [2]time.Time{began, time.Now()})
			continue
		}
		if err := w.stop(); err != nil {
			return err
		}
		time.Sleep(time.Duration(w.random.IntN(6)) * time.Second)
		if err := w.start(); err != nil {
			return err
		}
		w.disturbed = append(w.disturbed, [2]time.Time{began, time.Now()})
	}
	return nil
}

// catchUp gives the watcher time to read the last lines, and ends it.
func (w *watcher) catchUp() error {
	time.Sleep(10 * time.Second)
	w.measure()
	return w.stop()
}

// measure notes how much memory the watcher has. Where nobody says, it notes nothing.
func (w *watcher) measure() {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", w.process.Process.Pid))
	if err != nil {
		return
	}
	var kb int
	_, after, _ := strings.Cut(string(text), "VmRSS:")
	if _, err := fmt.Sscan(after, &kb); err == nil {
		w.memory = append(w.memory, kb>>10)
	}
}
