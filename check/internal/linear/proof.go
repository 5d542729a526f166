package linear

import (
	"cmp"
	"slices"
	"strings"
)

// A proof cannot be found by deleting operations: without its write, any read is illegal. So the operations outside of
// a proof are not deleted but made optional. Each may take effect between its call and its return, or not at all. That
// only adds to what can be explained, so a proof that holds then is a proof for the whole history.

// prover shrinks the history of one register.
type prover struct {
	ops     []*Op // in the order of their calls
	initial string
	appends bool
	work    *meter // for all searches together
}

// prove finds a proof for a history that is not linearizable. The operations that returned before reached have an order.
func prove(ops []*Op, initial string, reached int64, work *meter) *Proof {
	// The verdict is known, so a proof may take only a part of what is left.
	const share = 4
	work.Steps /= share
	p := &prover{ops: ops, initial: initial, appends: hasAppends(ops), work: work}
	// The search never got to the next call, so the operations that began before that one have no order.
	suspects := slices.DeleteFunc(slices.Clone(ops), func(o *Op) bool { return !o.definite() || o.Call > reached })
	slices.SortStableFunc(suspects, func(a, b *Op) int { return cmp.Compare(b.Return, a.Return) })
	for n := 2; ; n *= 2 {
		kept := suspects[:min(n, len(suspects))]
		if p.proves(kept) {
			if kept = p.preferWrites(p.shrink(slices.Clone(kept))); len(kept) <= longestProof {
				return p.explain(kept)
			}
			break
		}
		if n >= len(suspects) || work.exhausted {
			break
		}
	}
	stuck := slices.DeleteFunc(suspects, func(o *Op) bool { return o.Return < reached })
	culprit := ops[len(ops)-1]
	if len(stuck) > 0 {
		culprit = stuck[len(stuck)-1]
	}
	return &Proof{Ops: []*Op{culprit}, Culprit: culprit, Whole: true}
}

// longestProof is how many operations a person can still be asked to check.
const longestProof = 64

// shrink drops operations from a proof while it holds: large runs first, and in the end single ones. The latest come
// first, so that the proof is of the earliest violation.
func (p *prover) shrink(kept []*Op) []*Op {
	for size := len(kept) / 2; size > 0; size /= 2 {
		for i := 0; i < len(kept) && !p.work.exhausted; {
			rest := slices.Concat(kept[:i], kept[min(i+size, len(kept)):])
			if p.proves(rest) {
				kept = rest
			} else {
				i += size
			}
		}
	}
	return kept
}

// preferWrites puts a write in the place of a read of its value, where the proof allows it. Such a read is right, and only
// shows that the write took effect. Left in the proof, it might be taken for the culprit.
func (p *prover) preferWrites(kept []*Op) []*Op {
	for i, o := range kept {
		if o.Kind != Read || p.work.exhausted {
			continue
		}
		for _, source := range p.sources(o) {
			other := slices.Concat(kept[:i], []*Op{source}, kept[i+1:])
			if source.definite() && !slices.Contains(kept, source) && p.proves(other) {
				return p.preferWrites(p.shrink(other))
			}
		}
	}
	return kept
}

// separator joins the values that a register may hold into one state of the search.
const separator = "\x01"

// proves reports whether no order explains some operations, whatever the others did. It is false if the budget ends.
func (p *prover) proves(kept []*Op) bool {
	if !slices.ContainsFunc(kept, func(o *Op) bool { return o.Kind == Read || o.Kind == Swap }) {
		return false
	}
	if !p.work.spend(p.costOfOthers(kept)) {
		return false
	}
	optional, initial := p.others(kept)
	s := search{work: p.work, joined: true, values: valuesOf(slices.Concat(kept, optional))}
	s.values.appends = p.appends
	isKept := make(map[*Op]bool, len(kept))
	for _, o := range kept {
		isKept[o] = true
	}
	fits := s.run(slices.Concat(kept, optional), joinValues(initial), func(o *Op, possible string) (string, bool) {
		p.work.spend(strings.Count(possible, separator))
		var after []string
		for value := range strings.SplitSeq(possible, separator) {
			if next, ok := s.values.apply(o, value); ok {
				after = append(after, next)
			}
			if !isKept[o] {
				after = append(after, value)
			}
		}
		return joinValues(after), len(after) > 0
	})
	return !fits && !s.exhausted()
}

// costOfOthers returns the steps that [prover.others] takes. It searches the observed values for the piece of each append.
func (p *prover) costOfOthers(kept []*Op) int {
	observed := 0
	for _, o := range kept {
		if value, observes := o.observed(); observes && p.appends {
			observed += len(value)
		}
	}
	return len(p.ops) * (1 + observed/bytesPerStep)
}

func joinValues(all []string) string {
	slices.Sort(all)
	return strings.Join(slices.Compact(all), separator)
}

// others returns the operations outside of a proof that may give a value to one inside. Those that returned before it
// begins are summed up in the values with which it may begin, unless values are built by appends.
func (p *prover) others(kept []*Op) (optional []*Op, initial []string) {
	begin, end := int64(Never), int64(0)
	isKept := make(map[*Op]bool, len(kept))
	for _, o := range kept {
		begin, end, isKept[o] = min(begin, o.Call), max(end, o.Return), true
	}
	var overlapping, earlier []*Op
	for _, o := range p.ops {
		switch {
		case isKept[o] || o.Kind == Read || o.Call > end:
		case o.Return < begin && !p.appends:
			earlier = append(earlier, o)
		default:
			overlapping = append(overlapping, o)
		}
	}
	// An optional swap that matters makes the value that it expects matter too.
	var seen values
	for known := -1; known < len(optional); {
		known = len(optional)
		seen = valuesOf(slices.Concat(kept, optional))
		seen.appends = p.appends
		optional = slices.DeleteFunc(slices.Clone(overlapping), func(o *Op) bool { return !seen.mayShow(o) })
	}
	initial = []string{seen.reduce(p.initial)}
	for _, o := range earlier {
		initial = append(initial, seen.reduce(o.Value))
	}
	return optional, initial
}

// explain names the anomaly of a small proof, and adds the operations from which its values may come.
func (p *prover) explain(kept []*Op) *Proof {
	observers := slices.DeleteFunc(slices.Clone(kept), func(o *Op) bool { return o.Kind != Read && o.Kind != Swap })
	culprit := slices.MaxFunc(observers, func(a, b *Op) int { return cmp.Compare(a.Return, b.Return) })
	proof := &Proof{Culprit: culprit, Ops: slices.Clone(kept)}
	for _, o := range observers {
		for _, source := range p.sources(o) {
			if !slices.Contains(proof.Ops, source) {
				proof.Ops = append(proof.Ops, source)
			}
		}
	}
	sortByCall(proof.Ops)
	sortByCall(kept)
	switch {
	case len(kept) == 1 && len(p.sources(culprit)) == 0:
		proof.Anomaly = Unwritten
	case len(kept) == 2 && kept[0].Return < culprit.Call:
		proof.Anomaly, proof.Missed = StaleRead, kept[0]
		if p.appends && isPieceLost(p.ops, proof) || !p.appends && isLost(p.ops, proof) {
			proof.Anomaly = LostWrite
		}
	}
	return proof
}

// sources returns the last few operations that may have given an observer its value. A value that appends have built has
// too many.
func (p *prover) sources(observer *Op) (all []*Op) {
	const most = 3
	value, _ := observer.observed()
	lastBefore := -1 // of those that returned before the observer began, only the last matters to a reader
	for _, o := range p.ops {
		gives := o.Kind != Read && o != observer && o.Value == value && o.Call <= observer.Return
		switch {
		case !gives:
		case o.Return >= observer.Call:
			all = append(all, o)
		case lastBefore < 0:
			all, lastBefore = append(all, o), len(all)
		case o.Return > all[lastBefore].Return:
			all[lastBefore] = o
		}
	}
	return all[max(0, len(all)-most):]
}
