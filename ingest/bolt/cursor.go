package bolt

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// readAhead is how many bytes of neighbouring pages are read with one call.
const readAhead = 256 << 10

// A Cursor reads a bucket in the order of its keys. It leaves out damaged pages, and holds one page for each level of
// the tree.
type Cursor struct {
	bucket   *Bucket
	path     []level // from the root to the current page
	depth    int     // how many of them are in use
	left     int64   // pages that may still be visited: a tree has no page twice
	begun    bool
	onlyLast bool   // it skips to the last element of each page
	before   []byte // the key of the last element
	err      error  // the first that cost something, or else ErrLongValue
}

// A level is a page that is being read.
type level struct {
	id          uint64
	page        []byte
	branch      bool
	next, count int // of its elements

	buffer []byte // bytes of the file, which hold the page and perhaps those after it
	from   int64  // where they begin
}

// Cursor returns a cursor before the first key.
func (b *Bucket) Cursor() *Cursor { return &Cursor{bucket: b, left: b.f.size/b.f.pageSize + 1} }

// Next returns the next key and its value, which are valid until the next call. The key is nil at the end.
func (c *Cursor) Next() (key, value []byte) {
	for {
		flags, key, value, ok := c.element()
		if !ok || flags&isBucket == 0 {
			return key, value
		}
	}
}

// Err names the first damaged page so far.
func (c *Cursor) Err() error { return c.err }

func (c *Cursor) fail(page uint64, what string) {
	if c.err == nil || errors.Is(c.err, ErrLongValue) {
		c.err = fmt.Errorf("page %d: %s", page, what)
	}
}

// element returns the next element of a leaf.
func (c *Cursor) element() (flags uint32, key, value []byte, ok bool) {
	if !c.begun {
		c.begun = true
		c.descend(c.bucket.root, nil, 0)
	}
	for c.depth > 0 {
		l := &c.path[c.depth-1]
		if l.next == l.count {
			c.depth--
			continue
		}
		i := l.next
		l.next++
		key, ok := l.key(i)
		if l.branch {
			c.descend(l.child(i), key, l.neighbours(i, readAhead/uint64(c.bucket.f.pageSize)))
			continue
		}
		if !ok {
			c.fail(l.id, "has an element that overruns it")
			c.depth--
			continue
		}
		if c.before != nil && bytes.Compare(c.before, key) >= 0 {
			c.fail(l.id, "its keys are out of order")
		}
		c.before = append(c.before[:0], key...)
		e := l.at(i)
		begin := uint64(binary.LittleEndian.Uint32(e[4:])) + uint64(len(key))
		end := begin + uint64(binary.LittleEndian.Uint32(e[12:]))
		if end > uint64(len(e)) {
			end = uint64(len(e))
			c.err = cmp.Or(c.err, fmt.Errorf("page %d: %w", l.id, ErrLongValue))
		}
		return binary.LittleEndian.Uint32(e), key, e[begin:end], true
	}
	return 0, nil, nil, false
}

// descend makes a page the current one, unless it is damaged. first is the key with which its parent says that it
// begins, and ahead is how many pages after it will be needed soon.
func (c *Cursor) descend(id uint64, first []byte, ahead uint64) {
	if c.left--; c.left < 0 || c.depth > maxDepth {
		c.fail(id, "the tree has a cycle")
		c.depth = 0
		return
	}
	if c.depth == len(c.path) {
		c.path = append(c.path, level{})
	}
	l := &c.path[c.depth]
	l.id, l.page = id, c.bucket.inline
	if c.depth > 0 || l.page == nil {
		if err := l.read(c.bucket.f, ahead); err != nil {
			c.fail(id, err.Error())
			return
		}
	}
	if len(l.page) < headerSize {
		c.fail(id, "is too short")
		return
	}
	flags := binary.LittleEndian.Uint16(l.page[8:])
	l.branch, l.next, l.count = flags == branchPage, 0, int(binary.LittleEndian.Uint16(l.page[10:]))
	if flags != branchPage && flags != leafPage || headerSize*(l.count+1) > len(l.page) {
		c.fail(id, "is neither a branch nor a leaf")
		return
	}
	// bbolt uses freed pages again. So a copy of a file that was being written has sound pages in wrong places.
	if first != nil && !l.beginsWith(first) {
		c.fail(id, "does not begin with the key that its parent names")
	}
	if c.onlyLast {
		l.next = max(l.count-1, 0)
	}
	c.depth++
}

// read finds the page in the buffer, and fills that first if need be.
func (l *level) read(f *File, ahead uint64) error {
	if l.id >= uint64(f.size/f.pageSize) {
		return errors.New("is beyond the end of the file, which is cut short")
	}
	at := int64(l.id) * f.pageSize
	if err := l.fill(f, at, f.pageSize, int64(ahead)*f.pageSize); err != nil {
		return err
	}
	head := l.buffer[at-l.from:]
	size := (int64(binary.LittleEndian.Uint32(head[12:])) + 1) * f.pageSize
	if binary.LittleEndian.Uint64(head) != l.id || at+size > f.size {
		return errors.New("is not the page that belongs there")
	}
	if err := l.fill(f, at, size, 0); err != nil {
		return err
	}
	l.page = l.buffer[at-l.from:][:size]
	return nil
}

// fill makes the buffer hold size bytes from a position on. If it must read them, it reads some more.
func (l *level) fill(f *File, at, size, more int64) error {
	if at >= l.from && at+size <= l.from+int64(len(l.buffer)) {
		return nil
	}
	size = min(size+more, f.size-at)
	l.buffer, l.from = slices.Grow(l.buffer[:0], int(size))[:size], at
	if n, err := f.r.ReadAt(l.buffer, at); n < len(l.buffer) {
		l.buffer = l.buffer[:0]
		return err
	}
	return nil
}

// at returns the page from an element on. The positions in an element count from there.
func (l *level) at(i int) []byte { return l.page[headerSize*(i+1):] }

// key returns the key of an element. ok is false if it lies outside the page.
func (l *level) key(i int) (key []byte, ok bool) {
	e := l.at(i)
	fields := e[4:] // a leaf has its flags first
	if l.branch {
		fields = e
	}
	begin := uint64(binary.LittleEndian.Uint32(fields))
	end := begin + uint64(binary.LittleEndian.Uint32(fields[4:]))
	if end > uint64(len(e)) {
		return nil, false
	}
	return e[begin:end], true
}

func (l *level) beginsWith(first []byte) bool {
	if l.count == 0 {
		return false
	}
	key, _ := l.key(0)
	return bytes.Equal(key, first)
}

func (l *level) child(i int) uint64 { return binary.LittleEndian.Uint64(l.at(i)[8:]) }

// neighbours returns how many pages after a child are worth reading with it, because the next children lie there.
func (l *level) neighbours(i int, most uint64) (pages uint64) {
	const maxGap = 4
	first := l.child(i)
	for i++; i < l.count; i++ {
		distance := l.child(i) - first
		if distance <= pages || distance > min(pages+maxGap, most) {
			break
		}
		pages = distance
	}
	return pages
}
