// Package archive unpacks tar and zip into a folder, within limits.
package archive

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/ingest/internal/charset"
)

// Limits bound what an archive may unpack to, with the archives in it.
type Limits struct {
	Bytes int64
	Files int
	Depth int // of archives in archives
}

// Format returns "tar" or "zip" if the decompressed text begins like one, and otherwise "".
func Format(head []byte) string {
	const magicAt = 257
	switch {
	case strings.HasPrefix(string(head[:min(len(head), 4)]), "PK\x03\x04"):
		return "zip"
	case len(head) > magicAt+8 && (string(head[magicAt:magicAt+6]) == "ustar\x00" || string(head[magicAt:magicAt+8]) == "ustar  \x00"):
		return "tar"
	}
	return ""
}

// open returns the decompressed bytes of a file, and the format of the archive that they are.
func open(f *os.File) (*bufio.Reader, string) {
	in, err := charset.Unpack(charset.Buffer(f, 4<<10))
	if err != nil {
		return nil, ""
	}
	head, _ := in.Peek(512) // a shorter file is no tar
	return in, Format(head)
}

// Is reports whether a file is an archive that [Unpack] reads.
func Is(name string) bool {
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	_, format := open(f)
	return format != ""
}

// Unpack writes the regular files of an archive into a new folder, and nowhere else. An archive in it becomes a
// folder of its name. After an error, the folder has what could be read.
func Unpack(name, folder string, limits Limits) error {
	u := &unpacker{limits: limits}
	return u.archive(name, folder, 1)
}

type unpacker struct {
	limits Limits
	bytes  int64
	files  int
}

func (u *unpacker) archive(name, folder string, depth int) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if depth > u.limits.Depth {
		return fmt.Errorf("it has archives in archives, more than %d deep", u.limits.Depth)
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	write := func(member string, r io.Reader) error { return u.member(folder, member, r, depth) }
	in, format := open(f)
	if format == "zip" {
		return u.zip(f, write)
	}
	return u.tar(in, write)
}

func (u *unpacker) tar(in io.Reader, write func(string, io.Reader) error) error {
	r := tar.NewReader(in)
	for {
		h, err := r.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil && err != tar.ErrInsecurePath {
			return err
		}
		if err := u.count(h.Size); err != nil {
			return err
		}
		if h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeGNUSparse { // a link could lead out of the folder
			continue
		}
		if err := write(h.Name, r); err != nil {
			return err
		}
	}
}

func (u *unpacker) zip(f *os.File, write func(string, io.Reader) error) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	r, err := zip.NewReader(f, info.Size())
	if err != nil && err != zip.ErrInsecurePath {
		return fmt.Errorf("%w; it may be cut off", err)
	}
	for _, member := range r.File { // the reader fails if a member is larger than it says
		if err := u.count(int64(min(member.UncompressedSize64, 1<<62))); err != nil {
			return err
		}
	}
	for _, member := range r.File {
		if !member.Mode().IsRegular() || strings.HasPrefix(member.Name, "__MACOSX/") {
			continue
		}
		if member.Flags&1 != 0 {
			return fmt.Errorf("%s is encrypted; unpack the archive with unzip", member.Name)
		}
		in, err := member.Open()
		if err == nil {
			err = write(member.Name, in)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// count adds a member to what was unpacked, before it is.
func (u *unpacker) count(size int64) error {
	u.files++
	if u.files > u.limits.Files {
		return fmt.Errorf("it has more than %s files; unpack the logs that you need", humanize.Comma(int64(u.limits.Files)))
	}
	if size > u.limits.Bytes-u.bytes {
		return fmt.Errorf("it unpacks to more than %s; unpack the logs that you need", humanize.IBytes(uint64(u.limits.Bytes)))
	}
	u.bytes += size
	return nil
}

// member writes one file. Its name cannot lead out of the folder: it is cleaned as if the folder were the root.
func (u *unpacker) member(folder, name string, r io.Reader, depth int) error {
	local, err := filepath.Localize(path.Clean("/" + strings.ReplaceAll(strings.ToValidUTF8(name, "_"), `\`, "/"))[1:])
	if err != nil {
		return fmt.Errorf("%q is no name for a file", name)
	}
	target := filepath.Join(folder, local)
	if err := writeFile(target, r); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if !Is(target) {
		return nil
	}
	packed := filepath.Join(filepath.Dir(target), ".packed-"+filepath.Base(target))
	if err := os.Rename(target, packed); err != nil {
		return err
	}
	defer os.Remove(packed)
	if err := u.archive(packed, target, depth+1); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

func writeFile(name string, r io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if _, err := io.Copy(f, r); err != nil {
		f.Close()
		return err
	}
	return f.Close()
}
