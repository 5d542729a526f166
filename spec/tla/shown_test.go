package tla

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// TestUpdated: what a log says of a change holds for the step that makes it, and for no other.
func TestUpdated(t *testing.T) {
	c := &Checker{module: &syntax.Module{Variables: []string{"x"}}}
	v := func(text string) value.Value {
		e, err := syntax.Expression("", text)
		require.NoError(t, err)
		x, err := Evaluate(e)
		require.NoError(t, err)
		return x
	}
	for _, u := range []struct {
		op, path, args, before, after string
		want                          value.Truth
	}{
		{"Update", `<<"a">>`, `<<1>>`, `[a |-> 0]`, `[a |-> 1]`, value.Yes},
		{"Update", `<<"a">>`, `<<1>>`, `[a |-> 0]`, `[a |-> 2]`, value.No},
		{"Update", `<<"7">>`, `<<<<1, 2>>>>`, `(7 :> {})`, `(7 :> {2, 1})`, value.Yes}, // JSON has neither sets nor keys that are numbers
		{"Update", `<<>>`, `<<<<5, 6>>>>`, `0`, `(0 :> 5 @@ 1 :> 6)`, value.Yes},       // a list that counts from 0
		{"Update", `<<>>`, `<<<<5, 6>>>>`, `0`, `(0 :> 6 @@ 1 :> 5)`, value.No},
		{"Update", `<<>>`, `<<"started">>`, `0`, `{1, 2}`, value.Maybe}, // it is about something else
		{"Update", `<<"b">>`, `<<1>>`, `[a |-> 0]`, `[a |-> 0]`, value.Maybe},
		{"AddElement", `<<>>`, `<<"r1">>`, `{}`, `{"r1"}`, value.Yes},
		{"AddElement", `<<>>`, `<<"r1">>`, `{}`, `{"r1", "r2"}`, value.No},
		{"AddElement", `<<>>`, `<<"r1">>`, `{"r1"}`, `{"r1"}`, value.Yes},
		{"AddElements", `<<>>`, `<<<<1, 2>>>>`, `{3}`, `{1, 2, 3}`, value.Yes},
		{"RemoveElement", `<<>>`, `<<1>>`, `{1, 2}`, `{2}`, value.Yes},
		{"RemoveElement", `<<>>`, `<<1>>`, `{1, 2}`, `{1, 2}`, value.No},
		{"Clear", `<<"a">>`, `<<>>`, `[a |-> {1}]`, `[a |-> {}]`, value.Yes},
		{"Clear", `<<"a">>`, `<<>>`, `[a |-> {1}]`, `[a |-> {1}]`, value.No},
		{"SetKey", `<<"t">>`, `<<1, "V">>`, `[t |-> (1 :> "N" @@ 3 :> "N")]`, `[t |-> (1 :> "V" @@ 3 :> "N")]`, value.Yes},
		{"SetKey", `<<"t">>`, `<<1, "V">>`, `[t |-> (1 :> "N" @@ 3 :> "N")]`, `[t |-> (1 :> "N" @@ 3 :> "V")]`, value.No},
		{"AppendElement", `<<>>`, `<<2>>`, `<<1>>`, `<<1, 2>>`, value.Yes},
		{"AppendElement", `<<>>`, `<<2>>`, `<<1>>`, `<<2>>`, value.No},
		{"Add", `<<>>`, `<<2>>`, `1`, `3`, value.Yes},
		{"Sub", `<<>>`, `<<2>>`, `1`, `3`, value.No},
		{"Rotate", `<<>>`, `<<2>>`, `1`, `3`, value.Maybe},
	} {
		path, _ := value.Elements(v(u.path))
		args, _ := value.Elements(v(u.args))
		claim := c.Updated(0, []Update{{Op: u.op, Path: path, Args: args}})
		got := claim.Check([]value.Value{v(u.before)}, []value.Value{v(u.after)})
		require.Equal(t, u.want, got, "%s %s %s: %s to %s", u.op, u.path, u.args, u.before, u.after)
	}
}
