package plain

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

// TestCommandsAfterAnUpgrade: release 2195d052 has hashed the first spelling of a command, so its hash must not be compared with that of a later one.
func TestCommandsAfterAnUpgrade(t *testing.T) {
	format := Mapping{}.format()
	hasHash := func(entry string, isReadFromStart bool) bool {
		d := newDecoder(new(spec.Groups), Mapping{}, format)
		d.choose("")
		d.c.isReadFromStart, d.l = isReadFromStart, withoutEvent
		l, usual := parse(format, entry), form{'"'}
		return d.entryOn(&l, &usual).HasHash
	}
	assert.False(t, hasHash(`{"data":"x","command":"put"}`, false))
	assert.True(t, hasHash(`{"command":"put","data":"x"}`, false))
	assert.True(t, hasHash(`{"data":"x","command":"put"}`, true))
}
