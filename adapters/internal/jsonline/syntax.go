package jsonline

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// The grammar of JSON. Each function looks at s[i:] and returns where its piece ends, or failed.
// gjson cannot do this for us: it validates only whole texts, and it recurses without a limit.

const failed = -1

// maxDepth is how deeply a line may nest. Real traces nest a few levels.
const maxDepth = 512

// IsValid reports whether a line is one JSON value that is safe to give to gjson.
func IsValid(line []byte) bool {
	s := View(line)
	end := skipValue(s, skipSpace(s, 0), maxDepth)
	return end != failed && skipSpace(s, end) == len(s)
}

// RepeatsKey reports whether any object in a valid value has a key twice.
func RepeatsKey(v gjson.Result) bool {
	if v.Type != gjson.JSON {
		return false
	}
	keys := make([]string, 0, 16)
	for key, inner := range v.ForEach {
		if RepeatsKey(inner) {
			return true
		}
		if key.Type == gjson.String {
			keys = append(keys, key.Str)
		}
	}
	slices.Sort(keys)
	return len(slices.Compact(keys)) < len(keys)
}

// at returns s[i], or 0 if i is past the end or failed.
func at(s string, i int) byte {
	if uint(i) < uint(len(s)) {
		return s[i]
	}
	return 0
}

func skipSpace(s string, i int) int {
	for c := at(s, i); c <= ' ' && (c == ' ' || c == '\t' || c == '\n' || c == '\r'); c = at(s, i) {
		i++
	}
	return i
}

// skipValue skips any value that nests at most depth levels.
func skipValue(s string, i, depth int) int {
	switch at(s, i) {
	case '"':
		return skipString(s, i)
	case '{':
		return skipNested(s, i, '}', depth)
	case '[':
		return skipNested(s, i, ']', depth)
	case 't':
		return skipWord(s, i, "true")
	case 'f':
		return skipWord(s, i, "false")
	case 'n':
		return skipWord(s, i, "null")
	}
	return skipNumber(s, i)
}

func skipWord(s string, i int, word string) int {
	if !strings.HasPrefix(s[i:], word) {
		return failed
	}
	return i + len(word)
}

// skipNested skips an object or an array.
func skipNested(s string, i int, closing byte, depth int) int {
	if depth == 0 {
		return failed
	}
	if i = skipSpace(s, i+1); at(s, i) == closing {
		return i + 1
	}
	for {
		if closing == '}' {
			if i = skipSpace(s, skipString(s, i)); at(s, i) != ':' {
				return failed
			}
			i = skipSpace(s, i+1)
		}
		switch i = skipSpace(s, skipValue(s, i, depth-1)); at(s, i) {
		case closing:
			return i + 1
		case ',':
			i = skipSpace(s, i+1)
		default:
			return failed
		}
	}
}

func skipString(s string, i int) int {
	if at(s, i) != '"' {
		return failed
	}
	if i, _ = skipText(s, i+1); i == failed {
		return failed
	}
	return i + 1
}

// skipText skips the inside of a string. It ends at the closing quote.
func skipText(s string, i int) (end int, escaped bool) {
	for ; uint(i) < uint(len(s)); i++ {
		switch c := s[i]; {
		case c > '"' && c != '\\':
		case c == '"':
			return i, escaped
		case c < ' ':
			return failed, false
		case c == '\\':
			n := escapeLength(s[i+1:])
			if n == 0 {
				return failed, false
			}
			i, escaped = i+n, true
		}
	}
	return failed, false
}

// escapeLength returns how many bytes after a backslash belong to it; 0 if they are no escape.
func escapeLength(s string) int {
	switch at(s, 0) {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return 1
	case 'u':
		if len(s) >= 5 && strings.Trim(s[1:5], "0123456789abcdefABCDEF") == "" {
			return 5
		}
	}
	return 0
}

func skipNumber(s string, i int) int {
	if at(s, i) == '-' {
		i++
	}
	if at(s, i) == '0' {
		i++
	} else {
		i = skipDigits(s, i)
	}
	if at(s, i) == '.' {
		i = skipDigits(s, i+1)
	}
	if at(s, i)|0x20 == 'e' {
		if i++; at(s, i) == '+' || at(s, i) == '-' {
			i++
		}
		i = skipDigits(s, i)
	}
	return i
}

// skipDigits skips one digit or more.
func skipDigits(s string, i int) int {
	start := i
	if i >= 0 && i+8 <= len(s) { // each half of a time stamp has about eight
		i += leadingDigits(wordAt(s, i) ^ zeros)
	}
	for uint(i) < uint(len(s)) && s[i]-'0' <= 9 {
		i++
	}
	if i == start {
		return failed
	}
	return i
}

// scanDigits skips a whole number of at most 15 digits.
func scanDigits(s string, i int) int {
	if _, end := scanUnsigned(s, i); end-i <= 15 {
		return end
	}
	return failed
}

// scanUnsigned reads a whole number of at most 19 digits, which cannot overflow.
func scanUnsigned(s string, i int) (n uint64, end int) {
	for end = i; uint(end) < uint(len(s)) && s[end]-'0' <= 9; {
		n = n*10 + uint64(s[end]-'0')
		if end++; n == 0 { // JSON has no leading zeros, so the number ends here
			break
		}
	}
	if uint(end-i-1) >= 19 {
		end = failed
	}
	return n, end
}

// scanLongUnsigned is [scanUnsigned] for a number that probably has eight digits or more. It reads eight at a time.
func scanLongUnsigned(s string, i int) (n uint64, end int) {
	for end = i; end+8 <= len(s) && leadingDigits(wordAt(s, end)^zeros) == 8; end += 8 {
		n = n*1e8 + joinDigits(wordAt(s, end)^zeros)
	}
	for ; end < len(s) && s[end]-'0' <= 9; end++ {
		n = n*10 + uint64(s[end]-'0')
	}
	if end == i || end-i > 19 || s[i] == '0' {
		return scanUnsigned(s, i)
	}
	return n, end
}

// scanPlainText reads the inside of a string that is not empty and has no escapes.
func scanPlainText(s string, i int) (found string, end int) {
	for end = i; uint(end) < uint(len(s)) && s[end] >= ' ' && s[end] != '\\'; end++ {
		if s[end] == '"' {
			if end == i {
				break
			}
			return s[i:end], end
		}
	}
	return "", failed
}

// zeros is "00000000". XOR with it turns each digit of a word into its value.
const zeros = 0x3030303030303030

// leadingDigits returns with how many values from 0 to 9 a word begins. The addition sets the top bit of any other byte.
func leadingDigits(x uint64) int {
	return bits.TrailingZeros64((x+0x7676767676767676|x)&0x8080808080808080) / 8
}

// joinDigits returns the number that eight values from 0 to 9 stand for. It joins neighbours: to pairs, to fours, to all eight.
func joinDigits(x uint64) uint64 {
	x = x * (10<<8 + 1) >> 8 & 0x00ff00ff00ff00ff
	x = x * (100<<16 + 1) >> 16 & 0x0000ffff0000ffff
	return x * (10000<<32 + 1) >> 32
}

var powersOfTen = [...]uint64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8}

// Digits reads the digits at the start of s. The value overflows if there are more than 19.
func Digits(s string) (value uint64, length int) {
	for length+8 <= len(s) {
		x := wordAt(s, length) ^ zeros
		n := leadingDigits(x)
		x <<= uint(64 - 8*n) // drop what follows the digits
		value, length = value*powersOfTen[n]+joinDigits(x), length+n
		if n < 8 {
			return value, length
		}
	}
	for ; length < len(s) && s[length]-'0' <= 9; length++ {
		value = value*10 + uint64(s[length]-'0')
	}
	return value, length
}
