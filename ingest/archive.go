package ingest

import (
	"bytes"
	"fmt"

	"github.com/tracecheck/tracecheck/ingest/internal/archive"
)

// archiveLimits are far above any support bundle, and stop a bomb before it fills the disk.
var archiveLimits = archive.Limits{Bytes: 32 << 30, Files: 200_000, Depth: 4}

// IsArchive reports whether a file is a tar or zip archive, which may be compressed.
func IsArchive(path string) bool { return archive.Is(path) }

// Unpack writes the files of an archive into a new folder, and nowhere else. Links are left out. An archive in it
// becomes a folder of the same name. After an error, the folder has what could be read.
func Unpack(path, folder string) error {
	if err := archive.Unpack(path, folder, archiveLimits); err != nil {
		return fmt.Errorf("the archive cannot be read to its end: %w", err)
	}
	return nil
}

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
