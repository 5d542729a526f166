package ask

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/internal/asked"
)

// A table is one kind of rows, which each member reads from its own state.
type table struct {
	name string // in the plural
	part string // as in [asked.Row]
	read func(m *member, row rowFunc) error

	// sharesIndex says that a write of any row raises the index of all, so a new index does not show which one was written.
	sharesIndex bool

	failed bool // some member has not given its rows
}

// A rowFunc takes a row, and the index at which it was written last.
type rowFunc func(name string, written uint64, contents []byte)

// The limits of how many differing rows are read again, and of how many are kept.
const (
	maxSuspects = 200_000
	maxKept     = 10_000
)

// A version is a row without its name and its contents. The zero value stands for a row that is not there.
type version struct{ row, written, digest uint64 }

func (v version) seen() asked.Seen {
	if v.row == 0 {
		return ""
	}
	return asked.Seen(fmt.Sprintf("%d:%016x", v.written, v.digest))
}

// A suspect is a row that the members have not shown alike so far.
type suspect struct {
	name     string // empty until the second reading
	table    *table
	readings [3]map[*member]version
}

// isBusy reports whether the row has been written between the first reading and a later one.
func (s *suspect) isBusy(members []*member, reading int) bool {
	first, later := s.readings[0], s.readings[reading]
	if s.table.sharesIndex {
		return slices.ContainsFunc(members, func(m *member) bool { return first[m].digest != later[m].digest })
	}
	return !slices.ContainsFunc(members, func(m *member) bool { return first[m].row != 0 && first[m] == later[m] })
}

// A comparison finds the rows that [asked.Row.Differs] must decide. A table is read again only while it has some.
type comparison struct {
	*session
	stand    func(*member) (position, error)
	seed     maphash.Seed
	suspects map[uint64]*suspect
	total    int // the most rows that one member had, summed over the tables
}

// readData compares the tables whose agreement is enough for a pass.
func (s *session) readData(tables []*table, stand func(*member) (position, error)) (err error) {
	if len(s.members) < 2 {
		return nil
	}
	s.survey.Tables = nil
	s.survey.Read, err = s.compareRows(tables, stand)
	for _, t := range tables {
		if !t.failed {
			s.survey.Tables = append(s.survey.Tables, t.name)
		}
	}
	return err
}

// compareRows reads some tables of all members, up to three times, and keeps the rows that may differ. It returns how many
// rows there are. stand is as for [session.catchUp].
func (s *session) compareRows(tables []*table, stand func(*member) (position, error)) (int, error) {
	c := &comparison{session: s, stand: stand, seed: maphash.MakeSeed(), suspects: map[uint64]*suspect{}}
	for _, t := range tables {
		if err := c.readFirst(t); err != nil {
			return 0, err
		}
	}
	for reading := 1; reading < 3 && len(c.suspects) > 0; reading++ {
		s.tell("some rows differ, perhaps by lag; reading them again once all members have caught up")
		if err := s.catchUp(stand); err != nil {
			return 0, err
		}
		s.sleep(Beat / 4) // hashicorp/raft counts an entry as applied a moment before its effect shows
		for _, t := range tables {
			if err := c.readAgain(t, reading); err != nil {
				return 0, err
			}
		}
		c.clear(reading)
	}
	c.keep()
	return c.total, nil
}

// read gives the versions of a member's rows to do. If the member answers and only this table fails, the table is left out.
func (c *comparison) read(t *table, m *member, do func(name string, v version)) error {
	mac := hmac.New(sha256.New, c.key)
	var sum []byte
	err := t.read(m, func(name string, written uint64, contents []byte) {
		mac.Reset()
		mac.Write([]byte(name)) // so that equal values under two names do not show
		mac.Write(contents)
		sum = mac.Sum(sum[:0])
		row := maphash.Comparable(c.seed, [2]string{t.name, name}) // a user and a role may have one name
		do(name, version{max(row, 1), written, binary.BigEndian.Uint64(sum)})
	})
	if err == nil || errors.Is(err, errRefused) || errors.Is(err, errOtherMember) {
		return err
	}
	if _, gone := c.stand(m); gone != nil {
		return err
	}
	t.failed = true
	maps.DeleteFunc(c.suspects, func(_ uint64, s *suspect) bool { return s.table == t })
	c.leave("%s did not answer with its %s (%v)", m.Name, t.name, err)
	return nil
}

func (c *comparison) readFirst(t *table) error {
	all, most := map[*member][]version{}, 0
	err := c.each(func(m *member) error {
		if c.isSlow() {
			c.tell("reading the %s of %s", t.name, m.Name)
		}
		own := make([]version, 0, most+most/64)
		err := c.read(t, m, func(_ string, v version) { own = append(own, v) })
		slices.SortFunc(own, func(a, b version) int { return cmp.Compare(a.row, b.row) })
		all[m], most = slices.CompactFunc(own, func(a, b version) bool { return a.row == b.row }), max(most, len(own))
		return err
	})
	if t.failed {
		return err
	}
	c.total += most
	for shown := map[*member]version{}; ; {
		row := c.next(all, shown)
		switch {
		case row == 0:
			return err
		case c.alike(shown):
		case len(c.suspects) == maxSuspects:
			c.survey.More++
		default:
			c.suspects[row] = &suspect{table: t, readings: [3]map[*member]version{maps.Clone(shown), {}, {}}}
		}
	}
}

// next moves the lowest row from the sorted lists of the members to shown. It returns 0 at their end.
func (c *comparison) next(all map[*member][]version, shown map[*member]version) (row uint64) {
	for _, m := range c.members {
		if own := all[m]; len(own) > 0 && (row == 0 || own[0].row < row) {
			row = own[0].row
		}
	}
	clear(shown)
	for _, m := range c.members {
		if own := all[m]; len(own) > 0 && own[0].row == row {
			shown[m], all[m] = own[0], own[1:]
		}
	}
	return row
}

func (c *comparison) alike(shown map[*member]version) bool {
	return !slices.ContainsFunc(c.members, func(m *member) bool { return shown[m].digest != shown[c.members[0]].digest })
}

func (c *comparison) readAgain(t *table, reading int) error {
	if !slices.ContainsFunc(slices.Collect(maps.Values(c.suspects)), func(s *suspect) bool { return s.table == t }) {
		return nil
	}
	return c.each(func(m *member) error {
		return c.read(t, m, func(name string, v version) {
			if s := c.suspects[v.row]; s != nil {
				s.name, s.readings[reading][m] = name, v
			}
		})
	})
}

// clear drops the suspects that a reading has shown alike, and those that are being written.
func (c *comparison) clear(reading int) {
	for row, s := range c.suspects {
		if c.alike(s.readings[reading]) {
			delete(c.suspects, row)
		} else if s.isBusy(c.members, reading) {
			delete(c.suspects, row)
			c.survey.Busy++
		}
	}
}

// keep adds the suspects that are left to the answers.
func (c *comparison) keep() {
	all := slices.SortedFunc(maps.Values(c.suspects), func(a, b *suspect) int { return strings.Compare(a.name, b.name) })
	c.survey.More += max(0, len(all)-maxKept)
	for _, s := range all[:min(len(all), maxKept)] {
		r := &asked.Row{Name: s.name, Part: s.table.part}
		if !utf8.ValidString(r.Name) { // JSON would replace its bytes
			r.Name = strconv.Quote(r.Name)
		}
		for i, shown := range s.readings {
			for _, m := range c.members {
				r.Readings[i] = append(r.Readings[i], shown[m].seen())
			}
		}
		c.rows = append(c.rows, r)
	}
}
