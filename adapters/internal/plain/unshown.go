package plain

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A line may precede its write, so the machine assumes a copy or an append that no state has shown yet. In a whole run of whole states,
// this file prevents a pass if later states do not bear that out.

const unshownCopies = "unshown copies"

// followFirstCommit tests the first commit after a yes without an index, which may have answered a heartbeat. A follower may still be
// writing while that yes is its last line. Once a handler shows its write, the machine counts the copies itself.
func (d *decoder) followFirstCommit() {
	c := d.c
	voters := c.ConfigOf(c.Voters)
	knowsVoters := voters != nil && c.changeLabel == "" && !c.Conventions.Denies(conventions.FixedVoters)
	if c.firstCommit == spec.Any || !c.WholeRun || !knowsVoters {
		return
	}
	if c.firstCommit == 0 && slices.ContainsFunc(c.servers, (*server).hidesMatch) {
		c.firstCommit = d.s.commit
	}
	var holders, mayHold spec.Set
	for _, s := range c.servers {
		switch {
		case s.end >= c.firstCommit:
			holders.Add(s.id)
			mayHold.Add(s.id)
		case s.hidesMatch() && s.recorded.hasRequest, s.recorded.isOutdated:
			mayHold.Add(s.id)
		}
	}
	switch {
	case c.firstCommit == 0:
	case voters.Quorum(holders):
		c.firstCommit = spec.Any
		conventions.Settle(&c.Recording, unshownCopies)
	case !voters.Quorum(mayHold):
		d.raise(unshownCopies, fmt.Sprintf(`entry %d is committed, and no majority shows it; add "matchIndex" to the answers to check that`, c.firstCommit))
	}
}

// hidesMatch reports whether s shows whole states, and has said yes to a request without an index.
func (s *server) hidesMatch() bool { return s.recorded.term != 0 && s.writes.reach == spec.Any }

// testOwnEntries doubts a leader whose log lacks an entry of its term that a follower has shown. Only the line of the append may still lack it.
func (d *decoder) testOwnEntries() {
	s := d.s
	mayAppend := d.l.event.Step == names.ClientRequest || d.l.event.Step == names.Append
	if !d.c.WholeRun || !d.c.Counted || mayAppend || !d.showsLogEnd() {
		return
	}
	for _, follower := range d.c.servers {
		if follower.endTerm == s.term && follower.end > s.end {
			d.raise("entry ahead", fmt.Sprintf("%s leads term %d without entry %d of that term, which %s has shown",
				d.c.NameOf(s.id), s.term, follower.end, d.c.NameOf(follower.id)))
		}
	}
}
