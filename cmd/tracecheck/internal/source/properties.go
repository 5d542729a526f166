package source

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// This file follows java.util.Properties, and TestPropertiesAgainstJava compares the two. The usual Go library,
// magiconair/properties, differs: it does not continue a line that ends with CR LF, nor join surrogate pairs.

// properties are the settings of a Kafka client, as Java or librdkafka reads them from a file. Only those about access
// matter here.
type properties map[string]string

// verbatim are the keys that only librdkafka has. It knows no escapes, so a password may hold a backslash.
var verbatim = []string{"sasl.username", "sasl.password", "ssl.ca.location", "ssl.certificate.location", "ssl.key.location"}

// readProperties reads a file. An empty path has no properties.
func readProperties(path string) (properties, error) {
	if path == "" {
		return nil, nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	values, err := parseProperties(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s:%w", path, err)
	}
	for key, value := range values { // as Kafka's ConfigDef does
		values[key] = strings.TrimFunc(value, func(c rune) bool { return c <= ' ' })
	}
	return values, nil
}

// blanks are Java's white space within a line.
const blanks = " \t\f"

var (
	lineEnd = regexp.MustCompile(`\r\n|\r|\n`)
	// entry is a key, and its value after "=", ":" or a blank.
	entry = regexp.MustCompile(`^((?:[^\\=: \t\f]|\\.)*)[ \t\f]*[=:]?[ \t\f]*(.*)$`)
)

// parseProperties returns the entries of a file. An error begins with the number of its line, and quotes no value.
func parseProperties(text string) (properties, error) {
	values := properties{}
	lines := lineEnd.Split(strings.TrimPrefix(fromLatin1(text), "\ufeff"), -1)
	for i := 0; i < len(lines); i++ {
		line := strings.TrimLeft(lines[i], blanks)
		if line == "" || line == `\` || line[0] == '#' || line[0] == '!' {
			continue
		}
		if m := entry.FindStringSubmatch(line); slices.Contains(verbatim, m[1]) {
			values[m[1]] = m[2]
			continue
		}
		for continues(line) { // an empty line ends the value, too
			line = line[:len(line)-1]
			if i+1 < len(lines) {
				i++
				line += strings.TrimLeft(lines[i], blanks)
			}
		}
		if !wellEscaped.MatchString(line) {
			return nil, fmt.Errorf(`%d: \u needs four hexadecimal digits; write a backslash as \\`, i+1)
		}
		m := entry.FindStringSubmatch(line)
		values[unescape(m[1])] = unescape(m[2])
	}
	return values, nil
}

// fromLatin1 converts a file from ISO 8859-1, which is what Java reads. A file in UTF-8 stays as it is: it may be
// librdkafka's.
func fromLatin1(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	runes := make([]rune, len(text))
	for i := range runes {
		runes[i] = rune(text[i])
	}
	return string(runes)
}

// continues reports whether a line ends with a backslash that is not escaped.
func continues(line string) bool { return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 }

var (
	escape      = regexp.MustCompile(`(?:\\u[0-9a-fA-F]{4})+|\\.`)
	wellEscaped = regexp.MustCompile(`^(?:[^\\]|\\[^u]|\\u[0-9a-fA-F]{4})*$`)
)

// unescape undoes Java's escapes: username\="alice".
func unescape(value string) string {
	return escape.ReplaceAllStringFunc(value, func(e string) string {
		if len(e) < len(`\u0000`) {
			return strings.NewReplacer("n", "\n", "t", "\t", "r", "\r", "f", "\f").Replace(e[1:])
		}
		var units []uint16
		for _, digits := range strings.Split(e, `\u`)[1:] {
			unit, _ := strconv.ParseUint(digits, 16, 16) // the pattern has checked them
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}

// firstOf returns the first of some keys that has a value, or "".
func (p properties) firstOf(keys ...string) string {
	for _, key := range keys {
		if p[key] != "" {
			return key
		}
	}
	return ""
}
