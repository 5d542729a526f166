package message

// widths are the sizes of the types that have a fixed one.
var widths = map[string]int64{"bool": 1, "int8": 1, "int16": 2, "uint16": 2, "int32": 4, "int64": 8, "float64": 8, "uuid": 16}

// layout is the fields that a message, or a struct in it, has in one version.
type layout struct {
	fixed  []*field // in their order
	tagged []*field // by tag; nil where there is none
}

// layouts returns the layouts of some fields for each version below n, and sets those of the structs among them.
func layouts(fields []field, n int64) []layout {
	all := make([]layout, n)
	for i := range fields {
		f := &fields[i]
		if f.element == "struct" {
			f.layouts = layouts(f.fields, n)
		}
		for version := range n {
			if l := &all[version]; f.tagged.Has(version) {
				l.tagged = append(l.tagged, make([]*field, max(0, int(f.tag)+1-len(l.tagged)))...)
				l.tagged[f.tag] = f
			} else if f.versions.Has(version) {
				l.fixed = append(l.fixed, f)
			}
		}
	}
	return all
}

// Value is a field of a message. Its bytes are without their length: a list of three int32 has 12.
type Value struct {
	Name  string // "Replicas"
	Bytes []byte
}

// Scan reads the same message as [Definition.Append], and fails in the same cases, but writes no text. It appends the
// fields at the top level that are not null. The version must be one of d.Versions.
func (d *Definition) Scan(values []Value, c *Cursor, version int64) []Value {
	c.flexible = d.flexible.Has(version)
	c.scanObject(&d.layouts[version], version, &values)
	return values
}

// scanObject reads the fields of a message, and appends them to values unless that is nil.
func (c *Cursor) scanObject(l *layout, version int64, values *[]Value) {
	for _, f := range l.fixed {
		c.scanField(f, version, values)
	}
	if !c.flexible {
		return
	}
	for n := c.Uvarint(); n > 0 && !c.Failed; n-- {
		tag, size := c.Uvarint(), int64(c.Uvarint())
		if tag >= uint64(len(l.tagged)) || l.tagged[tag] == nil {
			c.skip(size)
			continue
		}
		start := c.at
		if c.scanField(l.tagged[tag], version, values); int64(c.at-start) != size {
			c.Failed = true
		}
	}
}

func (c *Cursor) scanField(f *field, version int64, values *[]Value) {
	n := int64(1) // elements of a list, or bytes of a string
	if f.list || f.width == 0 && f.element != "struct" {
		if n = c.sized(f, f.kind, version); n < 0 {
			return
		}
	}
	start := c.at
	switch {
	case f.width > 0:
		c.skip(n * f.width)
	case f.element == "struct":
		for ; n > 0 && !c.Failed; n-- {
			c.scanObject(&f.layouts[version], version, nil)
		}
	case f.list: // of strings
		for ; n > 0 && !c.Failed; n-- {
			c.skip(max(0, c.sized(f, f.element, version)))
		}
	default:
		c.skip(n)
	}
	if values != nil {
		*values = append(*values, Value{f.name, c.B[start:c.at]})
	}
}

// sized reads the length of a list, a string or bytes. It fails if the length is impossible, or if null is not allowed.
func (c *Cursor) sized(f *field, kind string, version int64) int64 {
	n := c.length(kind)
	c.Failed = c.Failed || n > c.Left() || n < 0 && !f.nullable.Has(version)
	return n
}
