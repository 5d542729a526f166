package advice

import (
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// Quote returns a value as one word of a shell.
func Quote(value string) string { return prose.ShellWord(value) }

// Path returns a path that no program takes for a flag.
func Path(path string) string {
	if strings.HasPrefix(path, "-") {
		return "./" + path
	}
	return path
}

// Log returns the name of a log in a report as an argument of tracecheck.
func Log(name string) string {
	if name == "<stdin>" {
		return "-"
	}
	return Quote(Path(name))
}

// Prose returns a value for a sentence, in which a backquote would seem to begin a command.
func Prose(value string) string { return strings.ReplaceAll(value, "`", `\x60`) }
