package hunt

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/advice"
)

// This file measures whether a run with a finding is deterministic: it replays the run, and counts how often the finding comes back. The
// user is told the result, and a flaky script saves it, so that --replay knows how often to try.

// measurement is how well a run repeats.
type measurement struct {
	script.Odds
	repeats    bool   // every replay has written the same evidence
	difference string // where the story of one has first differed; empty if none has
}

// measure replays a run some times. Slow replays end early, since the user's time is over by then.
func (h *hunt) measure(ctx context.Context, r *run, replays int) (m measurement) {
	repeats, end := true, time.Now().Add(r.length/shrinkingShare)
	hasTime := func() bool { return m.Replays < checkReplays || time.Now().Before(end) }
	for m.Replays < replays && hasTime() && ctx.Err() == nil {
		again := h.playScript(ctx, r.asScript())
		if m.Replays++; again.shows(r) {
			m.Failed++
		}
		repeats = repeats && again.shows(r) && again.record.digest() == r.record.digest()
		m.difference = cmp.Or(m.difference, firstDifference(r.story, again.story))
		again.discard()
	}
	m.repeats = repeats && m.Replays > 0
	return m
}

// firstDifference points the user at the server whose timers or threads keep a run from repeating.
func firstDifference(story, other []toldStep) string {
	for i := range min(len(story), len(other)) {
		if instead := other[i].sentence(); instead != story[i].sentence() {
			return fmt.Sprintf("one replay first differed at step %d, where it had: %s", i+1, instead)
		}
	}
	return ""
}

func (m measurement) describe(path string) string {
	const differ = "Replays differ, so the program has threads, a clock or randomness of its own"
	command := fmt.Sprintf("To replay: tracecheck hunt --replay %s -- COMMAND", advice.Quote(path))
	switch {
	case m.repeats:
		return fmt.Sprintf("The run repeats: %d replays wrote the same trace and history. %s", m.Replays, command)
	case m.Replays == 0:
		return "The hunt was interrupted before it could see whether the run repeats. " + command
	case m.Failed == 0:
		return fmt.Sprintf("%s; none of %d showed the finding, so the script is no regression test yet. The trace still proves the finding. "+
			"--replay tries up to %d times, and with --for it shrinks a run that fails. %s", differ, m.Replays, mostReplays, command)
	}
	return fmt.Sprintf("%s; %d of %d showed the finding, so --replay plays the script several times. %s", differ, m.Failed, m.Replays, command)
}
