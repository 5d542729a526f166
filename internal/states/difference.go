package states

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// A Difference says how some databases differ from others in one part.
type Difference struct {
	Part Part

	// Odd lack the effect of an entry that Others show, if Entry is set. Otherwise they are only the smaller group.
	Odd, Others []*Database
	Entry       uint64

	Revision                uint64 // from which on they differ; 0 if the part has no revisions
	Missing, Extra, Changed Rows   // of Odd

	Message string // one sentence, without a full stop
	Why     []Clue
	Unless  string // what else would explain it; empty if it is proved

	stakes stakes
}

// Rows counts some rows, and names the first few.
type Rows struct {
	Count uint64   `json:"count"`
	First []string `json:"first"`
}

// A Clue is one thing that a database, or the log beside it, shows.
type Clue struct {
	Database *Database
	Entry    uint64 // in its log; 0 if the clue is in the database
	Revision uint64 // in the database; 0 if the clue is about all of it
	Text     string
}

// difference describes the gap of a pair, whose sides are in two camps.
func (c *comparison) difference(part Part, p *pair, odd, others []*Database) Difference {
	g := p.gaps[part]
	side := 0 // the odd one
	if slices.Contains(odd, p.sides[1]) {
		side = 1
	}
	rulings := c.rulings(part, p, g)
	unanimous := len(rulings) > 0 && !slices.ContainsFunc(rulings, func(r *ruling) bool { return r.side != rulings[0].side })
	if unanimous && rulings[0].side == side {
		odd, others, side = others, odd, 1-side
	}
	d := Difference{Part: part, Odd: byName(odd), Others: byName(others), Revision: g.revision, Unless: c.doubt(p, g)}
	if unanimous {
		d.Entry = rulings[0].write.Index
	}
	g = c.counted(part, p)
	d.Missing, d.Extra, d.Changed = g.class(1-side), g.class(side), g.class(changed)
	d.Message = d.message(p.sides[side], p.sides[1-side], g)
	d.Why = d.clues(p, side, rulings)
	d.stakes = c.stakes(&d, p, side)
	return d
}

// counted returns the rows in which a pair differs, for a difference in a part. It is nil if they cannot be counted.
func (c *comparison) counted(part Part, p *pair) *gap {
	a, b := p.sides[0].History, p.sides[1].History
	// A member with other permissions refuses writes, and seems to lag.
	if a != nil && p.gaps[Keys] == nil && (part == Keys || part == Permissions) {
		return c.liveKeys(p, max(a.Revision, b.Revision))
	}
	return p.gaps[part]
}

func byName(databases []*Database) []*Database {
	return slices.SortedStableFunc(slices.Values(databases), func(a, b *Database) int { return strings.Compare(a.Name, b.Name) })
}

func (g *gap) class(class int) Rows {
	rows := Rows{Count: g.counts[class], First: []string{}}
	for _, r := range g.rows[class] {
		rows.First = append(rows.First, printable(r.key))
	}
	return rows
}

// rulings returns what the logs say of the rows that are named, the earliest entry first.
func (c *comparison) rulings(part Part, p *pair, g *gap) (all []*ruling) {
	if part != Keys && part != Leases { // the writes of the other parts name no rows
		return nil
	}
	for _, r := range slices.Concat(g.rows[:]...) {
		if found := rule(part, r, p.sides, c.databases); found != nil {
			all = append(all, found)
		}
	}
	slices.SortStableFunc(all, func(a, b *ruling) int { return int(a.write.Index) - int(b.write.Index) })
	return all
}

// doubt returns the innocent explanation of a gap, if there is one.
func (c *comparison) doubt(p *pair, g *gap) string {
	a, b := p.sides[0], p.sides[1]
	if b.Restored {
		a, b = b, a
	}
	switch {
	case a.Restored && !b.Restored && (c.OneHistory == nil || !c.OneHistory(a, b)):
		return fmt.Sprintf("%s was restored from a backup, and %s is of the cluster before that", a.Name, b.Name)
	case g.restorable && (c.OneHistory == nil || !c.OneHistory(a, b)):
		return fmt.Sprintf("a backup was restored between the snapshots of %s and %s", a.Name, b.Name)
	case g.fragile:
		return "a directory was copied while its member was writing; compare copies of stopped members, or snapshots"
	}
	return ""
}

// message says who differs from whom, and in what. odd and other are the two databases that were counted.
func (d *Difference) message(odd, other *Database, g *gap) string {
	who, whom := memberNames(d.Odd), memberNames(d.Others)
	text := fmt.Sprintf("%s %s from %s", who, prose.Choose(len(members(d.Odd)), "differs", "differ"), whom)
	it := prose.Choose(len(members(d.Odd)), "it", odd.Name)
	if d.Part == Permissions {
		text += fmt.Sprintf(" in users and roles: %s is at auth revision %s, not %s", it, prose.Thousands(odd.AuthRevision), prose.Thousands(other.AuthRevision))
		if g.differs() {
			text += "; " + it + " also " + d.counts()
		}
		return text
	}
	switch {
	case d.Entry > 0 && (g.earlier || d.Revision == 0):
		text += " since entry " + prose.Thousands(d.Entry)
	case g.earlier:
		text += fmt.Sprintf(" since revision %s or earlier", prose.Thousands(d.Revision))
	case d.Revision > 0:
		text += " since revision " + prose.Thousands(d.Revision)
	}
	if !g.differs() {
		return text + ": the keys and values are the same now, but their history is not"
	}
	return text + ": " + it + " " + d.counts()
}

// counts says what the odd side lacks and has: "lacks 20 keys (/a, /b, /c, …)". It is empty if no row differs.
func (d *Difference) counts() string {
	var parts []string
	for _, class := range []struct {
		Rows
		form string
	}{{d.Missing, "lacks %s"}, {d.Extra, "has %s more"}, {d.Changed, "has other contents in %s"}} {
		if class.Count > 0 {
			parts = append(parts, fmt.Sprintf(class.form, d.count(class.Rows))+" "+class.examples())
		}
	}
	return prose.List(parts)
}

// noun says what the rows of d are.
func (d *Difference) noun() string {
	if d.Part == Permissions {
		return string(Keys)
	}
	return string(d.Part)
}

func (d *Difference) count(rows Rows) string {
	noun := d.noun()
	if rows.Count == 1 {
		noun = strings.TrimSuffix(noun, "s")
	}
	return prose.Thousands(rows.Count) + " " + noun
}

func (r Rows) examples() string {
	text := strings.Join(r.First, ", ")
	if r.Count > uint64(len(r.First)) {
		text += ", …"
	}
	return "(" + text + ")"
}

// clues lists how far each side has come, where their histories part, and what the log says.
func (d *Difference) clues(p *pair, odd int, rulings []*ruling) (all []Clue) {
	for _, db := range slices.Concat(members(d.Others), members(d.Odd)) {
		text := "has applied entry " + prose.Thousands(db.Applied)
		if db.History != nil {
			text += ", and is at revision " + prose.Thousands(db.History.Revision)
		}
		if d.Part == Permissions {
			text += " and auth revision " + prose.Thousands(db.AuthRevision)
		}
		all = append(all, Clue{Database: db, Text: text})
	}
	if f := p.fork; d.Part == Keys && f.revision != 0 {
		for _, side := range []int{1 - odd, odd} {
			text := fmt.Sprintf("changes %s at revision %s", printable(f.keys[side]), prose.Thousands(f.revision))
			switch {
			case f.keys[side] == "":
				text = "has no such change at revision " + prose.Thousands(f.revision)
			case side == odd && f.keys[0] == f.keys[1]:
				text += ", in another way"
			}
			all = append(all, Clue{Database: p.sides[side], Revision: f.revision, Text: text})
		}
	}
	var told [2]bool
	for _, r := range rulings {
		if told[r.side] {
			continue
		}
		told[r.side] = true
		asks, shows, lacks := "puts", d.Others, d.Odd
		if r.side == odd {
			shows, lacks = lacks, shows
		}
		if r.write.Sum == 0 {
			asks = "deletes"
		}
		all = append(all, Clue{Database: r.log, Entry: r.write.Index, Text: fmt.Sprintf("has entry %s in its log, which %s %s; that took effect on %s, and not on %s",
			prose.Thousands(r.write.Index), asks, printable(r.key), memberNames(shows), memberNames(lacks))})
	}
	return all
}

// Deviant names the first of the members that differ, as their logs would.
func (d *Difference) Deviant() string {
	db := members(d.Odd)[0]
	if db.Log == nil {
		return withoutBackupSuffix(path.Base(db.Name))
	}
	return path.Base(db.Name)
}

// Blame says how far the evidence shows which side is right.
func (d *Difference) Blame() string {
	switch {
	case d.Entry > 0:
		return fmt.Sprintf("the Raft log agrees with %s", memberNames(d.Others))
	case len(members(d.Others)) > len(members(d.Odd)):
		return "the input has no Raft entry that shows which side is right, and the majority need not be"
	}
	return "the input has no Raft entry that shows which side is right"
}
