package html

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

func TestStretches(t *testing.T) {
	l, tip := spec.NewLineage(), spec.Tip{}
	for _, term := range []uint64{1, 1, 3, 4, 4, 4} {
		tip, _ = l.Extend(tip, term, 1)
	}
	assert.Equal(t, stretches{{1, 2, 1}, {3, 3, 3}, {4, 5, 4}}, stretchesOf(l, 5, 4))

	l.Saw(9, 7, 1)
	assert.Equal(t, stretches{{9, 10, 7}}, stretchesOf(l, 10, 7), "what comes before 9@7 is unknown")

	l.Extend(spec.Tip{Index: 20, Run: l.Open(8)}, 9, 1)
	assert.Equal(t, stretches{{20, 20, 8}, {21, 21, 9}}, stretchesOf(l, 21, 9), "term 8 is only known from what follows it")

	l.Saw(2, 3, 1)
	assert.Equal(t, stretches{{4, 5, 4}}, stretchesOf(l, 5, 4), "term 3 begins in two places")
}
