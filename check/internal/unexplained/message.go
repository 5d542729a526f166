package unexplained

import (
	"bytes"
	"iter"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// message is what a line says, without its time and its level. Both parts point into the line.
type message struct {
	text  []byte
	cause []byte // the field with the error; may be empty
}

// messageOf returns the message of a line whose level ends at a place.
func messageOf(line []byte, levelEnd int) message {
	inJSON := levelEnd > 0 && levelEnd < len(line) && line[levelEnd] == '"'
	if !inJSON {
		text := withoutHeader(line[levelEnd:])
		if bytes.HasPrefix(text, []byte(`msg="`)) { // logfmt
			return message{quotedAfter(text, `msg="`), quotedAfter(text, ` error="`)}
		}
		return message{text: text}
	}
	var m message
	for f := range stringFields(line, bytes.IndexByte(line, '{')+1) {
		switch value := line[f.from:f.to]; string(f.key) {
		case "msg", "@message", "message":
			if m.text == nil {
				m.text = value
			}
		case "error", "err", "errmsg":
			if m.cause == nil {
				m.cause = value
			}
		}
	}
	if len(m.text) == 0 {
		return message{text: line}
	}
	return m
}

// withoutHeader takes off what some loggers put between the level and the message: a time, a thread or a dash.
func withoutHeader(text []byte) []byte {
	for {
		text = bytes.TrimLeft(text, " \t]>:|-")
		word, rest, _ := bytes.Cut(text, []byte(" "))
		if len(rest) == 0 || !isDigit(word[0]) && word[0] != '<' || bytes.ContainsFunc(word, func(c rune) bool { return c > '@' }) {
			return text
		}
		text = rest
	}
}

// field is a key of JSON, and the range of its string.
type field struct {
	key      []byte
	from, to int
}

// stringFields yields the fields that hold a string, at any depth, from a place in a line on. It reads a line that was cut
// as far as it goes.
func stringFields(line []byte, at int) iter.Seq[field] {
	return func(yield func(field) bool) {
		var last []byte // the string before this one
		for at < len(line) {
			gap := 0
			for at+gap < len(line) && line[at+gap] != '"' {
				gap++
			}
			from := min(at+gap+1, len(line))
			text := untilQuote(line[from:])
			isValue := gap > 0 && line[at] == ':' && (gap == 1 || gap == 2 && line[at+1] == ' ')
			if isValue && !yield(field{last, from, from + len(text)}) {
				return
			}
			last, at = text, from+len(text)+1
		}
	}
}

// quotedAfter returns the value of a field of logfmt, given its start. It is empty if there is none.
func quotedAfter(text []byte, start string) []byte {
	_, value, _ := bytes.Cut(text, []byte(start))
	return untilQuote(value)
}

// untilQuote returns a text up to its first quote that is not escaped.
func untilQuote(text []byte) []byte {
	for at := 0; ; at++ {
		next := bytes.IndexByte(text[at:], '"')
		if next < 0 {
			return text
		}
		at += next
		backslashes := 0
		for backslashes < at && text[at-backslashes-1] == '\\' {
			backslashes++
		}
		if backslashes%2 == 0 {
			return text[:at]
		}
	}
}

// Of each part of a message, only the beginning counts for its key.
const keyWords, keyBytes = 20, 400

// key is equal for the messages that differ only in numbers, ids, addresses, paths and the values of fields.
func (m message) key() uint64 {
	const offsetBasis = 14695981039346656037 // of the hash FNV-1a
	return hashWords(hashWords(offsetBasis, m.text), m.cause)
}

// hashWords adds the plain words of a text to a hash.
func hashWords(sum uint64, text []byte) uint64 {
	const prime = 1099511628211
	text = text[:min(len(text), keyBytes)]
	for at, words := 0, 0; at < len(text) && words < keyWords; at++ {
		withWord, plain, from := sum, true, at
		for ; at < len(text) && text[at] > ' '; at++ {
			switch c := text[at]; {
			case isLetter(c):
				withWord = (withWord ^ uint64(c)) * prime
			case c == '=':
				plain = plain && isProse(text[from:at])
			case varies[c], c == '\'' && at == from:
				plain = false
			}
		}
		if plain && withWord != sum && at < keyBytes { // the limit may have cut off a digit
			sum = withWord
			words++
		}
	}
	return sum
}

// varies has the bytes that make a word a number, an id, an address or a path.
var varies = func() (is [256]bool) {
	for _, c := range "0123456789/@" {
		is[c] = true
	}
	return is
}()

// isProse reports whether the value of a field is part of what the message says.
func isProse(field []byte) bool {
	return string(field) == "error" || string(field) == "err"
}

var unescaper = strings.NewReplacer(`\n`, " ", `\t`, " ", `\"`, `"`, `\\`, `\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")

// String returns the message on one line.
func (m message) String() string {
	const most = 4096 // more is never shown or searched
	text := string(m.text[:min(len(m.text), most)])
	if len(m.cause) > 0 {
		text = strings.TrimRight(text, ".: ") + ": " + string(m.cause[:min(len(m.cause), most)])
	}
	return strings.Join(strings.Fields(strings.ToValidUTF8(unescaper.Replace(text), "?")), " ")
}

// exception matches the line of a stack trace that has the error.
var exception = lazy.MustCompile(`(?:^|\s)(?:[a-z]\w*\.)+([\w$]*(?:Exception|Error)\b.*)`)

// continued returns a text with the line after it, if that has its exception or the text ends with a colon.
func continued(text string, next []byte) string {
	if m := exception().FindSubmatch(next); m != nil {
		return strings.TrimRight(text, ".: ") + ": " + message{text: m[1]}.String()
	}
	if strings.HasSuffix(text, ":") {
		return text + " " + message{text: next}.String()
	}
	return text
}

// symptoms match what a peer that is gone causes in any system.
var symptoms = lazy.MustCompile(`(?i)connection (?:refused|reset|broken|lost)|broken pipe|\bEOF|time(?:d )?out|deadline|cancel|closed|no route|` +
	`unreachable|no (?:known |cluster )?leader|not (?:the )?leader|heartbeat|contact|election|\bvot|leadership|\bstep(?:p|s )|inactive|` +
	`shut(?:ting )?down|interrupted`)

// quoted is a message as a report shows it, and what its words say about it.
type quoted struct {
	text     string
	ordinary bool // its system prints it in ordinary runs
	symptom  bool // it may only follow from the fault of another server
}

func quote(text string) quoted {
	q := quoted{text: adapters.Clipped(text), ordinary: adapters.IsOrdinary(text)}
	q.symptom = !q.ordinary && symptoms().MatchString(q.text)
	return q
}
