package freeze

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"reflect"
	"slices"
	"time"
	"unsafe"
)

// object is an array that pointers and slices point into. It has count elements, of which the first used are saved.
type object struct {
	*shape
	at          unsafe.Pointer
	count, used int
}

func (o *object) end() uintptr { return uintptr(o.at) + uintptr(o.count)*o.size }

// freezer is one call of [Plan.Freeze]. It walks all reachable memory, merges the views that overlap into objects, and
// writes each pointer as an object number and an offset.
type freezer struct {
	*Plan
	met     map[met]*object        // one view per address and type
	objects []object               // the same, merged so that none overlap, by address
	maps    map[unsafe.Pointer]int // index into mapped
	mapped  []reflect.Value        // the maps, by number
	inside  []reflect.Value        // copies of what maps and interfaces hold; kept alive
	out     []byte

	to    io.Writer // takes out whenever it is large; nil if it keeps growing
	sum   uint32    // of what it has taken
	toErr error
}

// met is one view of an object.
type met struct {
	at unsafe.Pointer
	*shape
}

// slice is the runtime's slice header.
type slice struct {
	at       unsafe.Pointer
	len, cap int
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Freeze appends the state that v points to. V must have the plan's type, and must not change during the
// call. An error names a value that is neither state nor a static.
func (p *Plan) Freeze(out []byte, v any) ([]byte, error) {
	f := &freezer{Plan: p, out: out}
	if err := f.freeze(v); err != nil {
		return nil, err
	}
	return binary.LittleEndian.AppendUint32(f.out, crc32.Checksum(f.out[len(out):], castagnoli)), nil
}

// FreezeTo is [Plan.Freeze] for a state that is too large to be in memory twice.
func (p *Plan) FreezeTo(w io.Writer, v any) error {
	f := &freezer{Plan: p, to: w}
	if err := f.freeze(v); err != nil {
		return err
	}
	f.pass(f.out)
	f.pass(binary.LittleEndian.AppendUint32(nil, f.sum))
	return f.toErr
}

// passEvery is how many bytes [Plan.FreezeTo] collects.
const passEvery = 32 << 10

// pass hands bytes to the writer.
func (f *freezer) pass(part []byte) {
	f.sum = crc32.Update(f.sum, castagnoli, part)
	if f.toErr == nil {
		_, f.toErr = f.to.Write(part)
	}
}

// bytes writes memory as it is.
func (f *freezer) bytes(memory []byte) {
	if f.to == nil || len(f.out)+len(memory) < passEvery {
		f.out = append(f.out, memory...)
		return
	}
	f.pass(f.out)
	f.pass(memory)
	f.out = f.out[:0]
}

// freeze writes all of a state but its checksum.
func (f *freezer) freeze(v any) (err error) {
	root := reflect.ValueOf(v)
	if root.Type().Elem() != f.root.typ {
		panic(fmt.Sprintf("freeze: %s is not a pointer to %s", root.Type(), f.root.typ))
	}
	f.met, f.maps = make(map[met]*object), make(map[unsafe.Pointer]int)
	defer func() {
		if r := recover(); r != nil {
			bad, is := r.(notState)
			if !is {
				panic(r)
			}
			err = bad
		}
	}()
	f.pointer(f.root, root.UnsafePointer())
	// Merging can add elements that were not walked, and those can point to more objects. Repeat until nothing is new.
	for f.merge(); f.widen(); f.merge() {
	}
	f.write(root.UnsafePointer())
	return nil
}

// notState is a value that cannot be frozen.
type notState struct{ error }

// walk finds all objects that can be reached from memory of a shape.
func (f *freezer) walk(s *shape, at unsafe.Pointer) {
	if s.plain || s.isTime {
		return
	}
	switch s.kind {
	case reflect.Struct:
		for _, field := range s.fields {
			f.walk(field.shape, unsafe.Add(at, field.at))
		}
	case reflect.Array:
		f.elements(s.elem, at, 0, s.typ.Len())
	case reflect.Pointer:
		if to := *(*unsafe.Pointer)(at); to != nil && !f.isStatic(to) {
			f.pointer(s.elem, to)
		}
	case reflect.Slice:
		if h := (*slice)(at); h.cap > 0 {
			f.view(s.elem, h)
		}
	case reflect.Map:
		f.mapping(s, at)
	case reflect.Interface:
		if v := reflect.NewAt(s.typ, at).Elem(); !v.IsNil() {
			f.walk(f.held(v.Elem()))
		}
	}
}

func (f *freezer) elements(s *shape, at unsafe.Pointer, from, to int) {
	if s.plain {
		return
	}
	for i := from; i < to; i++ {
		f.walk(s, unsafe.Add(at, uintptr(i)*s.size))
	}
}

func (f *freezer) isStatic(at unsafe.Pointer) bool {
	_, is := f.byPtr[at]
	return is
}

// pointer treats a pointer as a slice of one element.
func (f *freezer) pointer(s *shape, to unsafe.Pointer) {
	f.view(s, &slice{to, 1, 1})
}

// view records an object and walks its new elements. It reports whether there were any.
func (f *freezer) view(s *shape, h *slice) bool {
	key := met{h.at, s}
	o := f.met[key]
	if o == nil {
		o = &object{shape: s, at: h.at}
		f.met[key] = o
	}
	walked := o.used
	o.count, o.used = max(o.count, h.cap), max(o.used, h.len)
	f.elements(s, h.at, walked, h.len)
	return o.used > walked
}

// mapping numbers a map on first sight, and walks its keys and values.
func (f *freezer) mapping(s *shape, at unsafe.Pointer) {
	m := reflect.NewAt(s.typ, at).Elem()
	id := m.UnsafePointer()
	if _, before := f.maps[id]; before || m.IsNil() {
		return
	}
	f.maps[id] = len(f.mapped)
	f.mapped = append(f.mapped, m)
	if isPlain(s.key) && isPlain(s.elem) {
		return
	}
	for it := m.MapRange(); it.Next(); {
		f.walk(s.key, f.copied(s.key, it.Key()))
		f.walk(s.elem, f.copied(s.elem, it.Value()))
	}
}

// isPlain says whether nothing can be reached from a shape.
func isPlain(s *shape) bool { return s.plain || s.kind == reflect.String || s.isTime }

// copied returns an addressable copy of v. Map entries and interface values have no address.
func (f *freezer) copied(s *shape, v reflect.Value) unsafe.Pointer {
	c := reflect.New(s.typ)
	c.Elem().Set(v)
	f.inside = append(f.inside, c)
	return c.UnsafePointer()
}

// held returns the shape and a copy of an interface's dynamic value.
func (f *freezer) held(v reflect.Value) (*shape, unsafe.Pointer) {
	s := f.byType[v.Type()]
	if s == nil {
		panic(notState{fmt.Errorf("freeze: an interface holds a %s, which the plan does not know", v.Type())})
	}
	return s, f.copied(s, v)
}

// merge makes one object of those that lie within each other or overlap.
func (f *freezer) merge() {
	f.objects = f.objects[:0]
	for _, o := range f.met {
		if o.size > 0 {
			f.objects = append(f.objects, *o)
		}
	}
	slices.SortFunc(f.objects, func(a, b object) int {
		if order := cmp.Or(cmp.Compare(uintptr(a.at), uintptr(b.at)), -cmp.Compare(a.end(), b.end())); order != 0 {
			return order
		}
		// A struct comes before its only field, because a later build may give it a second one.
		return cmp.Or(-cmp.Compare(a.depth(), b.depth()), cmp.Compare(a.number, b.number))
	})
	kept := f.objects[:0]
	for _, o := range f.objects {
		if n := len(kept); n > 0 && uintptr(o.at) < kept[n-1].end() {
			kept[n-1].join(&o)
			continue
		}
		kept = append(kept, o)
	}
	f.objects = kept
}

// widen walks the elements that merging has added to objects, and reports whether there were any.
func (f *freezer) widen() (more bool) {
	for i := range f.objects {
		o := &f.objects[i]
		more = f.view(o.shape, &slice{o.at, o.used, o.count}) || more
	}
	return more
}

// join extends o to cover an object that starts inside it.
func (o *object) join(other *object) {
	begin := uintptr(other.at) - uintptr(o.at)
	end := begin + uintptr(other.used)*other.size
	o.used = max(o.used, int((end+o.size-1)/o.size))
	if grown := int((begin + uintptr(other.count)*other.size + o.size - 1) / o.size); grown > o.count {
		if other.shape != o.shape {
			panic(fmt.Sprintf("freeze: a %s and a %s overlap", o.typ, other.typ))
		}
		o.count = grown
	}
}

// find returns the number of the object that an address is in, and where in it.
func (f *freezer) find(at unsafe.Pointer) (number int, offset uintptr) {
	i, exact := slices.BinarySearchFunc(f.objects, uintptr(at), func(o object, at uintptr) int { return cmp.Compare(uintptr(o.at), at) })
	if !exact {
		i--
	}
	if i < 0 || uintptr(at) >= f.objects[i].end() {
		panic("freeze: a pointer leads to nothing that was met")
	}
	return i, uintptr(at) - uintptr(f.objects[i].at)
}

func (f *freezer) number(n int) { f.out = binary.AppendUvarint(f.out, uint64(n)) }

// write writes the sizes of all objects and maps, the root's address, and then all contents. So Thaw can allocate
// everything before it meets a pointer.
func (f *freezer) write(root unsafe.Pointer) {
	f.number(len(f.objects))
	for i := range f.objects {
		o := &f.objects[i]
		f.number(o.shape.number)
		f.number(o.count)
		f.number(o.used)
	}
	f.number(len(f.mapped))
	for _, m := range f.mapped {
		f.number(f.byType[m.Type()].number)
		f.number(m.Len())
	}
	number, offset := f.find(root)
	f.number(number)
	f.number(int(offset))
	for i := range f.objects {
		o := &f.objects[i]
		f.contents(o.shape, o.at, o.used)
	}
	for _, m := range f.mapped {
		s := f.byType[m.Type()]
		key, elem := reflect.New(s.key.typ), reflect.New(s.elem.typ)
		for it := m.MapRange(); it.Next(); {
			key.Elem().SetIterKey(it)
			elem.Elem().SetIterValue(it)
			f.value(s.key, key.UnsafePointer())
			f.value(s.elem, elem.UnsafePointer())
		}
	}
}

// contents writes n elements.
func (f *freezer) contents(s *shape, at unsafe.Pointer, n int) {
	if s.plain {
		f.bytes(unsafe.Slice((*byte)(at), uintptr(n)*s.size))
		return
	}
	for i := range n {
		f.value(s, unsafe.Add(at, uintptr(i)*s.size))
	}
}

// value writes one value. Maps and interfaces use 0 for nil, and otherwise their number plus one.
func (f *freezer) value(s *shape, at unsafe.Pointer) {
	switch {
	case s.plain:
		f.contents(s, at, 1)
		return
	case s.isTime:
		// MarshalBinary drops the monotonic clock, which means nothing in another process.
		text, err := (*(*time.Time)(at)).MarshalBinary()
		if err != nil {
			panic(notState{err})
		}
		f.number(len(text))
		f.out = append(f.out, text...)
		return
	}
	switch s.kind {
	case reflect.Struct:
		for _, field := range s.fields {
			f.value(field.shape, unsafe.Add(at, field.at))
		}
	case reflect.Array:
		f.contents(s.elem, at, s.typ.Len())
	case reflect.String:
		text := *(*string)(at)
		f.number(len(text))
		f.out = append(f.out, text...)
	case reflect.Pointer:
		f.address(s.elem, *(*unsafe.Pointer)(at))
	case reflect.Slice:
		f.slice(s, (*slice)(at))
	case reflect.Map:
		if m := reflect.NewAt(s.typ, at).Elem(); m.IsNil() {
			f.number(0)
		} else {
			f.number(1 + f.maps[m.UnsafePointer()])
		}
	case reflect.Func:
		f.function(s, *(*unsafe.Pointer)(at))
	case reflect.Interface:
		v := reflect.NewAt(s.typ, at).Elem()
		if v.IsNil() {
			f.number(0)
			return
		}
		of, in := f.held(v.Elem())
		f.number(1 + of.number)
		f.value(of, in)
	}
}

// An address is written as nil, a static, or a place in an object.
const (
	isNil = iota
	isStatic
	isEmpty  // a pointer to something without size, or a slice that is not nil and has no room
	inObject // plus the object's number; an offset follows
)

func (f *freezer) address(s *shape, to unsafe.Pointer) {
	if to == nil {
		f.number(isNil)
		return
	}
	if n, is := f.byPtr[to]; is {
		f.number(isStatic)
		f.number(n)
		return
	}
	if s.size == 0 {
		f.number(isEmpty)
		return
	}
	f.place(to)
}

func (f *freezer) place(to unsafe.Pointer) {
	number, offset := f.find(to)
	f.number(inObject + number)
	f.number(int(offset))
}

func (f *freezer) slice(s *shape, h *slice) {
	switch {
	case h.at == nil:
		f.number(isNil)
		return
	case h.cap == 0 || s.elem.size == 0:
		f.number(isEmpty)
	default:
		f.place(h.at)
	}
	f.number(h.len)
	f.number(h.cap)
}

// function writes a function as the number of its static. Closures cannot be saved.
func (f *freezer) function(s *shape, to unsafe.Pointer) {
	n, is := f.byPtr[to]
	switch {
	case to == nil:
		f.number(isNil)
	case is:
		f.number(isStatic)
		f.number(n)
	default:
		panic(notState{fmt.Errorf("freeze: a %s is not among the statics", s.typ)})
	}
}
