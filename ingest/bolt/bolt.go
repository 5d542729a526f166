// Package bolt reads files of the key-value store bbolt without opening them as a database: it takes no lock, maps
// nothing into memory and never writes. So it is safe for the disk of a server that somebody still needs, and a
// damaged page costs only what was in it.
//
// A file is a row of pages. The first two say where the tree of buckets begins; the one with the higher transaction
// counts, unless its checksum is wrong. https://github.com/etcd-io/bbolt has the format.
package bolt

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
)

// Flags of a page, and of a value that is a bucket itself.
const (
	branchPage = 0x01
	leafPage   = 0x02
	isBucket   = 0x01
)

const (
	headerSize  = 16 // of a page, and of each element in it
	bucketSize  = 16 // of what a bucket keeps as its value: its root page and a number
	magic       = 0xED0CDAED
	metaSize    = 64
	maxDepth    = 64 // a tree of bbolt's is never that deep; a damaged one may go round in circles
	minPageSize = 512
	maxPageSize = 64 << 10
)

// ErrNotBolt says that a file has no valid first page.
var ErrNotBolt = errors.New("it has no valid bbolt header")

// ErrLongValue says that a value is longer than its page. It is read up to the end of the page. bbolt does not check that
// length, so a program whose values show their own end may never notice.
var ErrLongValue = errors.New("has a value that overruns it")

// A File is a bbolt file that is being read.
type File struct {
	r        io.ReaderAt
	size     int64
	pageSize int64
	root     uint64
}

// A Bucket is a bucket on the top level.
type Bucket struct {
	f      *File
	root   uint64
	inline []byte // the contents of a bucket that is too small for a page of its own
}

// Open finds the valid beginning of a file.
func Open(r io.ReaderAt, size int64) (*File, error) {
	f := &File{r: r, size: size}
	var newest uint64
	consider := func(at int64) {
		b := make([]byte, headerSize+metaSize)
		if _, err := r.ReadAt(b, at); err != nil {
			return
		}
		b = b[headerSize:]
		pageSize, txid := int64(binary.LittleEndian.Uint32(b[8:])), binary.LittleEndian.Uint64(b[48:])
		sum := fnv.New64a()
		sum.Write(b[:56])
		if binary.LittleEndian.Uint32(b) != magic || sum.Sum64() != binary.LittleEndian.Uint64(b[56:]) ||
			pageSize < minPageSize || pageSize > maxPageSize || at != 0 && at != pageSize || f.pageSize != 0 && txid < newest {
			return
		}
		f.pageSize, f.root, newest = pageSize, binary.LittleEndian.Uint64(b[16:]), txid
	}
	consider(0)
	for size := int64(minPageSize); size <= maxPageSize; size *= 2 { // the page size is unknown, so try each one
		consider(size)
	}
	if f.pageSize == 0 {
		return nil, ErrNotBolt
	}
	return f, nil
}

// Bucket finds a bucket by its name. It returns nil if there is none.
func (f *File) Bucket(name string) (b *Bucket, err error) {
	top := &Bucket{f: f, root: f.root}
	err = top.walk(func(flags uint32, k, v []byte) bool {
		if string(k) != name || flags&isBucket == 0 || len(v) < bucketSize {
			return true
		}
		b = f.bucket(v)
		return false
	})
	if b != nil {
		err = nil // the damage is elsewhere
	}
	return b, err
}

// Verify visits every page of every bucket on the top level, and returns the first damage. bbolt has no checksums, so
// it finds pages that are lost or out of place and keys that are out of order, but no changed value.
func (f *File) Verify() (damage error) {
	top := &Bucket{f: f, root: f.root}
	err := top.walk(func(flags uint32, name, v []byte) bool {
		if flags&isBucket != 0 && len(v) >= bucketSize {
			if err := f.bucket(v).verify(); err != nil {
				damage = fmt.Errorf("bucket %q: %w", name, err)
			}
		}
		return damage == nil
	})
	return cmp.Or(damage, err)
}

func (b *Bucket) verify() (disorder error) {
	var before []byte
	err := b.walk(func(_ uint32, k, _ []byte) bool {
		if before != nil && bytes.Compare(before, k) >= 0 {
			disorder = errors.New("its keys are out of order")
		}
		before = append(before[:0], k...)
		return disorder == nil
	})
	return cmp.Or(err, disorder)
}

// bucket opens the bucket that a value describes.
func (f *File) bucket(value []byte) *Bucket {
	b := &Bucket{f: f, root: binary.LittleEndian.Uint64(value)}
	if b.root == 0 {
		b.inline = bytes.Clone(value[bucketSize:])
	}
	return b
}

// Each calls do with every key and value, in the order of the keys, until it returns false. They are valid until do
// returns. Damaged pages are left out, and the error names the first of them.
func (b *Bucket) Each(do func(k, v []byte) bool) error {
	return b.walk(func(flags uint32, k, v []byte) bool { return flags&isBucket != 0 || do(k, v) })
}

// Get returns the value of a key, or nil.
func (b *Bucket) Get(key string) (value []byte, err error) {
	err = b.Each(func(k, v []byte) bool {
		if string(k) == key {
			value = bytes.Clone(v)
		}
		return value == nil
	})
	if value != nil {
		err = nil
	}
	return value, err
}

// walk visits the elements of a bucket.
func (b *Bucket) walk(do func(flags uint32, k, v []byte) bool) error {
	w := walk{f: b.f, do: do, left: b.f.size/b.f.pageSize + 1}
	if b.inline != nil {
		w.page(b.inline, 0, 0)
	} else {
		w.visit(b.root, 0)
	}
	return w.err
}

// A walk visits a tree of pages.
type walk struct {
	f    *File
	do   func(flags uint32, k, v []byte) bool
	left int64 // pages that may still be visited: a tree has no page twice
	done bool
	err  error // the first that cost something, or else ErrLongValue
}

func (w *walk) fail(page uint64, what string) {
	if w.err == nil || errors.Is(w.err, ErrLongValue) {
		w.err = fmt.Errorf("page %d: %s", page, what)
	}
}

func (w *walk) visit(id uint64, depth int) {
	if w.left--; w.left < 0 || depth > maxDepth {
		w.fail(id, "the tree has a cycle")
		w.done = true
		return
	}
	at := int64(id) * w.f.pageSize
	if id > uint64(w.f.size/w.f.pageSize) || at >= w.f.size {
		w.fail(id, "is beyond the end of the file")
		return
	}
	head := make([]byte, headerSize)
	if _, err := w.f.r.ReadAt(head, at); err != nil {
		w.fail(id, err.Error())
		return
	}
	size := (int64(binary.LittleEndian.Uint32(head[12:])) + 1) * w.f.pageSize
	if binary.LittleEndian.Uint64(head) != id || at+size > w.f.size {
		w.fail(id, "is not the page that belongs there")
		return
	}
	page := make([]byte, size)
	if _, err := w.f.r.ReadAt(page, at); err != nil {
		w.fail(id, err.Error())
		return
	}
	w.page(page, id, depth)
}

// page visits the elements of a page.
func (w *walk) page(p []byte, id uint64, depth int) {
	if len(p) < headerSize {
		w.fail(id, "is too short")
		return
	}
	flags, count := binary.LittleEndian.Uint16(p[8:]), int(binary.LittleEndian.Uint16(p[10:]))
	if flags != branchPage && flags != leafPage || headerSize*(count+1) > len(p) {
		w.fail(id, "is neither a branch nor a leaf")
		return
	}
	for i := 0; i < count && !w.done; i++ {
		e := p[headerSize*(i+1):]
		if flags == branchPage {
			w.visit(binary.LittleEndian.Uint64(e[8:]), depth+1)
			continue
		}
		begin := uint64(binary.LittleEndian.Uint32(e[4:]))
		key := begin + uint64(binary.LittleEndian.Uint32(e[8:]))
		end := key + uint64(binary.LittleEndian.Uint32(e[12:]))
		if key > uint64(len(e)) {
			w.fail(id, "has an element that overruns it")
			return
		}
		if end > uint64(len(e)) {
			end = uint64(len(e))
			w.err = cmp.Or(w.err, fmt.Errorf("page %d: %w", id, ErrLongValue))
		}
		w.done = !w.do(binary.LittleEndian.Uint32(e), e[begin:key], e[key:end])
	}
}
