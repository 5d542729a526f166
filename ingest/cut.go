package ingest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Cut is the pieces into which a file was cut by their size, as by `split -b`. They may end within a line, so none can be
// read by itself.
type Cut struct {
	Pieces []File
	Path   string // that the file may have had: n1.log for n1.log.aa and n1.log.ab
}

// CutsAmong finds the files that were cut into pieces. Their names count up, all but the last have one size, and they do
// not end where their lines do.
func CutsAmong(files []File) (cuts []Cut) {
	files = slices.SortedFunc(slices.Values(files), func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	for len(files) > 1 {
		n := sameSized(files)
		if n > 1 && endsWithinLine(files[:n]) {
			first, end := files[0].Path, counterEnd(files[0].Path, files[1].Path)
			cuts = append(cuts, Cut{Pieces: files[:n], Path: withoutCounter(first, end)})
		}
		files = files[n:]
	}
	return cuts
}

// sameSized returns how many of the first files may be the pieces of one, judging by their names and sizes. That is at
// least 1.
func sameSized(files []File) (n int) {
	if counterEnd(files[0].Path, files[1].Path) == 0 {
		return 1
	}
	full, regular := files[0].Size()
	if !regular || full == 0 {
		return 1
	}
	size := full
	for n = 1; n < len(files) && size == full && counterEnd(files[n-1].Path, files[n].Path) > 0; n++ {
		if size, regular = files[n].Size(); !regular || size > full {
			break
		}
	}
	isRound, areHalves := full%1000 == 0 || full%1024 == 0, size == full || size == full-1
	if n == 2 && !isRound && !areHalves { // any log may be longer than the next
		return 1
	}
	return n
}

// counterEnd returns where the counter ends in two paths of which b comes right after a, as xba does after xaz, and
// part10 after part09. A counter has at least two places. For other paths it returns 0.
func counterEnd(a, b string) int {
	if len(a) != len(b) {
		return 0
	}
	end := len(a)
	for end > 0 && a[end-1] == b[end-1] {
		end--
	}
	if end < 2 || end <= len(a)-len(filepath.Base(a)) {
		return 0
	}
	lowest, highest := byte('a'), byte('z')
	if shape.Digit(a[end-1]) {
		lowest, highest = '0', '9'
	}
	counts := func(c byte) bool { return lowest <= c && c <= highest }
	at := end - 1
	for at > 0 && a[at] == highest && b[at] == lowest {
		at--
	}
	if !counts(a[end-2]) || !counts(a[at]) || b[at] != a[at]+1 || a[:at] != b[:at] {
		return 0
	}
	return end
}

// withoutCounter returns a path without the two places that end at some index, and without a separator before them.
func withoutCounter(path string, end int) string {
	short := strings.TrimRight(path[:end-2], ".-_") + path[end:]
	if filepath.Dir(short) != filepath.Dir(path) || short == "" || os.IsPathSeparator(short[len(short)-1]) {
		return path
	}
	return short
}

// endsWithinLine reports whether one of the first pieces lacks its last line end, and the next does not begin as the first
// does. Synthetic logs of several servers may have one size too.
func endsWithinLine(pieces []File) bool {
	const tried = 4
	first, last := pieces[0].ends()
	for _, piece := range pieces[1:min(len(pieces), tried)] {
		begins, ends := piece.ends()
		if first == "" || begins == "" {
			return false
		}
		if last != '\n' && begins != first {
			return true
		}
		last = ends
	}
	return false
}

// ends returns the first few bytes of a file, with 0 for each digit, and its last byte. begins is empty if it cannot be read.
func (f File) ends() (begins string, last byte) {
	r, err := f.raw()
	if err != nil {
		return "", 0 // that shows when the file is read
	}
	defer r.Close()
	size, _ := f.Size()
	const few = 4
	first := make([]byte, min(size, few))
	if _, err := io.ReadFull(r, first); err != nil || size == 0 {
		return "", 0
	}
	end := []byte{first[len(first)-1]}
	if file, ok := r.(io.ReaderAt); ok {
		_, err = file.ReadAt(end, size-1)
	} else if size > few {
		_, _ = io.CopyN(io.Discard, r, size-few-1) // the next read fails too
		_, err = io.ReadFull(r, end)
	}
	if err != nil && err != io.EOF {
		return "", 0
	}
	for i, c := range first {
		if shape.Digit(c) {
			first[i] = '0'
		}
	}
	return string(first), end[0]
}

// raw opens the bytes of a file as they are.
func (f File) raw() (io.ReadCloser, error) {
	if f.member == nil {
		return os.Open(f.Path)
	}
	r, err := f.member.Open()
	return io.NopCloser(r), err
}

// Join writes the file that the pieces were cut from.
func (c Cut) Join(to io.Writer) error {
	for _, piece := range c.Pieces {
		r, err := piece.raw()
		if err != nil {
			return err
		}
		_, err = io.Copy(to, r)
		if err := errors.Join(err, r.Close()); err != nil {
			return fmt.Errorf("%s: %w", piece.Path, err)
		}
	}
	return nil
}
