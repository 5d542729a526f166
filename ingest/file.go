package ingest

import (
	"fmt"
	"io"
	"os"

	"github.com/tracecheck/tracecheck/ingest/internal/archive"
)

// File is the file at a path, or one in an [Archive].
type File struct {
	Path   string
	member *archive.Member // nil outside an archive
}

// Open is [Open] for any file.
func (f File) Open(number int) (*Source, error) {
	if f.member == nil {
		return Open(f.Path, number)
	}
	r, err := f.member.Open()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Path, err)
	}
	s, err := newSource(r, f.Path, number, f.member.Size)
	if whole, ok := r.(*io.SectionReader); ok && err == nil {
		s.closer = section{whole}
	}
	return s, err
}

// section is a member of an archive that can be read at any place, like a file.
type section struct{ io.ReaderAt }

func (section) Close() error { return nil }

// Size returns the bytes of the file. regular is false for what cannot be read twice or at all, such as a pipe.
func (f File) Size() (bytes int64, regular bool) {
	if f.member != nil {
		return f.member.Size, true
	}
	info, err := os.Stat(f.Path)
	if err != nil {
		return 0, false
	}
	return info.Size(), info.Mode().IsRegular()
}
