package hunt

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"
)

// This file has the main loop of a hunt on the virtual clock, which plays many short runs in parallel until one proves a fault.
//
// A run starts with the lessons of earlier ones: what they have learnt about the program, such as whether it sends snapshots. The hunt
// takes the results in the order of the runs' numbers, and run n gets only the lessons of the runs up to n-window(n). So a seed gives
// the same hunt on any number of cores, whichever runs finish first.

// window returns how many runs are planned ahead of one with some number. The first runs learn most, so it begins small.
func window(number int) int { return min(8+number/4, 128) }

// stopsForDoubts reports whether to end the search without a proof. doubts counts the runs that stopped early with a finding that proves
// nothing, such as a stall. A rare stall must not hide the violations that take longer to find. So the search ends only if there are
// many, or to leave time for shrinking one.
func (h *hunt) stopsForDoubts(doubts int, length time.Duration) bool {
	const many = 20
	return doubts >= many || doubts > 0 && time.Since(h.began) > length-length/shrinkingShare
}

// planRun alternates scenes (fixed sequences of faults) with random walks, and three servers with five.
func (h *hunt) planRun(number int, learnt lessons) plan {
	p := plan{nodes: h.Nodes, seed: rand.NewPCG(h.Seed, uint64(number)).Uint64(), drive: (*run).explore, lessons: learnt}
	p.firstScene = number + number/len(scenes) // so that every fourth run begins with each in turn, however many there are
	if p.nodes == 0 {
		p.nodes = []int{3, 3, 5}[number%3]
	}
	if number%4 != 0 && h.Faults != Partitions {
		p.drive = (*run).walk
	}
	return p
}

// weight says how much the user needs to see a run.
func (r *run) weight() int {
	ranks := []bool{r.err != nil, r.proved, r.finding != "", r.passed, true}
	return -slices.Index(ranks, true)
}

// search goes on after the first run, and concludes the hunt.
func (h *hunt) search(ctx context.Context, first *run) (*Outcome, error) {
	best, total, learnt := h.find(ctx, first)
	if !best.canShrink() {
		return h.conclude(ctx, best, total, learnt)
	}
	return h.present(ctx, best, total, learnt)
}

// find plays further runs until the time is over or something is found. It returns the one that the user most needs to see.
func (h *hunt) find(ctx context.Context, first *run) (best *run, total tally, learnt lessons) {
	best, total, learnt = first, first.tally, first.lessons
	if !first.proved && first.timeout > 0 && first.finding != unfinishedRun {
		inTime, cancel := context.WithDeadline(ctx, h.began.Add(first.length))
		defer cancel()
		last, doubts := cmp.Or(h.maxRuns, math.MaxInt), 0
		for r := range h.playMany(inTime, 1, &learnt) {
			total.add(r.tally)
			learnt = learnt.with(r.lessons)
			if r.stopped && r.finding != "" {
				doubts++
			}
			if r.weight() > best.weight() {
				best, r = r, best
			}
			r.discard()
			h.show(fmt.Sprint("run ", total.runs+1), first.length, &total)
			if best.proved || best.err != nil || total.runs >= last || h.stopsForDoubts(doubts, first.length) {
				break
			}
		}
	}
	return best, total, learnt
}

// playMany plays the runs from some number on, on all cores, until ctx is done. It yields those that have come to their end.
func (h *hunt) playMany(ctx context.Context, first int, learnt *lessons) iter.Seq[*run] {
	return func(yield func(*run) bool) {
		ctx, cancel := context.WithCancel(ctx)
		var ahead []future[*run]
		defer func() {
			cancel()
			for _, f := range ahead {
				<-f
			}
		}()
		cores, started := make(chan struct{}, runtime.GOMAXPROCS(0)), make(chan struct{})
		close(started)
		for number := first; ctx.Err() == nil || len(ahead) > 0; {
			for ; len(ahead) < window(number) && ctx.Err() == nil; number++ {
				p, before, own := h.planRun(number, *learnt), started, make(chan struct{})
				started = own
				ahead = append(ahead, begin(func() *run {
					<-before
					cores <- struct{}{}
					close(own)
					defer func() { <-cores }()
					return h.play(ctx, p)
				}))
			}
			if len(ahead) == 0 {
				return
			}
			next := ahead[0]
			ahead = ahead[1:]
			if r := next.wait(); (r.runs > 0 || r.err != nil) && !yield(r) {
				return
			}
		}
	}
}
