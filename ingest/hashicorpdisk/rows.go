package hashicorpdisk

import (
	"bytes"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"slices"
	"strings"

	"github.com/tinylib/msgp/msgp"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/states"
)

// This file decodes the state in a snapshot of Consul or Nomad into rows, so that the data of several servers can be compared. The state
// is a header followed by records, each a type byte and a value in MessagePack. A row has a key, such as "kv/app/port", and hashes of
// its fields in place of their values. tables.go says which fields count for each type.

const (
	maxRecord  = 64 << 20 // far more than an entry of Raft may have
	maxNesting = 100
)

type row struct {
	key string
	states.StampedRow
}

// rowDecoder turns the records of one snapshot into rows.
type rowDecoder struct {
	schema schema
	rows   []row
	fields states.Fields
	tables assume.Inventory
}

func (d *rowDecoder) decode(state io.Reader) error {
	in := msgp.NewReader(state)
	in.SetMaxElements(maxRecord)
	if err := in.Skip(); err != nil {
		return fmt.Errorf("the header of %s cannot be read: %w", stateName, err)
	}
	var raw bytes.Buffer
	for n := 1; ; n++ {
		kind, err := in.R.ReadByte()
		if errors.Is(err, io.EOF) {
			return nil
		}
		raw.Reset()
		if err == nil {
			_, err = in.CopyNext(&raw)
		}
		if err == nil {
			err = d.add(kind, raw.Bytes())
		}
		if err != nil {
			return fmt.Errorf("record %d of %s cannot be read: %w", n, stateName, err)
		}
	}
}

// add takes one record.
func (d *rowDecoder) add(kind byte, raw []byte) error {
	tables := d.schema[kind]
	if tables == nil {
		tables = []table{{name: fmt.Sprint("type ", kind), skipped: true}}
	}
	d.tables.Meet(assume.Item{Class: assume.Table, Name: tables[0].name})
	if tables[0].skipped {
		return nil
	}
	raw = unwrapped(raw)
	outer := record{}
	if err := outer.add(raw); err != nil {
		return err
	}
	for _, t := range tables {
		r, own := outer, raw
		if t.within != "" {
			r, own = record{"Node": outer["Node"]}, unwrapped(outer[t.within])
			if r.add(own) != nil {
				continue
			}
		}
		rest, _, err := t.sum(own, d.fields.Of(t.name), 0)
		d.rows = append(d.rows, t.row(r, rest))
		d.tables.Compare(assume.Table, tables[0].name)
		return err
	}
	return fmt.Errorf("it has no %s", tables[0].within)
}

// unwrapped returns the map in a value. Consul writes a coordinate as a list of one, and a configuration entry as bytes that are
// MessagePack again, with the kind before the map.
func unwrapped(raw []byte) []byte {
	if count, first, err := msgp.ReadArrayHeaderBytes(raw); err == nil && count == 1 {
		return first
	}
	inner, _, err := blob(raw)
	if err != nil {
		return raw
	}
	if _, afterKind, err := blob(inner); err == nil {
		return afterKind
	}
	return inner
}

// A record is the undecoded fields of a map.
type record map[string][]byte

// add takes the fields of a map. They replace those of the same name.
func (r record) add(raw []byte) error {
	_, err := fieldsOf(raw, func(key string, v []byte) (rest []byte, err error) {
		rest, err = msgp.Skip(v)
		r[key] = v[:len(v)-len(rest)]
		return rest, err
	})
	return err
}

func (t table) row(r record, rest uint64) row {
	name := []string{t.name}
	for _, field := range scopes {
		if scope := text(r[field]); scope != "" {
			name = append(name, scope)
		}
	}
	for field := range strings.FieldsSeq(t.key) {
		name = append(name, text(r[field]))
	}
	s := states.StampedRow{Rest: rest, RestIsStamped: t.stamped}
	for field := range strings.FieldsSeq(t.main) {
		s.Main = combine(text(r[field]), s.Main)
	}
	if t.stamped || t.main != "" {
		s.Written, _, _ = msgp.ReadUint64Bytes(r["ModifyIndex"]) // 0 if it has none
	}
	return row{strings.Join(name, "/"), s}
}

// sum hashes the first value of raw without the local fields, and adds its fields to seen. Neither the order of a map nor a
// field with a zero value counts. The sum of a zero value is 0.
func (t table) sum(raw []byte, seen *states.Fields, depth int) (sum uint64, rest []byte, err error) {
	if depth > maxNesting {
		return 0, nil, errors.New("it is nested too deeply")
	}
	var count uint32
	var part uint64
	switch msgp.NextType(raw) {
	case msgp.MapType:
		for count, rest, err = msgp.ReadMapHeaderBytes(raw); count > 0 && err == nil; count-- {
			part, rest, err = t.sumField(rest, seen, depth)
			sum += part
		}
	case msgp.ArrayType:
		for count, rest, err = msgp.ReadArrayHeaderBytes(raw); count > 0 && err == nil; count-- {
			part, rest, err = t.sum(rest, seen, depth+1)
			sum = combine("", sum) + part
		}
	default:
		var value string
		if value, rest, err = nextText(raw); value != "" {
			sum = combine(value, 0)
		}
	}
	return sum, rest, err
}

func (t table) sumField(raw []byte, seen *states.Fields, depth int) (sum uint64, rest []byte, err error) {
	name, rest, err := nextText(raw)
	if err != nil {
		return 0, nil, err
	}
	field := seen.Of(name)
	if sum, rest, err = t.sum(rest, field, depth+1); sum == 0 {
		field.WrittenEmpty = true
	}
	if sum == 0 || slices.Contains(t.local, name) {
		return 0, rest, err
	}
	return combine(name, sum), rest, err
}

func nextText(raw []byte) (value string, rest []byte, err error) {
	if rest, err = msgp.Skip(raw); err != nil {
		return "", nil, err
	}
	return text(raw[:len(raw)-len(rest)]), rest, nil
}

var seed = maphash.MakeSeed()

func combine(text string, sum uint64) uint64 {
	return maphash.Comparable(seed, [2]uint64{maphash.String(seed, text), sum})
}
