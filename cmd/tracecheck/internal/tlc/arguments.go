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

// WithEnvironment puts before some arguments what Java would take from the environment: the properties in its two
// variables for options, and CLASSPATH unless an argument replaces that.
func WithEnvironment(args []string, getenv func(string) string) []string {
	options := strings.Fields(getenv("JAVA_TOOL_OPTIONS") + " " + getenv("JDK_JAVA_OPTIONS"))
	options = slices.DeleteFunc(options, func(option string) bool { return !strings.HasPrefix(option, "-D") })
	replaced := slices.ContainsFunc(args, func(arg string) bool { return arg == "-jar" || slices.Contains(classPath, arg) })
	if path := getenv("CLASSPATH"); path != "" && !replaced {
		options = append(options, "-cp", path)
	}
	return append(options, args...)
}

// Parse reads the arguments of TLC, which those of Java may precede.
func Parse(args []string) (m check.Model, err error) {
	var library []string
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
		case property == "-DTLA-Library": // the last one counts, as for any property
			library = filepath.SplitList(setting)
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
	m.Libraries = append(library, m.Libraries...)
	return m, nil
}

// has ignores the case of a flag, as TLC does for some: -note is -noTE.
func has(flags []string, arg string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool { return strings.EqualFold(flag, arg) })
}

func withExtension(name, extension string) string {
	return strings.TrimSuffix(name, extension) + extension
}
