// Package power lets an unmodified process lose power: it is killed, perhaps between two file operations, and the files in its
// folder lose what it has not synced.
//
// A seccomp filter stops the process at each sync, rename, unlink and truncation, but at no write. At a sync the file is
// copied, and after the kill it may return to that copy. Names count as durable at once. All this needs Linux, but no root.
package power

import (
	"regexp"
	"strings"
)

// The kinds of file operations. An operation is written as its kind and its file, as in "rename snapshot-#.tmp".
const (
	Sync     = "sync"
	Rename   = "rename"
	Unlink   = "unlink"
	Truncate = "truncate"
)

// Cut says at which file operation the power fails. That operation does not happen.
type Cut struct {
	At    string `json:"at"`              // how an operation begins; empty for any
	Later int    `json:"later,omitempty"` // how many operations still happen from that one on
}

// Options say how a process is started.
type Options struct {
	Cut      *Cut // may be nil
	Untraced bool // it is left to another tracer, so a signal can make its file operations fail with EINTR
}

// Report is what was seen of one process.
type Report struct {
	Operations map[string]int // how often each has occurred
	CutBefore  string         // the operation at which the power failed; empty if it did not
	Unfollowed string         // why some of its files can lose nothing, as in "uses Linux AIO"; usually empty

	RefusedRing bool // it has asked for an io_uring, and has not got one
	Syncs       bool // it has synced a file in its folder
	Traces      bool // it has called ptrace, as strace does. That works only with [Options.Untraced]
}

// maxOperations bounds [Report.Operations] for a program that gives its files random names.
const maxOperations = 64

var number = regexp.MustCompile(`[0-9][0-9a-f]*`)

// countdown counts file operations until the power fails.
type countdown struct {
	report  Report
	cut     *Cut // nil unless the power is to fail
	reached bool // the operation that the cut names has come
}

// failsBefore takes an operation, and reports whether the power fails before it.
func (f *countdown) failsBefore(kind, file string) bool {
	operation := kind + " " + number.ReplaceAllString(file, "#")
	if seen := f.report.Operations; seen[operation] > 0 || len(seen) < maxOperations {
		seen[operation]++
	}
	if f.cut == nil {
		return false
	}
	if f.reached = f.reached || strings.HasPrefix(operation, f.cut.At); !f.reached {
		return false
	}
	if f.cut.Later > 0 {
		f.cut.Later--
		return false
	}
	f.report.CutBefore = kind + " " + file
	return true
}
