package message

import (
	"encoding/base64"
	"encoding/json"
	"math"
	"strconv"
)

// Cursor reads B from the start. Errors are sticky, so callers check Failed once at the end.
type Cursor struct {
	B      []byte
	Failed bool

	at       int  // how many bytes of B are read
	flexible bool // the version has varint lengths and tagged fields (KIP-482)
}

// Left returns the number of unread bytes.
func (c *Cursor) Left() int64 { return int64(len(c.B) - c.at) }

// skip passes over n bytes.
func (c *Cursor) skip(n int64) {
	if uint64(n) > uint64(c.Left()) {
		c.Failed = true
		return
	}
	c.at += int(n)
}

// Take reads n bytes, or none if there are fewer.
func (c *Cursor) Take(n int64) []byte {
	start := c.at
	c.skip(n)
	return c.B[start:c.at]
}

// Uvarint reads a number of variable length. It is kept small enough to inline.
func (c *Cursor) Uvarint() (n uint64) {
	for shift := uint(0); shift < 63 && uint(c.at) < uint(len(c.B)); shift += 7 {
		b := c.B[c.at]
		n |= uint64(b&0x7f) << shift
		if c.at++; b < 0x80 {
			return n
		}
	}
	c.Failed = true
	return 0
}

// Fixed reads a big-endian number of n bytes.
func (c *Cursor) Fixed(n int64) (u uint64) {
	for _, x := range c.Take(n) {
		u = u<<8 | uint64(x)
	}
	return u
}

// Append prints the next message in c as Kafka's tools do, without its type and version.
func (d *Definition) Append(line []byte, c *Cursor, version int64) []byte {
	c.flexible = d.flexible.Has(version)
	return c.object(line, d.fields, version, 0)
}

// length reads the length of a list, a string or bytes; -1 stands for null.
func (c *Cursor) length(kind string) int64 {
	switch {
	case c.flexible:
		return int64(min(c.Uvarint(), 1<<40)) - 1
	case kind == "string":
		return int64(int16(c.Fixed(2)))
	}
	return int64(int32(c.Fixed(4)))
}

// maxDepth is more than any record nests.
const maxDepth = 8

// object writes the fields of a message, and then the tagged ones that are there.
func (c *Cursor) object(line []byte, fields []field, version int64, depth int) []byte {
	if depth > maxDepth {
		c.Failed = true
		return line
	}
	line = append(line, '{')
	first := true
	one := func(f *field) {
		if !first {
			line = append(line, ',')
		}
		first = false
		line = append(line, f.key...)
		line = c.value(line, f, f.kind, version, depth)
	}
	for i := range fields {
		if f := &fields[i]; f.versions.Has(version) && !f.tagged.Has(version) {
			one(f)
		}
	}
	if !c.flexible {
		return append(line, '}')
	}
	// Each tagged field is a tag, a size and a value.
	for n := c.Uvarint(); n > 0 && !c.Failed; n-- {
		tag, size := c.Uvarint(), c.Uvarint()
		if size > uint64(c.Left()) {
			c.Failed = true
			break
		}
		end := c.at + int(size)
		for i := range fields {
			if f := &fields[i]; f.tagged.Has(version) && f.tag == tag {
				one(f)
				c.Failed = c.Failed || c.at != end
				break
			}
		}
		c.at = end // this also skips an unknown tag
	}
	return append(line, '}')
}

// value writes one value, or a list of them.
func (c *Cursor) value(line []byte, f *field, kind string, version int64, depth int) []byte {
	if len(kind) > 2 && kind[:2] == "[]" {
		n := c.length(kind)
		if n < 0 {
			c.Failed = c.Failed || !f.nullable.Has(version)
			return append(line, "null"...)
		}
		// Every element takes at least one byte, so this stops absurd lengths early.
		if n > c.Left() {
			c.Failed = true
			return line
		}
		line = append(line, '[')
		for i := range n {
			if c.Failed {
				break
			}
			if i > 0 {
				line = append(line, ',')
			}
			if kind == "[]struct" {
				line = c.object(line, f.fields, version, depth+1)
			} else {
				line = c.value(line, f, kind[2:], version, depth)
			}
		}
		return append(line, ']')
	}
	switch kind {
	case "struct":
		return c.object(line, f.fields, version, depth+1)
	case "bool":
		return strconv.AppendBool(line, c.Fixed(1) != 0)
	case "int8":
		return strconv.AppendInt(line, int64(int8(c.Fixed(1))), 10)
	case "int16":
		return strconv.AppendInt(line, int64(int16(c.Fixed(2))), 10)
	case "uint16":
		return strconv.AppendUint(line, c.Fixed(2), 10)
	case "int32":
		return strconv.AppendInt(line, int64(int32(c.Fixed(4))), 10)
	case "int64":
		return strconv.AppendInt(line, int64(c.Fixed(8)), 10)
	case "float64":
		return appendFloat(line, math.Float64frombits(c.Fixed(8)))
	case "uuid":
		line = append(line, '"')
		line = base64.RawURLEncoding.AppendEncode(line, c.Take(16))
		return append(line, '"')
	case "string", "bytes":
		return c.text(line, f, kind, version)
	}
	panic("message: there is no type " + kind)
}

func appendFloat(line []byte, x float64) []byte {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return append(line, "null"...)
	}
	return strconv.AppendFloat(line, x, 'g', -1, 64)
}

// text writes a string, or bytes in base64.
func (c *Cursor) text(line []byte, f *field, kind string, version int64) []byte {
	n := c.length(kind)
	if n < 0 {
		c.Failed = c.Failed || !f.nullable.Has(version)
		return append(line, "null"...)
	}
	b := c.Take(n)
	if c.Failed {
		return line
	}
	if kind == "bytes" {
		line = append(line, '"')
		line = base64.StdEncoding.AppendEncode(line, b)
		return append(line, '"')
	}
	return appendString(line, b)
}

// appendString writes a JSON string, without allocating if it is plain ASCII.
func appendString(line, b []byte) []byte {
	for _, x := range b {
		if x < ' ' || x >= 0x7f || x == '"' || x == '\\' {
			quoted, err := json.Marshal(string(b))
			if err != nil {
				panic(err) // a string can always be written
			}
			return append(line, quoted...)
		}
	}
	line = append(line, '"')
	line = append(line, b...)
	return append(line, '"')
}
