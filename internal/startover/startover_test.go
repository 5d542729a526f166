package startover

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

// Two candidates win the first term, and two servers restart between the wins.
func TestOnlyItsOwnRestartLetsAWinnerStartOver(t *testing.T) {
	for restarted, startsOver := range map[[2]spec.ID]bool{{3, 4}: false, {1, 2}: true} {
		var e Elections
		e.Take(spec.Timeout, 1, 1, false)
		e.Take(spec.Timeout, 2, 1, false)
		e.Take(spec.BecomeLeader, 1, 1, true)
		for _, id := range restarted {
			e.Take(spec.Restart, id, 0, false)
		}
		assert.Equal(t, startsOver, e.Take(spec.BecomeLeader, 2, 1, true), "restarts of %v", restarted)
	}
}
