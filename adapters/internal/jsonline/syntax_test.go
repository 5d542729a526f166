package jsonline

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

func TestIsValid(t *testing.T) {
	nested := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	for line, want := range map[string]bool{
		`{"a":[]}`:                             true,
		`{"a":[]`:                              false,
		`{"a":1} {}`:                           false,
		nested(maxDepth):                       true,
		nested(maxDepth + 1):                   false,
		strings.Repeat("[", 1<<20):             false,
		`["` + strings.Repeat("{", 2*maxDepth): false,
		`["` + strings.Repeat(`\"{`, 1000) + `"]`:  true,
		"[" + strings.Repeat("{},", 1000) + "{}]":  true,
		"[" + strings.Repeat("{},", 1000) + "{}]]": false,
	} {
		require.Equal(t, want, IsValid([]byte(line)), "%.40s", line)
	}
}

func TestRepeatsKey(t *testing.T) {
	many := make([]string, 100)
	for i := range many {
		many[i] = fmt.Sprintf("%q:%d", fmt.Sprint("k", i), i)
	}
	for line, want := range map[string]bool{
		`{}`: false, `7`: false, `{"a":1,"b":1}`: false, `{"a":1,"a":1}`: true,
		`{"a":{"x":1},"b":{"x":2}}`: false, `{"a":{"x":1,"x":2}}`: true, `[{"x":1},{"x":2}]`: false, `[{"x":1,"x":1}]`: true,
		"{" + strings.Join(many, ",") + "}": false, "{" + strings.Join(many, ",") + `,"k99":0}`: true,
	} {
		require.Equal(t, want, RepeatsKey(gjson.Parse(line)), "%.60s", line)
	}
}

func TestDigits(t *testing.T) {
	const all = "9081726354453627180"
	for n := range len(all) + 1 {
		want, _ := strconv.ParseUint(all[:n], 10, 64)
		for _, after := range []string{"", "/", ":12345678", "/12345678", "\xb912345678", "\xff\xff\xff\xff\xff\xff\xff\xff"} {
			value, length := Digits(all[:n] + after)
			require.Equal(t, []any{want, n}, []any{value, length}, "%q", all[:n]+after)
		}
	}
}

func TestLongNumbersAreReadLikeShortOnes(t *testing.T) {
	for _, all := range []string{"9081726354453627180999999", "0081726354453627180999999"} {
		for n := range len(all) + 1 {
			for _, after := range []string{"", "}", ":12345678", "/12345678", "\xb912345678"} {
				line := "1:" + all[:n] + after
				want, wantEnd := scanUnsigned(line, 2)
				value, end := scanLongUnsigned(line, 2)
				require.Equal(t, []any{want, wantEnd}, []any{value, end}, "%q", line)
			}
		}
	}
}
