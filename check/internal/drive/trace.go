package drive

import (
	"cmp"
	"errors"
	"io"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/alias"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/check/internal/userspec"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Trace is an open input with its name and adapter. All commands read through it, so they classify lines alike.
type Trace struct {
	decode.Input
	Name    string       // for reports
	Groups  *spec.Groups // the Raft groups that the lines name; the decoder fills them
	adapter *decode.Choice
	files   string      // for reports: "one cluster of 3 servers: …"; empty if there is nothing to say
	data    *kafka.Data // checked after the lines; may be nil

	doubt string // why it must not pass; see [roster.Cluster]

	backwards bool // the file is read from its end

	aliases *alias.List // nil if no job opened it; a pointer keeps Trace comparable
	err     error       // what ended the lines of a live trace, which its Input does not read
}

// userNames returns the aliases of the trace's files.
func (t *Trace) userNames() alias.List {
	if t.aliases == nil {
		return nil
	}
	return *t.aliases
}

// Place says where a line is, or an offset of a partition.
func (t *Trace) Place(ref spec.Ref) (at report.Position) {
	if kafka.Holds(ref) && t.data != nil {
		at = t.data.Place(ref)
	} else {
		at = t.Input.Place(ref)
	}
	at.Source = t.userNames().In(at.Source)
	return at
}

// Err returns the read error that ended the input early, or nil.
func (t *Trace) Err() error { return t.userNames().InError(errors.Join(t.Input.Err(), t.err)) }

// Open opens a file, or stdin for "-", and chooses its adapter.
func Open(path string, stdin io.Reader, given *decode.Choice) (*Trace, error) {
	if path == "-" {
		return OpenReader(stdin, "<stdin>", "", given)
	}
	return OpenFile(ingest.File{Path: path}, nil, given)
}

// OpenFile opens a file as a trace, or only one of the logs that were joined into it.
func OpenFile(in ingest.File, part *ingest.Part, given *decode.Choice) (*Trace, error) {
	path := in.Path
	if part == nil && given != nil && given.Against != "" {
		if src, err := userspec.Open(path, given); src != nil || err != nil {
			if err != nil {
				return nil, err
			}
			return OpenSource(src, path, given)
		}
	}
	src, err := decode.OpenPart(in, part, 0)
	if err != nil {
		return nil, err
	}
	if part != nil && part.Name != "" {
		path = part.Name
	}
	t, err := OpenSource(src, path, given)
	if err == nil && src.Backwards() {
		t.backwards, t.files = true, "read backwards, because its newest line comes first"
	}
	return t, err
}

// OpenReader opens a trace that is read while it is written. File is the path that the
// adapter may guess the server from; it is empty if there is none, as for standard input.
func OpenReader(r io.Reader, name, file string, given *decode.Choice) (*Trace, error) {
	src, err := ingest.NewReader(r, name, 0)
	if err != nil {
		return nil, err
	}
	return OpenSource(src, file, given)
}

// OpenSource chooses the adapter, and tells it the path of the file, if there is one.
func OpenSource(src *ingest.Source, file string, given *decode.Choice) (*Trace, error) {
	a, err := decode.ChooseFor(src, given)
	if err != nil {
		src.Close()
		return nil, err
	}
	groups := &spec.Groups{}
	return &Trace{Input: decode.NewStream(src, file, a, groups), Name: src.Name(), Groups: groups, adapter: a}, nil
}

// NewTrace chooses the adapter for an open source. On failure it closes the source.
func NewTrace(src *ingest.Source, given *decode.Choice) (*Trace, error) {
	return OpenSource(src, "", given)
}

// Over returns the trace of an input whose adapter is chosen.
func Over(in decode.Input, name string, groups *spec.Groups, adapter *decode.Choice) *Trace {
	t := &Trace{Input: in, Name: name, Groups: groups, adapter: adapter}
	if c, ok := in.(*merge.Merge); ok {
		t.files = c.Describe()
	}
	return t
}

// OpenMerged opens the finished logs of several servers as one trace.
func OpenMerged(servers []*roster.Server, name string, given *decode.Choice) (*Trace, error) {
	adapter, groups := cmp.Or(given, servers[0].Adapter()), &spec.Groups{}
	c, err := merge.Open(servers, adapter, groups)
	if err != nil {
		return nil, err
	}
	return Over(c, name, groups, adapter), nil
}

// Circumstances are what the sorting of the files has found out about a trace.
type Circumstances struct {
	Data  *kafka.Data // of Kafka's that belongs to it; may be nil
	Names alias.List  // by which the user knows its files
	Doubt string      // why it must not pass; usually empty
}

// Attach gives an open trace its circumstances.
func Attach(t *Trace, c Circumstances) {
	if c.Data != nil {
		t.data = c.Data
		t.files = strings.TrimPrefix(strings.Join(append([]string{t.files}, c.Data.Describe()...), "; "), "; ")
	}
	if merged, ok := t.Input.(*merge.Merge); ok { // it names its files in messages
		merged.Rename(c.Names.In)
	}
	t.aliases, t.doubt = &c.Names, c.Doubt
	t.Name, t.files = c.Names.In(t.Name), c.Names.In(t.files)
}

// Flaws returns problems of the input as a whole, such as clock skew. Call it at the end.
func (t *Trace) Flaws() []spec.Breach {
	flaws := t.Input.Flaws()
	if t.doubt != "" {
		flaws = append(flaws, spec.Breach{Rule: adapters.LogsCompared, Ref: ingest.MakeRef(0, 1), Message: t.userNames().In(t.doubt)})
	}
	return flaws
}
