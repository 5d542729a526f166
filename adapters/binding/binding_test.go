package binding

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

const lock = `---- MODULE Lock ----
CONSTANTS Client, Lck, None
VARIABLE holder
Init == holder = [l \in Lck |-> None]
Acquire(c, l) == holder[l] = None /\ holder' = [holder EXCEPT ![l] = c]
Next == \E c \in Client, l \in Lck : Acquire(c, l)
====`

func module(t *testing.T) (*syntax.Module, tla.Options) {
	m, err := syntax.Parse("Lock.tla", []byte(lock), nil)
	require.NoError(t, err)
	o, err := tla.Configure(m, nil)
	require.NoError(t, err)
	return m, o
}

// TestMistakes: an error in a mapping file names the place in it.
func TestMistakes(t *testing.T) {
	m, o := module(t)
	for _, n := range m.Constants {
		o.Constants[n] = value.SetOf(value.Int(1))
	}
	c, err := tla.New(m, o)
	require.NoError(t, err)
	for file, want := range map[string]string{
		"spec: Lock.tla": "map.yaml:1:1: the file needs either lines (for a text log) or event and steps (for a JSON log)",
		"lines: [{pattern: '(', step: 'Acquire($c, $l)'}]":         "map.yaml:1:19: error parsing regexp: missing closing ): `(`",
		"lines: [{pattern: 'x', step: 'Acquire(1, '}]":             "map.yaml:1:30: unexpected end of the file",
		"lines: [{pattern: 'x', step: 'Steal(1)'}]":                "map.yaml:1:30: Next has no action Steal",
		"lines: [{pattern: 'x', step: '-', shows: ['owner = 1']}]": "map.yaml:1:43: owner is not defined",
		"event: $e\nsteps:\n  a: sent letters":                     "map.yaml:3:6: letters is not a variable",
		"event: $e\nshows:\n  - holder[1] #  2\nsteps: {}":         "map.yaml:3:5: put this value into quotation marks: without them, # begins a comment",
		"lnes: []": `map.yaml:1:1: unknown field "lnes"`,
	} {
		b, err := Parse("map.yaml", []byte(file))
		if err == nil {
			err = b.Bind(c)
		}
		assert.EqualError(t, err, want, file)
	}
}

// TestComplete: what is in the constants of a specification is read from the log.
func TestComplete(t *testing.T) {
	lines := strings.Split(`{"event": "Acquire", "event_args": ["bob", "disk"]}
{"event": "Acquire", "event_args": ["amy", "tape"]}`, "\n")
	each := func(do func([]byte)) error {
		for _, l := range lines {
			do([]byte(l))
		}
		return nil
	}
	m, o := module(t)
	require.NoError(t, Complete(m, &o, Own(), false, each))
	require.Equal(t, "{amy, bob} {disk, tape} None", o.Constants["Client"].String()+" "+o.Constants["Lck"].String()+" "+o.Constants["None"].String())

	lines[1] = `{"event": "Acquire", "event_args": ["amy"]}`
	_, o = module(t)
	require.EqualError(t, Complete(m, &o, Own(), false, each), "say what the constant Lck of Lock is, in Lock.cfg or with --config FILE: "+
		"not every line with Acquire shows the argument that is taken from it")
	require.EqualError(t, ask(m, []string{"Client", "Lck"}, "why"), "say what the constants Client and Lck of Lock are, in Lock.cfg or with --config FILE: why")
}

// TestNumbersAsKeys: 17 and "17" are one member. As two, a step would change one of them and the
// line would be compared with the other.
func TestNumbersAsKeys(t *testing.T) {
	for log, want := range map[string]value.Value{
		`{"event": "Acquire", "event_args": ["bob", 17], "holder": {"17": "bob", "18": "None"}}`:                         value.Open(value.Int(17), value.Int(18)),
		`{"event": "Acquire", "event_args": ["bob", "17"], "holder": {"17": "bob"}}`:                                     value.Open(value.String("17")),
		`{"event": "Acquire", "event_args": ["bob", "17"], "holder": [{"op": "Update", "path": [17], "args": ["bob"]}]}`: value.Open(value.String("17")),
	} {
		m, o := module(t)
		require.NoError(t, Complete(m, &o, Own(), false, func(do func([]byte)) error { do([]byte(log)); return nil }))
		assert.True(t, value.Identical(want, o.Constants["Lck"]), "%s\nLck is %s", log, o.Constants["Lck"])
	}
}

// TestOwnLines: what becomes of lines that are no steps.
func TestOwnLines(t *testing.T) {
	m, o := module(t)
	for _, n := range m.Constants {
		o.Constants[n] = value.SetOf(value.Int(1))
	}
	c, err := tla.New(m, o)
	require.NoError(t, err)
	b := Own()
	require.NoError(t, b.Bind(c))
	for line, want := range map[string]adapters.Outcome{
		`{"event": "acquire", "event_args": [1, 1]}`: {},
		`{"holder": {"1": 1}}`:                       {},
		`{"event": "Steal"}`:                         {Verdict: adapters.Unrecognised, Why: "no action is called Steal"},
		`{"level": "info"}`:                          {Verdict: adapters.Unrecognised, Why: "neither an event nor a variable"},
		`[]`:                                         {Verdict: adapters.Unrecognised, Why: "not a JSON object"},
		`{"event": "Acq`:                             {Verdict: adapters.Damaged, Why: "not JSON"},
	} {
		require.Equal(t, want, b.Read([]byte(line), &tla.Event{}, &Memory{}), line)
	}
}

// TestShipped: the mapping files that come with the samples are in order.
func TestShipped(t *testing.T) {
	files, err := filepath.Glob("../../samples/spec/*/*.yaml")
	require.NoError(t, err)
	require.Greater(t, len(files), 2)
	for _, f := range files {
		text, err := os.ReadFile(f)
		require.NoError(t, err)
		_, err = Parse(f, text)
		require.NoError(t, err)
	}
}

// TestProposeRareLine: the pattern for a line that occurs once also fits other names.
func TestProposeRareLine(t *testing.T) {
	actions := []tla.Action{{Name: "Begin", Params: []string{"t"}}, {Name: "Abort", Params: []string{"t"}}}
	file := Propose("M.tla", actions, bytes.Split([]byte("t1 begins\nt2 begins\nt2 aborts"), []byte("\n")))
	require.Contains(t, string(file), `{pattern: '(?P<t>\w+) aborts', step: 'Abort($t)'}`)
}
