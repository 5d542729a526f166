package tla

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// undefined returns the error for a name that the configuration uses and the module lacks. If a module was not found, that
// is the likely cause, and the error is at the EXTENDS.
func undefined(m *syntax.Module, format string, args ...any) error {
	text := fmt.Sprintf(format, args...)
	if len(m.Absent) == 0 {
		return errors.New(text)
	}
	extends := slices.IndexFunc(m.Source.Lines, func(line string) bool { return strings.HasPrefix(line, "EXTENDS") })
	place := syntax.Place{Source: m.Source, Line: max(extends, 0) + 1, Column: 1}
	return &syntax.Error{Place: place, Message: text + "; " + supply(m.Absent)}
}

// supply says what to do about modules that were not found.
func supply(absent []string) string {
	return fmt.Sprintf("if it is from %s.tla, put that file beside the specification, or name its directory with --library (for tlc, -DTLA-Library)",
		strings.Join(absent, ".tla or "))
}
