package hunt

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// plan says how one run goes.
type plan struct {
	folder     string // empty for a temporary one
	nodes      int
	seed       uint64
	drive      func(*run) // chooses the steps, once the servers have started
	firstScene int        // a short run plays the scenes in turn from this one, so that few runs cover them all; 0 leaves it to chance
	lessons
}

// run is one cluster, from its empty folders to its end. It starts the servers, lets [plan.drive] choose the steps, and records a trace
// and a client history for the check. Each embedded struct holds the state of one concern, such as the network or the clients.
type run struct {
	*hunt
	plan
	ctx  context.Context
	rand *rand.Rand

	clock
	loop
	journal
	network
	clusterStatus
	clients
	checks
	tally
	record  *record
	servers map[string]*server
	names   []string

	doing     string        // see [Status.Doing]
	length    time.Duration // see [Status.Length]
	due       time.Duration // when no further fault begins; 0 if there is no such time
	envelopes int           // how many were sent

	stopped bool // before its planned end
	err     error
}

// play performs a run. On the virtual clock it also checks it.
func (h *hunt) play(ctx context.Context, p plan) *run {
	r := &run{hunt: h, plan: p, ctx: ctx, rand: rand.New(rand.NewPCG(p.seed, 0)), names: script.Names(p.nodes), servers: map[string]*server{}}
	r.length, r.fileOperations = cmp.Or(h.For, defaultLength), maps.Clone(p.fileOperations)
	if r.folder == "" {
		r.folder = filepath.Join(h.scratch, fmt.Sprintf("%x", rand.Uint64()))
	}
	for _, name := range r.names {
		r.servers[name] = &server{name: name, stderr: child.Stderr{Path: filepath.Join(r.folder, name+".stderr")}}
	}
	r.record = newRecord(r.folder, r.names, h.Header)
	r.loop, r.network, r.clients = newLoop(), newNetwork(r.record.header), newClients()
	if r.record.err == nil {
		r.withServers()
	}
	r.abandonCalls()
	r.err = cmp.Or(r.record.close(), r.err)
	if r.virtual && r.err == nil && ctx.Err() == nil {
		r.checkOnce()
	}
	return r
}

func (r *run) withServers() {
	defer r.endCheck()
	defer r.stopServers()
	if r.startServers(); !r.stopped {
		r.drive(r)
	}
	r.played = r.now()
}

// isFirst reports whether the run is the one with which a hunt begins. No other runs beside it.
func (r *run) isFirst() bool { return r.folder == r.Folder }

// discard deletes the files of a run that is of no further interest.
func (r *run) discard() {
	if !r.isFirst() {
		os.RemoveAll(r.folder)
	}
}

// isOver stops a run whose context is done, and reports whether it has stopped.
func (r *run) isOver() bool {
	r.stopped = r.stopped || r.ctx.Err() != nil
	return r.stopped
}

// hasTime reports whether faults may go on.
func (r *run) hasTime() bool { return !r.stopped && (r.due == 0 || r.now() < r.due) }

// giveUp ends a run that cannot show what it should. The trace says why, so it does not pass.
func (r *run) giveUp(format string, args ...any) {
	if !r.stopped {
		r.record.add(&r.record.trace, unfinished(fmt.Sprintf(format, args...)))
		r.stopped = true
	}
}

// fail ends a run with an error.
func (r *run) fail(format string, args ...any) {
	if !r.stopped {
		r.err = fmt.Errorf(format, args...)
		r.giveUp("%v", r.err)
	}
}

// note records a fault.
func (r *run) note(format string, args ...any) {
	if !r.stopped {
		r.record.fault(r.now(), fmt.Sprintf(format, args...))
	}
}

func pick[T any](r *run, from []T) T { return from[r.rand.IntN(len(from))] }

func (r *run) happens(odds float64) bool { return r.rand.Float64() < odds }

// between draws a number so that each order of magnitude is equally likely.
func (r *run) between(low, high float64) float64 { return low * math.Pow(high/low, r.rand.Float64()) }

// newSeed never returns 0, which means "no seed": only the first tick of a process carries one.
func (r *run) newSeed() uint32 { return max(r.rand.Uint32(), 1) }
