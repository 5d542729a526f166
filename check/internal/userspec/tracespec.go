package userspec

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/binding"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// What a specification reads by itself: its log, if it is a trace specification, other files, and the environment.

// ownModules are built in, whatever the folder of a specification has. Their files only declare what TLC does in Java.
var ownModules = []string{"Json", "IOUtils", "TLC", "TLCExt", "VectorClocks", "CSV"}

// readsLog reports whether the specification is a trace specification. If it reads the log as one JSON value, that goes
// into the options. each may be nil.
func (s *Specification) readsLog(o *tla.Options, each func(line func([]byte)) error) bool {
	if s.mapping != "" {
		return false
	}
	if tla.IsTraceSpecification(s.module, *o) {
		return true
	}
	asDocument := *o
	asDocument.Document = &tla.Document{}
	if each == nil || !tla.IsTraceSpecification(s.module, asDocument) {
		return false
	}
	o.Document = binding.ReadDocument(each)
	return o.Document != nil
}

// validation returns the choice for a trace specification, which has then read the whole log.
func (s *Specification) validation(o tla.Options, each func(line func([]byte)) error) (*decode.Choice, error) {
	if each == nil {
		return nil, errors.New(s.module.Source.Name + " reads its whole log at once, so it cannot check one that is still being written")
	}
	adapter, c, err := binding.Validate(s.module, o, each)
	if err != nil {
		return nil, err
	}
	finish := func(r *report.Report) {
		s.finisher(c)(r)
		r.Use.ReadsLog = true
	}
	return decode.WithHooks(&decode.Choice{Adapter: adapter, How: "with --spec"}, finish, nil), nil
}

var word = regexp.MustCompile(`\w+`)

// environment returns the variables of the environment whose names are in some text of the specification. It cannot ask
// for the others, and so no report can show them.
func environment(texts []byte) map[string]string {
	if !strings.Contains(string(texts), "IOEnv") {
		return nil
	}
	variables := make(map[string]string)
	for _, name := range word.FindAllString(string(texts), -1) {
		if text, set := os.LookupEnv(name); set {
			variables[name] = text
		}
	}
	return variables
}

// world returns what a specification in a folder may read.
func (s *Specification) world(folder string) tla.World {
	read := filesIn(folder)
	return tla.World{Environment: environment(s.texts), ReadText: read, Read: func(path string, lines bool) (value.Value, error) {
		text, err := read(path)
		if err != nil {
			return value.Unknown, err
		}
		return binding.ReadJSON(path, text, lines)
	}}
}

// filesIn returns the reader of the files in a folder and below it. No path or link leads out of it.
func filesIn(folder string) func(path string) ([]byte, error) {
	return func(path string) ([]byte, error) {
		whole, err := filepath.Abs(folder)
		if err != nil {
			return nil, err
		}
		inside := path
		if filepath.IsAbs(path) {
			inside, _ = filepath.Rel(whole, path)
		}
		if !filepath.IsLocal(inside) {
			return nil, fmt.Errorf("%s is outside the folder of the specification, which is all that it may read", path)
		}
		root, err := os.OpenRoot(whole)
		if err != nil {
			return nil, err
		}
		defer root.Close()
		text, err := root.ReadFile(inside)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s in the folder of the specification: %w", path, errors.Unwrap(err))
		}
		return text, nil
	}
}

func isOwnModule(name string) bool { return slices.Contains(ownModules, name) }
