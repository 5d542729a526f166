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

// Scan reads the same message as [Definition.Append], and fails in the same cases, but writes no text.
// It calls each with the name and the bytes of every field at the top level that is not null. The bytes are without their
// length: a list of three int32 has 12. The version must be one of d.Versions.
func (d *Definition) Scan(c *Cursor, version int64, each func(name string, value []byte)) {
	c.flexible = d.flexible.Has(version)
	c.scanObject(&d.layouts[version], version, each)
}

// scanObject reads the fields of a message. Each may be nil.
func (c *Cursor) scanObject(l *layout, version int64, each func(string, []byte)) {
	for _, f := range l.fixed {
		c.scanField(f, version, each)
	}
	if !c.flexible {
		return
	}
	for n := c.Uvarint(); n > 0 && !c.Failed; n-- {
		tag := c.Uvarint()
		inside := c.Take(int64(c.Uvarint()))
		rest := c.B
		if tag < uint64(len(l.tagged)) && l.tagged[tag] != nil {
			c.B = inside
			c.scanField(l.tagged[tag], version, each)
			c.Failed = c.Failed || len(c.B) > 0
		}
		c.B = rest
	}
}

func (c *Cursor) scanField(f *field, version int64, each func(string, []byte)) {
	n := int64(1)
	if f.list {
		n = c.sized(f, f.kind, version)
	}
	value := c.B
	switch {
	case n < 0:
		return
	case f.width > 0:
		c.Take(n * f.width)
	case f.element == "struct":
		for ; n > 0 && !c.Failed; n-- {
			c.scanObject(&f.layouts[version], version, nil)
		}
	case f.list: // of strings
		for ; n > 0 && !c.Failed; n-- {
			c.Take(max(0, c.sized(f, f.element, version)))
		}
	default: // a string, or bytes
		if n = c.sized(f, f.element, version); n < 0 {
			return
		}
		value = c.B
		c.Take(n)
	}
	if each != nil && !c.Failed {
		each(f.name, value[:len(value)-len(c.B)])
	}
}

// sized reads the length of a list, a string or bytes. It fails if the length is impossible, or if null is not allowed.
func (c *Cursor) sized(f *field, kind string, version int64) int64 {
	n := c.length(kind)
	c.Failed = c.Failed || n > int64(len(c.B)) || n < 0 && !f.nullable.Has(version)
	return n
}
