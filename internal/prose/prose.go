// Package prose writes lists and numbers as they stand in an English sentence.
package prose

import (
	"fmt"
	"strings"
	"time"
)

// Integer is any count or index.
type Integer interface {
	~int | ~int32 | ~int64 | ~uint32 | ~uint64
}

// List joins words: "1, 2 and 3".
func List(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// Thousands writes a number with commas: "1,024".
func Thousands[N Integer](n N) string {
	text := fmt.Sprintf("%d", n)
	digits := len(strings.TrimPrefix(text, "-"))
	sign := len(text) - digits
	for i := digits - 3; i > 0; i -= 3 {
		text = text[:sign+i] + "," + text[sign+i:]
	}
	return text
}

// Plural writes a number with its noun: "1 entry", "1,024 entries".
func Plural[N Integer](n N, noun string) string {
	many := noun + "s"
	switch {
	case strings.HasSuffix(noun, "ry"), strings.HasSuffix(noun, "py"):
		many = strings.TrimSuffix(noun, "y") + "ies"
	case strings.HasSuffix(noun, "tch"):
		many = noun + "es"
	}
	return Thousands(n) + " " + Choose(n, noun, many)
}

// Choose returns the form of a word that goes with a number, such as "is" or "are".
func Choose[N Integer](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Moment writes a number of milliseconds since 1970 as a date: "2026-01-05 10:00:00 UTC".
func Moment(milliseconds int64) string {
	return time.UnixMilli(milliseconds).UTC().Format(time.DateTime) + " UTC"
}
