package member

import (
	"cmp"
	"container/list"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/metrics"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/saved"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/topic"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// share is one partition of a topic, while this member of the consumer group owns it. It has a
// trace for each key. Each continues from its saved state, and is saved for the next owner.
type share struct {
	run     *groupRun
	number  int
	given   *check.Choice // nil if the first records of a key choose the adapter
	states  *freeze.Plan
	kept    *checkpoint.Partition
	metrics *metrics.Trace // nil if none are served
	server  string         // what the header of the current record names; usually empty

	failures saved.Failures

	saving sync.Mutex // one save at a time
	saved  uint64     // the floor: the states of all keys are saved up to this offset

	mu             sync.Mutex // guards the fields below, because reading and saving run concurrently
	next           uint64     // the offset after the last record
	took           time.Time  // when that record was read
	dirty          bool       // something has changed since the last save
	skippedRecords skippedRecords
	unknown        map[string]*unknownKey // by key; see events.go
	published      time.Time              // when the keys were last asked for their events

	// The keys in memory, see idle.go.
	active       map[string]*keyed
	recent       list.List        // of *keyed, least recently used first
	size, budget int              // bytes that they take, and may take
	idle         metrics.Snapshot // the counters of all other keys
	buffer       []byte           // reused for freezing
}

// skippedRecords counts the records of a partition that belong to no trace. It is saved with the floor.
type skippedRecords struct {
	Count map[string]uint64 // by reason
	Next  uint64            // the offset after the last record that was counted
}

// add counts a record, unless an earlier owner has.
func (a *skippedRecords) add(why string, next uint64) {
	if next > a.Next {
		a.Count[why]++
	}
}

// whyUnknown is a reason that only earlier releases have saved. They kept no state for such a key.
const whyUnknown = "no adapter recognises the first record of its key"

// loadShare loads a partition as its last owner left it. Its active keys may take budget bytes.
func (g *groupRun) loadShare(ctx context.Context, number, budget int) (*share, error) {
	g.loading.Lock()
	defer g.loading.Unlock()
	given, states, form, err := g.reading()
	if err != nil {
		return nil, err
	}
	kept, err := checkpoint.Open(ctx, g.store, number, form)
	if err != nil {
		return nil, err
	}
	s := &share{
		given: given, states: states, run: g, number: number, kept: kept, next: kept.Next, saved: kept.Next, dirty: kept.Upgraded,
		active: make(map[string]*keyed), budget: budget, unknown: make(map[string]*unknownKey),
	}
	s.failures.Warn = func(text string) {
		g.logf("partition %d: %s", number, text)
		g.saveFailed.Store(true)
	}
	for _, key := range kept.Keys() { // to find damage now, and to count idle keys in the metrics
		k, err := s.thaw(key)
		if err != nil {
			kept.Lose(key, err)
		}
		if err := cmp.Or(ctx.Err(), s.reportHeldBack(k), s.shrink()); err != nil {
			kept.Close()
			return nil, err
		}
	}
	if json.Unmarshal(kept.Notes, &s.skippedRecords) != nil || s.skippedRecords.Count == nil {
		s.skippedRecords = skippedRecords{Count: make(map[string]uint64), Next: kept.Next} // at worst, counts are lost
	}
	for _, err := range kept.Damaged {
		g.logf("skipped %v", err)
	}
	if n := kept.LostStates(); n > 0 {
		g.logf("partition %d: %s cannot be read; those keys start again after a gap", number, prose.Plural(n, "state"))
	}
	if kept.Upgraded {
		g.logf("partition %d: continuing at offset %d with the states of an earlier build", number, kept.Next)
	} else if !kept.Begun && kept.Unusable != nil {
		g.logf("partition %d: %v; starting again at the first record", number, kept.Unusable)
	}
	return s, nil
}

// reportHeldBack reports the findings that an earlier release had saved but not yet printed. k may be nil.
func (s *share) reportHeldBack(k *keyed) error {
	if k == nil || !s.kept.Upgraded {
		return nil
	}
	for _, f := range k.Report.Findings {
		if err := s.reportOnce(k, f); err != nil {
			return err
		}
	}
	return nil
}

// read checks the records of the partition, until ctx is done or, unless the topic is
// followed, up to its present end.
func (s *share) read(ctx context.Context) error {
	from := topic.Start{Offset: -1, Kept: true}
	if s.kept.Begun {
		from.Offset = int64(s.next)
	}
	u := s.run.Topic
	p, err := u.Client.Open(ctx, s.number, from, u.Follow)
	switch {
	case ctx.Err() != nil:
		return nil // the partition is not ours any more
	case errors.Is(err, topic.ErrOutOfRange) && s.kept.Begun:
		return fmt.Errorf("continuing from the saved state: %w; if the topic was recreated, choose another state= and group=", err)
	case err != nil:
		return err
	}
	src := ingest.NewFeed(p, u.Partition(s.number), 0)
	var rec ingest.Record
	for src.Next(&rec) {
		s.server = p.Server()
		if err := s.take(&rec); err != nil {
			return err
		}
	}
	return src.Err()
}

// take checks one record.
func (s *share) take(rec *ingest.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next = ingest.SplitOffset(rec.Ref) + 1
	s.took, s.dirty = time.Now(), true
	switch {
	case rec.Flaws&ingest.Lost != 0: // the lost records may belong to any key
		return s.each(func(k *keyed) error { return s.line(k, rec) })
	case rec.Aside != "":
		s.skippedRecords.add(rec.Aside, s.next)
		return nil
	}
	k, err := s.use(rec.Key)
	if k == nil && err == nil {
		k, err = s.begin(rec)
	}
	if err != nil {
		return err
	}
	if err := s.line(k, rec); err != nil {
		return err
	}
	if k.Report.Lines.Read > 2*k.sizedAt+resizeAfter {
		s.freeze(k)
	}
	return s.shrink()
}

// begin starts the trace of a new key.
func (s *share) begin(rec *ingest.Record) (k *keyed, err error) {
	key, o := string(rec.Key), s.run.options
	o.Live = true // the findings of calls must not wait for the end
	k = s.activate(key, check.NewKeyed(s.given, s.title(key), o), 0, newKeySize)
	if s.kept.Lost(key) {
		err = k.Take(&ingest.Record{Ref: rec.Ref, Flaws: ingest.Lost, Aside: "the saved state of this key is damaged, so its earlier records are missing"})
	}
	return k, err
}

// line gives a record to one key, unless the key's state already includes it.
func (s *share) line(k *keyed, rec *ingest.Record) error {
	if s.next <= k.next && rec.Flaws&ingest.Lost == 0 {
		return nil // the state includes this record; a gap, however, may reach beyond the state
	}
	k.next = max(k.next, s.next)
	if !k.changed {
		k.changed, k.first = true, s.next-1
	}
	wasOpening := k.isOpening()
	err := k.TakeFrom(s.server, rec)
	if k.isOpening() {
		s.keepsRecord(k, rec)
	} else if wasOpening {
		s.announce(k)
	}
	return err
}

// measure returns the metrics of the partition. A group without a name is labelled with its key.
func (s *share) measure() *metrics.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.idle.Continued(s.run.Topic.Partition(s.number), s.took)
	for why, n := range s.skippedRecords.Count {
		if why == whyUnknown {
			next.Skipped(0, n)
		} else {
			next.Skipped(n, 0)
		}
	}
	for _, u := range s.unknown {
		if u.published {
			next.Unchecked()
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.active)) {
		next.Add(s.active[key].Driver, key)
	}
	return next
}

// maintainEvery is how often a share checks whether a snapshot or a save is due.
const maintainEvery = 100 * time.Millisecond

// maintain publishes the events, updates the metrics and saves the share at intervals.
func (s *share) maintain(ctx context.Context, gen *generation) {
	tick := time.NewTicker(maintainEvery)
	defer tick.Stop()
	lastSave := time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		s.publishIfDue()
		if s.metrics != nil && s.metrics.Due() {
			s.metrics.Publish(s.measure())
		}
		if time.Since(lastSave) < s.run.Topic.Save {
			continue
		}
		s.saveAndCommit(gen)
		lastSave = time.Now()
	}
}

// saveAndCommit saves the share. It also commits the offset, but only for tools that watch the lag: a new owner
// starts at the floor.
func (s *share) saveAndCommit(gen *generation) {
	s.saving.Lock()
	defer s.saving.Unlock()
	err := s.save()
	s.failures.Note(err)
	if err == nil {
		gen.commit(s.number, s.saved)
	}
}

// save saves what has changed. The reader waits only while the states are frozen.
func (s *share) save() error {
	s.mu.Lock()
	floor, dirty := s.next, s.dirty
	for _, k := range s.active {
		if !s.freeze(k) {
			floor = min(floor, k.first) // the next owner must read its records again
		}
	}
	s.dirty = false
	notes, err := json.Marshal(skippedRecords{s.skippedRecords.Count, max(s.next, s.skippedRecords.Next)})
	s.mu.Unlock()
	if err != nil || !dirty {
		return err
	}
	if err := s.kept.Save(floor, notes); err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.dirty = true
		return err
	}
	s.saved = floor
	return nil
}

// reading returns how one partition is read and saved. Partitions are checked in parallel, so each
// needs its own compiled specification.
func (g *groupRun) reading() (given *check.Choice, plan *freeze.Plan, form checkpoint.Form, err error) {
	if g.options.Spec == nil {
		return g.options.Adapter, g.states, g.form, nil
	}
	if given, err = g.options.Spec.Choice(nil); err == nil {
		plan, form, err = g.Saved.Form(given)
	}
	return given, plan, form, err
}
