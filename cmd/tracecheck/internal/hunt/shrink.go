package hunt

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"runtime"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file reduces a run with a finding to a script that is short enough to read. [hunt.present] reproduces the finding in a replay,
// lets [script.Shrink] remove steps while the finding remains, and measures how reliably the result fails. Only a replay has a story,
// which is its steps in words (story.go).

// Shrinking gets the rest of the user's time, and at least 1/shrinkingShare of the whole.
const shrinkingShare = 4

// readableSteps is how short a script must be so that a search for a shorter run is not worth the user's time.
const readableSteps = 60

// How often a script is replayed: at least, to reproduce a finding; at most, to confirm that a shorter one fails; to see that it
// always fails; and to measure how often it does otherwise.
const reproductions, confirmations, checkReplays, measuringReplays = 10, 4, 3, 20

func (r *run) canShrink() bool { return r.err == nil && r.finding != "" && r.finding != unfinishedRun }

// shows reports whether a run has the finding of another. One rule covers stale reads and lost writes, but their causes lie far apart.
func (r *run) shows(found *run) bool {
	return r.finding == found.finding && r.anomaly == found.anomaly && r.proved == found.proved
}

// shrunk is what remains of a run. If no replay has shown its finding, it is the run itself, which has no story.
type shrunk struct {
	*run
	from         int  // how many steps that run had
	replays      int  // how many it took to show its finding again
	ranOutOfTime bool // more steps may be able to go
}

// size is how many steps the user has to read. A run without a story is worse than any other.
func (s shrunk) size() int { return cmp.Or(len(s.story), math.MaxInt) }

func (s shrunk) String() string {
	if len(s.story) == 0 {
		return prose.Plural(s.from, "step")
	}
	size := fmt.Sprintf("%s, shrunk from %s", prose.Plural(len(s.story), "step"), prose.Thousands(s.from))
	if s.ranOutOfTime {
		size += " until the time was over (--replay with --for goes on)"
	}
	return size
}

// present shrinks a run with a finding, and concludes the hunt with what remains.
func (h *hunt) present(ctx context.Context, found *run, total tally, learnt lessons) (*Outcome, error) {
	allowed := max(found.length-time.Since(h.began), found.length/shrinkingShare)
	budget, cancel := context.WithTimeout(ctx, allowed)
	defer cancel()
	again, replays := h.reproduce(ctx, found, allowed/shrinkingShare, &total)
	small := h.startOver(budget, h.shrink(budget, found, again, replays, &total), &total, learnt)
	m := measurement{Odds: script.Odds{Replays: small.replays}}
	if len(small.story) > 0 {
		if m = h.measure(ctx, small.run, checkReplays); !m.repeats {
			m = h.measure(ctx, small.run, measuringReplays)
		}
	}
	if ctx.Err() != nil { // a replay that was cut short says nothing about the program
		m = measurement{}
	}
	o, err := h.conclude(ctx, small.run, total, learnt)
	if o == nil {
		return nil, err
	}
	s := small.asScript()
	if m.Failed < m.Replays {
		s.Flaky = &m.Odds
	}
	o.note("script", "%s, on %d servers. %s", small, small.nodes, m.describe(o.Script))
	if m.difference != "" {
		o.note("script", "%s", m.difference)
	}
	o.noteOtherFinding(small.run)
	return o, cmp.Or(err, s.Save(o.Script))
}

// reproduce returns a replay that shows the finding of a run, or nil if some time has not brought one. It also returns how many it
// has tried.
func (h *hunt) reproduce(ctx context.Context, found *run, patience time.Duration, total *tally) (again *run, replays int) {
	if len(found.story) > 0 { // it is a replay itself
		return h.upToFinding(ctx, found), 1
	}
	end := time.Now().Add(patience)
	return h.repeat(ctx, found, func(replays int) bool {
		h.show(fmt.Sprintf("replaying the run with %s, try %d", found.finding, replays+1), found.length, total)
		return replays < reproductions || replays < mostReplays && time.Now().Before(end)
	})
}

// repeat replays a run until that shows its finding, or until wantsMore refuses; again is then nil. Most replays end at the
// finding. Every fourth, from the second on, has all steps, because later lines may be needed for the proof.
func (h *hunt) repeat(ctx context.Context, r *run, wantsMore func(replays int) bool) (again *run, replays int) {
	for replays = 1; ; replays++ {
		s := r.asScript()
		if replays%4 != 2 {
			s.Steps = r.stepsToFinding()
		}
		if again = h.playScript(ctx, s); again.shows(r) {
			return again, replays
		}
		if again.discard(); ctx.Err() != nil || !wantsMore(replays) {
			return nil, replays
		}
	}
}

// stepsToFinding returns the steps of a run without those after the lines that its finding cites.
func (r *run) stepsToFinding() []script.Step {
	steps := r.asScript().Steps
	if r.foundAfter <= 0 {
		return steps
	}
	return steps[:min(r.foundAfter, len(steps))]
}

// upToFinding plays a run again without the steps after its finding. It returns the run itself if they are needed.
func (h *hunt) upToFinding(ctx context.Context, r *run) *run {
	s := r.asScript()
	if len(r.stepsToFinding()) == len(s.Steps) {
		return r
	}
	s.Steps = r.stepsToFinding()
	shorter := h.playScript(ctx, s)
	if !shorter.shows(r) {
		shorter, r = r, shorter
	}
	r.discard()
	return shorter
}

// shrink begins with what [hunt.reproduce] has made of a run, and returns the shortest with the same finding that it can find. If the
// replays of a program differ, a shorter script must fail a second time, about as soon as the first script did. Otherwise the script
// would end up as one that hardly ever fails.
func (h *hunt) shrink(ctx context.Context, found, small *run, replays int, total *tally) shrunk {
	result := shrunk{run: found, from: len(found.asScript().Steps), replays: replays}
	if small == nil {
		return result
	}
	if small != found {
		found.discard()
	}
	whole, repeats := small.asScript(), h.measure(ctx, small, 1).repeats
	try := func(s script.Script) *run {
		r := h.playScript(ctx, s)
		if repeats || !r.shows(found) {
			return r
		}
		r.discard()
		again, _ := h.repeat(ctx, r, func(tried int) bool { return tried < min(replays, confirmations) })
		return again
	}
	script.Shrink(ctx, whole.Steps, runtime.GOMAXPROCS(0), func(candidates [][]script.Step) (first int, applied []script.Step) {
		h.show(fmt.Sprintf("shrinking %s, %d steps", small.finding, len(small.story)), small.length, total)
		var trials []future[*run]
		for _, steps := range candidates {
			shorter := whole
			shorter.Steps = steps
			trials = append(trials, begin(func() *run { return try(shorter) }))
		}
		first = -1
		for i, trial := range trials {
			r := trial.wait()
			if r == nil {
				continue
			}
			if first < 0 && r.shows(small) && len(r.asScript().Steps) <= len(candidates[i]) {
				first, small, r = i, h.upToFinding(ctx, r), small
			}
			r.discard()
		}
		return first, small.asScript().Steps
	})
	result.run, result.ranOutOfTime = small, ctx.Err() != nil
	return result
}

// startOver is for a run that no replay has repeated, or that is still long when no step can go, for example because its cluster has
// come through many terms. It searches for other runs with the same finding, shrinks those too, and returns the shortest.
func (h *hunt) startOver(ctx context.Context, shortest shrunk, total *tally, learnt lessons) shrunk {
	if h.script != nil || shortest.size() <= readableSteps { // whoever replays a script wants that run, since another may show another bug
		return shortest
	}
	for found := range h.playMany(ctx, total.runs, &learnt) {
		total.add(found.tally)
		h.show("looking for a shorter run with "+shortest.finding, shortest.length, total)
		other := shrunk{run: found}
		if found.canShrink() && found.shows(shortest.run) {
			again, replays := h.reproduce(ctx, found, 0, total)
			other = h.shrink(ctx, found, again, replays, total)
		}
		if other.size() < shortest.size() {
			shortest, other = other, shortest
		}
		if other.discard(); shortest.size() <= readableSteps || total.runs == h.maxRuns {
			break
		}
	}
	return shortest
}
