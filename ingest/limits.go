package ingest

import (
	"cmp"
	"sync/atomic"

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

var maxFiles atomic.Int64 // 0 stands for the default

func archiveLimits() archive.Limits {
	return archive.Limits{Bytes: charset.Limit(), Files: cmp.Or(int(maxFiles.Load()), DefaultLimits.Files), Depth: 4}
}

// SetLimits changes the limits of the whole process. Zero stands for the default. It is safe beside other checks, but an archive
// that is already open keeps its limits.
func SetLimits(l Limits) {
	charset.SetLimit(cmp.Or(l.Unpacked, DefaultLimits.Unpacked))
	maxFiles.Store(int64(l.Files))
}
