package spool

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"runtime"
)

// File is a temporary file without a name, so that nothing is left behind however the process ends. Its zero value is
// empty, and the first write creates it. What was flushed may be read by several goroutines.
type File struct {
	file   *os.File
	buffer *bufio.Writer
	size   int64
}

func (f *File) create() (err error) {
	if f.file, err = os.CreateTemp("", "tracecheck-*"); err != nil {
		return err
	}
	f.buffer = bufio.NewWriterSize(f.file, 64<<10)
	if os.Remove(f.file.Name()) != nil { // Windows cannot remove an open file
		runtime.AddCleanup(f, func(file *os.File) {
			file.Close()
			os.Remove(file.Name())
		}, f.file)
	}
	return nil
}

// Write appends bytes.
func (f *File) Write(p []byte) (int, error) {
	if f.file == nil {
		if err := f.create(); err != nil {
			return 0, noRoom(err)
		}
	}
	n, err := f.buffer.Write(p)
	f.size += int64(n)
	return n, noRoom(err)
}

// Append copies a reader to the end of the file, and returns where it lies.
func (f *File) Append(r io.Reader) (*io.SectionReader, error) {
	start := f.size
	n, err := io.Copy(f, r)
	return io.NewSectionReader(f, start, n), err
}

// Flush makes what was written readable.
func (f *File) Flush() error {
	if f.file == nil {
		return nil
	}
	return noRoom(f.buffer.Flush())
}

// Size returns how many bytes were written.
func (f *File) Size() int64 { return f.size }

// ReadAt implements [io.ReaderAt].
func (f *File) ReadAt(p []byte, at int64) (int, error) {
	if f.file == nil {
		return 0, io.EOF
	}
	return f.file.ReadAt(p, at)
}

// Close frees the space at once.
func (f *File) Close() error {
	if f.file == nil {
		return nil
	}
	err := f.file.Close()
	if runtime.GOOS == "windows" {
		os.Remove(f.file.Name())
	}
	return err
}

func noRoom(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w; set TMPDIR to a directory with free space", err)
}
