package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// maxUndo limits the undo log. If a longer transaction is aborted, the image becomes unknown.
const maxUndo = 1 << 18

// does adds a step to the undo log, if a transaction is open.
func (m *Image) does(undo func()) {
	switch {
	case m.transaction == 0:
	case len(m.undo) < maxUndo:
		m.undo = append(m.undo, undo)
	default:
		m.partly = true
	}
}

// put sets an entry of a map that may be nil, and returns the map.
func put[K comparable, V any](in map[K]V, key K, value V) map[K]V {
	if in == nil {
		in = map[K]V{}
	}
	in[key] = value
	return in
}

// putBack restores a map entry, or deletes it if there was none.
func putBack[K comparable, V any](in map[K]V, key K, was V, had bool) {
	if had {
		in[key] = was
	} else {
		delete(in, key)
	}
}

// bound begins or ends a transaction (KIP-868).
func (m *Image) bound(r *Record, ref spec.Ref) {
	open, begins := m.transaction != 0, r.Type == BeginTransaction
	truth := spec.Unknown
	switch {
	case m.inLoad:
		truth = spec.Fails
	case m.bounded:
		truth = spec.Is(open != begins)
	}
	if v := m.verdict(ruleTransactions, truth); v != nil {
		v.Allowed, v.Ref, v.Earlier = "a BeginTransactionRecord", m.transaction, "begins a transaction"
		switch {
		case m.inLoad:
			v.Message, v.Allowed = "a transaction is begun or ended within a snapshot", "a snapshot without records of transactions"
		case open:
			v.Message, v.Allowed = "a transaction begins within another one", "the end of that transaction, or its abort"
		default:
			v.Message = "a transaction ends, and none has begun"
		}
	}
	switch {
	case m.inLoad:
	case begins:
		m.partly = open // which of the two an abort takes back is not known
		m.transaction, m.bounded = ref, true
	default:
		m.ends(r.Type == AbortTransaction)
	}
}

// abortsOrphan checks the first record of a leader that has found a transaction open (ActivationRecordsGenerator).
func (m *Image) abortsOrphan(r *Record) {
	m.orphaned = false
	if r.Type == BeginTransaction { // [Image.bound] reports that
		return
	}
	if v := m.verdict(ruleTransactions, spec.Is(r.Type == AbortTransaction)); v != nil {
		v.Message = fmt.Sprintf("a transaction outlives its leader: the next one begins with %sRecord, and not with an abort", r.Type)
		v.Allowed, v.Ref, v.Earlier = "an AbortTransactionRecord as the first record of the new leader", m.transaction, "begins a transaction"
	}
}

// ends closes the open transaction. If its start was not seen, an abort may undo anything seen so far.
func (m *Image) ends(aborted bool) {
	switch {
	case !aborted:
	case m.transaction == 0 || m.partly:
		m.Forget()
	default:
		for _, undo := range slices.Backward(m.undo) {
			undo()
		}
		m.index = nil
	}
	clear(m.undo) // release the old values
	m.transaction, m.bounded, m.undo, m.partly = 0, true, m.undo[:0], false
}
