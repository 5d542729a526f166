package entry

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

func TestLikeness(t *testing.T) {
	long := strings.Repeat("x", 2*maxText)
	for _, c := range []struct {
		logged, printed string
		want            Likeness
	}{
		{`"put a=1"`, `"put a=2"`, Unlike},
		{`"put a=1"`, `"put a=12"`, Unlike},
		{`"put a=12"`, `"put a=1"`, Beginning},
		{`"put a=12"`, `"put..."`, Printed},
		{`"put a=12"`, `"put a [...]"`, Printed},
		{`"put a=12"`, `"put…12"`, Printed},
		{`"put a=12"`, `"del..."`, Unlike},
		{`"put a=12"`, `"put a=2..."`, Unlike},
		{`"put a=12"`, `"PUT..."`, Cut},
		{`"put a=12"`, `"'put...'"`, Cut},
		{`"put <a>=12"`, `"put &lt;a..."`, Cut},
		{`"wait..."`, `"go..."`, Unlike},
		{`"add +15"`, `"add -1..."`, Unlike},
		{`"add +15"`, `"add 1..."`, Cut},
		{`"put a=12"`, `"b'put a..."`, Cut},
		{`"put a=12"`, `"b'del a..."`, Unlike},
		{`"kv:put a=12"`, `"put a..."`, Cut},
		{`"put a=12"`, `"wait... go"`, Unlike},
		{`"wait... go on"`, `"wait... go..."`, Printed},
		{`"wait... stop"`, `"wait... go"`, Unlike},
		{`"` + long + `"`, `"` + long[9:] + `..."`, Printed},
		{`"` + long + `"`, `"y` + long[9:] + `..."`, Cut},
		{`"` + long + `"`, `"'` + long[9:] + `..."`, Cut},
		{`{"k":"a","v":1}`, `"{a 1}"`, Printed},
		{`"put 日本"`, "\"put 日\xe6...\"", Printed},
		{`7`, `"7"`, Printed},
		{`7`, `8`, Unlike},
		{`{"k":"a","v":0}`, `{"k":"a"}`, Printed},
		{`{"k":"a"}`, `{"k":"a","v":0}`, Printed},
		{`{"k":"a","v":1}`, `{"k":"a"}`, Unlike},
		{`{"k":"a"}`, `{"k":"a","v":1}`, Unlike},
		{`{"k":"a","v":"abc"}`, `{"k":"a","v":"a..."}`, Printed},
		{`{"k":"a","v":"abc"}`, `{"k":"b","v":"a..."}`, Unlike},
	} {
		var all Copies
		r := NewReader(nil, Usual)
		contents := func(command string) *Contents {
			item := `{"command":` + command + "}"
			return new(r.Contents(r.PlanOf(item), item))
		}
		all.Note(spec.Entry{Index: 3, Term: 1}, contents(c.logged))
		assert.Equal(t, c.want, all.At(3).LikenessOf(contents(c.printed)), "%.40s as %.40s", c.logged, c.printed)
		assert.NotEqual(t, Printed, all.At(3+maxCopies).LikenessOf(contents(c.printed)), "no copy is kept")
		all.Note(spec.Entry{Index: 3}, contents(`"of a deposed leader"`))
		assert.Equal(t, c.want, all.At(3).LikenessOf(contents(c.printed)))
	}
}
