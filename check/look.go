package check

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/check/internal/inorder"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// file is an input, and what one look at it has shown.
type file struct {
	ingest.File
	err error // why it cannot be taken apart

	archive  bool
	document bool // a JSON array, a table or the like
	kind     kafka.Kind
	adapter  *Choice // reads it as one log; nil if none does
	foreign  bool    // it was read to its end, and no adapter recognises a line

	parts    []*ingest.Part           // the logs in it that may be those of servers; none if it is read as it is
	adapters map[*ingest.Part]*Choice // of the parts; nil for one that no adapter recognises
	others   int                      // how many logs in it are skipped
}

// look opens a file to learn what it is. It reads beyond the first lines only if the file may hold several logs, or if
// no adapter recognises them.
func (o *Options) look(in ingest.File) file {
	f := file{File: in}
	if _, regular := in.Size(); !regular || isAddress(in.Path) || isKafkaData(in.Path) {
		return f
	}
	src, err := in.Open(0)
	if err != nil {
		return f // its job reports the error
	}
	defer src.Close()
	if f.archive = src.IsArchive(); f.archive {
		return f
	}
	if o.Adapter == nil && !o.OnlyLogs {
		f.kind = kafka.KindOf(src.Head(sniffLines))
	}
	if f.kind != kafka.Other {
		return f
	}
	f.document = src.Document()
	if o.maySplit(src) {
		o.split(&f, in)
	}
	if f.err == nil && len(f.parts) == 0 && ingest.Unpacker(src.Head(1)) == "" {
		o.lookAtLines(&f, src.OldestFirst())
	}
	return f
}

// lookAtLines finds the adapter of a file whose first lines do not show several logs, and then looks for them again.
func (o *Options) lookAtLines(f *file, src *ingest.Source) {
	batched := src.Form() == "" && inBatches(src.Head(sniffLines))
	var preamble passed
	f.adapter, preamble = recognise(src, o.Adapter)
	if batched && f.adapter != nil && o.Adapter == nil && f.adapter.ordinary() { // it would read one record of each line
		f.err = Unknown{fmt.Errorf("%s:1: this is JSON with many records on a line, and no known field has a log line; name the fields with --line-field and --host-field", f.Path)}
		return
	}
	f.foreign = f.adapter == nil && src.Err() == nil
	if f.foreign && preamble.tooLong != 0 {
		f.err = fmt.Errorf("%s:%d: the line is longer than %s, which is the limit", f.Path, preamble.tooLong, humanize.IBytes(ingest.MaxLine))
	}
	if f.adapter == nil || f.adapters != nil || o.Separate {
		return
	}
	if preamble.lines > 0 && !src.Backwards() {
		if wrapped, ok := f.WrappedAfter(preamble.lines); ok {
			o.split(f, wrapped)
		}
	}
	if f.err != nil || len(f.parts) > 0 {
		return
	}
	if src.Lines() > 0 {
		var err error
		if src, err = openPart(f.File, nil, 0); err != nil {
			return
		}
		defer src.Close()
	}
	f.parts = o.sections(*f, src)
}

// inBatches reports whether each of some lines is JSON with a list of many objects.
func inBatches(lines [][]byte) bool {
	const many = 8
	single := func(line []byte) bool {
		objects := bytes.Count(line, []byte("},{")) + bytes.Count(line, []byte("}, {"))
		return len(line) > 0 && (line[0] != '{' || objects < many)
	}
	return len(lines) > 0 && len(lines[0]) > 0 && !slices.ContainsFunc(lines, single)
}

// look is [Options.look], once for each file.
func (b *Batch) look(in ingest.File) file {
	f, known := b.looks[in.Path]
	if !known {
		f = b.options.look(in)
		b.remember(f)
	}
	return f
}

// lookAt looks at some inputs ahead of [Batch.look], on all cores.
func (b *Batch) lookAt(inputs []*input) {
	var files []ingest.File
	for _, in := range inputs {
		_, known := b.looks[in.Path]
		if !known && !(in.found && isIrrelevant(in.Path)) {
			files = append(files, in.file())
		}
	}
	if len(files) < 2 || b.options.Adapter != nil { // the user's own may not be shared between goroutines
		return
	}
	for _, f := range inorder.Map(len(files), func(i int) file { return b.options.look(files[i]) }) {
		b.remember(f)
	}
}

func (b *Batch) remember(f file) {
	if b.looks == nil {
		b.looks = map[string]file{}
	}
	b.looks[f.Path] = f
}

// isKafkaData reports whether a file is one of Kafka's binary ones.
func isKafkaData(path string) bool {
	return metadatalog.Is(path) || logdir.IsSegment(path) && metadatalog.Holds(path) != ""
}

// adapterOf returns the adapter of a part, or nil.
func (f file) adapterOf(p *ingest.Part) *Choice {
	if a, known := f.adapters[p]; known {
		return a
	}
	return f.adapter
}

// job returns the job of a file that is a trace of its own.
func (f file) job() *Job {
	j := &Job{Path: f.Path, file: f.File, err: f.err, foreign: f.foreign}
	if len(f.parts) == 1 {
		j.part = f.parts[0]
	}
	j.adapter = f.adapterOf(j.part)
	return j
}
