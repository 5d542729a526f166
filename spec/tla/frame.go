package tla

import (
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// frame is what compiled code works on.
type frame struct {
	now   []value.Value // the variables before the step
	next  []value.Value // and after it; none where the action has not said yet
	local []value.Value // parameters, LETs and bound names, each in its own slot
	saved []value.Value // a stack: the slots of the recursive operators that are under way

	line    *Event       // the one that is being explained
	reach   func(*frame) // called for every state that a step leads to
	reached int          // how many states were reached so far
	taken   []value.Value
	record  bool // the arguments of each step go to taken

	hasEnough bool `state:"-"` // a [Script] has found a way, and needs no other

	entered []int // the watched actions on the way, see [entering]
	madeBy  []int // those of the step that a property is asked about; may be nil

	choosing *choosing // nil means every pick
	probe    *probe    // the one that is under way; mostly nil

	assumed int      // how many conditions on the way were unknown, and taken for true
	picked  []picked // what CHOOSE has picked
	picks   int      // how often it had several values to pick from
	held    int      // how many conditions were true on the way
	work    int      // how much was done for the current line
	limit   int      // how much may be done
	deep    int      // calls of recursive operators around the current one
	blind   int      // branches around the current expression of which the condition is unknown
	why     *notes
	force   bool // conditions that are false are passed over, and counted
	forced  int

	stop     func() bool `state:"-"` // see [Options.Stop]; may be nil
	nextPoll int         // the work at which to ask it again

	// Of a trace specification.
	fault    *fault // nil for a plain one
	isStrict bool   // an expression without a value is a fault too
}

// tooMuch is thrown when a line needs more work than is allowed.
type tooMuch struct{}

// spend counts work.
func (f *frame) spend(n int) {
	if f.work += n; f.work > f.limit || f.work > f.nextPoll {
		f.poll()
	}
}

// pollWork is how much is done between two calls of stop: a few milliseconds.
const pollWork = 1 << 16

// poll ends an evaluation that has done too much, or that is no longer wanted.
func (f *frame) poll() {
	if f.work > f.limit || f.stop != nil && f.stop() {
		panic(tooMuch{})
	}
	f.nextPoll = f.work + pollWork
}

// visit counts the work for one member of a set. A lazy set has just built it.
func (f *frame) visit(set, member value.Value) {
	if set.Kind() == value.KindLazy {
		f.work += value.Size(member)
	}
	f.spend(1)
}

// eval computes a value. step goes on with whatever an action leads to.
type (
	eval func(*frame) value.Value
	step func(*frame)
)

func constant(v value.Value) eval { return func(*frame) value.Value { return v } }

// once evaluates only once what always has the same value, unless CHOOSE may pick another one.
//
// This and the other functions that wrap code are not inlined, because Go would then inline nothing into the wrapper.
//
//go:noinline
func once(run eval) eval {
	var known value.Value
	return func(f *frame) value.Value {
		if !known.None() {
			return known
		}
		picks := f.picks
		v := f.unnoted(run)
		if picks == f.picks && f.blind == 0 {
			known = v
		}
		return v
	}
}

// unnoted evaluates something that is no part of any reason.
func (f *frame) unnoted(run eval) value.Value {
	why := f.why
	f.why = nil
	v := run(f)
	f.why = why
	return v
}

// paid counts some work for each evaluation.
//
//go:noinline
func paid(work int, run eval) eval {
	return func(f *frame) value.Value {
		f.spend(work)
		return run(f)
	}
}

// built prepares a value for being stored in another one or in a variable, see [value.Built].
func (f *frame) built(v value.Value) value.Value {
	if v.Kind() != value.KindLazy || !value.Listable(v, 1<<14) {
		return v
	}
	f.spend(value.Size(v) / 8)
	return value.Built(v)
}

// bounded runs something with a limit on its work, and reports whether it finished.
func (f *frame) bounded(limit int, do func()) (done bool) {
	defer func() {
		if done {
			return
		}
		if r := recover(); r != (tooMuch{}) {
			panic(r)
		}
		f.clean()
	}()
	f.work, f.limit, f.nextPoll = 0, limit, pollWork
	do()
	return true
}

// clean makes the frame ready after its work was interrupted.
func (f *frame) clean() {
	*f = frame{local: f.local, next: make([]value.Value, len(f.next)), work: f.work, choosing: f.choosing, stop: f.stop, fault: f.fault}
}

// goOn continues a step unless a condition is false. If it is unknown, the step rests on an assumption.
func (f *frame) goOn(t value.Truth, at *syntax.Expr, then step) {
	switch t {
	case value.Yes:
		f.held++
		then(f)
		f.held--
	case value.Maybe:
		f.noValue(at)
		if f.why != nil {
			f.why.doubt(f, at)
		}
		f.assumed++
		then(f)
		f.assumed--
	default:
		if f.force {
			f.forced++
			then(f)
			f.forced--
		}
	}
}
