package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// hashicorp/raft and etcd-io/raft write the first configuration into the log before any election. So a whole run need not start empty.

// noteBootstrap takes a state c that shows the end of a log. The entries with which a server starts before any election need no leader.
func (d *decoder) noteBootstrap(c spec.State) {
	isFirstState := d.l.event.Step == names.Restart && d.s.writes.endShownIn == 0
	term := c.CurrentTerm
	if d.l.number[names.SnapshotIndex] > 0 { // etcd-io/raft may start from a snapshot of term 1, without a stored term
		term = max(term, c.LastTerm)
	}
	isOfFirstTerm := term <= 1 && c.LastTerm <= term           // a later one needs the profile
	precedesElections := d.c.WholeRun && !d.shared().campaigns // elsewhere, an election may lack its lines
	if isFirstState && c.LastIndex > 0 && isOfFirstTerm && precedesElections {
		d.c.Profile.BootstrapTerm = max(d.c.Profile.BootstrapTerm, 1)
	}
}
