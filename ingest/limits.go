package ingest

import (
	"cmp"

	"github.com/tracecheck/tracecheck/ingest/internal/archive"
	"github.com/tracecheck/tracecheck/ingest/internal/charset"
)

// Limits bound what compressed files and archives may unpack to. Input beyond them cannot be read.
type Limits struct {
	Unpacked int64 // bytes of one compressed file, or of all files of an archive
	Files    int   // in an archive, with the archives in it
}

// DefaultLimits are far above any support bundle, and stop a bomb before it fills the disk.
var DefaultLimits = Limits{Unpacked: charset.DefaultLimit, Files: 200_000}

var archiveLimits = archive.Limits{Bytes: DefaultLimits.Unpacked, Files: DefaultLimits.Files, Depth: 4}

// SetLimits changes the limits of the whole process. Zero stands for the default. Call it before anything is read.
func SetLimits(l Limits) {
	archiveLimits.Bytes, archiveLimits.Files = cmp.Or(l.Unpacked, DefaultLimits.Unpacked), cmp.Or(l.Files, DefaultLimits.Files)
	charset.Limit = archiveLimits.Bytes
}
