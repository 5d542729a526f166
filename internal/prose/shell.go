package prose

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// plainWord matches what no shell expands or splits. zsh expands a word that begins with an equals sign.
var plainWord = regexp.MustCompile(`^[\w@%+:,./-][\w@%+=:,./-]*$`)

// ShellWord returns a value as one word of a shell. The result has no backquote and fits on a line, so a reader of a step can
// tell where its command ends.
func ShellWord(value string) string {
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
