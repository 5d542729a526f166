package unexplained

import (
	"bytes"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// message is what a line says, without its time and its level. Both parts point into the line.
type message struct {
	text  []byte
	cause []byte // the field with the error; may be empty
}

var (
	messageKeys = keys("msg", "@message", "message")
	causeKeys   = keys("errmsg", "error", "err")
)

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
	from, to := stringAt(line, messageKeys)
	if from == to {
		return message{text: line}
	}
	causeFrom, causeTo := stringAt(line, causeKeys)
	return message{line[from:to], line[causeFrom:causeTo]}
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

func keys(names ...string) (quoted [][]byte) {
	for _, name := range names {
		quoted = append(quoted, []byte(`"`+name+`":`))
	}
	return quoted
}

// stringAt returns the range of the string after the first of some keys that JSON has at any depth. It is empty if there is none.
func stringAt(json []byte, keys [][]byte) (from, to int) {
	for _, key := range keys {
		at := bytes.Index(json, key[1:]) // the search is slow if it begins with a quote
		if at < 1 || json[at-1] != '"' {
			if at = bytes.Index(json, key) + 1; at == 0 {
				continue
			}
		}
		value := bytes.TrimLeft(json[at+len(key)-1:], " ")
		if len(value) == 0 || value[0] != '"' {
			continue
		}
		from = len(json) - len(value) + 1
		return from, from + len(untilQuote(json[from:]))
	}
	return 0, 0
}

// quotedAfter returns the value of a field of logfmt, given its start. It is empty if there is none.
func quotedAfter(text []byte, start string) []byte {
	_, value, _ := bytes.Cut(text, []byte(start))
	return untilQuote(value)
}

// untilQuote returns a text up to its first quote that is not escaped.
func untilQuote(text []byte) []byte {
	for at := 0; at < len(text); at++ {
		switch text[at] {
		case '\\':
			at++
		case '"':
			return text[:at]
		}
	}
	return text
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
