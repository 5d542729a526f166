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
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// What a specification reads by itself besides its log: other files, and the environment.

// ownModules are built in, whatever the folder of a specification has. Their files only declare what TLC does in Java.
var ownModules = []string{"Json", "IOUtils", "TLC", "TLCExt", "VectorClocks", "CSV"}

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

// world returns what the specification can learn, if it reads files with read.
func (s *Specification) world(read func(path string) ([]byte, error)) tla.World {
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
			return nil, fmt.Errorf("%s is outside the directory of the specification, which is all that it may read", path)
		}
		root, err := os.OpenRoot(whole)
		if err != nil {
			return nil, err
		}
		defer root.Close()
		text, err := root.ReadFile(inside)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s in the directory of the specification: %w", path, errors.Unwrap(err))
		}
		return text, nil
	}
}

func isOwnModule(name string) bool { return slices.Contains(ownModules, name) }
