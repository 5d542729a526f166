package find

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/inorder"
	"github.com/tracecheck/tracecheck/check/internal/structure"
	"github.com/tracecheck/tracecheck/ingest"
)

// Search finds the traces in the files of one run. It inspects each file once, and remembers those that it has skipped.
type Search struct {
	Options

	files   map[string]file // by path
	skipped []skipped
}

// Input is a finished file, and how the user has given it.
type Input struct {
	ingest.File
	Found     bool // in a folder or an archive, and not named itself
	InArchive bool
	Server    string // that the user has named for it; usually empty
}

// Kind says what a file holds.
type Kind uint8

// The kinds of files.
const (
	other        Kind = iota // it cannot be read, or not twice, or it is one of Kafka's binary files
	Unrecognised             // it was read to its end, and no adapter recognises a line
	Archive
	Blank // it begins without any text, as an empty file does
	logs  // one or several that an adapter reads, or Kafka's data as text
)

// Recognised reports whether the file, or some log in it, can be checked.
func (k Kind) Recognised() bool { return k >= Blank }

// KindOf returns what a file holds.
func (s *Search) KindOf(in ingest.File) Kind { return s.file(in).kind() }

// StructureOf returns what a file is, if it is no log or not only one.
func (s *Search) StructureOf(in ingest.File) structure.Found { return s.file(in).is }

// MayBeSpoilt reports whether a file has nothing that anything here can read, and is not written like a log either.
func (s *Search) MayBeSpoilt(in ingest.File) bool {
	f := s.file(in)
	return f.is.Kind == structure.MayBeLog && !f.archive && !f.isReport && (s.IsNoText(in) || !f.kind().Recognised() && f.layouts == 0)
}

// IsNoText reports whether a file is empty or binary.
func (s *Search) IsNoText(in ingest.File) bool {
	f := s.file(in)
	return f.empty || f.blank || f.binary
}

// Inspect inspects some files on all cores, so that later questions about them are answered at once.
func (s *Search) Inspect(inputs []Input) {
	inputs = slices.DeleteFunc(slices.Clone(inputs), func(in Input) bool {
		_, known := s.files[in.Path]
		return known || in.Found && isIrrelevant(in.Path)
	})
	if len(inputs) < 2 || s.Adapter != nil { // the user's own may not be shared between goroutines
		return
	}
	for i, f := range inorder.Map(len(inputs), func(i int) file { return s.inspect(inputs[i].File) }) {
		s.remember(f)
		s.progress("looking at", i+1, len(inputs))
	}
}

// file is [Options.inspect], once for each file.
func (s *Search) file(in ingest.File) file {
	f, known := s.files[in.Path]
	if !known {
		f = s.inspect(in)
		s.remember(f)
	}
	return f
}

func (s *Search) remember(f file) {
	if s.files == nil {
		s.files = map[string]file{}
	}
	s.files[f.Path] = f
}

// Logs skips the inputs that only look like logs of servers: reports, binary files, and the logs of clients.
func (s *Search) Logs(inputs []Input) []Input { return s.withoutClients(s.withoutNonLogs(inputs)) }

// Traces groups logs into traces. Those of different runs are never one cluster. If some that might be one cluster stay apart, it
// says why. It fails if the options do not fit the files.
func (s *Search) Traces(runs ...[]Input) (traces []*Trace, apart string, err error) {
	for _, logs := range runs {
		ofRun, why, err := s.tracesOfRun(logs)
		if err != nil {
			return nil, "", err
		}
		traces, apart = append(traces, ofRun...), cmp.Or(apart, why)
	}
	traces = s.skipUnrecognised(traces, slices.Concat(runs...))
	for _, t := range traces {
		s.noteUnread(t)
	}
	return traces, apart, nil
}

func (s *Search) tracesOfRun(logs []Input) (traces []*Trace, apart string, err error) {
	o := s.Options
	o.Servers = map[string]string{}
	var files []file
	for _, in := range logs {
		f := s.file(in.File)
		f.found = in.Found
		files = append(files, f)
		if in.Server != "" {
			o.Servers[in.Path] = in.Server
		}
	}
	if err := o.checkFields(files); err != nil {
		return nil, "", err
	}
	if traces, apart, err = o.plan(files); err != nil {
		return nil, "", fmt.Errorf("--node: %w", err)
	}
	for _, in := range logs {
		if in.Found && wasRemovedByBroker(in.Path) {
			traces = slices.DeleteFunc(traces, func(t *Trace) bool { return t.Path == in.Path })
		}
	}
	return traces, apart, nil
}
