// Package linear decides whether a history of operations on one object is linearizable, and finds a few operations that
// prove it if it is not.
//
//	write 1  ├──┤
//	write 2       ├──┤
//	read → 1           ├──┤
//
// The write of 2 began after the write of 1 had returned, and returned before the read began. No order of the three
// respects that and gives the read its value, so the read is stale. Such plain violations are looked for first. If
// there is none, porcupine searches the orders of a register. A set needs no search.
package linear

import (
	"cmp"
	"math"
	"slices"
)

// Kind is what an operation does.
type Kind uint8

// The kinds of operations. A set has Add and Read; a register has all but Add.
const (
	Read Kind = iota
	Write
	Swap // compare and set
	Append
	Add
)

// Never is the Return of an operation whose outcome is unknown. It may take effect at any time after its call, or not at all.
const Never = math.MaxInt64

// Op is an operation that has not failed. A read must have returned.
type Op struct {
	Kind     Kind
	Value    string   // what it read, wrote, appended or added; empty is no value
	Expected string   // what a Swap compares with
	Elements []string // what a read of a set returned

	// One operation precedes another if its Return is less than the other's Call.
	Call, Return int64

	Source int // the caller's own number for it
}

func (o *Op) definite() bool { return o.Return != Never }

// observed returns the value that an operation needs to find in the register.
func (o *Op) observed() (value string, observes bool) {
	if o.Kind == Swap {
		return o.Expected, true
	}
	return o.Value, o.Kind == Read
}

// Anomaly is the kind of a violation, in the words of the field.
type Anomaly string

// The anomalies.
const (
	Unordered Anomaly = ""                        // no order fits, and there is no better word for it
	StaleRead Anomaly = "stale read"              // it returned a state that was already replaced
	LostWrite Anomaly = "lost write"              // the same in several reads, and no later read shows what they have missed
	Unwritten Anomaly = "value that nobody wrote" // no operation that had begun, and did not fail, gives it
)

// Proof is a few operations that no order can explain, even if any of the other operations took effect.
type Proof struct {
	Anomaly Anomaly
	Ops     []*Op // in the order of their calls
	Culprit *Op   // the one whose result cannot be

	// Missed precedes Culprit, which should have seen its effect. It is set for a StaleRead and a LostWrite.
	Missed *Op

	// MissedMayBeStale: Missed is a read, and its value may as well have been written before the culprit's.
	MissedMayBeStale bool

	Element string // of a set: the element that the culprit lacks, or should lack

	// Whole: the budget ended before the proof was small, so Ops has only the culprit.
	Whole bool
}

// Result is the answer for one object. With neither field set, its history is linearizable.
type Result struct {
	Proof     *Proof
	Undecided bool // the search has reached its budget, or was stopped
}

func sortByCall(ops []*Op) {
	slices.SortStableFunc(ops, func(a, b *Op) int { return cmp.Compare(a.Call, b.Call) })
}
