package advice

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// plainWord matches what no shell expands or splits. zsh expands a word that begins with an equals sign.
var plainWord = regexp.MustCompile(`^[\w@%+:,./-][\w@%+=:,./-]*$`)

// Quote returns a value as one word of a shell. The result has no backquote and fits on a line, so a reader of a step can
// tell where its command ends.
func Quote(value string) string {
	if plainWord.MatchString(value) {
		return value
	}
	if !strings.ContainsFunc(value, needsEscape) {
		return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
	}
	var word strings.Builder
	for _, b := range []byte(value) {
		if b >= utf8.RuneSelf || needsEscape(rune(b)) || b == '\'' || b == '\\' {
			fmt.Fprintf(&word, `\%03o`, b)
		} else {
			word.WriteByte(b)
		}
	}
	return "$'" + word.String() + "'"
}

func needsEscape(r rune) bool { return r == '`' || r == utf8.RuneError || !strconv.IsPrint(r) }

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
