package member

import (
	"container/list"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/saved"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// A partition may have more keys than fit in memory. The keys that were used last are active.
// The others are idle: their state is frozen, and waits in a temporary file for their next record.

// keyed is the trace of an active key.
type keyed struct {
	*check.Keyed
	key     string
	next    uint64 // the offset after its last record
	changed bool   // it has records that its frozen state lacks
	first   uint64 // the offset of the first of those

	size    int           // estimated bytes in memory
	sizedAt uint64        // how many lines it had then
	place   *list.Element // in share.recent
}

const (
	newKeySize  = 48 << 10 // assumed until a key is frozen for the first time
	driverSize  = 2 << 10  // the part of an active key that is not in its state
	resizeAfter = 256      // lines; after that, a key is measured whenever its lines have doubled
)

// activate adds a key to those in memory.
func (s *share) activate(key string, d *check.Keyed, next uint64, size int) *keyed {
	k := &keyed{Keyed: d, key: key, next: next}
	d.Watch(check.Watcher{
		Found: func(f *report.Finding) error { return s.reportOnce(k, f) },
		Event: func(e check.Event) { s.run.publish(d.Report.Trace, e) },
	})
	d.Begin()
	k.place, s.active[key] = s.recent.PushBack(k), k
	s.resize(k, size)
	if k.isOpening() {
		s.noteUnknown(key)
	}
	return k
}

// isOpening reports whether the key only keeps its records so far, because they have not decided how it is read.
func (k *keyed) isOpening() bool { return k.Report.Adapter == "" || k.Report.Lines.Read == 0 }

// keepsRecord adds a record that a key keeps to the memory estimate.
func (s *share) keepsRecord(k *keyed, rec *ingest.Record) {
	k.size += rec.Size()
	s.size += rec.Size()
}

// reportOnce prints a finding, unless the store has it.
func (s *share) reportOnce(k *keyed, f *report.Finding) error {
	if f.Unlisted { // the report counts it as a repeat
		return nil
	}
	return saved.ReportOnce(s.kept, &s.failures, k.key, k.Report, f, s.run.print)
}

// resize updates the memory estimate, given the size of the key's state in bytes.
func (s *share) resize(k *keyed, state int) {
	s.size += state + driverSize - k.size
	k.size, k.sizedAt = state+driverSize, k.Report.Lines.Read
}

// thaw activates a key from its state. It returns nil if the key has none.
func (s *share) thaw(key string) (*keyed, error) {
	was, err := s.kept.Get(key)
	if was == nil || err != nil {
		return nil, err
	}
	state, err := s.states.Thaw(was.Frozen)
	if err != nil {
		return nil, err
	}
	return s.activate(key, state.(*check.State).Keyed(s.run.options), was.Next, s.states.Size(was.Frozen)), nil
}

// use returns the trace of a key, which is active afterwards. It returns nil for a new key.
func (s *share) use(key []byte) (*keyed, error) {
	if k := s.active[string(key)]; k != nil {
		s.recent.MoveToBack(k.place)
		return k, nil
	}
	k, err := s.thaw(string(key))
	if k != nil {
		s.idle.Tally(k.Driver, -1)
	}
	return k, err
}

// freeze brings the frozen state of a key up to date. It returns false if the trace cannot be
// frozen now, for example within a transaction that may have to be undone.
func (s *share) freeze(k *keyed) bool {
	if !k.changed {
		return true
	}
	k.Idle() // the state must know what was published, and an idle key publishes nothing
	frozen, err := s.states.Freeze(s.buffer[:0], k.State())
	if err != nil {
		k.sizedAt = k.Report.Lines.Read
		return false
	}
	s.kept.Put(checkpoint.State{Key: k.key, Next: k.next, Frozen: frozen})
	s.resize(k, s.states.Size(frozen))
	s.buffer, k.changed = frozen, false
	return true
}

// shrink makes the least recently used keys idle until the rest fit the budget. The newest key always stays.
func (s *share) shrink() error {
	for e := s.recent.Front(); s.size > s.budget && e != s.recent.Back(); {
		k := e.Value.(*keyed)
		if e = e.Next(); !s.freeze(k) {
			continue
		}
		if err := s.kept.Spill(k.key); err != nil {
			return fmt.Errorf("moving an idle key out of memory: %w; set TMPDIR to a directory with free space, or raise --memory", err)
		}
		s.idle.Tally(k.Driver, +1)
		s.drop(k)
	}
	return nil
}

// drop removes a key from memory without saving it.
func (s *share) drop(k *keyed) {
	s.size -= k.size
	s.recent.Remove(k.place)
	delete(s.active, k.key)
}

// each calls do for every key in sorted order, and stays within the budget.
func (s *share) each(do func(*keyed) error) error {
	keys := slices.AppendSeq(s.kept.Keys(), maps.Keys(s.active))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		k, err := s.use([]byte(key))
		if err == nil {
			err = do(k)
		}
		if err == nil {
			err = s.shrink()
		}
		if err != nil {
			return err
		}
	}
	return nil
}
