package states

import (
	"bytes"
	"slices"
)

// compareTable compares the rows of one part for each pair, in one pass over each database.
func (c *comparison) compareTable(part Part) {
	type tally struct {
		*pair
		gap
		excused, recent rowSet
	}
	var tallies []*tally
	for _, p := range c.pairs {
		t := &tally{pair: p, gap: gap{fragile: true}, excused: p.excused(part), recent: p.recent(part)}
		if !t.excused.all {
			tallies = append(tallies, t)
		}
	}
	if len(tallies) == 0 {
		return
	}
	c.merge(c.databases, func(d *Database) Cursor { return d.Tables[part]() }, func(key []byte, values [][]byte) bool {
		for _, t := range tallies {
			a, b := values[t.at[0]], values[t.at[1]]
			if (a == nil) == (b == nil) && bytes.Equal(a, b) || t.excused.has(key) {
				continue
			}
			t.add(row{key: string(key), sums: sumsOf(a, b)})
			t.fragile = t.fragile && t.recent.has(key)
		}
		return true
	})
	for _, t := range tallies {
		t.compared = append(t.compared, part)
		if t.differs() {
			t.gaps[part] = &t.gap
		}
	}
}

// sumsOf returns the sums of two different values, which may be nil.
func sumsOf(a, b []byte) (sums [2]uint32) {
	for side, value := range [][]byte{a, b} {
		if value != nil {
			sums[side] = Sum(value)
		}
	}
	return sums
}

// excused returns the rows that lag may explain.
func (p *pair) excused(part Part) rowSet {
	a, b := p.sides[0], p.sides[1]
	if (part == Users || part == Roles) && a.AuthRevision == b.AuthRevision {
		return rowSet{}
	}
	return lagging(part, a, b)
}

// recent returns the rows that may be from another moment than the rest, if a side was copied while it was written.
func (p *pair) recent(part Part) rowSet {
	var writes []Write
	blur, behind := p.blur(), min(p.sides[0].Applied, p.sides[1].Applied)
	for _, d := range p.sides {
		if d.Log != nil && blur > 0 {
			writes = slices.Concat(writes, d.Log.after(behind-min(behind, blur)))
		}
	}
	return written(part, writes)
}

// permissionsDrift reports whether the sides have counted different changes of users and roles in the same entries.
func (p *pair) permissionsDrift() bool {
	low, high := p.sides[0], p.sides[1]
	if low.AuthRevision > high.AuthRevision {
		low, high = high, low
	}
	if low.AuthRevision == high.AuthRevision || low.AuthRevision == 0 {
		return false
	}
	if p.gaps[Keys] == nil && low.History.Revision > high.History.Revision { // it has come further, and counted fewer
		return true
	}
	writes, known := writesBetween(low.Applied, high.reach(), high, low)
	return known && !written(Permissions, writes).all
}
