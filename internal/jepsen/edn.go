package jepsen

import (
	"bytes"
	"encoding/json"
	"strings"
)

// JSON returns a line of a history as JSON, without the space around it. A line that is not EDN stays as it is.
func JSON(line []byte) []byte {
	if line = bytes.TrimSpace(line); isEDN(line) {
		return fromEDN(line)
	}
	return line
}

// isEDN reports whether a line is an operation as Jepsen writes it to history.edn: a map, or a record such as
// #jepsen.history.Op{…}.
func isEDN(line []byte) bool {
	before, after, found := bytes.Cut(line, []byte("{"))
	isRecord := bytes.HasPrefix(before, []byte("#")) && bytes.HasSuffix(before, []byte(".Op"))
	return found && (isRecord || len(before) == 0 && bytes.HasPrefix(bytes.TrimLeft(after, " "), []byte(":")))
}

// collection is a map, vector, list or set that is still open.
type collection struct {
	isMap bool
	items int // so far; in a map, keys and values both count
	start int // of its current item in the output
}

// fromEDN rewrites a line of EDN as JSON. Keywords, symbols and all keys become strings, sets and lists become arrays, and
// tags are dropped. Broken EDN gives broken JSON.
func fromEDN(line []byte) (out []byte) {
	out = make([]byte, 0, len(line)+len(line)/4)
	open := append(make([]collection, 0, 8), collection{})
	for {
		if line = bytes.TrimLeft(line, " \t,"); len(line) == 0 {
			return out
		}
		word := line[:tokenLength(line)]
		line = line[len(word):]
		top := &open[len(open)-1]
		switch c := word[0]; {
		case c == '#' && !bytes.HasPrefix(word, []byte("##")): // a tag, or the mark of a set
			if len(word) == 1 && bytes.HasPrefix(line, []byte("{")) {
				out, line = append(top.separate(out), '['), line[1:]
				open = append(open, collection{})
			}
		case c == '{':
			out = append(top.separate(out), '{')
			open = append(open, collection{isMap: true})
		case c == '[' || c == '(':
			out = append(top.separate(out), '[')
			open = append(open, collection{})
		case c == '}' && top.isMap:
			out, open = append(out, '}'), open[:len(open)-1]
		case c == '}' || c == ']' || c == ')':
			out, open = append(out, ']'), open[:max(1, len(open)-1)]
		default:
			out = appendAtom(top.separate(out), word)
		}
	}
}

// tokenLength returns the length of the bracket, string or word at the start of line.
func tokenLength(line []byte) int {
	if line[0] == '"' {
		for i := 1; i < len(line); i++ {
			if line[i] == '\\' {
				i++
			} else if line[i] == '"' {
				return i + 1
			}
		}
	} else if i := bytes.IndexAny(line, " \t,{}[]()\""); i >= 0 {
		return max(1, i)
	}
	return len(line)
}

// separate starts the next item. If that is a value of a map, the key before it becomes a string.
func (c *collection) separate(out []byte) []byte {
	if c.isMap && c.items%2 == 1 {
		switch key := string(out[c.start:]); key[0] {
		case '"':
		case '{', '[': // no field that we read has such keys
			out = append(out[:c.start], `""`...)
		default:
			out = append(out[:c.start], `"`+key+`"`...)
		}
		out = append(out, ':')
	} else if c.items > 0 {
		out = append(out, ',')
	}
	c.items++
	c.start = len(out)
	return out
}

// appendAtom writes a scalar as JSON: nil becomes null, and :ok becomes "ok".
func appendAtom(out, word []byte) []byte {
	switch {
	case string(word) == "nil":
		return append(out, "null"...)
	case word[0] != ':' && json.Valid(word):
		return append(out, word...)
	case word[0] == ':' && !bytes.ContainsFunc(word, needsEscape):
		return append(append(append(out, '"'), word[1:]...), '"')
	}
	quoted, _ := json.Marshal(strings.TrimPrefix(string(word), ":")) // cannot fail for a string
	return append(out, quoted...)
}

func needsEscape(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }
