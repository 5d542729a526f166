package ingest

import (
	"bytes"
	"fmt"
	"path/filepath"

	"github.com/tracecheck/tracecheck/ingest/internal/archive"
)

// Archive is an open tar or zip archive. Its files have paths as if it were a folder, and so do those of an archive in it.
type Archive struct {
	Files []File
	Links []string // the paths of symbolic links to files that it does not hold

	members *archive.Archive
}

// IsArchive reports whether the source is one that [OpenArchive] reads. Call it before any other method: they
// may take the first file of a tar for the whole text.
func (s *Source) IsArchive() bool {
	s.readHead()
	return archive.Format(s.head()) != ""
}

// OpenArchive lists an archive, which may be compressed. After an error, the archive has the files that can be read,
// and must be closed too.
func OpenArchive(path string) (*Archive, error) {
	members, err := archive.Open(path, archiveLimits())
	a := &Archive{members: members}
	for _, m := range members.Members {
		a.Files = append(a.Files, File{Path: filepath.Join(path, filepath.FromSlash(m.Name)), member: m})
	}
	for _, link := range members.Links {
		a.Links = append(a.Links, filepath.Join(path, filepath.FromSlash(link)))
	}
	if err != nil {
		err = fmt.Errorf("the archive cannot be read to its end: %w", err)
	}
	return a, err
}

// Extract writes the files into a folder, and nowhere else. It is for readers that need real folders.
func (a *Archive) Extract(folder string) error { return a.members.Extract(folder) }

// Close ends the reading of all files.
func (a *Archive) Close() error { return a.members.Close() }

// archives are the packed formats that a [Source] does not read, with their magic bytes.
var archives = []struct {
	at             int
	magic, command string
}{
	{257, "ustar\x00", "tar xf"},
	{257, "ustar  \x00", "tar xf"},
	{0, "PK\x03\x04", "unzip"},
	{0, "7z\xbc\xaf\x27\x1c", "7z x"},
	{0, "Rar!\x1a\x07", "unrar x"},
	{0, "\x04\x22\x4d\x18", "unlz4"},
}

// Unpacker returns the command that unpacks a file with these first lines, or "" if it is no archive.
func Unpacker(lines [][]byte) string {
	for _, a := range archives {
		if len(lines) > 0 && len(lines[0]) > a.at && bytes.HasPrefix(lines[0][a.at:], []byte(a.magic)) {
			return a.command
		}
	}
	return ""
}
