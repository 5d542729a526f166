package ingest

import "bytes"

// archives are the packed formats that a [Source] does not read, with their magic bytes.
var archives = []struct {
	at             int
	magic, command string
}{
	{257, "ustar\x00", "tar xf"},
	{257, "ustar  \x00", "tar xf"},
	{0, "PK\x03\x04", "unzip"},
	{0, "\xfd7zXZ\x00", "unxz"},
	{0, "7z\xbc\xaf\x27\x1c", "7z x"},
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
