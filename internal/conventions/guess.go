package conventions

import (
	"slices"
	"strings"
)

// Guess is an interpretation of a program's log that is likely but not certain. A finding that rests on one is inconclusive. The user
// confirms or denies it with one entry in a mapping, the YAML file that says how to read the log: events: {"crowned": BecomeLeader}.
type Guess struct {
	Text string // what is taken for true: `"crowned" is the step BecomeLeader`

	Section string // of a mapping: "events", "keys", "servers" or "conventions"
	Name    string // the key of the entry, as YAML: `"crowned"`
	Yes, No string // its value if the guess is right, and if it is wrong: "BecomeLeader" and "ignore"
}

// Guess returns the guess that c holds.
func (c Convention) Guess() Guess {
	return Guess{Text: c.Means(), Section: "conventions", Name: c.String(), Yes: "true", No: "false"}
}

// AfterStop returns the guess that a server still runs after the line of its stop. No entry of a mapping settles it.
func AfterStop(server string) Guess {
	return Guess{Text: "server " + server + " was still a member between its stop and its next start"}
}

// Union returns some guesses together with those of more that they lack. It changes neither list.
func Union(some, more []Guess) []Guess {
	for _, g := range more {
		if !slices.Contains(some, g) {
			some = append(slices.Clip(some), g)
		}
	}
	return some
}

// Mapping returns the lines of a mapping that confirms all the guesses, or that denies them. It has one for each section.
func Mapping(guesses []Guess, confirms bool) (lines []string) {
	var sections []string
	entries := make(map[string][]string)
	written := make(map[[2]string]bool)
	for _, g := range guesses {
		if written[[2]string{g.Section, g.Name}] { // YAML allows a key only once
			continue
		}
		written[[2]string{g.Section, g.Name}] = true
		if entries[g.Section] == nil {
			sections = append(sections, g.Section)
		}
		value := g.No
		if confirms {
			value = g.Yes
		}
		entries[g.Section] = append(entries[g.Section], g.Name+": "+value)
	}
	for _, section := range sections {
		lines = append(lines, section+": {"+strings.Join(entries[section], ", ")+"}")
	}
	return lines
}

// SettledBy joins the two parts of a question to the user, as in:
// "If that key means something else, put this line into a mapping: keys: {...}".
const SettledBy = ", put this line into a mapping: "

// UnknownEvent, followed by the name of an event, is the reason for ignoring a line that has a term or an index, but whose event we do
// not recognise. The summary counts such lines by that reason.
const UnknownEvent = "unknown event "
