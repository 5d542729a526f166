package ingest

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// piece is a rotated file of a log.
type piece struct {
	Piece
	f    *os.File
	info fs.FileInfo
	err  error     // why it cannot be read
	r    io.Reader // its unread part, decompressed
	at   *Spot
	cut  bool // lines may be missing after it
}

// overtaken switches to the file that is now at the path, after a rotation or, if cut is set, a truncation. Files in
// between are read first. It returns false if there is nothing new yet.
func (t *Tail) overtaken(cut bool) bool {
	opened := t.now()
	next, err := t.open(t.path)
	if err != nil {
		return errors.Is(err, fs.ErrPermission) && t.bar(err)
	}
	if !cut && len(t.at.Last) > 0 && t.at.Head[0] != 0 && t.at.in(next) { // a longer version of the same file, as rsync brings
		t.f.Close()
		t.mu.Lock()
		t.f, t.looked, t.at.File, t.barred = next, opened, inode(next), false
		t.mu.Unlock()
		return true
	}
	between, start, found := t.between(next, cut)
	switch {
	case found:
	case cut:
		t.gap("lines may be missing: %s was emptied, and there is no copy of it", t.path)
	case t.now().Sub(t.looked) > unseen:
		t.gap("lines may be missing: %s was replaced, and the old file is gone", t.path)
	}
	t.f.Close()
	t.f, t.hole, t.looked = next, false, opened
	t.goThrough(between, start)
	t.mu.Lock()
	t.barred = false
	t.mu.Unlock()
	return true
}

// startOf returns the spot before the first byte of a file. It has the file's first bytes already,
// so a truncation is noticed even if it comes before anything is read.
func startOf(f *os.File) *Spot {
	head := make([]byte, headKept)
	n, _ := f.ReadAt(head, 0) // a short file has a short head
	return &Spot{Head: head[:n], File: inode(f)}
}

// goThrough reads rotated files next, and then the log from its start.
func (t *Tail) goThrough(between []*piece, start *Spot) {
	t.ahead, t.before, t.at = between, t.at, start
	if n := len(between); n > 0 {
		start, t.before = between[0].at, between[n-1].at
	}
	t.begin(start)
}

// firstBytes is called when a log that was empty has content. It may have been filled, copied and
// truncated since, and only copies that are newer than the file before it can show that.
func (t *Tail) firstBytes() {
	t.at = t.before
	between, start, found := t.between(t.f, true)
	if found { // the first one has been read
		between[0].f.Close()
		between = between[1:]
	}
	t.goThrough(between, start)
}

// bar reports once that permission to read the new file was denied.
func (t *Tail) bar(err error) bool {
	t.mu.Lock()
	was := t.barred
	t.barred = true
	t.mu.Unlock()
	if !was {
		t.gap("lines are missing: the new file cannot be read: %v", err)
	}
	return !was
}

// older reads from the rotated files. It returns 0 at the end of each.
func (t *Tail) older(p []byte) int {
	now := t.ahead[0]
	n, err := now.r.Read(p)
	if n > 0 {
		t.add(now.at, p[:n])
		return n
	}
	if err == nil {
		return 0
	}
	if err != io.EOF {
		t.gap("lines are missing: %s cannot be read to its end: %v", now.Path, err)
	} else if now.cut {
		t.gap("lines may be missing: %s was copied and then emptied, and what was written in between is in neither", t.path)
	}
	now.f.Close()
	if t.ahead = t.ahead[1:]; len(t.ahead) > 0 {
		t.begin(t.ahead[0].at)
	} else {
		t.begin(t.at)
	}
	return 0
}

// between returns the rotated files to read before next, and the start of next. After a truncation, they begin with the
// unread part of the copy. Found says whether the file that was read last is among the rotated ones.
func (t *Tail) between(next *os.File, cut bool) (rest []*piece, start *Spot, found bool) {
	all, start := t.snapshot(next)
	all = olderThan(next, all)
	first := len(all)
	// After a rename, the open file is one of the rotated ones. After a copy or compression, only its bytes can identify
	// it.
	if open, err := t.f.Stat(); err == nil && !cut && t.at.in(t.f) {
		if i := slices.IndexFunc(all, func(p *piece) bool { return os.SameFile(p.info, open) }); i >= 0 {
			first, found = i+1, true // it has been read to its end
		}
	}
	for i := len(all) - 1; i >= 0 && !found && len(t.at.Head) > 0; i-- {
		if all[i].goOn(t.at) {
			first, found = i, true
		} else {
			all[i].at = nil
		}
	}
	// The newest copy may be of the bytes that next still holds. They must not be read twice.
	if last := len(all) - 1; cut && last > first && start.isCopiedTo(all[last].f) {
		all[last].f.Close()
		all = all[:last]
	}
	for i, p := range all {
		if i < first {
			p.f.Close()
			continue
		}
		if p.cut = cut; p.at == nil {
			p.begin()
		}
	}
	return all[first:], start, found
}

// isCopiedTo reports whether a file begins like that of s, as far as it is written: a copy is empty at first. Zeros say
// nothing, because any log whose writer keeps its offset begins with them.
func (s *Spot) isCopiedTo(f *os.File) bool {
	if len(s.Head) == 0 || s.Head[0] == 0 {
		return false
	}
	copied := startOf(f).Head
	return bytes.HasPrefix(copied, s.Head) || bytes.HasPrefix(s.Head, copied)
}

// stillBegins reports whether a file begins as it did when s was its start. An empty one must still be empty.
func (s *Spot) stillBegins(f *os.File) bool {
	now := startOf(f).Head
	return bytes.HasPrefix(now, s.Head) && (len(s.Head) > 0 || len(now) == 0)
}

// begin prepares to read p from its start.
func (p *piece) begin() {
	p.at = &Spot{File: inode(p.f)}
	_, err := p.f.Seek(0, io.SeekStart)
	if err == nil {
		p.r, err = readText(p.f)
	}
	if err != nil {
		p.r = unreadable{cmp.Or(p.err, err)}
	}
}

// goOn prepares to read p from a spot, and reports whether the spot is in p.
func (p *piece) goOn(from *Spot) bool {
	at := *from
	at.File = inode(p.f)
	p.at = &at
	if !packed.MatchString(p.Path) {
		p.r = io.NewSectionReader(p.f, at.Offset, 1<<62)
		return at.in(p.f)
	}
	r, err := readText(p.f)
	if err != nil {
		return false
	}
	head, last := make([]byte, len(at.Head)), make([]byte, len(at.Last))
	if _, err := io.ReadFull(r, head); err != nil || !bytes.Equal(head, at.Head) {
		return false
	}
	p.r = io.MultiReader(bytes.NewReader(head[min(at.Offset, int64(len(head))):]), r) // the spot may lie within the head
	skip := at.Offset - int64(len(head)+len(last))
	if skip < 0 { // the two overlap, so the first says it all
		_, err = io.CopyN(io.Discard, r, at.Offset-int64(len(head)))
		return err == nil
	}
	if _, err := io.CopyN(io.Discard, r, skip); err != nil {
		return false
	}
	_, err = io.ReadFull(r, last)
	return err == nil && bytes.Equal(last, at.Last)
}

// snapshot opens the rotated files, and notes the start of the log, as they are at one moment. It tries again while a
// rotation is at work: a file might slip through under a new name, or the log be emptied into a copy that is listed.
func (t *Tail) snapshot(log *os.File) (all []*piece, start *Spot) {
	const tries = 10
	for try := 1; ; try++ {
		all, start = nil, startOf(log)
		paths := t.rotated()
		for _, path := range paths {
			if info, err := os.Stat(path); err == nil {
				f, err := t.open(path) // an error is reported when the file's turn comes
				all = append(all, &piece{Piece: PieceOf(path), f: f, info: info, err: err})
			}
		}
		if try == tries || stay(all) && slices.Equal(paths, t.rotated()) && start.stillBegins(log) {
			return all, start
		}
		for _, p := range all {
			p.f.Close()
		}
		time.Sleep(tailEvery / tries)
	}
}

// olderThan returns the complete pieces that were written before next, oldest first. It closes the others.
func olderThan(next *os.File, all []*piece) []*piece {
	slices.SortStableFunc(all, func(a, b *piece) int {
		return cmp.Or(olderFirst(a.Piece, b.Piece), cmp.Compare(len(a.Path), len(b.Path)))
	})
	is, err := next.Stat()
	var before *piece
	justRotated := false // next is read after the others, and newer pieces after it
	return slices.DeleteFunc(all, func(p *piece) bool {
		justRotated = justRotated || err == nil && os.SameFile(p.info, is)
		beingPacked := before != nil && olderFirst(before.Piece, p.Piece) == 0 // it is still incomplete
		if before = p; justRotated || beingPacked {
			p.f.Close()
			return true
		}
		return false
	})
}

// rotated lists the rotated files of the log.
func (t *Tail) rotated() (paths []string) {
	entries, _ := os.ReadDir(filepath.Dir(t.path)) // no folder, no pieces
	for _, e := range entries {
		// Without its folder, a name says nothing about the other lives of a container.
		if p := PieceOf(e.Name()); p.Log == filepath.Base(t.path) && !p.Current() {
			paths = append(paths, filepath.Join(filepath.Dir(t.path), e.Name()))
		}
	}
	return paths
}

// stay reports whether all files still have the names under which they were opened.
func stay(all []*piece) bool {
	return !slices.ContainsFunc(all, func(p *piece) bool {
		now, err := os.Stat(p.Path)
		return err != nil || !os.SameFile(now, p.info)
	})
}

// unreadable is an [io.Reader] of a file that cannot be read.
type unreadable struct{ error }

func (u unreadable) Read([]byte) (int, error) { return 0, u.error }
