package linear

import (
	"cmp"
	"slices"
)

// The history of a set that only grows is linearizable if and only if three things hold for every read. It returns only
// elements whose add had begun. It has every element that was in the set before its own call, or before the add of one
// of its elements began. And of any two reads, one has all elements of the other.

// element is what a history shows of one element.
type element struct {
	name     string
	firstAdd *Op // the add that began first; nil if there is none
	witness  *Op // the add or read that returned first with it in the set; nil if there is none
	lastRead *Op // the read with it that returned last; nil if there is none
	inRead   *Op // the read that is being checked, if that has it
}

// Set checks the history of a set that begins empty. It sorts ops.
func Set(ops []*Op) Result {
	sortByCall(ops)
	elements, present := elementsOf(ops)
	reads := slices.DeleteFunc(slices.Clone(ops), func(o *Op) bool { return o.Kind != Read })
	for _, read := range reads {
		if proof := checkRead(read, elements, present); proof != nil {
			proof = cmp.Or(lostElement(present, reads), proof)
			sortByCall(proof.Ops)
			return Result{Proof: proof}
		}
	}
	return Result{Proof: incomparable(reads)}
}

// elementsOf returns all elements by name, and those with a witness in the order in which these returned.
func elementsOf(ops []*Op) (byName map[string]*element, present []*element) {
	byName = map[string]*element{}
	see := func(name string, o *Op) *element {
		e := byName[name]
		if e == nil {
			e = &element{name: name}
			byName[name] = e
		}
		if o.definite() && e.witness == nil {
			present = append(present, e)
		}
		if o.definite() && (e.witness == nil || o.Return < e.witness.Return) {
			e.witness = o
		}
		return e
	}
	for _, o := range ops {
		if o.Kind == Add {
			e := see(o.Value, o)
			e.firstAdd = cmp.Or(e.firstAdd, o)
		}
		for _, name := range o.Elements {
			if e := see(name, o); e.lastRead == nil || o.Return > e.lastRead.Return {
				e.lastRead = o
			}
		}
	}
	slices.SortStableFunc(present, func(a, b *element) int { return cmp.Compare(a.witness.Return, b.witness.Return) })
	return byName, present
}

func checkRead(read *Op, elements map[string]*element, present []*element) *Proof {
	notBefore := read // the read takes effect after the call of this operation
	for _, name := range read.Elements {
		e := elements[name]
		e.inRead = read
		if e.firstAdd == nil || e.firstAdd.Call > read.Return {
			return &Proof{Anomaly: Unwritten, Ops: []*Op{read}, Culprit: read, Element: name}
		}
		if e.firstAdd.Call > notBefore.Call {
			notBefore = e.firstAdd
		}
	}
	for _, e := range present {
		switch {
		case e.witness.Return >= notBefore.Call:
			return nil
		case e.inRead == read:
		case e.witness.Return >= read.Call:
			return &Proof{Ops: []*Op{e.witness, notBefore, read}, Culprit: read, Element: e.name}
		default:
			return &Proof{Anomaly: StaleRead, Ops: []*Op{e.witness, read}, Culprit: read, Missed: e.witness, Element: e.name}
		}
	}
	return nil
}

// lostElement finds an element that was in the set, and that several reads lack from some moment on, while none has it. It returns
// nil if there is none.
func lostElement(present []*element, reads []*Op) *Proof {
	for _, e := range present {
		last := e.witness.Return
		if e.lastRead != nil {
			last = max(last, e.lastRead.Return)
		}
		if later := calledAfter(reads, last); len(later) >= readsForLoss {
			return &Proof{Anomaly: LostWrite, Ops: []*Op{e.witness, later[0]}, Culprit: later[0], Missed: e.witness, Element: e.name}
		}
	}
	return nil
}

// incomparable finds two reads of which each has an element that the other lacks.
func incomparable(reads []*Op) *Proof {
	sets := make(map[*Op][]string, len(reads))
	for _, read := range reads {
		sets[read] = slices.Compact(slices.Sorted(slices.Values(read.Elements)))
	}
	slices.SortStableFunc(reads, func(a, b *Op) int { return cmp.Compare(len(sets[a]), len(sets[b])) })
	for i := 1; i < len(reads); i++ {
		for _, name := range sets[reads[i-1]] {
			if _, has := slices.BinarySearch(sets[reads[i]], name); !has {
				proof := &Proof{Ops: []*Op{reads[i-1], reads[i]}, Culprit: reads[i], Element: name}
				sortByCall(proof.Ops)
				return proof
			}
		}
	}
	return nil
}
