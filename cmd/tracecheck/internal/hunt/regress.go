package hunt

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file implements `hunt --replay`, which plays a script (the saved steps of a run that found a bug) as a regression test. A program
// with threads may show its bug in only some replays, so one replay is never enough for a pass.

const (
	fewestReplays = 4
	usualReplays  = 20              // of a script that is not known to be flaky
	usualTime     = 5 * time.Second // after which such a script needs only the fewest, as long as its runs are all the same
	mostReplays   = 200
	missedShare   = 0.001 // how often a flaky script may pass while its bug is there
)

// replaysFor returns how often a flaky script must pass.
func replaysFor(odds *script.Odds) int {
	rate := (float64(odds.Failed) - 0.5) / float64(odds.Replays) // a little less than was measured, because the sample is small
	if rate <= 0 {
		return mostReplays
	}
	return min(max(int(math.Ceil(math.Log(missedShare)/math.Log(1-rate))), usualReplays), mostReplays)
}

// fails reports whether a replay has proved a fault, has stopped early, or has shown the finding of its script again.
func (r *run) fails(s script.Script) bool {
	return r.proved || r.stopped || r.finding != "" && r.finding == s.Finding
}

// playUntilFailure plays a script until it fails, or has passed often enough. It returns the last run, and how many there were.
func (h *hunt) playUntilFailure(ctx context.Context, s script.Script) (r *run, replays int) {
	needed, began := fewestReplays, time.Now()
	if s.Flaky != nil {
		needed = replaysFor(s.Flaky)
	}
	wantsMore := func() bool { return replays < needed || replays < usualReplays && time.Since(began) < usualTime }
	for r, replays = h.playScript(ctx, s), 1; !r.fails(s) && wantsMore() && ctx.Err() == nil; replays++ {
		earlier := r
		earlier.discard()
		if r = h.playScript(ctx, s); r.record.digest() != earlier.record.digest() {
			needed = max(needed, usualReplays)
		}
	}
	return r, replays
}

func isDelivery(s script.Step) bool { return s.Do == script.Deliver }

// regress is the hunt that replays a script. If the user has given it time, it goes on to shrink a script that fails.
func (h *hunt) regress(ctx context.Context) (*Outcome, error) {
	s := *h.script
	r, replays := h.playUntilFailure(ctx, s)
	if r.anomaly == lostWrite {
		r = h.lookForWrite(ctx, s, r)
	}
	switch {
	case !r.fails(s):
		r = h.playScript(ctx, s, (*run).recoverFromScript)
	case h.For > 0 && r.canShrink():
		return h.present(ctx, r, r.tally, r.lessons)
	}
	o, err := h.conclude(ctx, r, r.tally, r.lessons)
	if o == nil {
		return nil, err
	}
	o.note("replay", "%d of %s still applied; the script was played %s", len(r.story), prose.Plural(len(s.Steps), "step"), prose.Plural(replays, "time"))
	o.noteOtherFinding(r)
	return o, cmp.Or(err, s.Save(o.Script))
}

// lookForWrite is for a replay that ends with reads which miss a write. All of them may have asked a server that lags. So it plays the
// script again, heals the cluster and reads the keys back. It returns that run if the write is still there, and otherwise lost.
func (h *hunt) lookForWrite(ctx context.Context, s script.Script, lost *run) *run {
	healed := h.playScript(ctx, s, (*run).spareWrittenKeys, (*run).finish)
	if healed.anomaly != staleRead {
		healed, lost = lost, healed
	}
	lost.discard()
	return healed
}

// noteOtherFinding says so if a replay has broken another rule than its script once did. One bug often breaks several.
func (o *Outcome) noteOtherFinding(r *run) {
	if r.script == nil || r.script.Finding == "" {
		return
	}
	if r.proved && r.finding != r.script.Finding {
		o.note("replay", "the script was kept for %s, but this replay has first shown %s", r.script.Finding, r.finding)
	}
}

// recoverFromScript runs after the steps of a script that has not failed. Those steps are too few for a pass, so the cluster must also
// recover from them.
func (r *run) recoverFromScript() {
	s, scripted := r.script, r.steps[:min(len(r.story), len(r.steps))]
	if slices.ContainsFunc(s.Steps, isDelivery) && !slices.ContainsFunc(scripted, isDelivery) {
		r.giveUp("the program no longer sends any of the script's messages, so the script tests nothing")
	}
	r.finish()
	if s.Flaky != nil && s.Flaky.Failed == 0 {
		r.giveUp("the script has never failed in a replay, not even with the bug, so it cannot show that the bug is gone; hunt again")
	}
}
