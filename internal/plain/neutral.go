package plain

import (
	"maps"
	"reflect"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// `tracecheck mapping new` drafts a mapping file from some lines of a trace (scaffold.go). This file makes that draft neutral: until the user
// edits it, those lines must be decoded exactly as without a mapping. It decodes them both ways, and comments out ("withdraws") the
// entries of the draft that make a difference.

// keepReading withdraws entries until the draft reads the lines as the built-in tables of package names do. Even an entry that repeats
// the tables can matter, because the decoder trusts a mapping, and no longer tests that reading against the values of a line.
func (dr *draft) keepReading(lines [][]byte) {
	for {
		at := firstDifference(lines, dr.mapping())
		if at == len(lines) {
			return
		}
		l := parse(unmapped(), string(lines[at]))
		if !dr.withdrawEvent(l.title) && !dr.withdrawEarlierEvent(lines[:at+1]) && !dr.withdrawKeysOf(l) {
			dr.withdrawAll()
			return
		}
	}
}

// mapping returns what the draft states.
func (dr *draft) mapping() Mapping {
	m := Mapping{Keys: make(map[string]names.Key), Events: make(map[string]names.Event)}
	for path, key := range dr.keys {
		m.Keys[path] = names.KeyOf(key)
	}
	for title, e := range dr.events {
		if !e.isLikely {
			m.Events[title] = eventOf(e.step)
		}
	}
	return m
}

// firstDifference returns the index of the first line of which a mapping makes other steps or questions than the tables do.
// That is len(lines) if there is none.
func firstDifference(lines [][]byte, m Mapping) int {
	byTables, byMapping := newDecoder(&spec.Groups{}, Mapping{}, unmapped()), newDecoder(&spec.Groups{}, m, m.format())
	for i, text := range lines {
		var a, b spec.Action
		outA, outB := byTables.Decode(&ingest.Record{Data: text}, &a), byMapping.Decode(&ingest.Record{Data: text}, &b)
		if len(outA.Mistakes) != len(outB.Mistakes) || !reflect.DeepEqual(withoutMemory(&a), withoutMemory(&b)) {
			return i
		}
	}
	return len(lines)
}

// withoutMemory drops the empty lists that a chain of steps keeps for reuse, so that two chains can be compared.
func withoutMemory(first *spec.Action) *spec.Action {
	for a := first; a != nil; a = a.Then {
		a.Entries = append([]spec.Entry(nil), a.Entries...)
	}
	return first
}

// The methods below turn entries into comments, and report whether that has changed the draft.

func (dr *draft) withdrawEvent(title string) bool {
	e := dr.events[title]
	if e == nil || e.isLikely {
		return false
	}
	e.isLikely = true
	return true
}

// withdrawEarlierEvent looks for an event that has only changed what the decoder remembers, so that the last line differs.
func (dr *draft) withdrawEarlierEvent(lines [][]byte) bool {
	for _, title := range sortedKeys(dr.events) {
		if !dr.withdrawEvent(title) {
			continue
		}
		if firstDifference(lines, dr.mapping()) == len(lines) {
			return true
		}
		dr.events[title].isLikely = false
	}
	return false
}

func (dr *draft) withdrawKeysOf(l line) (changed bool) {
	for path := range l.keys() {
		if dr.keys[path] != "" {
			dr.unread[path], changed = dr.keys[path], true
			delete(dr.keys, path)
		}
	}
	return changed
}

func (dr *draft) withdrawAll() {
	maps.Copy(dr.unread, dr.keys)
	clear(dr.keys)
	for _, e := range dr.events {
		e.isLikely = true
	}
}
