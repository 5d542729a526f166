package unexplained

import (
	"bytes"
	"encoding/binary"
)

// level is how serious a logger calls a line.
type level uint8

const (
	noLevel level = iota // the line shows none
	calm                 // info and below
	warning
	failure
	fatal
)

var levelNames = map[level]string{calm: "info", warning: "warning", failure: "error", fatal: "fatal"}

// levelWords are the levels as loggers write them, in lower case.
var levelWords = map[string]level{
	"trace": calm, "trc": calm, "debug": calm, "dbg": calm, "debg": calm, "info": calm, "inf": calm, "information": calm, "notice": calm,
	"warn": warning, "warning": warning, "wrn": warning,
	"error": failure, "err": failure, "erro": failure, "severe": failure,
	"fatal": fatal, "ftl": fatal, "fatl": fatal, "crit": fatal, "critical": fatal, "panic": fatal, "dpanic": fatal, "alert": fatal, "emergency": fatal,
}

// levelLetters are the same in one letter.
var levelLetters = [256]level{'D': calm, 'I': calm, 'N': calm, 'W': warning, 'E': failure, 'F': fatal, 'C': fatal}

// levels finds the level of lines. Nearly all lines of a log have it at one of a few places, so it looks there first.
type levels struct {
	seen [6]marker
	next int // the marker that is replaced next
}

// marker is a level at a place, with the byte on each side of it.
type marker struct {
	at         int
	bits, mask uint64 // of the eight bytes there; the mask is 0 if the marker is not in use
	level      level
	end        int // of the level's word
}

// of returns the level of a line, and where its word ends.
func (l *levels) of(line []byte) (found level, end int) {
	for i := range l.seen {
		m := &l.seen[i]
		if m.at+8 <= len(line) && binary.LittleEndian.Uint64(line[m.at:])&m.mask == m.bits && m.mask != 0 {
			return m.level, m.end
		}
	}
	return l.learn(line)
}

// learn is [levels.of] for a line that fits no marker.
func (l *levels) learn(line []byte) (found level, end int) {
	found, from, end := search(line)
	if at := max(from-1, 0); from < end && at+8 <= len(line) {
		mask := ^uint64(0) >> (64 - 8*min(end+1-at, 8))
		l.seen[l.next] = marker{at, binary.LittleEndian.Uint64(line[at:]) & mask, mask, found, end}
		l.next = (l.next + 1) % len(l.seen)
	}
	return found, end
}

// header is how far into a line of text its level may stand.
const header = 160

// search finds the level of a line, and the range of its word. That is empty if the word belongs to the message.
func search(line []byte) (found level, from, end int) {
	if len(line) == 0 || line[0] == '\t' { // it continues a message, as in a stack trace
		return noLevel, 0, 0
	}
	if bytes.HasPrefix(line, []byte("Error")) || bytes.HasPrefix(line, []byte("thread '")) { // without a logger, or a panic of Rust
		return failure, 0, 0
	}
	for from < min(len(line), header) {
		if beginsObject(line[from:]) {
			return searchJSON(line, from)
		}
		if !isLetter(line[from]) {
			from++
			continue
		}
		for end = from; end < len(line) && isLetter(line[end]); {
			end++
		}
		if found = levelAt(line, from, end); found != noLevel {
			return found, from, end
		}
		from = end
	}
	return noLevel, 0, 0
}

// levelAt returns the level that a word of a line of text names. A word in lower case must be set off from the message,
// as in [error], <Error> or level=error.
func levelAt(line []byte, from, end int) level {
	before, word, after := line[:from], line[from:end], line[end:]
	if len(word) == 1 {
		afterTime := len(before) > 1 && before[len(before)-1] == ' ' && isDigit(before[len(before)-2]) && bytes.HasPrefix(after, []byte(" "))
		beginsKlog := (len(before) == 0 || before[len(before)-1] == ' ') && beginsWithDay(after)
		if afterTime || beginsKlog {
			return levelLetters[word[0]]
		}
		return noLevel
	}
	left, right := byte(' '), byte(' ')
	if len(before) > 0 {
		left = before[len(before)-1]
	}
	if len(after) > 0 {
		right = after[0]
	}
	capitals := word[len(word)-1] <= 'Z' && (left == ' ' || left == '|' || left == '[') && right != '_' && right != '='
	enclosed := left == '[' && right == ']' || left == '<' && right == '>' || left == '\t' && right == '\t'
	if capitals || enclosed || bytes.HasSuffix(before, []byte("level=")) {
		return levelCalled(word)
	}
	return noLevel
}

// beginsWithDay reports whether a text goes on as klog's lines do after their letter: "0302 10:", or the same with a year.
func beginsWithDay(text []byte) bool {
	rest := bytes.TrimLeft(text, "0123456789")
	return len(text)-len(rest) >= 4 && len(rest) > 3 && rest[0] == ' ' && rest[3] == ':'
}

func levelCalled(word []byte) level {
	var lower [len("information")]byte
	switch {
	case len(word) == 1:
		return levelLetters[word[0]]
	case len(word) > len(lower):
		return noLevel
	}
	for i, c := range word {
		lower[i] = c | 0x20
	}
	return levelWords[string(lower[:len(word)])]
}

// searchJSON is [search] for an object that begins at a place.
func searchJSON(line []byte, object int) (found level, from, end int) {
	for f := range stringFields(line, object) {
		switch string(f.key) {
		case "level", "@level", "s", "severity", "log.level", "lvl":
			if found = levelCalled(bytes.TrimRight(line[f.from:f.to], "0123456789")); found != noLevel { // MongoDB has D1 to D5
				return found, f.from, f.to
			}
		}
	}
	return noLevel, 0, 0
}

func beginsObject(text []byte) bool { return len(text) > 1 && text[0] == '{' && text[1] == '"' }

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
