package mapping

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// A sentence is a common wording for a Raft step.
type sentence struct {
	phrase lazy.Regexp
	action string
	keys   string // "role: Leader" and the like; for a vote, "to" or "from", the key of the peer
}

// sentences are tried in this order. The user reviews the result, so a wrong guess does no harm.
var sentences = []sentence{
	{lazy.MustCompile(`(?i)\b(?:became|becom(?:es|ing)|elected(?: as)?|is now|now) (?:the |a )?(?:new )?leader\b|\bwon (?:the )?election\b`),
		"BecomeLeader", "role: Leader"},
	{lazy.MustCompile(`(?i)\b(?:became|becom(?:es|ing)|is now|now) (?:a )?pre-?candidate\b`), "BecomePreCandidate", "role: PreCandidate"},
	{lazy.MustCompile(`(?i)\b(?:became|becom(?:es|ing)|is now|now) (?:a )?candidate\b|\bstart(?:s|ed|ing) (?:an? )?(?:new )?election\b`),
		"Timeout", "role: Candidate"},
	{lazy.MustCompile(`(?i)\b(?:became|becom(?:es|ing)|is now|now) (?:a )?follower\b|\bstep(?:s|ped|ping)? down\b`),
		"BecomeFollower", "role: Follower"},
	{lazy.MustCompile(`(?i)\b(?:grant(?:s|ed|ing)?|cast(?:s|ing)?) (?:its |my |a |the )?vote\b|\bvot(?:ed|es|ing) for\b`), "RespondRequestVote", "to"},
	{lazy.MustCompile(`(?i)\b(?:received|got) (?:a |the )?vote\b`), "HandleRequestVoteResponse", "from"},
	{lazy.MustCompile(`(?i)\bcommit(?:ted|s)?\b`), "AdvanceCommitIndex", ""},
	{lazy.MustCompile(`(?i)\bappl(?:ied|ies|ying)\b`), "Apply", ""},
}

// variables are the state variables to look for: the mapping key, the capture name, and a pattern for the value.
var variables = []struct {
	key, name string
	find      lazy.Regexp
}{
	{"currentTerm", "term", lazy.MustCompile(`(?i)\b(?:current[_ ]?)?term["']?\s?[=: ]\s?(\d+)`)},
	{"votedFor", "vote", lazy.MustCompile(`(?i)\bvoted?[_ ]?for\s?[=:]\s?([\w.:<>-]+)`)},
	{"lastIndex", "last", lazy.MustCompile(`(?i)\blast[_ ]?(?:log[_ ]?)?index\s?[=: ]\s?(-?\d+)`)},
	{"lastTerm", "lastTerm", lazy.MustCompile(`(?i)\blast[_ ]?(?:log[_ ]?)?term\s?[=: ]\s?(\d+)`)},
	{"commitIndex", "commit", lazy.MustCompile(`(?i)\bcommit(?:ted)?[_ ]?(?:index|idx|to|up to)?\s?[=: ]\s?(-?\d+)`)},
	{"index", "index", lazy.MustCompile(`(?i)\b(?:entry|index)\s?[=: ]\s?(\d+)`)},
}

// proposal is a guessed item of lines.
type proposal struct {
	text  string // its YAML
	step  int    // index into sentences; lines that only show a state come last
	like  string // the first line that it matches
	lines int    // how many lines it matches
}

// propose returns the kinds of lines in a log. The first matching pattern wins, so they are sorted by sentence, and
// the most detailed come first. message extracts the text to match.
func propose(lines [][]byte, message func([]byte) string, s servers) (list []proposal) {
	at := make(map[string]int) // by text
	for _, line := range lines {
		if !consensusWords().Match(line) {
			continue
		}
		text, step := proposeRow(message(line), line, s)
		if text == "" {
			continue
		}
		i, known := at[text]
		if !known {
			i = len(list)
			at[text] = i
			list = append(list, proposal{text: text, step: step, like: string(line)})
		}
		list[i].lines++
	}
	slices.SortStableFunc(list, func(a, b proposal) int { return cmp.Compare(b.lines, a.lines) })
	list = list[:min(len(list), 20)]
	slices.SortStableFunc(list, func(a, b proposal) int {
		return cmp.Or(cmp.Compare(a.step, b.step), cmp.Compare(len(b.text), len(a.text)))
	})
	return list
}

// piece is a byte range of a message, with the pattern that will match it.
type piece struct {
	start, end int
	pattern    string
}

// proposeRow returns the YAML for a line and the index of its sentence, or "" if the line is not understood.
func proposeRow(message string, line []byte, s servers) (text string, step int) {
	var pieces []piece
	values := make(map[string]string) // by key of the state
	fields := ""
	for _, v := range variables {
		if m := v.find().FindStringSubmatchIndex(message); m != nil {
			pieces = append(pieces, piece{m[0], m[1], regexp.QuoteMeta(message[m[0]:m[2]]) + "(?P<" + v.name + ">" + classOf(message[m[2]:m[3]]) + ")"})
			values[v.key] = "$" + v.name
		} else if path := fieldOf(line, v.key, v.name); path != "" && s.json() {
			fields += fmt.Sprintf(", %s: %s", v.name, path)
			values[v.key] = "$" + v.name
		}
	}
	index := values["index"]
	delete(values, "index")
	for i, step := range sentences {
		m := step.phrase().FindStringIndex(message)
		if m == nil || strings.HasSuffix(strings.ToLower(message[:m[0]]), "pre-") { // a pre-vote binds nobody
			continue
		}
		keys := ""
		switch {
		case step.action == "AdvanceCommitIndex" && values["commitIndex"] == "" && index == "", step.action == "Apply" && index == "":
			continue
		case step.action == "AdvanceCommitIndex" && values["commitIndex"] == "":
			values["commitIndex"] = index
		case step.action == "Apply":
			keys = "\n    index: " + index
		case step.keys == "to" || step.keys == "from":
			peer, ok := peerIn(message, m[1], s)
			if !ok || values["currentTerm"] == "" {
				continue
			}
			pieces = append(pieces, peer)
			keys = fmt.Sprintf("\n    message: {%s: $peer, term: $term, success: \"true\"}", step.keys)
		case step.keys != "":
			values["role"] = strings.TrimPrefix(step.keys, "role: ")
		}
		pieces = append(pieces, piece{m[0], m[1], regexp.QuoteMeta(message[m[0]:m[1]])})
		return rowYAML(pieces, step.action, fields, keys, values), i
	}
	if len(values) < 2 {
		return "", 0
	}
	if len(pieces) == 0 { // all values are fields, and the message names the line
		words := strings.TrimRight(beforeDigits().FindString(message), " ")
		if words == "" {
			return "", 0
		}
		pieces = append(pieces, piece{0, len(words), "^" + regexp.QuoteMeta(words)})
	}
	return rowYAML(pieces, "Observe", fields, "", values), len(sentences) // a line that shows the state now and then
}

func (s servers) json() bool { return slices.Contains(serverPaths, s.place) }

// fieldOf returns the JSON key that matches one of names, ignoring case and underscores, or "".
func fieldOf(line []byte, names ...string) string {
	if len(line) == 0 || line[0] != '{' {
		return ""
	}
	found := ""
	gjson.ParseBytes(line).ForEach(func(key, v gjson.Result) bool {
		plain := strings.ToLower(strings.ReplaceAll(key.Str, "_", ""))
		if (v.Type == gjson.Number || v.Type == gjson.String) && simpleKey().MatchString(key.Str) &&
			slices.ContainsFunc(names, func(name string) bool { return strings.ToLower(name) == plain }) {
			found = key.Str
		}
		return found == ""
	})
	return found
}

var simpleKey = lazy.MustCompile(`^\w+$`)

var beforeDigits = lazy.MustCompile(`^[^\d"']*`)

// peerIn finds a server's name after position from. The piece includes the word before the name.
func peerIn(message string, from int, s servers) (piece, bool) {
	for _, word := range nameLike().FindAllStringIndex(message[from:], -1) {
		start, end := from+word[0], from+word[1]
		if slices.Contains(s.names, message[start:end]) {
			if words := strings.TrimRight(message[from:start], " "); strings.Contains(words, " ") {
				from += strings.LastIndex(words, " ") + 1
			}
			return piece{from, end, regexp.QuoteMeta(message[from:start]) + `(?P<peer>[\w.:-]*\w)`}, true
		}
	}
	return piece{}, false
}

var nameLike = lazy.MustCompile(`[\w.:-]*\w`)

// classOf returns an expression for values that look like this one.
func classOf(value string) string {
	if strings.Trim(value, "-0123456789") == "" {
		return `-?\d+`
	}
	return `[\w.:<>-]+`
}

var references = lazy.MustCompile(`\$(\w+)`)

// rowYAML formats a proposal as YAML. It drops overlapping pieces and their values, and returns "" if the step needs
// one of them.
func rowYAML(pieces []piece, action, fields, keys string, values map[string]string) string {
	slices.SortFunc(pieces, func(a, b piece) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(b.end, a.end)) })
	pattern, end := "", -1
	for _, p := range pieces {
		if p.start < end {
			continue
		}
		if end >= 0 && p.start > end {
			pattern += ".*?"
		}
		pattern += p.pattern
		end = p.end
	}
	defined := func(name string) bool {
		return strings.Contains(pattern, "<"+name+">") || strings.Contains(fields, " "+name+": ")
	}
	for _, name := range references().FindAllStringSubmatch(keys, -1) {
		if !defined(name[1]) {
			return ""
		}
	}
	out := fmt.Sprintf("  - pattern: '%s'\n    action: %s", strings.ReplaceAll(pattern, "'", "''"), action)
	if fields != "" {
		out += "\n    fields: {" + fields[2:] + "}"
	}
	out += keys
	var after []string
	for _, key := range []string{"role", "currentTerm", "votedFor", "lastIndex", "lastTerm", "commitIndex"} {
		name, variable := strings.CutPrefix(values[key], "$")
		if name != "" && (!variable || defined(name)) {
			after = append(after, key+": "+values[key])
		}
	}
	if len(after) > 0 {
		out += "\n    after: {" + strings.Join(after, ", ") + "}"
	}
	if action == "RespondRequestVote" {
		out += durableHint
	}
	return out + "\n"
}

// durableHint follows a proposed vote. It is only a hint, because the log cannot show whether it is true. If a server
// logs a vote and crashes before writing it, it may vote again, and a wrong guess would report that.
const durableHint = `
    # To find double votes, replace the line above with these two, and update the test below.
    # Do that only if the vote is on disk before it is logged.
    # after: {currentTerm: $term, votedFor: $peer}
    # durable: true`
