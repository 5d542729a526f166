// Package tlc stands in for the command line of TLC: it reads TLC's arguments, and words a result as TLC does.
package tlc

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check"
)

// The flags that do not change which errors TLC finds.
var (
	tuning = []string{
		"-cleanup", "-difftrace", "-gzip", "-modelcheck", "-noGenerateSpecTE", "-noGenerateSpecTEBin", "-noTE", "-noTEBin",
		"-nowarning", "-terse", "-ea", "-server", "tlc2.TLC",
	}
	tuningWithValue = []string{
		"-aril", "-checkpoint", "-coverage", "-fp", "-fpbits", "-fpmem", "-lncheck", "-maxSetSize", "-metadir", "-seed",
		"-suppressMessages", "-teSpecOutDir", "-workers", "-jar",
	}
	classPath = []string{"-cp", "-classpath", "--class-path"}
)

// Parse reads the arguments of TLC, which those of Java may precede.
func Parse(args []string) (m check.Model, err error) {
	for i := 0; i < len(args); i++ {
		arg, value := args[i], ""
		if arg == "-config" || has(tuningWithValue, arg) || slices.Contains(classPath, arg) {
			if i++; i == len(args) {
				return m, fmt.Errorf("%s needs a value", arg)
			}
			value = args[i]
		}
		property, setting, _ := strings.Cut(arg, "=")
		switch {
		case arg == "-config":
			m.Config = withExtension(value, ".cfg")
		case arg == "-deadlock":
			m.IgnoreDeadlock = true
		case slices.Contains(classPath, arg): // TLC finds modules in its folders
			m.Libraries = append(m.Libraries, filepath.SplitList(value)...)
		case property == "-DTLA-Library":
			m.Libraries = append(m.Libraries, filepath.SplitList(setting)...)
		case property == "-Dtlc2.tool.queue.IStateQueue":
			m.DepthFirst = setting == "StateDeque"
		case has(tuning, arg), has(tuningWithValue, arg):
		case strings.HasPrefix(arg, "-X"), strings.HasPrefix(arg, "-D"):
		case strings.HasPrefix(arg, "-"):
			return m, fmt.Errorf("TLC's flag %s is not supported; see tracecheck tlc --help", arg)
		case m.Module != "":
			return m, fmt.Errorf("TLC checks one module, and both %s and %s are named", m.Module, arg)
		default:
			m.Module = withExtension(arg, ".tla")
		}
	}
	if m.Module == "" {
		return m, errors.New("tlc needs a module, as in: tracecheck tlc -config Trace.cfg Trace.tla")
	}
	return m, nil
}

// has ignores the case of a flag, as TLC does for some: -note is -noTE.
func has(flags []string, arg string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool { return strings.EqualFold(flag, arg) })
}

func withExtension(name, extension string) string {
	return strings.TrimSuffix(name, extension) + extension
}
