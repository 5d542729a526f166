// Package shape says what a piece of text looks like. It uses no regular expressions, because it runs on every line.
package shape

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// Digit reports whether c is a decimal digit.
func Digit(c byte) bool { return c-'0' <= 9 }

// Letter reports whether c is an ASCII letter.
func Letter(c byte) bool { return (c|0x20)-'a' < 26 }

// Digits returns how many digits a text begins with.
func Digits(text []byte) int {
	n := 0
	for n < len(text) && Digit(text[n]) {
		n++
	}
	return n
}

// Like reports whether a text begins like an example, in which 0 stands for any digit.
func Like(text []byte, example string) bool {
	if len(text) < len(example) {
		return false
	}
	for i := range len(example) {
		if c := example[i]; c != text[i] && (c != '0' || !Digit(text[i])) {
			return false
		}
	}
	return true
}

// FourDigits is [Like] for 0000, such as a year. Every line comes here, so it takes the bytes at once.
func FourDigits(text []byte) bool {
	if len(text) < 4 {
		return false
	}
	x := binary.LittleEndian.Uint32(text)
	return x&0xf0f0f0f0 == 0x30303030 && (x+0x06060606)&0xf0f0f0f0 == 0x30303030 // see [threePairs]
}

// FewDigits reads up to seven digits at once, as the decimal places of a number with eight: 25 is 25,000,000. n is how many
// there are. It is 0 if there are more, or if the text has fewer than eight bytes.
func FewDigits(text []byte) (value int64, n int) {
	const each = 0x0101010101010101
	if len(text) < 8 {
		return 0, 0
	}
	x := binary.LittleEndian.Uint64(text) ^ '0'*each
	n = bits.TrailingZeros64((x|(x+6*each))&(0xf0*each)) / 8 % 8 // a digit stays below 16, also after adding 6
	x &= 1<<(8*uint(n)) - 1
	x = (x*10 + x>>8) & 0x00ff00ff00ff00ff // neighbours become numbers of two digits, then of four, then of eight
	x = (x*100 + x>>16) & 0x0000ffff0000ffff
	return int64(uint32(x*10000 + x>>32)), n
}

// ISOTime returns the length of the time that a text begins with, such as 2026-03-01T10:00:00.5+01:00, or 0. A blank
// may stand for the T.
func ISOTime(text []byte) int {
	const seconds = len("2026-03-01T10:00:00")
	if len(text) < seconds || text[10] != 'T' && text[10] != ' ' {
		return 0
	}
	century := Digit(text[0]) && Digit(text[1])
	if !century || !threePairs(text[2:], '-') || !threePairs(text[11:], ':') {
		return 0
	}
	n := seconds + fraction(text[seconds:])
	switch zone := text[n:]; {
	case len(zone) == 0:
	case zone[0] == 'Z':
		n++
	case zone[0] != '+' && zone[0] != '-':
	case Like(zone[1:], "00:00"):
		n += len("+00:00")
	case Like(zone[1:], "0000"):
		n += len("+0000")
	}
	return n
}

// threePairs is [Like] for 00:00:00 with any separator. Every wrapped line comes here, so it takes the eight bytes at once.
func threePairs(text []byte, separator byte) bool {
	if len(text) < 8 || text[2] != separator || text[5] != separator {
		return false
	}
	// A digit has 3 in its upper half, also after adding 6.
	const halves, threes, sixes = 0xf0f000f0f000f0f0, 0x3030003030003030, 0x0606000606000606
	x := binary.LittleEndian.Uint64(text)
	return x&halves == threes && (x+sixes)&halves == threes
}

// SyslogTime returns the length of the time that a text begins with, such as "Mar  1 10:00:00", or 0.
func SyslogTime(text []byte) int {
	const seconds = len("Mar  1 10:00:00")
	if len(text) < seconds || text[0]-'A' >= 26 || !Letter(text[1]) || !Letter(text[2]) {
		return 0
	}
	if !Like(text[3:], " 00 00:00:00") && !Like(text[3:], "  0 00:00:00") {
		return 0
	}
	return seconds + fraction(text[seconds:])
}

// RedisProcess returns the length of the "611:M " or "611:" with which a line of Redis begins, before a day such as "01 Mar".
// A short word and a dot may come first, as in the mapping of RedisRaft. It returns 0 for any other text.
func RedisProcess(text []byte) int {
	const longestWord = 8
	at := 0
	for at < min(len(text), longestWord) && Letter(text[at]) {
		at++
	}
	if at > 0 && !Like(text[at:], ".0") {
		return 0
	}
	if at > 0 {
		at += len(".")
	}
	id := Digits(text[at:])
	if at += id; id == 0 || !Like(text[at:], ":") {
		return 0
	}
	if at++; at+1 < len(text) && Letter(text[at]) && text[at+1] == ' ' {
		at += len("M ")
	}
	if day := text[at:]; len(day) < len("01 Mar 0") || !Like(day, "00 ") || !Letter(day[3]) || !Like(day[6:], " 0") {
		return 0
	}
	return at
}

func fraction(text []byte) int {
	if Like(text, ".0") || Like(text, ",0") {
		return 1 + Digits(text[1:])
	}
	return 0
}

// timeKeys are the JSON keys under which loggers write a time that may be a number.
var timeKeys = [...]string{`"ts"`, `"time"`, `"@timestamp"`, `"timestamp"`}

// HasClock reports whether a line has a time near its beginning.
func HasClock(line []byte) bool { return clockWithin(line, 256) }

// ClockFirst reports whether a text has a time in its first words.
func ClockFirst(text []byte) bool { return clockWithin(text, 32) }

func clockWithin(line []byte, n int) bool {
	head := line[:min(len(line), n)]
	for at := 0; ; at++ {
		i := bytes.IndexByte(head[at:], ':')
		if i < 0 {
			return false
		}
		at += i
		if at >= 2 && threePairs(line[at-2:], ':') {
			return true
		}
		for _, key := range timeKeys {
			if at >= len(key) && string(line[at-len(key):at]) == key {
				return true
			}
		}
	}
}

// Object reports whether a text begins like a JSON object.
func Object(text []byte) bool { return Like(text, `{"`) || Like(text, `{ "`) }

// LogLine reports whether a text looks like a whole line of a log: a JSON object, or words with a time near their
// beginning. A bare message does not, nor does a bare time.
func LogLine(text []byte) bool {
	const shortest = len("2026-03-01T10:00:00Z up")
	if Object(text) || beginsWithNanos(text) {
		return true
	}
	if len(text) < shortest || !clockWithin(text, 64) {
		return false
	}
	last := text[bytes.LastIndexByte(text[:min(len(text), 40)], ':')+1:]
	letters := 0
	for i := 0; i < len(last) && letters <= len("CEST"); i++ {
		if Letter(last[i]) {
			letters++
		}
	}
	return letters > len("CEST")
}

// BeginsLine reports whether a text is a JSON object or has its time first, perhaps after a bracket, a process id,
// klog's level or the prefix that etcd's raft gives to Go's logger.
func BeginsLine(text []byte) bool {
	if Like(text, "    0000") { // Nomad and Consul indent their lines
		text = text[4:]
	}
	if Like(text, "[0") && Like(text[1+Digits(text[1:]):], "] 0000/") { // a process id
		text = text[1+Digits(text[1:])+len("] "):]
	}
	if Object(text) || beginsWithNanos(text) || Like(text, "raft0000/00/00 ") || Like(text, `time="0000`) || SyslogTime(text) > 0 {
		return true
	}
	if RedisProcess(text) > 0 {
		return true
	}
	if len(text) > 0 && (text[0] == '[' || text[0]-'A' < 26) {
		text = text[1:]
	}
	return Digits(text) >= 4 && clockWithin(text, len("2026-03-01T10:"))
}

// beginsWithNanos reports whether a text is a line of dqlite or its library raft, whose time is the nanoseconds since 1970.
func beginsWithNanos(text []byte) bool {
	return Like(text, "LIBRAFT   0000000000000000000 ") || Like(text, "LIBDQLITE 0000000000000000000 ")
}

// Uncoloured returns a line without the escape sequences of a terminal. It never changes the bytes of line.
func Uncoloured(line []byte) []byte {
	at := bytes.IndexByte(line, escape)
	if at < 0 {
		return line
	}
	plain := make([]byte, 0, len(line))
	for at >= 0 {
		plain = append(plain, line[:at]...)
		line = line[at+sequence(line[at:]):]
		at = bytes.IndexByte(line, escape)
	}
	// Compose returns to the start of the terminal's line before it says that a container has exited.
	return bytes.TrimPrefix(append(plain, line...), []byte("\r"))
}

const escape = 0x1b

// sequence returns the length of the escape sequence that a text begins with.
func sequence(text []byte) int {
	if Like(text, "\x1b(B") { // tput sgr0
		return 3
	}
	if !Like(text, "\x1b[") {
		return 1
	}
	n := 2
	for n < len(text) && text[n] >= '0' && text[n] <= '?' {
		n++
	}
	if n < len(text) && Letter(text[n]) {
		n++
	}
	return n
}
