package script

import "slices"

// This file helps [Shrink] with runs whose needed steps lie far apart. Between them are heartbeats, lost elections and repeated messages,
// but any long part of the run has some step that must stay. Thinning removes all the light steps at once, which takes one replay where
// removing them part by part would take hundreds.

// Weight says how much a step seems to matter.
type Weight int

// The weights, from the lightest.
const (
	Repeats Weight = iota // its server has got and done the same before
	Talks                 // it is new, but changes no log
	Changes               // it changes a log or commits, or it is a fault
	Cited                 // the finding cites one of its lines
)

// shortPause is the longest that thinning leaves between two steps, in microseconds. Time then passes only when a server waits for its
// timer, so no server gives up on a peer because the heartbeats between them are gone.
const shortPause = 1000

// thin removes light steps, the boldest way first. It begins only if that removes at least some number of them: repeated messages make up
// for those that go with a large part, so they should stay while large parts can still go. Each replay weighs the steps anew, so more may go then.
func (s *shrinker) thin(fewest int) {
	before := len(s.steps)
	for _, heaviest := range []Weight{Changes, Talks, Repeats} {
		if c := thinned(s.steps, heaviest); len(c) <= before-fewest {
			s.attempt(c)
		}
		if len(s.steps) < before {
			s.thin(1)
			return
		}
	}
}

// thinned returns the last step, those above some weight, and all that these need.
func thinned(steps []Step, heaviest Weight) (kept []Step) {
	needed := map[int]bool{}
	for _, step := range slices.Backward(steps) {
		if kept != nil && step.Weight <= heaviest && !needed[step.ID] {
			continue
		}
		for _, id := range step.Needs {
			needed[id] = true
		}
		step.After = min(step.After, shortPause)
		kept = append(kept, step)
	}
	slices.Reverse(kept)
	return kept
}
