package entry

import (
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
