// Package hunt provokes the bugs of any Raft that speaks Maelstrom's lin-kv protocol. It starts the servers, is the network
// between them, and plays their clients. See docs/hunt.md.
//
// It judges nothing. It writes a trace and a history, which also say if a server has crashed or the run has shown too
// little, and the ordinary check reads them.
//
// On the real clock a hunt is one [run], and on the virtual clock it is many. One goroutine does everything in a run. Scenes,
// random walks and replays only choose steps, and [run.perform] alone does them to the servers. A scene is a plain function that
// waits for a message, and changes the network before that message arrives. While it waits, [run.until] runs the cluster.
package hunt

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Options say what is hunted, and how.
type Options struct {
	Launch    child.Launch
	Folder    string        // exists, and is empty
	For       time.Duration // 0 lets it follow the election timeout. With a script, it is the time for shrinking that
	Nodes     int           // 0 is three, and on the virtual clock also five
	Durable   bool          // a server keeps its state in its folder, so it may be killed
	PowerLoss bool          // a killed server loses what it has not synced
	Ordered   bool          // no link repeats or reorders messages
	RealClock bool          // the virtual one is not offered
	Seed      uint64
	Faults    Faults
	Header    map[string]any // more keys for the header of the trace
	Check     check.Options  // for the checks during the hunt

	Progress func(Status)      // is called now and then; may be nil
	Started  func(kill func()) // gets a function that ends all servers at once, from any goroutine; may be nil

	script  *script.Script // see [Options.Replay]
	maxRuns int            // 0 is no limit. With it, a test does not depend on the speed of its machine
}

// Faults is a way to choose faults.
type Faults string

// The ways to choose faults. The last two are there to compare with.
const (
	Steered    Faults = "steered"    // scenes that alternate with random faults
	Random     Faults = "random"     // all kinds of faults, at random
	Partitions Faults = "partitions" // random partitions alone
)

// Status is how far a hunt has come.
type Status struct {
	Elapsed, Length time.Duration // as the user waits
	Doing           string        // a scene, or a phrase such as "random faults"
	tally
}

// Outcome is what a hunt leaves behind. The files are those of one run.
type Outcome struct {
	Status
	Files
	options Options
	lessons
	faults  []Fault       // the latest ones, oldest first
	notes   []replay.Note // about the script
	servers []string
	story   []toldStep // empty unless the run has played a script
}

// hunt is what all runs share.
type hunt struct {
	Options
	began       time.Time
	interrupted <-chan struct{} // only this ends the wait for a server, so that one which hangs is noticed even at the end
	shown       time.Time       // when the progress was last reported
	processes   sync.Map        // those that are running, as keys
	scratch     string          // has the folders of all runs but the first

	untraced  bool        // see [power.Options]
	metTracer atomic.Bool // a server or its wrapper has tried to trace a process
}

// Run hunts until its time is over, something is found, or ctx is done. No server outlives it. An error says that the
// program does not keep to the protocol, or that a file could not be written. The outcome is nil if there is nothing to check.
func Run(ctx context.Context, o Options) (*Outcome, error) {
	h := &hunt{Options: o, began: time.Now(), interrupted: ctx.Done()}
	h.scratch = filepath.Join(cmp.Or(child.FastFolder(), os.TempDir()), fmt.Sprintf("tracecheck-runs-%x", rand.Uint64()))
	defer os.RemoveAll(h.scratch)
	if o.Started != nil {
		o.Started(h.abort)
	}
	outcome, err := h.perform(ctx)
	if err != nil && h.metTracer.Load() {
		return h.performUntraced(ctx)
	}
	return outcome, err
}

// performUntraced begins again, and leaves the servers to their own tracer, such as strace. The loss of power does not need ours.
func (h *hunt) performUntraced(ctx context.Context) (*Outcome, error) {
	h.untraced = true
	if err := removeRun(h.Folder); err != nil {
		return nil, err
	}
	o, err := h.perform(ctx)
	if o != nil {
		o.note("tracer", "the servers have a tracer of their own, so the hunt could not trace them too. "+
			"A signal whose handler lacks SA_RESTART can then make a sync or a rename fail with EINTR")
	}
	return o, err
}

// perform plays the script, or searches.
func (h *hunt) perform(ctx context.Context) (*Outcome, error) {
	if h.script != nil {
		return h.regress(ctx)
	}
	first := h.playFirst(ctx)
	if first.virtual && first.err == nil {
		return h.search(ctx, first)
	}
	return h.conclude(ctx, first, first.tally, first.lessons)
}

// playFirst plays the run with which a search begins. On the real clock it is the only one.
func (h *hunt) playFirst(ctx context.Context) *run {
	return h.play(ctx, plan{folder: h.Folder, nodes: cmp.Or(h.Nodes, script.MinNodes), seed: h.Seed, drive: (*run).explore})
}

// abort is for a process that is about to exit. It does not wait for the servers.
func (h *hunt) abort() {
	for p := range h.processes.Range {
		p.(child.Process).Kill()
	}
	os.RemoveAll(h.scratch)
}

// Unless the user says otherwise, a hunt takes this long, and on the real clock at least this many election timeouts.
const (
	defaultLength   = time.Minute
	defaultTimeouts = 100
)

// show reports the progress, unless it has just done so.
func (h *hunt) show(doing string, length time.Duration, t *tally) {
	if h.Progress != nil && time.Since(h.shown) > time.Second/4 {
		h.shown = time.Now()
		h.Progress(Status{time.Since(h.began), length, doing, *t})
	}
}

// conclude makes the files of one run those of the hunt. If the hunt as a whole must not pass, the trace says why.
func (h *hunt) conclude(ctx context.Context, r *run, total tally, learnt lessons) (*Outcome, error) {
	if r.record.err != nil || r.err != nil && r.count == 0 {
		return nil, cmp.Or(r.record.err, r.err)
	}
	if r.folder != h.Folder {
		if err := replaceFiles(h.Folder, r.folder); err != nil {
			return nil, err
		}
	}
	o := &Outcome{Files: filesIn(h.Folder), options: h.Options, lessons: learnt, faults: r.record.faults, servers: r.names, story: r.story}
	o.Elapsed, o.tally = time.Since(h.began), total
	var why string
	switch {
	case r.finding != "":
	case ctx.Err() != nil:
		why = "the hunt was interrupted"
	case (r.virtual || !r.stopped) && h.script == nil:
		why = cmp.Or(total.tooLittle(h.Faults), h.powerUntested(total, learnt))
	case !r.stopped:
		why = h.powerUntested(total, learnt)
	}
	if why == "" {
		return o, r.err
	}
	return o, cmp.Or(r.err, o.addUnfinished(why))
}

// hides reports whether --rule or --skip turns off the rule of some name.
func (h *hunt) hides(name string) bool {
	return slices.ContainsFunc(replay.Rules(), func(r *spec.Rule) bool { return r.Name == name && replay.Hides(h.Check.Options, r) })
}
