package freeze

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
)

// layout is everything that the bytes of a frozen state depend on.
type layout struct {
	One     []byte // the number 1 in the byte order of the machine
	Types   []savedType
	Statics []string
}

// savedType is a type of the build that wrote a state. Types refer to each other by their
// position in [layout.Types], where the root comes first.
type savedType struct {
	Name           string
	Kind           reflect.Kind
	Size           uintptr
	Elem, Key, Len int          `json:",omitempty"`
	Fields         []savedField `json:",omitempty"`
}

type savedField struct {
	Name string
	At   uintptr
	Type int
}

func (p *Plan) layout() layout {
	l := layout{One: binary.NativeEndian.AppendUint16(nil, 1)}
	for _, s := range p.shapes {
		t := savedType{Name: nameOf(s.typ), Kind: s.kind, Size: s.size}
		if s.elem != nil {
			t.Elem = s.elem.number
		}
		if s.key != nil {
			t.Key = s.key.number
		}
		if s.kind == reflect.Array {
			t.Len = s.typ.Len()
		}
		for _, f := range s.fields {
			t.Fields = append(t.Fields, savedField{f.name, f.at, f.number})
		}
		l.Types = append(l.Types, t)
	}
	for _, s := range p.statics {
		l.Statics = append(l.Statics, s.name)
	}
	return l
}

// nameOf returns a name that identifies a type across builds.
func nameOf(t reflect.Type) string {
	if t.Kind() == reflect.Pointer {
		return "*" + nameOf(t.Elem())
	}
	return t.PkgPath() + " " + t.String()
}

// Layout describes the types and statics of the plan. Builds with equal layouts write the same form of state.
func (p *Plan) Layout() []byte {
	text, err := json.Marshal(p.layout())
	if err != nil {
		panic(err)
	}
	return text
}

// Upgrader returns a function that converts states from the build with the given [Plan.Layout] to
// this one. Fields are matched by name, and new fields start at zero. If anything saved has no
// place in this build, the error says what: dropping it could change the meaning of the rest.
func (p *Plan) Upgrader(saved []byte) (func(frozen []byte) ([]byte, error), error) {
	var m matcher
	if err := json.Unmarshal(saved, &m.layout); err != nil || len(m.Types) == 0 {
		return nil, errDamaged
	}
	if own := p.layout(); !slices.Equal(m.One, own.One) || !slices.Equal(m.Statics, own.Statics) {
		return nil, errors.New("freeze: the statics or the byte order have changed")
	}
	m.shapes = make([]*shape, len(m.Types))
	root := m.match(0, p.root)
	for i, t := range m.Types { // what is left is only reached through interfaces
		if m.shapes[i] != nil || m.err != nil {
			continue
		}
		at := slices.IndexFunc(p.shapes, func(s *shape) bool { return nameOf(s.typ) == t.Name })
		if at < 0 {
			return nil, fmt.Errorf("freeze: the type %s is gone", t.Name)
		}
		m.match(i, p.shapes[at])
	}
	if m.err != nil {
		return nil, m.err
	}
	old := &Plan{root: root, shapes: m.shapes, statics: p.statics}
	return func(frozen []byte) ([]byte, error) {
		v, err := old.Thaw(frozen)
		if err != nil {
			return nil, err
		}
		return p.Freeze(nil, v)
	}, nil
}

// matcher builds shapes that read the bytes of a saved layout into the types of this build.
type matcher struct {
	layout
	shapes []*shape // by the number of the saved type; nil until it is matched
	err    error    // the first mismatch
}

// match returns the shape that reads a saved type into the present one.
func (m *matcher) match(number int, now *shape) *shape {
	if m.err == nil && (number < 0 || number >= len(m.Types)) {
		m.err = errDamaged
	}
	if m.err != nil {
		return now
	}
	t, s := m.Types[number], m.shapes[number]
	if s != nil && s.typ == now.typ {
		return s
	}
	if s != nil || !t.fits(now) {
		m.err = fmt.Errorf("freeze: %s has changed to %s", t.Name, now.typ)
		return now
	}
	s = &shape{typ: now.typ, kind: now.kind, size: now.size, savedSize: t.Size, plain: now.plain, isTime: now.isTime}
	// A part may lead back to this type. Until all parts are known, assume that they have moved.
	m.shapes[number], s.moved = s, len(t.Fields) > 0 || s.kind == reflect.Array
	if now.key != nil {
		s.key = m.match(t.Key, now.key)
	}
	if now.elem != nil {
		s.elem = m.match(t.Elem, now.elem)
	}
	switch {
	case s.kind == reflect.Array:
		s.plain, s.moved = s.elem.plain, s.elem.moved
	case s.kind == reflect.Struct && !s.isTime:
		m.fields(s, t, now)
	}
	return s
}

// fits compares the type itself, and not its parts.
func (t *savedType) fits(now *shape) bool {
	switch {
	case t.Kind != now.kind:
		return false
	case t.Kind == reflect.Struct:
		return true
	case t.Kind == reflect.Array:
		return t.Len == now.typ.Len()
	}
	return t.Size == now.size
}

// fields matches the fields of a struct by name. They stay in the saved order, which is the order of the bytes.
func (m *matcher) fields(s *shape, t savedType, now *shape) {
	plain, moved := true, t.Size != now.size || len(t.Fields) != len(now.fields)
	for _, saved := range t.Fields {
		i := slices.IndexFunc(now.fields, func(f field) bool { return f.name == saved.Name })
		if i < 0 {
			m.err = fmt.Errorf("freeze: %s has lost the field %s", now.typ, saved.Name)
			return
		}
		f := now.fields[i]
		f.savedAt, f.shape = saved.At, m.match(saved.Type, f.shape)
		s.fields = append(s.fields, f)
		plain, moved = plain && f.plain, moved || f.moved || f.at != f.savedAt
	}
	s.plain, s.moved = plain, moved
}

// relocate translates the offset of a target within a row of elements of s, from the saved
// layout to the present one. It returns false if no such target was there.
func (s *shape) relocate(offset uintptr, target *shape) (uintptr, bool) {
	if !s.moved || s.savedSize == 0 {
		return offset, true
	}
	start, rest := offset/s.savedSize*s.size, offset%s.savedSize
	if s == target {
		return start, rest == 0
	}
	if s.kind == reflect.Array {
		inner, ok := s.elem.relocate(rest, target)
		return start + inner, ok
	}
	for _, f := range s.fields {
		if f.savedAt <= rest && rest < f.savedAt+f.savedSize {
			inner, ok := f.relocate(rest-f.savedAt, target)
			return start + f.at + inner, ok
		}
	}
	return 0, false
}
