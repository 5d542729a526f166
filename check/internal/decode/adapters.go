package decode

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/ccf"
	"github.com/tracecheck/tracecheck/adapters/etcdraft"
	"github.com/tracecheck/tracecheck/adapters/etcdserver"
	"github.com/tracecheck/tracecheck/adapters/hashicorp"
	"github.com/tracecheck/tracecheck/adapters/hashicorpwrapped"
	"github.com/tracecheck/tracecheck/adapters/kraft"
	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/report"
)

// BuiltIn lists the adapters that are written in Go. Add new ones here. It is a pointer because package check offers the
// list as a variable, to which a program may append.
var BuiltIn = &[]*adapters.Adapter{
	&native.Adapter,
	&etcdraft.Adapter,
	&ccf.Adapter,
	&hashicorpwrapped.Adapter,
	&hashicorp.Adapter,
	&etcdserver.Adapter,
	&kraft.Adapter,
	&kraftmetadata.Adapter,
	&rpc.Adapter,
}

// Adapters returns all adapters in detection order. The earlier one wins a tie. It is slow, since it parses all mappings.
func Adapters() []*adapters.Adapter { return slices.Concat(*BuiltIn, mapping.Adapters()) }

// A Choice is the adapter that reads a trace.
type Choice struct {
	*adapters.Adapter
	How string // how it was chosen, for reports: "given with -a"

	quoted bool // the first lines only quote an error of the system, as its clients do

	// With a specification: what a saved state points to and does not copy, and an example of each
	// type that its interfaces may hold.
	Program, Kinds []any

	// With a specification; otherwise nil.
	finish func(*report.Report)    // adds what it has learned of the trace
	clock  func(line []byte) int64 // orders the lines of a file; see [binding.VectorClock]
}

// Named returns the adapter of that name, or nil if there is none.
func Named(name string) *adapters.Adapter {
	named := func(a *adapters.Adapter) bool { return a.Name == name }
	if i := slices.IndexFunc(*BuiltIn, named); i >= 0 {
		return (*BuiltIn)[i]
	}
	return mapping.Named(name)
}

// Unknown is the error for an undamaged input that no adapter can read. Its report is inconclusive.
type Unknown struct{ error }

func (u Unknown) Unwrap() error { return u.error }

// Choose returns the given adapter, or if that is nil the best match for the first lines of a trace.
func Choose(lines [][]byte, given *Choice) (*Choice, error) {
	if given != nil {
		return given, nil
	}
	best, score := bestMatch(lines)
	if a := matchByAlarm(lines); best == nil && a != nil {
		return &Choice{Adapter: a, How: "detected by an alarm in the first lines; -a NAME chooses another"}, nil
	}
	switch {
	case best != nil:
		return &Choice{Adapter: best, How: "detected from the first lines; -a NAME chooses another", quoted: score <= quoteScore}, nil
	case len(bytes.TrimSpace(bytes.Join(lines, nil))) == 0:
		return &Choice{Adapter: (*BuiltIn)[0], How: byDefault}, nil
	}
	return nil, Unknown{UnknownLog(lines)}
}

const byDefault = "by default; there are no lines to detect another from"

// What only this module may do with a choice is a function, since package check offers all its methods to other programs.

// Ordinary reports whether the adapter reads a log that a server writes for people, as opposed to a trace.
func Ordinary(c *Choice) bool { return c.Against == "" && (c.Printed || c.Tables != nil) }

// ByDefault reports whether the adapter was chosen for an input that has only blank lines.
func ByDefault(c *Choice) bool { return c.How == byDefault }

// Quoted reports whether the first lines of the log only quote an error of the system, as those of a client do.
func Quoted(c *Choice) bool { return c.quoted }

// MergedByTime reports whether nothing but their times puts the lines of several servers in order.
func MergedByTime(c *Choice) bool { return c.Printed && c.Rules != nil }

// WithHooks gives the choice of a specification what completes its report, and what orders its lines. clock may be nil.
func WithHooks(c *Choice, finish func(*report.Report), clock func(line []byte) int64) *Choice {
	c.finish, c.clock = finish, clock
	return c
}

// FinishReport adds to a report what the adapter has learned of the trace.
func FinishReport(c *Choice, r *report.Report) {
	if c.finish != nil {
		c.finish(r)
	}
}

// AsUnknown marks an error as [Unknown].
func AsUnknown(err error) error { return Unknown{err} }
