package tla

import "github.com/tracecheck/tracecheck/spec/tla/value"

// A trace specification often says \E i, j \in Server : \E k \in 1..Len(log[i]) : …, where only one i fits the line. So
// before \E tries the members of a set, it tries an unknown one. A condition that is false even then is false for every
// member, and none has to be tried.

// probe is the trial of one \E with an unknown member.
type probe struct {
	passed bool          // the trial that is under way has come to the end of the body
	next   []value.Value // the frame's, before that trial
	wasted int           // how many trials in a row have ruled out nothing
	rest   int           // how many more times the \E goes without one
}

const (
	leastProbed = 3      // members of a set; trying fewer costs no more than a trial
	probeWork   = 10_000 // for one trial. With an unknown argument, a recursion may never end
	mostWasted  = 32     // after so many useless trials, an \E only has one now and then
	probeRest   = 16
	mostBlamed  = 16 // of a larger set that is ruled out, one member is enough to say why
)

// end returns the step after the body of the \E. A trial stops there.
func (p *probe) end(then step) step {
	return func(f *frame) {
		if f.probe == p {
			p.passed = true
			return
		}
		then(f)
	}
}

// rulesOut reports whether no member of a set can lead to a step.
func (p *pick) rulesOut(f *frame, set value.Value) bool {
	t := p.probe
	if t == nil || f.force || f.deep > 0 || value.Size(set) < leastProbed {
		return false
	}
	if t.rest > 0 && f.why == nil {
		t.rest--
		return false
	}
	t.try(f, p)
	if !t.passed {
		t.wasted = 0
		return true
	}
	t.wasted++
	if t.wasted > mostWasted {
		t.rest = probeRest
	}
	return false
}

// try runs the body with an unknown member. A trial that takes too long counts as passed.
func (p *probe) try(f *frame, name *pick) {
	was, done := *f, false
	defer func() {
		if done {
			return
		}
		if r := recover(); r != (tooMuch{}) {
			panic(r)
		}
		was.work, was.picked, was.picks = f.work, f.picked, f.picks
		*f = was
		copy(f.next, p.next)
		p.passed = true
	}()
	p.passed = false
	p.next = append(p.next[:0], f.next...)
	f.probe = p
	f.why = nil
	f.limit = min(f.limit, f.work+probeWork)
	name.bind(f, value.Unknown, value.Yes)
	f.probe = nil
	f.why = was.why
	f.limit = was.limit
	done = true
}
