package ingest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/tracecheck/tracecheck/ingest/internal/archive"
	"github.com/tracecheck/tracecheck/ingest/internal/charset"
	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// File is the file at a path, or one in an [Archive].
type File struct {
	Path       string
	member     *archive.Member // nil outside an archive
	form       *wrap.Form      // by which [Split] takes it apart; nil if the first lines show it
	recogniser Judge           // may be nil
	plain      bool            // see [File.AsSeen]
	digest     *digest         // see [File.WithDigestOf]; mostly nil
}

// AsSeen returns the same file, with what a source of it has found out. Plain lines, the oldest first, are then not
// examined again each time the file is opened.
func (f File) AsSeen(s *Source) File {
	s.settle()
	f.plain = s.settled && !s.staged && s.form.Plain() && !s.form.MorePrefixes && !s.backwards && s.line == 0 && s.end > 0
	return f
}

// Judge knows the logs of some systems. Its type must be comparable.
//
// The recogniser of a text that is no log, such as a history, also has the method Start(line []byte) int. That returns where a
// record starts in a line, or -1. Everything in front of the records then comes off, and JSON keeps its layout.
type Judge interface {
	// Understood returns how many of some lines mean something to it.
	Understood(lines [][]byte) int

	// Chosen reports whether the user has said how the lines are read. Records are then read as they are, unless one
	// field means more.
	Chosen() bool
}

// JudgedBy returns the same file. If it is an export, its lines are taken from the field that the recogniser understands best.
func (f File) JudgedBy(recogniser Judge) File {
	f.recogniser = recogniser
	return f
}

// Open is [Open] for any file.
func (f File) Open(number int) (*Source, error) {
	s, err := f.open(number)
	if err == nil {
		s.Expect(Fields{}, f.recogniser)
		s.knownPlain = f.plain && !s.prefixes
		s.digest = f.digest
	}
	return s, err
}

// OpenLog opens one of the logs that were joined into the file, or all of it if part is nil. The oldest line comes first.
func (f File) OpenLog(part *Part, number int) (*Source, error) {
	if part != nil {
		return part.Open(f.Path, number)
	}
	s, err := f.Open(number)
	if err != nil {
		return nil, err
	}
	return s.OldestFirst(), nil
}

func (f File) open(number int) (*Source, error) {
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

// Unpacked opens a file that is no text, such as a database, and undoes its compression.
func (f File) Unpacked() (io.ReadCloser, error) {
	var packed io.Reader
	var closer io.Closer = section{}
	if f.member != nil {
		r, err := f.member.Open()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Path, err)
		}
		packed = r
	} else {
		file, err := os.Open(f.Path)
		if err != nil {
			return nil, err
		}
		packed, closer = file, file
	}
	r, err := charset.Unpack(charset.Buffer(packed, 4<<10))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", f.Path, err), closer.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{r, closer}, nil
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

// WrappedAfter looks at the lines that follow a preamble, such as what docker compose prints while it pulls images. If
// they say where they come from, it returns a file that [Split] takes apart by them.
func (f File) WrappedAfter(preamble int) (wrapped File, ok bool) {
	s, err := f.Open(0)
	if err != nil {
		return f, false
	}
	defer s.Close()
	s.settle()
	s.stack = nil

	// The caller knows only roughly where the preamble ends, and a heading may stand well above the first line.
	const step = wrap.Seen / 2
	first := max(0, preamble-step)
	var lines [][]byte
	var rec Record
	for len(lines) < 2*step+wrap.Seen && s.Next(&rec) {
		if s.Lines() > uint64(first) {
			lines = append(lines, bytes.Clone(rec.Data))
		}
	}
	for from := 0; from < len(lines) && from <= 2*step; from += step / 2 {
		some := lines[from:min(from+wrap.Seen, len(lines))]
		if form := wrap.Detect(some, wrap.Fields{Recogniser: f.recogniser}, true); form.Places(some) {
			f.form, f.plain = &form, false
			return f, true
		}
	}
	return f, false
}
