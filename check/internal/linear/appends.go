package linear

import (
	"cmp"
	"slices"
	"strings"
)

// A value that appends have built only grows until a write replaces it. So a read has every piece whose append has
// returned since the last write, and begins with what any such earlier read has returned.

// plainAppendProof finds a read that breaks this, or returns nil. It prefers a loss, and otherwise the earliest violation.
func plainAppendProof(ops []*Op, work *meter) *Proof {
	var writes, appends, reads []*Op
	for _, o := range ops {
		switch {
		case o.Kind == Write || o.Kind == Swap:
			writes = append(writes, o)
		case o.Kind == Read:
			reads = append(reads, o)
		case o.definite():
			appends = append(appends, o)
		}
	}
	reads = returned(reads)
	var first *Proof
	settled := int64(beforeAll) // the writes that have begun so far have all returned by then
	for i, read := range reads {
		for ; len(writes) > 0 && writes[0].Call <= read.Return; writes = writes[1:] {
			settled = max(settled, writes[0].Return)
		}
		if first != nil && i < len(reads)-readsForLoss { // only the last reads can still show a loss
			continue
		}
		missed := cmp.Or(missingPiece(read, calledAfter(appends, settled), work), longerRead(read, reads[:i], settled))
		if missed == nil {
			continue
		}
		proof := &Proof{Anomaly: StaleRead, Ops: []*Op{missed, read}, Culprit: read, Missed: missed}
		if isPieceLost(ops, proof) {
			proof.Anomaly = LostWrite
			return proof
		}
		first = cmp.Or(first, proof)
	}
	return first
}

// calledAfter returns those of some operations, which are in the order of their calls, that began after a time.
func calledAfter(ops []*Op, time int64) []*Op {
	if time == Never {
		return nil
	}
	n, _ := slices.BinarySearchFunc(ops, time+1, func(o *Op, time int64) int { return cmp.Compare(o.Call, time) })
	return ops[n:]
}

// missingPiece returns an append that had returned before a read began and whose piece the read lacks, or nil.
func missingPiece(read *Op, appends []*Op, work *meter) *Op {
	const near = 1 << 10 // the pieces stand nearly in the order of their calls
	value, end := read.Value, 0
	for _, a := range appends {
		if a.Call >= read.Call || !work.spend(1) {
			break
		}
		if a.Return >= read.Call {
			continue
		}
		at := -1
		for _, from := range []int{end, max(0, end-near), 0} {
			text := value[from:]
			if from > 0 {
				text = value[from:min(len(value), end+near+len(a.Value))]
			}
			if at = strings.Index(text, a.Value); at >= 0 {
				work.spend(at / bytesPerStep)
				end = from + at + len(a.Value)
				break
			}
		}
		if at < 0 {
			return a
		}
	}
	return nil
}

// longerRead returns the last read before one, if that one does not begin with its value. earlier is in the order of returns.
func longerRead(read *Op, earlier []*Op, settled int64) *Op {
	n, _ := slices.BinarySearchFunc(earlier, read.Call, func(o *Op, time int64) int { return cmp.Compare(o.Return, time) })
	if n == 0 || earlier[n-1].Call <= settled || strings.HasPrefix(read.Value, earlier[n-1].Value) {
		return nil
	}
	return earlier[n-1]
}

// isPieceLost is [isLost] for a value that appends have built. A later append replaces nothing.
func isPieceLost(ops []*Op, p *Proof) bool {
	reads, wasRead := readsWithout(ops, p, func(value string) bool { return strings.Contains(value, p.Missed.Value) })
	if len(reads) < readsForLoss {
		return false
	}
	isReplaced := slices.ContainsFunc(ops, func(o *Op) bool {
		return (o.Kind == Write || o.Kind == Swap) && o != p.Missed && o.Return >= p.Missed.Return
	})
	return !isReplaced || wasRead && allFindNothing(reads)
}
