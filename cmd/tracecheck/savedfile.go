package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// savedFile is what --state saves for a followed file: the state of its trace, the position in the
// file, and the findings that were printed.
type savedFile struct {
	run    *checkRun
	path   string
	folder string
	given  *check.Choice // nil if the first lines choose the adapter
	store  *checkpoint.Partition
	states *freeze.Plan

	trace  *check.Trace
	tail   *ingest.Tail
	at     int64 // bytes from the tail, up to the end of the last checked line
	saved  time.Time
	buffer []byte // the last frozen state, whose memory the next one reuses
}

const (
	saveEvery = 5 * time.Second
	fileKey   = "file" // a file is stored as a partition with this one key
)

// kept opens the saved state of a file.
func (r *checkRun) kept(path string, given *check.Choice) (*savedFile, error) {
	full, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(full)) // several folders may have a file of this name
	k := &savedFile{run: r, path: path, given: given, folder: filepath.Join(r.state, fmt.Sprintf("%s-%x", filepath.Base(path), sum[:4])), saved: time.Now()}
	folder, err := checkpoint.NewFolder(k.folder)
	if err != nil {
		return nil, err
	}
	var form checkpoint.Form
	if k.states, form, err = r.stateForm(given); err != nil {
		return nil, err
	}
	k.store, err = checkpoint.Open(context.Background(), folder, 0, form) // even after a signal: the verdict needs it
	return k, err
}

// load returns the saved state, or nil if the check must start at the first line.
func (k *savedFile) load() (state *check.State) {
	was, err := k.store.Get(fileKey)
	if was != nil && err == nil {
		var thawed any
		thawed, err = k.states.Thaw(was.Frozen)
		state, _ = thawed.(*check.State)
	}
	if err != nil {
		k.store.Lose(fileKey, err)
	}
	for _, err := range k.store.Damaged {
		k.logf("skipped in %s: %v", k.folder, err)
	}
	switch {
	case state != nil:
		if !k.run.quiet {
			k.logf("continuing at line %d", state.Report.Lines.Read+1)
		}
		return state
	case k.store.Begun:
		k.logf("the saved state is damaged; starting again at line 1 of the current file")
		k.run.code = report.Worse(k.run.code, 3)
	case k.store.Unusable != nil:
		k.logf("%v; starting again at line 1 of the current file", k.store.Unusable)
	}
	k.store.Next = 0
	return nil
}

func (k *savedFile) logf(format string, args ...any) {
	report.Fprintf(k.run.stderr, "tracecheck: %s: %s\n", k.path, fmt.Sprintf(format, args...))
}

// open follows the file from its saved position, or else from its first line.
func (k *savedFile) open(number int) (live *pipe, d *check.Driver, err error) {
	r, state := k.run, k.load()
	var from ingest.Spot
	if state != nil {
		from = state.Spot
	}
	if live, err = r.tail(k.path, from, number); err != nil {
		return nil, nil, err
	}
	k.tail, live.kept = live.tail, k
	if state == nil {
		if k.trace, err = check.OpenReader(live, k.path, k.path, k.given); err != nil {
			return nil, nil, err
		}
		return live, r.driver(k.trace, false, true), nil
	}
	o := r.reported()
	o.Live = true
	state.Report.Version, state.Report.Strict, state.Report.FailOn = version(), r.strict, r.failOn
	k.trace, d = state.Resume(live, o)
	return live, d, nil
}

// watch makes a driver save its state regularly, and when it ends.
func (k *savedFile) watch(d *check.Driver, live *pipe) {
	seen, after, tick := d.Seen, d.After, live.tick
	d.Seen = func(rec *ingest.Record) error {
		k.at = k.trace.Passed()
		return seen(rec)
	}
	d.After = func() {
		if after != nil {
			after()
		}
		if k.run.interrupt.requested.Load() || time.Since(k.saved) >= saveEvery {
			k.save(d)
		}
	}
	live.tick = func() error {
		if time.Since(k.saved) >= saveEvery {
			k.save(d)
		}
		if tick != nil {
			return tick()
		}
		return nil
	}
}

// save saves the state. If the trace cannot be frozen at this line, the next call tries again.
func (k *savedFile) save(d *check.Driver) {
	k.saved = time.Now()
	lines := d.Report.Lines.Read
	if lines == k.store.Next { // nothing new since the last save
		return
	}
	state := d.StateOf()
	state.Spot = k.tail.Where(k.at)
	frozen, err := k.states.Freeze(k.buffer[:0], state)
	if err != nil {
		return
	}
	k.buffer = frozen
	k.store.Put(checkpoint.State{Key: fileKey, Next: lines, Frozen: frozen})
	if err := k.store.Save(lines, nil); err != nil {
		k.run.complain(fmt.Errorf("--state: %w", err))
		return
	}
	k.store.Next = lines
}

// countStored makes the violations of earlier runs count, if the finished report lacks them.
func (k *savedFile) countStored(r *report.Report) {
	stored := storedViolations{}
	stored.read(k.store)
	stored.dropKnown(r)
	if len(stored) > 0 && r.ExitCode() != 1 {
		k.logf("violation: an earlier run found one in lines that this summary does not cover. See the findings in %s, and delete that folder to forget them", k.folder)
		k.run.code = report.Worse(k.run.code, 1)
	}
}
