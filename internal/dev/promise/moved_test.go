package promise

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// TestMovedTypes uses, as a program for 93d79f12 could, the fields whose types now lie in other internal packages.
func TestMovedTypes(t *testing.T) {
	state := story.State{Adrift: []story.Standing{{Server: "a"}}, Rivals: []story.Standing{{Term: 2}}, Groups: []story.GroupState{{Leader: "b"}}}
	assert.True(t, state.Lacks("a"))

	var one, other spec.Group
	other.Adopt(one.Conventions)
	assert.Equal(t, one.Conventions, other.Conventions)
	assert.Empty(t, spec.Action{}.Guesses)
	assert.Nil(t, new(spec.Groups).Rows)
}
