package states

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
)

func revisionOf(key []byte) uint64 {
	if len(key) < 8 {
		return 0
	}
	return binary.BigEndian.Uint64(key)
}

func openHistory(d *Database) Cursor { return d.History.Open() }

// A fork is what the histories of two databases show side by side.
type fork struct {
	revision uint64    // the first at which they differ; 0 if there is none
	keys     [2]string // what each side changes there; empty if it has no such change

	contradicts bool   // both have some revision, with different changes; otherwise one only lacks something
	compacted   bool   // one lacks a change that it may have compacted
	shared      uint64 // the last revision that both have, with the same change
}

// compareHistories compares the changes of keys for each pair, in one pass over each database.
func (c *comparison) compareHistories() {
	c.merge(c.databases, openHistory, func(key []byte, values [][]byte) bool {
		c.changes++
		for _, p := range c.pairs {
			p.see(key, [2][]byte{values[p.at[0]], values[p.at[1]]})
		}
		return true
	})
	for _, p := range c.pairs {
		if g := c.historyGap(p); g != nil {
			p.gaps[Keys] = g
		}
	}
}

// see compares what the two sides have at one place of their histories.
func (p *pair) see(key []byte, values [2][]byte) {
	revision, f := revisionOf(key), &p.fork
	switch {
	case values[0] == nil && values[1] == nil:
		return
	case values[0] == nil || values[1] == nil:
		lacking := p.sides[0].History
		if values[1] == nil {
			lacking = p.sides[1].History
		}
		if revision > lacking.Revision {
			return
		}
		if revision <= lacking.Compacted {
			f.compacted = true
			return
		}
	case bytes.Equal(values[0], values[1]):
		f.shared = revision
		return
	default:
		f.contradicts = true
	}
	if f.revision != 0 {
		return
	}
	f.revision = revision
	for side, value := range values {
		if value != nil {
			f.keys[side] = string(p.sides[side].History.Decode(key, value).Key)
		}
	}
}

// historyGap decides whether the keys of a pair differ, and counts those that do.
func (c *comparison) historyGap(p *pair) *gap {
	a, b := p.sides[0].History, p.sides[1].History
	compacted := max(a.Compacted, b.Compacted)
	var below *gap
	if p.fork.compacted && compacted <= min(a.Revision, b.Revision) {
		if g := c.liveKeys(p, compacted); g.differs() {
			below = g
		}
	}
	if p.fork.revision == 0 && below == nil && !p.revisionsDrift() {
		return nil
	}
	g := c.liveKeys(p, max(a.Revision, b.Revision))
	switch {
	case below != nil || p.fork.revision != 0 && p.fork.revision <= compacted:
		g.revision, g.earlier = cmp.Or(p.fork.revision, compacted), true
		g.revision = min(g.revision, compacted)
	case p.fork.revision != 0:
		g.revision = p.fork.revision
	default:
		g.revision = min(a.Revision, b.Revision) + 1
		g.earlier = g.revision <= compacted
	}
	recent := max(a.Revision, b.Revision) < g.revision+p.lag()+p.blur()
	g.fragile = !p.fork.contradicts && p.blur() > 0 && recent
	return g
}

// revisionsDrift reports whether the two revisions cannot both follow from the entries that the sides have applied.
func (p *pair) revisionsDrift() bool {
	behind, ahead := p.sides[0], p.sides[1]
	if behind.Applied > ahead.Applied {
		behind, ahead = ahead, behind
	}
	if behind.Applied == 0 {
		return false
	}
	low, high := behind.History.Revision, ahead.History.Revision
	return high < low || high-low > mostRevisions(behind, ahead)
}

// changesPerPass bounds the memory of liveKeys at about 100 MB.
var changesPerPass = 1_500_000

// A liveKey is what each side has under a key.
type liveKey struct {
	sums     [2]uint32 // 0 if the side lacks it
	revision uint64    // of its last change on a side that has it
}

// liveKeys compares the keys and values that the two sides had at a revision. It ignores when each was written: once a
// side has skipped a write, all its later revisions are shifted.
func (c *comparison) liveKeys(p *pair, upTo uint64) *gap {
	type candidate struct {
		hash uint64
		liveKey
	}
	g := &gap{}
	var first [3][]candidate // by class
	passes := uint64(c.changes/changesPerPass + 1)
	live := map[uint64]liveKey{}
	for pass := range passes {
		clear(live)
		c.eachChange(p, upTo, func(side int, revision, hash uint64, change Change) {
			if hash%passes != pass {
				return
			}
			k := live[hash]
			k.sums[side] = 0
			if !change.Deleted {
				k.sums[side], k.revision = Sum(change.Value), revision
			}
			if live[hash] = k; k.sums == [2]uint32{} {
				delete(live, hash)
			}
		})
		for hash, k := range live {
			if k.sums[0] == k.sums[1] {
				continue
			}
			class := classOf(k.sums)
			g.counts[class]++
			// Keys of one revision stay together, so that the choice does not depend on the order of the map.
			all := first[class]
			at, _ := slices.BinarySearchFunc(all, k.revision, func(c candidate, r uint64) int { return cmp.Compare(c.revision, r) })
			if at < named {
				all = slices.Insert(all, at, candidate{hash, k})
				for len(all) > named && all[len(all)-1].revision > all[named-1].revision {
					all = all[:len(all)-1]
				}
				first[class] = all
			}
		}
	}
	rows := map[uint64]*row{}
	for _, k := range slices.Concat(first[:]...) {
		rows[k.hash] = &row{sums: k.sums}
	}
	if len(rows) > 0 {
		c.eachChange(p, upTo, func(side int, _, hash uint64, change Change) {
			if r := rows[hash]; r != nil {
				r.key, r.leases[side] = string(change.Key), change.Lease
			}
		})
	}
	for class, all := range first {
		slices.SortFunc(all, func(a, b candidate) int {
			return cmp.Or(cmp.Compare(a.revision, b.revision), cmp.Compare(rows[a.hash].key, rows[b.hash].key))
		})
		for _, k := range all[:min(len(all), named)] {
			g.rows[class] = append(g.rows[class], *rows[k.hash])
		}
	}
	return g
}

// eachChange calls do with the changes of both sides, up to a revision.
func (c *comparison) eachChange(p *pair, upTo uint64, do func(side int, revision, hash uint64, change Change)) {
	c.total += p.sides[0].Size + p.sides[1].Size
	c.merge(p.sides[:], openHistory, func(key []byte, values [][]byte) bool {
		revision := revisionOf(key)
		for side, value := range values {
			if len(value) > 0 && revision <= upTo { // a restore that raises the revision writes an empty change
				change := p.sides[side].History.Decode(key, value)
				do(side, revision, Hash(change.Key), change)
			}
		}
		return revision <= upTo
	})
}
