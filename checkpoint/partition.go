package checkpoint

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"
)

// State is the state of one key of a partition.
type State struct {
	Key    string
	Next   uint64 // the offset after the last record that it includes
	Frozen []byte
}

// Partition holds the newest state of each key of one partition, and saves them to a store.
// Its methods may run at the same time, but only one Save at a time.
type Partition struct {
	// What [Open] found:
	Begun    bool     // there is a floor
	Next     uint64   // the floor: the offset to continue at
	Notes    []byte   // what was saved with the floor
	Upgraded bool     // another build wrote the floor
	Unusable error    // why the states of another build were not used; nil if there are none
	Findings []Record // reported earlier, by any build
	Damaged  []error  // records that were skipped

	store  Store
	number int
	form   string            // the name of our form
	layout []byte            // its description; nil once it is saved
	names  map[string]string // our newest record of each key, by digest; "" is the floor
	stale  []string          // records to remove after the next floor

	mu      sync.Mutex
	keys    map[string]*entry
	unsaved map[string]bool // by key
	lost    map[string]bool // keys whose state is damaged, by digest
	spill   spill
}

// Keys returns the keys that have a state, sorted.
func (p *Partition) Keys() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Sorted(maps.Keys(p.keys))
}

// Get returns the state of a key, or nil if it has none.
func (p *Partition) Get(key string) (*State, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.keys[key]
	if e == nil {
		return nil, nil
	}
	packed, err := p.spill.read(e)
	if err != nil {
		return nil, err
	}
	_, frozen, err := unpack(packed)
	return &State{key, e.next, frozen}, err
}

// Put replaces the state of a key. The next Save writes it to the store.
func (p *Partition) Put(s State) { p.putPacked(s.Key, s.Next, pack(s)) }

// PutFrom is [Partition.Put] for a large state, which is compressed while freeze writes it. After an error, the key keeps
// the state that it had.
func (p *Partition) PutFrom(key string, next uint64, freeze func(io.Writer) error) error {
	var packed bytes.Buffer
	if err := packFrom(&packed, key, freeze); err != nil {
		return err
	}
	p.putPacked(key, next, packed.Bytes())
	return nil
}

func (p *Partition) putPacked(key string, next uint64, packed []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.keys[key]
	if e == nil {
		e = &entry{}
		p.keys[key] = e
		delete(p.lost, digest(key))
	}
	e.next, e.packed, p.unsaved[key] = next, packed, true
}

// Spill moves the state of a key from memory to a temporary file. The key must have a state.
func (p *Partition) Spill(key string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.spill.write(p.keys[key])
}

// Release frees the state of a key that is saved. Get no longer returns it.
func (p *Partition) Release(key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.unsaved[key] {
		delete(p.keys, key)
	}
}

// Close removes the temporary file. It does not save.
func (p *Partition) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spill.close()
}

// Lose drops the state of a key because the caller cannot read it.
func (p *Partition) Lose(key string, why error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lost[digest(key)] = true
	delete(p.keys, key)
	delete(p.unsaved, key)
	p.damaged(fmt.Sprintf("key %q", key), why)
}

// Lost reports whether the state of a key is damaged, so that its earlier records are missing.
func (p *Partition) Lost(key string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.lost) > 0 && p.lost[digest(key)]
}

// LostStates is the number of keys whose state is damaged and not yet replaced.
func (p *Partition) LostStates() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.lost)
}

const (
	storeTimeout = 30 * time.Second // for one call to the store
	statesAtOnce = 500              // bounds the memory and the time of one call
)

// Save writes the unsaved states and then a floor, which promises that they include every record
// before the offset next. The next Open returns the notes. After an error, the previous floor is
// still valid. Save takes no context, because it also runs while the program shuts down.
func (p *Partition) Save(next uint64, notes []byte) error {
	if err := p.saveLayout(); err != nil {
		return err
	}
	p.mu.Lock()
	keys := p.unsaved
	p.unsaved = make(map[string]bool)
	p.mu.Unlock()
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(keys)), statesAtOnce) {
		if err := p.saveStates(batch); err != nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			maps.Copy(p.unsaved, keys) // the next Save tries them again
			return err
		}
	}
	floor := Record{fmt.Sprintf("%s%s/%020d", floors, p.form, next), notes}
	if err := p.put(floor); err != nil {
		return err
	}
	p.replace("", floor.Name)
	stale := p.stale
	p.stale = nil
	ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
	defer cancel()
	return p.store.Remove(ctx, p.number, stale)
}

// SaveFrom is [Partition.PutFrom], [Partition.Save] without notes, and [Partition.Release]. A [Folder] receives the state
// while freeze writes it, so it is never in memory as a whole. It may call freeze twice.
func (p *Partition) SaveFrom(key string, next uint64, freeze func(io.Writer) error) error {
	if err := p.sendFrom(key, next, freeze); err != nil {
		return err
	}
	if err := p.Save(next, nil); err != nil {
		return err
	}
	p.Release(key)
	return nil
}

// sendFrom writes the state of a key to a folder. For any other store, it leaves that to the next Save.
func (p *Partition) sendFrom(key string, next uint64, freeze func(io.Writer) error) error {
	folder, isFolder := p.store.(*Folder)
	if !isFolder {
		return p.PutFrom(key, next, freeze)
	}
	if err := p.saveLayout(); err != nil {
		return err
	}
	name := p.nameOfState(key, next)
	if err := folder.putFrom(p.number, name, func(w io.Writer) error { return packFrom(w, key, freeze) }); err != nil {
		return err
	}
	p.replace(digest(key), name)
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.unsaved, key) // an older state must not follow this one
	delete(p.keys, key)
	delete(p.lost, digest(key))
	return nil
}

// saveLayout writes the description of our form, once. It must be there before any state is.
func (p *Partition) saveLayout() error {
	if p.layout == nil {
		return nil
	}
	if err := p.put(Record{layouts + p.form, packer.EncodeAll(p.layout, nil)}); err != nil {
		return err
	}
	p.layout = nil
	return nil
}

func (p *Partition) nameOfState(key string, next uint64) string {
	return fmt.Sprintf("%s%s/%020d-%s", states, p.form, next, digest(key))
}

func (p *Partition) saveStates(keys []string) error {
	var records []Record
	for _, key := range keys {
		p.mu.Lock()
		e := p.keys[key]
		packed, err := p.spill.read(e)
		records = append(records, Record{p.nameOfState(key, e.next), packed})
		p.mu.Unlock()
		if err != nil {
			return err
		}
	}
	if err := p.put(records...); err != nil {
		return err
	}
	for _, r := range records {
		p.replace(r.Name[len(r.Name)-digestLength:], r.Name)
	}
	return nil
}

func (p *Partition) put(records ...Record) error {
	ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
	defer cancel()
	return p.store.Put(ctx, p.number, records)
}

// replace notes the newest record of a key, which makes the one before stale.
func (p *Partition) replace(of, name string) {
	if was := p.names[of]; was != "" && was != name {
		p.stale = append(p.stale, was)
	}
	p.names[of] = name
}

// ReportOnce calls report and stores what it returns, unless some process has already stored this
// finding. Offset, rule and detail identify it. A crash in between repeats a finding, but never loses one.
func (p *Partition) ReportOnce(offset uint64, rule, detail string, report func() ([]byte, error)) error {
	name := fmt.Sprintf("%s%020d-%s-%s", findings, offset, rule, digest(detail))
	ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
	defer cancel()
	stored, lookup := p.store.Has(ctx, p.number, name)
	if stored {
		return lookup
	}
	value, err := report()
	if err = errors.Join(lookup, err); err != nil {
		return err
	}
	return p.put(Record{name, value})
}

const digestLength = 32

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:digestLength/2])
}
