package jepsen

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// read returns a word for each record that is no remark.
func read(text string) (all []string) {
	r := Reader{Yield: func(record *Record) {
		switch record.What {
		case Operation:
			all = append(all, fmt.Sprint(record.Line, " ", record.Process, " ", record.Type, " ", record.F, " ", record.Value))
		case Broken:
			all = append(all, fmt.Sprint(record.Line, " ", record.Err))
		case Stray:
			all = append(all, fmt.Sprint(record.Line, " stray"))
		}
	}}
	for i, line := range strings.Split(text, "\n") {
		r.Line(uint64(i+1), []byte(line))
	}
	r.End()
	return all
}

var swaps = []string{
	`{:index 5, :time 6000000, :type :ok, :process 1, :f :cas, :value [6 7]}`,
	`#jepsen.history.Op{:index 5, :time 6000000, :type :ok, :process 1, :f :cas, :value [6 7]}`,
	`[{ :type :ok :process 1 :f :cas :value (6 7)}]`,
	"({:type :ok, ; it has returned\n  :process 1, :f :cas, :error [\\( \\\" \"a\nb\" {\"k\" :v}]\n  :value\n  [6N #_ 0 +7]})",
	` {"type":"ok","process":1,"f":"cas","value":[6,7]},`,
	"{\n\"type\" : \"ok\",\n\"process\":1,\"f\":\"cas\",\"value\":[\n6.0,\n7\n]\n}",
	`{"type":":ok","process":"1","f":":cas","value":[6,7]}]`,
	`{"name": "x", "history": [{"type":"ok","process":1,"f":"cas","value":[6,7]}]}`,
	"1\t:ok\t:cas\t[6 7]",
	"INFO  jepsen.util - 1\t:ok\t:cas\t[6 7]\t[:retried 2]\r",
	"2031-03-04 08:00:01,123{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1   :ok     :cas    [6 7]",
}

func TestForms(t *testing.T) {
	for _, text := range swaps {
		require.Equal(t, []string{"1 1 ok cas [6 7]"}, read(text), text)
	}
}

func TestWhatIsNoEvent(t *testing.T) {
	const next = "\n{:type :ok, :process 2, :f :read, :value nil}"
	for text, want := range map[string]string{
		`{:type :ok, :process 1, :f :cas, :value [6`:            ErrCut.Error(),
		`{:type :ok, :process 1, :f :write, :value "a`:          ErrCut.Error(),
		"{:type :ok, :process 1, :f :write, :value \"a\nb\"}":   ErrCut.Error(),
		`ocess 1, :f :cas, :value [6 7]}`:                       ErrCut.Error(),
		"1\t:ok\t:cas\t[6 ":                                     ErrCut.Error(),
		"1\t:ok\t:cas":                                          ErrCut.Error(),
		`{"type":"done","process":1,"f":"cas"}`:                 ErrIncomplete.Error(),
		`{"type":"ok","value":` + strings.Repeat("[", 10000000): ErrDeep.Error(),
		`{:type :ok, :value ` + strings.Repeat("#_", 1000000):   ErrDeep.Error(),
		"$ cat history.edn":                                     "stray",
		"```":                                                   "stray",
	} {
		got := read(text + next)
		require.Len(t, got, 2, "%.80s", text)
		require.Equal(t, "1 "+want, got[0])
		require.Contains(t, got[1], "2 ok read nil", "the reader goes on")
	}
	require.Empty(t, read("INFO jepsen.core - Running test:\n{:name \"kv\"\n :op {:type :ok, :process 1, :f :read}}"))
}

func TestEquality(t *testing.T) {
	value := func(text string) Value {
		v, _, err := new(parser).feed(text)
		require.NoError(t, err)
		return v
	}
	classes := [][]string{
		{"#{1 2}", "#{2 1}"}, {"[1 2]", "(1 2)", "[1N, 2]"}, {"[2 1]"}, {"1"}, {"1.0", "1.00", "1e0"}, {`"1"`}, {":a"}, {`"a"`, `"\u0061"`},
		{"{[1] 2, [3] 4}", "{[3] 4 [1] 2}"}, {"{[1] 4, [3] 2}"}, {"nil"}, {`""`},
	}
	for i, class := range classes {
		for k, others := range classes {
			for _, other := range others {
				require.Equal(t, i == k, value(class[0]).Equal(value(other)), "%s and %s", class[0], other)
				require.Equal(t, i == k, value(class[0]).String() == value(other).String(), "%s and %s", class[0], other)
			}
		}
	}
}

func TestTimes(t *testing.T) {
	for _, text := range []string{"1790000000.25", "2026-09-21T14:13:20.25Z", "2026-09-21 16:13:20.250+02:00", "2026-09-21T14:13:20,25+0000"} {
		require.Equal(t, Time{1790000000, 250000000, true}, timeOf(Value{Text: text}), text)
	}
	require.False(t, timeOf(Value{Text: "noon"}).Known)
}

func FuzzParse(f *testing.F) {
	for _, text := range swaps {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		read(string(text))
		require.LessOrEqual(t, Start(text), len(text))
		if form, _, err := new(parser).feed(string(text)); err == nil && form.Kind == Map && !strings.Contains(string(text), "0") {
			require.True(t, json.Valid(form.appendJSON(nil)))
		}
	})
}
