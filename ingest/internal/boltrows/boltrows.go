// Package boltrows reads the buckets of a bbolt file as the rows of a database that is compared.
package boltrows

import (
	"cmp"
	"errors"
	"io"
	"os"

	"github.com/tracecheck/tracecheck/ingest/bolt"
	"github.com/tracecheck/tracecheck/internal/states"
)

// ErrChanging says that a file was written to while it was being read.
var ErrChanging = errors.New("its database changes while it is read: stop the member first, or take a snapshot of it")

// A File is a bbolt file as it was after one transaction. It is open only while a cursor is.
type File struct {
	Path        string
	Transaction uint64
}

// Counted returns a file that tells progress, which may be nil, how much of it has been read.
func Counted(file io.ReaderAt, size int64, progress func(read, total int64)) io.ReaderAt {
	if progress == nil {
		return file
	}
	return &counted{ReaderAt: file, size: size, progress: progress}
}

type counted struct {
	io.ReaderAt
	read, size int64
	progress   func(read, total int64)
}

func (c *counted) ReadAt(p []byte, at int64) (int, error) {
	const every = 8 << 20
	before := c.read
	if c.read += int64(len(p)); c.read/every != before/every {
		c.progress(min(c.read, c.size), c.size)
	}
	return c.ReaderAt.ReadAt(p, at)
}

// A Convert rewrites a row. It returns a nil key to leave the row out, and must keep the order of the keys.
type Convert func(key, value []byte) (newKey, newValue []byte)

// Rows returns a function that opens a bucket. One that is not there has no rows. convert may be nil.
func (f File) Rows(bucket string, convert Convert) func() states.Cursor {
	return func() states.Cursor {
		file, db, err := f.open()
		if err != nil {
			return empty(err)
		}
		b, err := db.Bucket(bucket)
		if b == nil {
			return empty(cmp.Or(err, file.Close()))
		}
		cursor := b.Cursor()
		next := cursor.Next
		if convert != nil {
			next = converted(cursor, convert)
		}
		return states.Cursor{Next: next, Close: func() error { return cmp.Or(file.Close(), f.Unchanged(), cursor.Err()) }}
	}
}

func empty(err error) states.Cursor {
	return states.Cursor{Next: func() (_, _ []byte) { return nil, nil }, Close: func() error { return err }}
}

func converted(cursor *bolt.Cursor, convert Convert) func() (key, value []byte) {
	return func() (key, value []byte) {
		for key, value = cursor.Next(); key != nil; key, value = cursor.Next() {
			if key, value = convert(key, value); key != nil {
				break
			}
		}
		return key, value
	}
}

// Unchanged returns an error unless the file is still at its transaction.
func (f File) Unchanged() error {
	file, _, err := f.open()
	if err != nil {
		return err
	}
	return file.Close()
}

func (f File) open() (*os.File, *bolt.File, error) {
	file, err := os.Open(f.Path)
	if err != nil {
		return nil, nil, err
	}
	info, err := file.Stat()
	var db *bolt.File
	if err == nil {
		db, err = bolt.Open(file, info.Size())
	}
	if err == nil && db.Transaction() != f.Transaction {
		err = ErrChanging
	}
	if err != nil {
		file.Close()
		return nil, nil, err
	}
	return file, db, nil
}
