package script

import "slices"

// This file helps [Shrink] with runs that need many writes. A snapshot bug needs a long log, so removing any single write makes it
// vanish. Shrinking therefore merges the calls of clients into a burst, which is one step that makes many writes. The elections between
// the original calls can then be removed, and the length of the burst can be halved like any other number.

// longestBurst is well above the writes that a run needs to bring about a snapshot.
const longestBurst = 1000

// Calls returns how many operations of clients a step begins.
func (s Step) Calls() int {
	if slices.Contains([]Verb{Read, Write, CAS}, s.Do) {
		return max(s.Times, 1)
	}
	return 0
}

// Call returns one of those operations. Each has the next key and the next value.
func (s Step) Call(nth int) Step {
	s.Key, s.Value = (s.Key+nth)%Keys, s.Value+nth
	return s
}

func countCalls(steps []Step) (calls int) {
	for _, step := range steps {
		calls += step.Calls()
	}
	return calls
}

// gathered replaces the calls in steps[first:end] by one burst, in the place of the write that choose takes from their positions.
// It changes nothing if they are few, since single calls are easier to read.
func gathered(steps []Step, first, end int, choose func([]int) int) []Step {
	const fewest = 8
	var writes []int
	for i := first; i < end; i++ {
		if steps[i].Do == Write {
			writes = append(writes, i)
		}
	}
	calls := countCalls(steps[first:end])
	if writes == nil || calls < fewest {
		return steps
	}
	at := choose(writes)
	burst := steps[at]
	burst.Times, burst.Value = min(calls, longestBurst), unusedValue(slices.Concat(steps[:first], steps[end:]))
	isCall := func(s Step) bool { return s.Calls() > 0 }
	before, after := slices.DeleteFunc(slices.Clone(steps[first:at]), isCall), slices.DeleteFunc(slices.Clone(steps[at:end]), isCall)
	return slices.Concat(steps[:first], before, []Step{burst}, after, steps[end:])
}

// unusedValue returns a value above all that some steps write. A read shows which write it has seen only if no two are equal.
func unusedValue(steps []Step) int {
	unused := 1
	for _, step := range steps {
		unused = max(unused, step.Value+step.Calls())
	}
	return unused
}

// shortened takes some writes from a burst, and changes nothing if the step has too few. They go from its end, or from its start
// if the messages of its end are delivered.
func shortened(steps []Step, i, writes int) []Step {
	if steps[i].Times <= writes {
		return steps
	}
	steps = slices.Clone(steps)
	steps[i].Times -= writes
	isFrom := func(nth int) func(Step) bool {
		return func(s Step) bool { return s.Message.Cause == steps[i].ID && s.Message.Nth >= nth }
	}
	if slices.ContainsFunc(steps, isFrom(steps[i].Times)) {
		for j := range steps {
			if isFrom(writes)(steps[j]) {
				steps[j].Message.Nth -= writes
			}
		}
	}
	return steps
}
