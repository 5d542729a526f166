package spec

import "github.com/tracecheck/tracecheck/internal/hidden"

// This file defines the type for a variable whose value is only partly known: a range of numbers.
// Each end remembers the line that set it, so that a finding can cite that line.

// Any is the upper bound of an unknown number. A commit index that no line has shown is between 0 and Any.
const Any = ^uint64(0)

// Mark identifies the line that set a bound. The zero Mark means that the bound predates the trace.
type Mark struct {
	Ref Ref
	deed
}

// deed is what happens on a line, such as "2 receives a heartbeat from 1". It is packed into one word, because marks
// are copied all the time.
type deed uint64

func deedOf(a *Action) deed {
	return deed(a.Message.From) | deed(a.Message.To)<<16 | deed(a.Server)<<32 | deed(a.Kind)<<48 | deed(a.Message.Type)<<56 |
		deed(hidden.BasisOf(a))<<61
}

func (d deed) server() ID           { return ID(d >> 32) }
func (d deed) kind() Kind           { return Kind(d >> 48) }
func (d deed) message() MessageType { return MessageType(d >> 56 & 0x1f) }
func (d deed) basis() hidden.Basis  { return hidden.Basis(d >> 61) }

// peer returns the other end of the message; Nil if there is none.
func (d deed) peer() ID {
	if d.kind() == Receive {
		return ID(d) // Message.From
	}
	return ID(d >> 16) // Message.To
}

// Bound is one end of a [Range], and the line that set it.
type Bound struct {
	N  uint64
	By Mark
}

// hasLine reports whether a line of the trace has set b. Otherwise b is only a default.
func (b *Bound) hasLine() bool { return b.By.Ref != 0 }

// raise lifts b to n, unless it is there already.
func (b *Bound) raise(n uint64, by Mark) {
	if n > b.N {
		*b = Bound{n, by}
	}
}

// Range holds the possible values of a number, from Lo to Hi. If a line shows commit index 7, both are 7. If the
// server then receives leaderCommit 9, Hi becomes 9.
type Range struct{ Lo, Hi Bound }

// exactly returns the range that holds only n.
func exactly(n uint64, by Mark) Range { return Range{Bound{n, by}, Bound{n, by}} }

// unbounded holds every number.
var unbounded = Range{Hi: Bound{N: Any}}

func (r *Range) exact() bool      { return r.Lo.N == r.Hi.N }
func (r *Range) is(n uint64) bool { return r.Lo.N == n && r.Hi.N == n }

// open reports whether r has no upper bound.
func (r *Range) open() bool { return r.Hi.N == Any }

// upTo widens r, so that the number may be as high as n.
func (r *Range) upTo(n uint64, by Mark) { r.Hi.raise(n, by) }

// shown reports whether Lo is what a line has shown last.
func (r *Range) shown() bool { return r.Lo.hasLine() || r.exact() }

// reaches reports whether the number may be as high as n.
func (r *Range) reaches(n uint64) Truth {
	if r.open() {
		return Unknown
	}
	return Is(n <= r.Hi.N)
}

// keeps reports whether n is at least Lo. It is for numbers that never decrease.
func (r *Range) keeps(n uint64) Truth {
	switch {
	case n < r.Lo.N:
		return Fails
	case r.open():
		return Unknown
	}
	return Holds
}

// set narrows r to n. A bound that is n already keeps its line, since that was
// the first to show it.
func (r *Range) set(n uint64, by Mark) {
	if r.Lo.N != n || !r.Lo.hasLine() {
		r.Lo = Bound{n, by}
	}
	if r.Hi.N != n || !r.Hi.hasLine() {
		r.Hi = Bound{n, by}
	}
}

// between lets the number be anything from lo to hi.
func (r *Range) between(lo, hi uint64, by Mark) { *r = Range{Bound{lo, by}, Bound{hi, by}} }

// forget lets it be any number.
func (r *Range) forget() { *r = unbounded }

// settle rules out that the number has risen since a line showed it.
func (r *Range) settle() { r.Hi = r.Lo }

// floorAt and capAt move one end of r, in either direction.
func (r *Range) floorAt(lo Bound) { r.Lo = lo }
func (r *Range) capAt(hi Bound)   { r.Hi = hi }
