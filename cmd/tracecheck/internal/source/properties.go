package source

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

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
	return parseProperties(string(text)), err
}

// entry is a key, and its value after "=", ":" or a space.
var entry = regexp.MustCompile(`^((?:[^\\=:\s]|\\.)+)\s*[=:]?\s*(.*)$`)

func parseProperties(text string) properties {
	values := properties{}
	lines := strings.FieldsFunc(strings.TrimPrefix(text, "\ufeff"), func(c rune) bool { return c == '\n' || c == '\r' })
	for i := 0; i < len(lines); i++ {
		line := strings.TrimSpace(lines[i])
		m := entry.FindStringSubmatch(line)
		if m == nil || line[0] == '#' || line[0] == '!' {
			continue
		}
		key, value := m[1], m[2]
		if slices.Contains(verbatim, key) {
			values[key] = value
			continue
		}
		for continues(value) && i+1 < len(lines) {
			i++
			value = value[:len(value)-1] + strings.TrimSpace(lines[i])
		}
		values[key] = unescape(value)
	}
	return values
}

// continues reports whether a line ends with a backslash that is not escaped.
func continues(line string) bool { return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 }

var escape = regexp.MustCompile(`(?:\\u[0-9a-fA-F]{4})+|\\.?`)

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
