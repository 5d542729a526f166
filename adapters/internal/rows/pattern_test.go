package rows

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestAsRegexp compares a pattern with the regular expression whose gaps are as short as they can be.
func TestAsRegexp(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2))
	pieces := [][2]string{{"a", "a"}, {"b", "b"}, {"ab", "ab"}, {" ", " "}, {"*", ".*?"}, {"*", ".*?"}, {"{command}b", "(.*?)b"}, {" {server} ", ` ([^\s;]+) `}, {"={index};", `=(\d+);`}}
	letters := []string{"a", "b", " ", "\n", "=1;", "=23;", "=", "4"}
	fitting := 0
	for range 3000 {
		source, expression := "", ""
		for range 1 + dice.IntN(5) {
			piece := pieces[dice.IntN(len(pieces))]
			source, expression = source+piece[0], expression+piece[1]
		}
		p, err := parsePattern(source)
		require.NoError(t, err)
		re := regexp.MustCompile("^(?s)" + expression + "$")
		for range 20 {
			text := ""
			for range dice.IntN(8) {
				text += letters[dice.IntN(len(letters))]
			}
			var found []capture
			var got []string
			if p.fit(text, &found) {
				fitting++
				got = []string{text}
				for _, c := range found {
					got = append(got, c.text)
				}
			}
			require.Equal(t, re.FindStringSubmatch(text), got, "%q on %q", source, text)
		}
	}
	require.Greater(t, fitting, 3000)
}

// TestManyStars would not end if a gap were ever tried twice: there are more than 10^150 ways to place these.
func TestManyStars(t *testing.T) {
	for _, piece := range []string{"*a", "{server}a", "*a{index}"} {
		p, err := parsePattern(strings.Repeat(piece, 50) + "*b")
		require.NoError(t, err)
		var found []capture
		text := strings.Repeat("a1", 100_000)
		require.False(t, p.fit(text, &found))
		require.True(t, p.fit(text+"b", &found))
	}
}

// BenchmarkManyStars shows that the time of a byte does not grow with the length of the line.
func BenchmarkManyStars(b *testing.B) {
	p, err := parsePattern(strings.Repeat("*a{index}", 50) + "*a{index}b*")
	require.NoError(b, err)
	for _, length := range []int{1e3, 1e4, 1e5, 1e6} {
		text := strings.Repeat("a1", length/2)
		b.Run(strconv.Itoa(length), func(b *testing.B) {
			b.SetBytes(int64(length))
			var found []capture
			for b.Loop() {
				found = found[:0]
				p.fit(text, &found)
			}
		})
	}
}
