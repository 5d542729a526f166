package adapters

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// Mistake is something in a line that its adapter does not understand, such as a misspelt key. The text is for the person
// who wrote the instrumentation: `unknown key "current_term" in "after" (did you mean "currentTerm"?)`.
type Mistake struct {
	Rule  *spec.Rule
	About string // the part that is the same on every line; mistakes that share it are folded
	Word  string // how it is written in the line, so that a report can point at it
	Text  string
}

// Mistakes collects the mistakes of one line. One typo repeats on thousands of lines, so its text is cached.
type Mistakes struct {
	List  []Mistake // of the current line
	known map[spot]Mistake
}

// spot identifies a mistake by its place and word. For a wrong value it includes the first byte, which distinguishes
// strings, negative numbers and objects.
type spot struct {
	place, word string
	begins      byte
}

// maxMistakes is how many different mistakes are remembered.
const maxMistakes = 1000

// Reset begins a line.
func (m *Mistakes) Reset() { m.List = m.List[:0] }

// UnknownKey notes a key that the adapter does not know. The place is the key of the object that it is in, or "" at the
// top of the line. Hint says where the key belongs; if it is empty, the nearest of the known ones is suggested.
func (m *Mistakes) UnknownKey(place, key, hint string, known []string) {
	m.note(UnknownKey, spot{place, key, 0}, func() string {
		text := fmt.Sprintf("unknown key %q%s", key, within(place))
		if hint != "" {
			return text + " (" + hint + ")"
		}
		return text + DidYouMean(key, known)
	})
}

// UnknownWord notes a word where one of a list is expected: an action, a role, the type of a message. Meant is the right
// one, if it is known; otherwise the nearest is suggested.
func (m *Mistakes) UnknownWord(place, key, word, meant string, known []string) {
	m.note(UnknownValue, spot{place + "." + key, word, 0}, func() string {
		near := DidYouMean(word, known)
		if meant != "" {
			near = DidYouMean(meant, []string{meant})
		}
		if near == "" && len(known) <= 24 {
			near = "; expected one of " + strings.Join(known, ", ")
		}
		return fmt.Sprintf("unknown %s %q%s%s", key, word, within(place), near)
	})
}

// WrongValue notes a value of the wrong type or out of range. Value is how it is written.
func (m *Mistakes) WrongValue(place, key, value, want string) {
	begins := byte(' ')
	if value != "" {
		begins = value[0]
	}
	m.note(UnknownValue, spot{place, key, begins}, func() string {
		if value == "" {
			return fmt.Sprintf("%q%s is missing; expected %s", key, within(place), want)
		}
		text := fmt.Sprintf("%q%s is %s; expected %s", key, within(place), shortened(value), want)
		if digits := strings.Trim(value, `"`); digits != value && strings.Contains(want, "number") && digits != "" && strings.Trim(digits, "0123456789") == "" {
			text += "; write it without quotes"
		}
		return text
	})
}

// Explain records why a line is unusable, unless a wrong value already explains it.
func (m *Mistakes) Explain(why string) {
	if !slices.ContainsFunc(m.List, func(m Mistake) bool { return m.Rule == UnknownValue }) {
		m.note(UnknownValue, spot{word: why}, func() string { return why })
	}
}

// note adds a mistake to the line. It calls text only the first time that the mistake is seen.
func (m *Mistakes) note(rule *spec.Rule, at spot, text func() string) {
	mistake, ok := m.known[at]
	if !ok {
		if m.known == nil || len(m.known) == maxMistakes {
			m.known = make(map[spot]Mistake)
		}
		at.place, at.word = strings.Clone(at.place), strings.Clone(at.word)
		mistake = Mistake{Rule: rule, About: fmt.Sprint(at), Word: `"` + at.word + `"`, Text: text()}
		m.known[at] = mistake
	}
	m.List = append(m.List, mistake)
}

func within(place string) string {
	if place == "" {
		return ""
	}
	return fmt.Sprintf(" in %q", place)
}

// shortened cuts a value that is too long to be quoted.
func shortened(value string) string {
	const most = 60
	if len(value) <= most {
		return value
	}
	return strings.ToValidUTF8(value[:most], "") + "…"
}
