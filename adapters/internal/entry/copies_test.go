package entry

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

func TestASavedTypeStillExcusesAnotherForm(t *testing.T) {
	const item = `{"term":1,"command":"x"}`
	for kind, isCompared := range map[gjson.Type]bool{gjson.String: true, gjson.JSON: false} {
		all := Copies{first: []firstCopy{1: {index: 1, term: 1, contents: Contents{kind: kind, hasOnlyKind: true}}}}
		r, e := NewReader(nil, Usual), spec.Entry{Index: 1, Term: 1, HasHash: true}
		c := r.Contents(r.PlanOf(item), item)
		assert.Zero(t, all.Compare(&e, &c, false))
		assert.Equal(t, isCompared, e.HasHash)
	}
}

func TestACopyOfRelease2195d052HasItsValueOnlyInItsText(t *testing.T) {
	const first = `{"term":1,"key":"k","value":0}`
	for item, differs := range map[string]bool{`{"term":1,"key":"k"}`: false, `{"term":1,"key":"k","value":1}`: true} {
		saved := Contents{text: first, hash: Usual.OfCommand("", `"k"`, "0")}
		all := Copies{first: []firstCopy{1: {index: 1, term: 1, contents: saved}}}
		r, e := NewReader(nil, Usual), spec.Entry{Index: 1, Term: 1, HasHash: true}
		c := r.Contents(r.PlanOf(item), item)
		found := all.Compare(&e, &c, false)
		assert.Equal(t, differs, e.HasHash, item)
		assert.Equal(t, !differs, found.OmitsZeros, item)
	}
}

func TestALongCommandIsKnownOnlyByItsHash(t *testing.T) {
	long := strings.Repeat("x", maxText)
	for _, c := range []struct {
		first, other   string
		isSame, isSure bool
	}{
		{`{"data":"` + long + `","op":"put"}`, `{"op":"put","data":"` + long + `"}`, true, false},
		{`{"command":"a` + long + `"}`, `{"command":"b` + long + `"}`, false, true},
		{`{"key":"` + long + `","value":0}`, `{"key":"` + long + `"}`, false, false},
		{`{"command":{"v":"` + long + `","n":0}}`, `{"command":{"v":"` + long + `"}}`, false, false},
	} {
		var all Copies
		var found Comparison
		r := NewReader(nil, Usual)
		for _, item := range []string{c.first, c.other} {
			contents := r.Contents(r.PlanOf(item), item)
			found = all.Compare(&spec.Entry{Index: 1, Term: 1, HasHash: true}, &contents, false)
		}
		assert.Equal(t, c.isSame, found.Doubts == nil && found.First == "", c.first)
		assert.Equal(t, c.isSure, found.IsSure, c.first)
	}
}
