//go:build unix

package main

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/internal/simulate"
	"github.com/tracecheck/tracecheck/spec"
)

// log is a log that a simulated cluster writes, and that is rotated.
type log struct {
	name, path string
	rotate     func(*log) error
	random     *rand.Rand
	file       *os.File

	lines     int
	rotations int
	planted   []planted
}

// planted is a violation that the cluster would never commit: two leaders of one term, in a group of their own.
type planted struct {
	term int
	at   time.Time
}

const (
	perSecond   = 200 // lines
	plantEvery  = 15 * time.Second
	keptPieces  = 20
	rotateEvery = 4 * time.Second // about
)

func (l *log) open() (err error) {
	l.file, err = os.OpenFile(l.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	return err
}

var errOver = errors.New("the time is over")

// write writes lines until the end.
func (l *log) write(seed uint64, end time.Time) (err error) {
	defer func() {
		if r := recover(); r != nil && r != any(errOver) {
			panic(r)
		}
	}()
	groups := &spec.Groups{}
	var line bytes.Buffer
	encoder := native.NewEncoder(&line, groups)
	o := simulate.Random(seed, 1<<62)
	o.Batch, o.Snapshots, o.Restarts, o.Changes, o.Transfers = 8, 0.03, 0.001, 0.005, 0.001
	rotate, plant, written := time.Now().Add(rotateEvery), time.Now().Add(plantEvery), 0
	simulate.Run(groups, o, func(a *spec.Action) {
		if err = encoder.Encode(a); err != nil {
			panic(errOver)
		}
		if written++; written%(perSecond/10) != 0 {
			return
		}
		if time.Now().After(plant) {
			l.plant(&line)
			plant = time.Now().Add(plantEvery)
		}
		l.lines += bytes.Count(line.Bytes(), []byte("\n"))
		_, err = line.WriteTo(l.file)
		if now := time.Now(); err == nil && now.After(rotate) && now.Before(end.Add(-5*time.Second)) {
			l.rotations++
			err = l.rotate(l)
			rotate = now.Add(rotateEvery/2 + time.Duration(l.random.Int64N(int64(rotateEvery))))
		}
		if err != nil || time.Now().After(end) {
			panic(errOver)
		}
		time.Sleep(100 * time.Millisecond)
	})
	return err
}

// plant adds a violation to what is written next. All are in one group, each in a new term: the watcher must not fold
// them into the first, and has no reason to need more memory.
func (l *log) plant(to *bytes.Buffer) {
	const line = `{"action":%q,"group":"planted","server":"%d","after":{"role":%q,"currentTerm":%d}}` + "\n"
	term := len(l.planted) + 1
	for server := range 2 {
		fmt.Fprintf(to, line, "BecomeFollower", server, "Follower", term-1)
		fmt.Fprintf(to, line, "Timeout", server, "Candidate", term)
		fmt.Fprintf(to, line, "BecomeLeader", server, "Leader", term)
	}
	l.planted = append(l.planted, planted{term, time.Now()})
}

// rename is what logrotate does by default.
func (l *log) rename() error {
	for i := keptPieces; i > 0; i-- {
		_ = os.Rename(fmt.Sprintf("%s.%d", l.path, i), fmt.Sprintf("%s.%d", l.path, i+1)) // if there is one
	}
	_ = os.Remove(fmt.Sprintf("%s.%d", l.path, keptPieces+1))
	if err := os.Rename(l.path, l.path+".1"); err != nil {
		return err
	}
	l.file.Close()
	return l.open()
}

// copyTruncate is what it does for a program that never opens its log again.
func (l *log) copyTruncate() error {
	for i := keptPieces; i > 0; i-- {
		_ = os.Rename(fmt.Sprintf("%s.%d", l.path, i), fmt.Sprintf("%s.%d", l.path, i+1)) // if there is one
	}
	_ = os.Remove(fmt.Sprintf("%s.%d", l.path, keptPieces+1))
	text, err := os.ReadFile(l.path)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(l.path+".1", text, 0o644), os.Truncate(l.path, 0))
}

// remove deletes the log. What nobody has read by then is gone.
func (l *log) remove() error {
	if err := os.Remove(l.path); err != nil {
		return err
	}
	l.file.Close()
	return l.open()
}
