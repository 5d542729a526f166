package linear

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
)

// Register checks the history of one register, or of one key of a store. It sorts ops.
func Register(ops []*Op, initial string, budget Budget) Result {
	sortByCall(ops)
	var proof *Proof
	if hasAppends(ops) {
		proof = plainAppendProof(ops, &meter{Budget: budget})
	} else {
		proof = plainProof(ops, initial)
	}
	if proof != nil {
		return Result{Proof: proof}
	}
	rest, value := needed(ops, initial), initial
	for {
		if rest, value = inSequence(rest, value); len(rest) == 0 {
			return Result{}
		}
		part := firstPart(rest)
		s := search{work: &meter{Budget: budget}, values: valuesOf(part)}
		switch fits := s.fits(part, value); {
		case s.exhausted():
			return Result{Undecided: true}
		case !fits:
			return Result{Proof: prove(ops, initial, s.reached, s.work)}
		}
		rest, value = rest[len(part):], part[len(part)-1].Value
	}
}

func hasAppends(ops []*Op) bool {
	return slices.ContainsFunc(ops, func(o *Op) bool { return o.Kind == Append })
}

// inSequence plays the first operations while each returns before the next begins, since those have only one order. It
// stops before one that does not fit. It returns the others, and the value with which they begin.
func inSequence(ops []*Op, initial string) (rest []*Op, value string) {
	now := []byte(initial)
	for ; len(ops) > 0; ops = ops[1:] {
		o := ops[0]
		alone := o.definite() && (len(ops) == 1 || o.Return < ops[1].Call)
		if found, observes := o.observed(); !alone || observes && found != string(now) {
			break
		}
		if o.Kind != Append {
			now = now[:0]
		}
		now = append(now, o.Value...)
	}
	return ops, string(now)
}

// needed leaves out the operations of unknown outcome whose effect nobody can have seen, since they may never have happened.
// One that alone can give a value to a read has taken effect before that read returned.
func needed(ops []*Op, initial string) []*Op {
	if !slices.ContainsFunc(ops, func(o *Op) bool { return !o.definite() }) {
		return ops
	}
	seen := valuesOf(ops)
	writers, firstSeen := map[string]int{initial: 1}, map[string]int64{}
	for _, o := range ops {
		if o.Kind != Read {
			writers[o.Value]++
		}
		if value, observes := o.observed(); observes && o.definite() {
			if at, known := firstSeen[value]; !known || o.Return < at {
				firstSeen[value] = o.Return
			}
		}
	}
	var kept []*Op
	for _, o := range ops {
		at, isSeen := firstSeen[o.Value]
		onlyWriter := isSeen && !seen.appends && writers[o.Value] == 1 && at >= o.Call
		switch {
		case o.definite():
			kept = append(kept, o)
		case onlyWriter:
			bounded := *o
			bounded.Return = at
			kept = append(kept, &bounded)
		case seen.mayShow(o):
			kept = append(kept, o)
		}
	}
	return kept
}

// firstPart cuts a history behind an operation that overlaps no other and leaves a known value. The memory of a search
// grows with the square of its operations.
func firstPart(ops []*Op) []*Op {
	const shortest = 256
	busyUntil := int64(beforeAll)
	for i, o := range ops {
		alone := o.Call > busyUntil && i+1 < len(ops) && o.Return < ops[i+1].Call
		busyUntil = max(busyUntil, o.Return)
		if alone && o.Kind != Append && i >= shortest {
			return ops[:i+1]
		}
	}
	return ops
}

// values are those that some operations observe. All other values behave alike, so a search takes them for one.
type values struct {
	sorted  []string
	appends bool
}

// unobserved stands for any value that is not observed, and that no append can turn into one.
const unobserved = "\x00"

func valuesOf(ops []*Op) (v values) {
	for _, o := range ops {
		v.appends = v.appends || o.Kind == Append
		if value, observes := o.observed(); observes {
			v.sorted = append(v.sorted, value)
		}
	}
	slices.Sort(v.sorted)
	v.sorted = slices.Compact(v.sorted)
	return v
}

// reduce returns a value as it is, or [unobserved].
func (v *values) reduce(value string) string {
	i, found := slices.BinarySearch(v.sorted, value)
	if found || v.appends && i < len(v.sorted) && strings.HasPrefix(v.sorted[i], value) {
		return v.sorted[i][:len(value)] // the states of a search then share their bytes
	}
	return unobserved
}

// mayShow reports whether an observed value may come from an operation.
func (v *values) mayShow(o *Op) bool {
	if o.Kind == Append {
		return slices.ContainsFunc(v.sorted, func(value string) bool { return strings.Contains(value, o.Value) })
	}
	return o.Kind != Read && v.reduce(o.Value) != unobserved
}

// apply returns the value after an operation; ok is false if the operation cannot have succeeded on that value.
func (v *values) apply(o *Op, value string) (next string, ok bool) {
	switch o.Kind {
	case Read:
		return value, value == o.Value
	case Swap:
		return v.reduce(o.Value), value == o.Expected
	case Append:
		if value == unobserved {
			return unobserved, true
		}
		return v.reduce(value + o.Value), true
	}
	return v.reduce(o.Value), true
}

// search is one call of porcupine.
type search struct {
	work   *meter
	values values
	bytes  int  // of the states that it remembers
	joined bool // each state has a text of its own

	// reached is the latest call that was tried. So all operations that returned before it have an order.
	reached int64
}

// state is the value of the register, and how many operations with a known outcome are still to be placed.
type state struct {
	value string
	left  int
}

// fits reports whether some order explains the operations.
func (s *search) fits(ops []*Op, initial string) bool {
	return s.run(ops, initial, s.values.apply)
}

// run searches with a function that gives the value after an operation.
func (s *search) run(ops []*Op, initial string, apply func(o *Op, value string) (string, bool)) bool {
	first := state{value: initial}
	history := make([]porcupine.Operation, len(ops))
	for i, o := range ops {
		history[i] = porcupine.Operation{Input: o, Call: o.Call, Return: o.Return}
		if o.definite() {
			first.left++
		}
	}
	// Porcupine keeps a bit for each operation, and Go's heap grows to twice what is in use.
	sizeOf := func(now state) int {
		size := len(ops)/8 + 208
		if s.joined {
			size += len(now.value)
		}
		return 2 * size
	}
	seed := maphash.MakeSeed()
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return first },
		Step: func(current, input, _ any) (bool, any) {
			now, o := current.(state), input.(*Op)
			// Once the budget has ended, porcupine runs out of steps at once.
			if now.left == 0 || s.exhausted() || !s.work.spend(1+len(now.value)/bytesPerStep) { // what is left never took effect
				return now.left == 0, current
			}
			s.reached = max(s.reached, o.Call)
			next, ok := apply(o, now.value)
			if !ok || !o.definite() && next == now.value { // it can still be placed at the end
				return false, nil
			}
			if o.definite() {
				now.left--
			}
			now.value = next
			s.bytes += sizeOf(now)
			return true, now
		},
		Equal: func(a, b any) bool {
			if a != b {
				return false
			}
			s.bytes -= sizeOf(a.(state)) // it was known
			return true
		},
		Hash: func(current any) uint64 { return maphash.String(seed, current.(state).value) },
	}, history)
}

func (s *search) exhausted() bool {
	s.work.exhausted = s.work.exhausted || s.bytes > s.work.Bytes
	return s.work.exhausted
}
