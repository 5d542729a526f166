package script

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"slices"
)

// This file minimises the steps of a failing run, in the manner of delta debugging. It proposes shorter lists of steps, the candidates,
// and keeps one if it still shows the finding. The caller plays them through a [Trial].

// Trial plays some candidates side by side. It returns the position of the first that still shows the finding, with those of
// its steps that applied; or -1.
type Trial func(candidates [][]Step) (first int, applied []Step)

// Shrink removes ever smaller parts of some steps while they show their finding, until none can go or ctx is done. A trial
// gets up to width candidates; that does not change the result.
func Shrink(ctx context.Context, steps []Step, width int, try Trial) []Step {
	s := shrinker{ctx: ctx, steps: steps, width: width, try: try, failed: map[fingerprint]bool{}}
	s.dropStart()
	s.thin(len(s.steps) / 2)

	// Removing a step moves all later ones to an earlier time, which changes the behaviour of a Raft with many timers of its own. Such a
	// Raft fails without its ticks only if the other steps keep their times. If that is so, the first pass keeps the times.
	steps = s.steps
	withoutTicks := slices.DeleteFunc(slices.Clone(steps), func(step Step) bool { return step.Do == Tick })
	if s.attempt(withoutTicks); len(s.steps) == len(steps) {
		s.keepsTimes = true
		if s.attempt(withoutTicks); len(s.steps) < len(steps) {
			s.removeParts()
		}
		s.keepsTimes = false
	}
	for isShrinking := true; isShrinking; {
		before := s.steps
		s.removeParts()
		isShrinking = IsShorter(s.steps, before)
	}
	return s.steps
}

// IsShorter reports whether a has fewer steps than b, or else fewer calls in them.
func IsShorter(a, b []Step) bool {
	return cmp.Or(len(a)-len(b), countCalls(a)-countCalls(b)) < 0
}

type shrinker struct {
	ctx        context.Context
	steps      []Step // the shortest so far
	width      int
	try        Trial
	keepsTimes bool
	failed     map[fingerprint]bool // candidates that have not shown the finding
}

// removeParts goes once from halves of the steps down to single ones.
func (s *shrinker) removeParts() {
	sortedAt := 2 * len(s.steps)
	s.dropStart()
	for size := (len(s.steps) + 1) / 2; size > 0; size = min(size*3/5, len(s.steps)/2) {
		s.thin(4 * size)
		if s.attempt(pastOfLast(s.steps)); 3*len(s.steps) < 2*sortedAt {
			s.dropSorts()
			sortedAt = len(s.steps)
		}
		s.sweep(size, func(end int) []Step { return slices.Concat(s.steps[:max(end-size, 0)], s.steps[end:]) })
		s.gather(2 * size)
	}
	for writes := longestBurst / 2; writes > 0; writes /= 2 {
		s.sweep(1, func(end int) []Step { return shortened(s.steps, end-1, writes) })
	}
	s.sweep(1, func(end int) []Step { return withoutEffects(s.steps, end-1) })
	s.sweep(1, func(end int) []Step { return joinTicks(s.steps, end-1) })
}

// gather tries to make one burst of the calls in each part of some size: at the last write of the part, or else at its first.
func (s *shrinker) gather(size int) {
	for _, choose := range []func([]int) int{slices.Max[[]int], slices.Min[[]int]} {
		s.sweep(size, func(end int) []Step { return gathered(s.steps, max(end-size, 0), end, choose) })
	}
}

// timed returns a candidate as it is played.
func (s *shrinker) timed(candidate []Step) []Step {
	if !s.keepsTimes {
		return candidate
	}
	candidate = slices.Clone(candidate)
	var now int64
	for i, step := range candidate {
		candidate[i].After = min(max(step.At-now, 0), longestPause)
		now += candidate[i].After
	}
	return candidate
}

// sweep goes from the last step to the first in strides, and tries the edit that ends at each place.
func (s *shrinker) sweep(stride int, edit func(end int) []Step) {
	for end := len(s.steps); end > 0 && s.ctx.Err() == nil; {
		var candidates [][]Step
		var ends []int
		for ; end > 0 && len(candidates) < s.width; end -= stride {
			if c := s.timed(edit(end)); IsShorter(c, s.steps) && !s.failed[fingerprintOf(c)] {
				candidates, ends = append(candidates, c), append(ends, end)
			}
		}
		first, applied := s.try(candidates)
		if first >= 0 {
			s.steps, end, candidates = applied, min(ends[first]-stride, len(applied)), candidates[:first]
		}
		for _, c := range candidates {
			s.failed[fingerprintOf(c)] = true
		}
	}
}

// fingerprint is equal for candidates that a replay cannot tell apart.
type fingerprint [sha256.Size]byte

func fingerprintOf(steps []Step) fingerprint {
	stored, _ := json.Marshal(steps) // a step holds nothing that could fail
	return sha256.Sum256(stored)
}

func (s *shrinker) attempt(candidate []Step) {
	s.sweep(len(s.steps), func(int) []Step { return candidate })
}

// dropStart tries ever longer ends of the steps. A bug seldom needs what happened many terms before, and short trials are cheap.
func (s *shrinker) dropStart() {
	for length := 16; length < len(s.steps); length = length * 3 / 2 {
		s.attempt(s.steps[len(s.steps)-length:])
	}
}

// pastOfLast returns the steps that can have influenced the last one through messages.
func pastOfLast(steps []Step) (past []Step) {
	servers, causes := map[string]bool{}, map[int]bool{}
	for _, step := range slices.Backward(steps) {
		if past == nil || servers[step.Server] || causes[step.ID] {
			past, servers[step.Server], causes[step.Message.Cause] = append(past, step), true, true
		}
	}
	slices.Reverse(past)
	return past
}

// dropSorts tries to do without all steps of one verb, and without all of one server.
func (s *shrinker) dropSorts() {
	drop := func(sort func(Step) bool) { s.attempt(slices.DeleteFunc(slices.Clone(s.steps), sort)) }
	for _, verb := range []Verb{Tick, Restart, CutPower, SetVoters, Transfer, Read, CAS} {
		drop(func(step Step) bool { return step.Do == verb })
	}
	for _, name := range Names(MaxNodes) {
		drop(func(step Step) bool { return step.Server == name })
	}
}

// withoutEffects removes a step with all deliveries that follow from it. It changes nothing if there are none.
func withoutEffects(steps []Step, i int) []Step {
	gone := map[int]bool{steps[i].ID: true}
	rest := slices.Clone(steps[:i])
	for _, step := range steps[i+1:] {
		if step.Do == Deliver && gone[step.Message.Cause] {
			gone[step.ID] = true
		} else {
			rest = append(rest, step)
		}
	}
	if len(gone) == 1 {
		return steps
	}
	return rest
}

// joinTicks replaces a tick, and those of its server just before, by one timeout. A Raft that counts ticks needs many of them
// to forget its leader.
func joinTicks(steps []Step, last int) []Step {
	if steps[last].Do != Tick {
		return steps
	}
	joined := slices.Clone(steps)
	joined[last].Do = TimeOut
	for i, step := range slices.Backward(steps[:last]) {
		if step.Server != steps[last].Server {
			continue
		}
		if step.Do != Tick {
			break
		}
		joined = slices.Delete(joined, i, i+1)
	}
	return joined
}
