package ingest

import (
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// Prefix is what may have been put before a line, by a collector such as docker compose or by a CI service. It is for tracecheck's
// own adapters.
type Prefix struct {
	Length int    // in bytes; 0 if the line has none
	Origin []byte // the file, pod, host or container that it names; may be empty
	IsTime bool   // it is only a time, which may also be the program's own
}

// PrefixOf returns the outermost prefix of a line, judging by that line alone.
func PrefixOf(line []byte) Prefix {
	if rest, origin, ok := wrap.CutFront(line); ok {
		return Prefix{Length: len(line) - len(rest), Origin: origin}
	}
	rest, isTime := wrap.CutAnyTime(line)
	return Prefix{Length: len(line) - len(rest), IsTime: isTime && !shape.BeginsLine(rest)}
}
