package spec

// This file has the three-valued logic of the guards.

// Truth is the outcome of a guard. Real traces are partial, so a guard may hold, fail, or depend on something that
// the trace does not show. Only Fails is a breach.
type Truth uint8

// The three values of [Truth]. Unknown is the least.
const (
	Unknown Truth = iota // the trace does not show enough; counted as assumed
	Holds                // the guard holds; counted as verified
	Fails                // the guard is false: a breach
)

const numTruths = 3

// Is turns a Go boolean, which is always known, into a Truth.
func Is(b bool) Truth {
	if b {
		return Holds
	}
	return Fails
}

// And is Fails if either side fails, otherwise Unknown if either is unknown.
func (t Truth) And(u Truth) Truth {
	if t == Fails || u == Fails {
		return Fails
	}
	return min(t, u)
}

// Or is Holds if either side holds, otherwise Unknown if either is unknown.
func (t Truth) Or(u Truth) Truth {
	if t == Holds || u == Holds {
		return Holds
	}
	return min(t, u)
}

// unless turns Fails into Unknown if something that the trace does not show could explain it.
func (t Truth) unless(unseen bool) Truth {
	if t == Fails && unseen {
		return Unknown
	}
	return t
}

// ifKnown is Unknown unless the trace shows what t was decided by.
func (t Truth) ifKnown(isShown bool) Truth {
	if !isShown {
		return Unknown
	}
	return t
}
