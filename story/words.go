package story

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/spec"
)

// Name returns a server's name for use in a sentence. A bare number needs a noun: "server 2", "n1".
func (s *Story) Name(id spec.ID) string {
	switch {
	case id == spec.Nil && len(s.Lanes) > 2: // the log has several servers
		return "a server"
	case id == spec.Nil, id == s.Unnamed, s.Group == nil:
		return unnamedServer
	}
	return subject(s.Group.Label(id))
}

// subject gives a name that is a bare number its noun.
func subject(name string) string {
	if _, err := strconv.ParseUint(name, 10, 64); err == nil && len(name) < 6 {
		return "server " + name
	}
	return name
}

// names lists servers: "n1, n2 and n3", "servers 1 and 2".
func (s *Story) names(ids []spec.ID) string {
	var words []string
	for _, id := range ids {
		words = append(words, s.Name(id))
	}
	return listed(words)
}

// listed lists names. Bare numbers get their noun once.
func listed(names []string) string {
	if len(names) == 0 {
		return "another server"
	}
	if len(names) > maxListed {
		return fmt.Sprintf("%d servers", len(names))
	}
	words, numbered := slices.Clone(names), false
	for k, name := range names {
		bare := strings.TrimPrefix(name, "server ")
		_, err := strconv.ParseInt(bare, 10, 64)
		if err == nil && len(bare) < 6 {
			words[k], numbered = bare, true
		}
	}
	switch {
	case numbered && len(names) == 1:
		return "server " + words[0]
	case numbered:
		return "servers " + list(words)
	case len(names) == 1:
		return words[0]
	}
	return list(words)
}

// maxListed is how many servers a sentence names.
const maxListed = 6

// list joins words: "1, 2 and 3".
func list(words []string) string {
	n := len(words)
	return strings.Join(words[:n-1], ", ") + " and " + words[n-1]
}

// sentence formats a text that begins with a name. Only our own words are capitalised: n1 must not become
// N1.
func sentence(format string, args ...any) string {
	return capital(fmt.Sprintf(format, args...))
}

func capital(text string) string {
	if strings.HasPrefix(text, "server") || strings.HasPrefix(text, "this server") || strings.HasPrefix(text, "a server") {
		first, size := utf8.DecodeRuneInString(text)
		return string(unicode.ToUpper(first)) + text[size:]
	}
	return text
}

func times(n int) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return thousands(n) + " times"
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	if stem, ok := strings.CutSuffix(noun, "ry"); ok {
		return thousands(n) + " " + stem + "ries" // entries
	}
	return thousands(n) + " " + noun + "s"
}

// thousands writes a number with commas.
func thousands(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// span is a time in nanoseconds.
type span int64

const (
	millisecond span = 1e6
	second      span = 1e9
	minute           = 60 * second
	hour             = 60 * minute
)

// String writes how long something took, as one would say it: "5.0 s", "3 min 20 s".
func (d span) String() string {
	switch {
	case d < millisecond:
		return fmt.Sprintf("%d µs", d/1000)
	case d < second:
		return fmt.Sprintf("%d ms", d/millisecond)
	case d < minute:
		return fmt.Sprintf("%.1f s", float64(d)/float64(second))
	case d < hour:
		return fmt.Sprintf("%d min %d s", d/minute, d%minute/second)
	case d < 48*hour:
		return fmt.Sprintf("%.1f h", float64(d)/float64(hour))
	}
	return fmt.Sprintf("%d days", d/(24*hour))
}

// bare lists servers without the noun: "1 and 2".
func (s *Story) bare(ids []spec.ID) string {
	return strings.TrimPrefix(strings.TrimPrefix(s.names(ids), "servers "), "server ")
}
