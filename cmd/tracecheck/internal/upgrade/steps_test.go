package upgrade

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

func TestSavedCopiesOfEntriesKeepTheirValues(t *testing.T) {
	const typ = "internal/ownlog/recording.group"
	first := freeze.Struct("firstCopy", freeze.Fields{"index": freeze.Number(7)})
	group := freeze.Struct(typ, freeze.Fields{"copies": freeze.Slice(first), "hasUnknownContents": freeze.Bool(true)})
	ofGroup := slices.DeleteFunc(slices.Clone(Steps), func(s freeze.Step) bool { return s.Type != typ })

	group.ApplyAll(ofGroup[1:]) // release 2195d052 has had the first

	assert.Equal(t, []*freeze.Node{first}, group.Get("copies", "first").List())
	assert.True(t, isSet(group.Get("copies"), "hasUnknownContents"))
	assert.Len(t, group.Fields, 1)
}
