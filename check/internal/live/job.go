package live

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// Job is the inputs whose lines are checked as they arrive. One loop takes the lines of all of them, so watchers need
// no locks.
type Job struct {
	inputs  []*Input
	apart   []string // the files beside them that are checked as finished ones
	folders *folders
	files   FileChecks
}

// Input is a followed file, a pipe, or a finished file that is checked together with those.
type Input struct {
	Name   string     // in reports
	Path   string     // empty for a pipe without a name
	Live   bool       // it may never end
	Whole  bool       // it cannot be read line by line, so the job only says that it is not compared with the others
	Pipe   *pipe.Pipe // nil for a file
	Folder string     // the followed folder that it was found in; usually empty

	older []string // the rotated pieces of a followed file, oldest first
}

// FileChecks is what a live check asks of the code for finished files.
type FileChecks struct {
	// Acquit asks for a second opinion on a file that violates the user's specification.
	Acquit func(path string, r *report.Report)

	// Recheck checks the inputs as files, once all pipes have ended and were copied.
	Recheck func(ctx context.Context, o drive.Options, watch func(drive.Pass)) ([]drive.Result, error)
}

// New returns the job of some inputs, and of the files that appear in folders. known are the files that are there already.
// It returns nil if there is nothing to follow.
func New(inputs []*Input, in []Folder, known []string, files FileChecks) *Job {
	j := &Job{folders: newFolders(in, known), files: files}
	for _, input := range inputs {
		if input.Whole {
			j.apart = append(j.apart, input.Path)
		} else {
			j.inputs = append(j.inputs, input)
		}
	}
	if j.inputs == nil && j.folders.sources == nil {
		return nil
	}
	j.inputs = joinPieces(j.inputs)
	return j
}

// follows reports whether there is a followed file or folder.
func (j *Job) follows() bool {
	return j.folders.sources != nil || slices.ContainsFunc(j.inputs, func(in *Input) bool { return in.Live && in.Pipe == nil })
}

// Title names the inputs.
func (j *Job) Title() string {
	var names []string
	for _, in := range j.inputs {
		names = append(names, in.Name)
	}
	return strings.Join(names, ", ")
}

// Run checks the lines until all inputs have ended, or ctx is done.
func (j *Job) Run(ctx context.Context, o drive.Options, watch func(drive.Pass)) ([]drive.Result, error) {
	if o.Spec != nil {
		if _, err := o.Spec.Choice(nil); err != nil {
			return nil, drive.OptionError{Err: err}
		}
	}
	began := time.Now()
	c := newLiveCheck(o, watch, len(j.inputs) > 1 || j.folders.sources != nil)
	c.acquit, c.follows = j.files.Acquit, j.follows()
	for _, path := range j.apart {
		c.checkedApart(path)
	}
	defer c.close()
	j.announce(c)
	if err := j.loop(ctx, c, began); err != nil {
		return nil, err
	}
	interrupted := ctx.Err() != nil
	if !interrupted && j.copied() {
		return j.endPipes(ctx, c, o, began)
	}
	return c.end(interrupted, began)
}

// loop passes the lines and the time to c.
func (j *Job) loop(ctx context.Context, c *liveCheck, began time.Time) error {
	ctx, cancel := context.WithCancel(ctx)
	deliveries := make(chan *delivery)
	running := 0
	defer func() { // after an error the feeds still run
		cancel()
		go drain(deliveries, running)
	}()
	var later backlog
	start := func(inputs []*Input) error {
		later.add(inputs)
		for due := later.due(c.feeds); due != nil; due = later.due(c.feeds) {
			feeds, err := c.open(ctx, due)
			for _, f := range feeds {
				running++
				go f.read(ctx, f.line, deliveries)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	err := c.restoreClusters(j.inputs)
	if err == nil {
		err = start(j.inputs)
	}
	ticker := time.NewTicker(pipe.Tick)
	defer ticker.Stop()
	for err == nil && (running > 0 || j.folders.sources != nil && ctx.Err() == nil) {
		select {
		case d := <-deliveries:
			f := d.from
			f.ended, f.paused, f.behind = d.ended, !d.ended, d.behind
			if d.ended {
				running--
				f.close()
			}
			if d.ended && f.tail != nil && d.err == nil && ctx.Err() == nil { // it is retired
				c.readOnce(f.Path)
			}
			if !d.behind && ctx.Err() == nil { // the other logs must wait for the next file of its series
				err = start(nil)
			}
			if err == nil {
				err = c.take(d, time.Since(began))
			}
		case <-ticker.C:
			err = c.tick(time.Since(began))
			if err == nil && ctx.Err() == nil {
				err = start(j.folders.appeared(time.Since(began), c.judge(), c.feeds))
			}
		}
		for _, f := range c.feeds {
			c.allowSkimming(f)
			if f.paused && c.wants(f) {
				f.paused, f.deliveredAt = false, c.now
				select {
				case f.more <- struct{}{}:
				default: // it has gone on because of an interrupt
				}
			}
		}
	}
	return err
}

// open prepares the feeds of inputs, and returns those that can be read.
func (c *liveCheck) open(ctx context.Context, inputs []*Input) (readable []*feed, err error) {
	var feeds []*feed
	for _, in := range inputs {
		if in.Whole {
			c.refuse(in.Path, "it cannot be read line by line")
		} else {
			feeds = append(feeds, c.addFeed(in))
		}
	}
	for _, f := range feeds {
		if f.Pipe == nil && f.Live && c.Store != nil {
			if err := c.resume(f); err != nil {
				return readable, err
			}
		}
		f.resumed = f.resumed || f.line > 0
	}
	rotations, breaks := surveyPieces(feeds)
	for i := 0; i < len(feeds); i++ { // the list may grow
		f := feeds[i]
		followed := f.Pipe == nil && f.Live
		if f.err == nil && !f.resumed {
			c.readOnce(f.older...)
			for _, path := range f.sortPieces(rotations[f], breaks) {
				feeds = append(feeds, c.addFeed(&Input{Name: path, Path: path, Folder: f.Folder}))
				c.several = !c.Separate
			}
			f.err = f.openPieces()
		}
		f.judge.IsAlone = len(c.feeds) == 1 && f.Folder == ""
		if f.Pipe == nil && !f.Live {
			c.readOnce(f.Path)
		}
		if followed && f.err == nil {
			following, stop := context.WithCancel(ctx)
			f.stop = stop
			f.tail, f.err = ingest.NewTail(f.Path, f.from, following.Done())
		}
		if f.err != nil {
			f.behind = false
			continue
		}
		readable = append(readable, f)
	}
	return readable, nil
}

// addFeed adds the feed of an input, which may be that of a saved cluster.
func (c *liveCheck) addFeed(in *Input) *feed {
	f := &feed{Input: in, logs: map[string]*liveLog{}}
	if g := c.restored[logname.Absolute(in.Path)]; g != nil {
		c.refuseEarlier(in.older, g.queue)
		in.older = g.feed.older
		f = g.feed
		f.Input = in
	}
	f.split = c.Store == nil && !c.Separate
	f.judge = c.judge()
	f.isSequel = len(in.older) > 0 || slices.ContainsFunc(c.feeds, func(other *feed) bool { return precedes(other.Input, in) })
	f.more = make(chan struct{}, 1)
	f.behind, f.deliveredAt = in.Pipe == nil, c.now
	c.feeds = append(c.feeds, f)
	return f
}

// drain lets feeds end whose lines nobody wants any more.
func drain(deliveries <-chan *delivery, running int) {
	for running > 0 {
		if d := <-deliveries; d.ended {
			running--
		}
	}
}

// close closes the followed files.
func (c *liveCheck) close() {
	for _, f := range c.feeds {
		f.close()
	}
}
