package userspec

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/binding"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/tla"
)

// A trace specification reads its log by itself: as lines of JSON, as one JSON value, or pasted into a module.

// Log is the trace that the user has named.
type Log struct {
	Path string                        // empty unless it is one file
	Each func(line func([]byte)) error // calls line for all its lines; nil if it is still being written

	isVerbatim bool // Each gives the lines as the file has them, without unpacking a document into records
}

// readsLog reports whether the specification is a trace specification. The form of its log goes into the options.
func (s *Specification) readsLog(o *tla.Options, log *Log) bool {
	switch {
	case s.mapping != "":
		return false
	case tla.IsTraceSpecification(s.module, *o):
		return true
	case log.Each == nil:
		return false
	}
	asDocument := *o
	if asDocument.Document = new(tla.Document); tla.IsTraceSpecification(s.module, asDocument) {
		verbatim := log.verbatim()
		if o.Document = binding.ReadDocument(verbatim.Each); o.Document != nil {
			*log = verbatim
		} else {
			o.Document = binding.ReadDocument(log.Each)
		}
		return o.Document != nil
	}
	pasted := tla.Pasted(s.module, *o)
	if pasted == nil || filepath.Base(log.Path) == pasted.File {
		o.Pasted = pasted != nil
		return o.Pasted
	}
	// The records may also be a table of a plain specification. Its log would name actions, or show only variables.
	keys := log.keys()
	isCopy := 2*len(slices.DeleteFunc(slices.Clone(pasted.Fields), func(field string) bool { return !keys[field] })) >= len(pasted.Fields)
	isForeign := func(key string) bool {
		return !slices.Contains(s.module.Variables, key) && key != "clock" && !strings.HasPrefix(key, "_")
	}
	o.Converted = !isCopy && pasted.IsIndexed && !keys["event"] && slices.ContainsFunc(slices.Collect(maps.Keys(keys)), isForeign)
	o.Pasted = isCopy || o.Converted
	return o.Pasted
}

// mostKeys bounds [Log.keys].
const mostKeys = 1000

// keys returns the keys of the lines that are JSON objects.
func (l *Log) keys() map[string]bool {
	keys := make(map[string]bool)
	_ = l.Each(func(line []byte) { // the check itself reports a log that cannot be read
		if object := gjson.ParseBytes(line); object.IsObject() && len(keys) < mostKeys {
			object.ForEach(func(key, _ gjson.Result) bool { keys[key.Str] = true; return true })
		}
	})
	return keys
}

func (l *Log) verbatim() Log {
	return Log{Path: l.Path, isVerbatim: true, Each: func(line func([]byte)) error {
		src, err := openVerbatim(l.Path)
		if err != nil {
			return err
		}
		var rec ingest.Record
		for src.Next(&rec) {
			line(rec.Data)
		}
		return errors.Join(src.Err(), src.Close())
	}}
}

func openVerbatim(path string) (*ingest.Source, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxModelTrace {
		return nil, fmt.Errorf("%s cannot be read as one JSON value", path)
	}
	text, err := ingest.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return ingest.Continue(bytes.NewReader(text), path, 0), nil
}

// Open opens a file that a specification reads in a way of its own: a JSON document line by line, or the trace of a model
// checker state by state. It returns nil for any other.
func Open(path string, given *decode.Choice) (*ingest.Source, error) {
	if given != nil && given.How == howVerbatim {
		return openVerbatim(path)
	}
	return openStates(path)
}

// How the adapter of a specification was chosen.
const (
	howSpecified = "with --spec"
	howVerbatim  = "with --spec, as one JSON value"
)

// validation returns the choice for a trace specification, which has then read the whole log.
func (s *Specification) validation(o tla.Options, log Log) (*decode.Choice, error) {
	if log.Each == nil {
		return nil, errors.New(s.module.Source.Name + " reads its whole log at once, so it cannot check one that is still being written")
	}
	o.LogName, o.AnyBehaviour, o.SuccessIfBroken = log.Path, s.AnyBehaviour, s.SuccessIfBroken
	o.World.ReadLog = s.otherLogs(filepath.Dir(log.Path))
	adapter, v, err := binding.Validation(s.module, o, log.Each)
	if err != nil {
		return nil, err
	}
	finish := func(r *report.Report) {
		s.finisher(v.Checker)(r)
		r.Use.ReadsLog = true
		s.cover(r, v)
		if o.Converted {
			r.Use.Partial = true
			r.Summary.Cover(replay.Aspect{Topic: "pasted", Text: "whether the log that is pasted into the specification was made from this file"})
		}
	}
	choice := &decode.Choice{Adapter: adapter, How: howSpecified}
	if log.isVerbatim {
		choice.How = howVerbatim
	}
	return decode.WithHooks(choice, finish, nil), nil
}

// otherLogs returns the reader of the logs that the user has not named. They lie beside the named one, in a folder, or
// else where the specification says.
func (s *Specification) otherLogs(folder string) func(path string, lines bool) (*tla.Document, error) {
	return func(path string, lines bool) (*tla.Document, error) {
		name := filepath.Join(folder, filepath.Base(path))
		text, err := filesIn(folder)(filepath.Base(path))
		if err != nil {
			name = path
			text, err = filesIn(s.folder)(path)
		}
		if err != nil {
			return nil, err
		}
		return binding.ReadLog(name, text, lines)
	}
}

// cover says in a report what TLC would have checked, and we have not.
func (s *Specification) cover(r *report.Report, v *tla.Validation) {
	if skipped := r.Use.Skipped; len(skipped) > 0 {
		r.Use.Partial = true
		r.Summary.Cover(replay.Aspect{Topic: "formulas", Text: strings.Join(skipped, ", ")})
	}
	switch {
	case v.Unsearched != "":
		r.Use.Partial = true
		r.Summary.Cover(replay.Aspect{Topic: "behaviours", Text: "the other behaviours: " + v.Unsearched})
	case v.IsOneBehaviour && s.config != nil:
		r.Summary.Cover(replay.Aspect{Topic: "behaviours", Text: "the other behaviours, as --any-behaviour asks"})
	case v.IsOneBehaviour:
		r.Summary.Cover(replay.Aspect{Topic: "behaviours", Text: "the other behaviours", Needs: "a configuration"})
	}
}
