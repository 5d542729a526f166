// Package alias gives temporary files, such as the copies of pipes, the names that the user knows.
package alias

import (
	"slices"
	"strings"
)

// List is the aliases of one run. All that is reported about a job passes through it.
type List []alias

// alias is the name of a file, or of a folder and so the beginning of the names of all that it holds.
type alias struct{ path, name string }

// Add adds an alias. Longer paths come first, because /dev/fd/6 is the beginning of /dev/fd/63.
func (a *List) Add(path, name string) {
	*a = append(*a, alias{path, name})
	slices.SortStableFunc(*a, func(x, y alias) int { return len(y.path) - len(x.path) })
}

// In replaces the paths in a text.
func (a List) In(text string) string {
	for _, alias := range a {
		text = strings.ReplaceAll(text, alias.path, alias.name)
	}
	return text
}

// InError replaces the paths in the text of an error, which may be nil.
func (a List) InError(err error) error {
	if len(a) == 0 || err == nil {
		return err
	}
	return reworded{err, a.In(err.Error())}
}

// reworded is an error with another text.
type reworded struct {
	error
	text string
}

func (e reworded) Error() string { return e.text }
func (e reworded) Unwrap() error { return e.error }
