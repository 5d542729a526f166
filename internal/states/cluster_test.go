package states

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// This file is a small etcd: a log of requests, and members that apply it.

// A request is one entry. It does one of these things, or nothing.
type request struct {
	put     []string // keys that get the value
	value   string
	remove  string // a key
	compact bool
	lease   string // is granted, or revoked if it exists
	user    string // is added, or deleted if it exists
}

func randomLog(r *rand.Rand, length int) (log []request) {
	key := func() string { return fmt.Sprint("/k", r.IntN(12)) }
	for i := range length {
		var q request
		switch r.IntN(12) {
		case 0:
		case 1, 2:
			q.remove = key()
		case 3:
			q.compact = r.IntN(2) == 0
		case 4:
			q.lease = fmt.Sprint("l", r.IntN(4))
		case 5:
			q.user = fmt.Sprint("u", r.IntN(3))
		case 6:
			q.put, q.value = slices.Compact([]string{key(), key()}), fmt.Sprint("secret ", i)
		default:
			q.put, q.value = []string{key()}, fmt.Sprint("secret ", i)
		}
		log = append(log, q)
	}
	return log
}

func (q request) writes() (all []Write) {
	for _, key := range q.put {
		all = append(all, Write{Part: Keys, Row: Hash([]byte(key)), Sum: Sum([]byte(q.value))})
	}
	switch {
	case q.remove != "":
		all = append(all, Write{Part: Keys, Row: Hash([]byte(q.remove))})
	case q.lease != "":
		all = append(all, Write{Part: Leases, Row: Hash([]byte(q.lease))})
	case q.user != "":
		all = append(all, Write{Part: Permissions}, Write{Part: Users})
	}
	return all
}

type member struct {
	history             map[string]string // by revision; each value is "key=value", or the key for a deletion
	live, leases, users map[string]string
	revision, compacted uint64
	applied, auth       uint64
	lastWrite           uint64 // the last entry that has changed a key
}

func newMember() *member {
	return &member{history: map[string]string{}, live: map[string]string{}, leases: map[string]string{}, users: map[string]string{}, revision: 1, auth: 1}
}

func (m *member) apply(q request) {
	m.applied++
	change := func(sub int, text string) {
		m.history[string(append(binary.BigEndian.AppendUint64(nil, m.revision), byte(sub)))] = text
		m.lastWrite = m.applied
	}
	toggle := func(table map[string]string, key string) {
		if _, found := table[key]; found {
			delete(table, key)
		} else {
			table[key] = ""
		}
	}
	switch {
	case q.put != nil:
		m.revision++
		for i, key := range q.put {
			change(i, key+"="+q.value)
			m.live[key] = q.value
		}
	case m.live[q.remove] != "":
		m.revision++
		change(0, q.remove)
		delete(m.live, q.remove)
	case q.compact:
		m.compacted = m.revision
	case q.lease != "":
		toggle(m.leases, q.lease)
	case q.user != "":
		m.auth++
		toggle(m.users, q.user)
	}
}

// purge deletes the first few of the changes that are compacted, as a compaction that is under way has.
func (m *member) purge(most int) {
	revisions := slices.Sorted(maps.Keys(m.history))
	last := map[string]string{}
	for _, r := range revisions {
		if key, _, _ := strings.Cut(m.history[r], "="); revisionOf([]byte(r)) <= m.compacted {
			last[key] = r
		}
	}
	for _, r := range revisions {
		key, _, isPut := strings.Cut(m.history[r], "=")
		if revisionOf([]byte(r)) <= m.compacted && (last[key] != r || !isPut) && most > 0 {
			delete(m.history, r)
			most--
		}
	}
}

func rowsOf(table map[string]string) func() Cursor {
	return func() Cursor {
		keys := slices.Sorted(maps.Keys(table))
		return Cursor{Close: func() error { return nil }, Next: func() (key, value []byte) {
			if len(keys) > 0 {
				key, value, keys = []byte(keys[0]), []byte(table[keys[0]]), keys[1:]
			}
			return key, value
		}}
	}
}

// database returns what m holds. log is the entries beside it, and may be nil.
func (m *member) database(name string, log []request, loose bool) *Database {
	d := &Database{
		Name: name, Applied: m.applied, Loose: loose, AuthRevision: m.auth,
		Tables: map[Part]func() Cursor{Leases: rowsOf(m.leases), Users: rowsOf(m.users)},
		History: &History{Revision: m.revision, Compacted: m.compacted, Open: rowsOf(m.history), Decode: func(_, text []byte) Change {
			key, value, isPut := strings.Cut(string(text), "=")
			return Change{Key: []byte(key), Value: []byte(value), Deleted: !isPut}
		}},
	}
	if loose {
		d.Applied = m.lastWrite
	}
	if log != nil {
		d.Log = &Log{}
		for i, q := range log {
			d.Log.Add(uint64(i+1), q.writes()...)
		}
	}
	return d
}

// after returns a member that has applied a log, except for the entries with some indexes.
func after(log []request, skipped ...int) *member {
	m := newMember()
	for i, q := range log {
		if slices.Contains(skipped, i+1) {
			q = request{}
		}
		m.apply(q)
	}
	return m
}
