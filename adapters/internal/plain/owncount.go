package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// If each answer has a line when it arrives, the file of a leader alone shows its majorities, and no clock can change them. This file
// looks for the steps that need the files of other servers after all.

// followCount takes a step of the current server, before its state is remembered.
func (d *decoder) followCount(a *spec.Action) {
	s, c := d.s, &a.After
	wins := c.Role == spec.Leader && s.role != spec.Leader
	commits := (wins || s.role == spec.Leader) && c.CommitIndex > s.commit
	isOwnEntry := !wins && s.firstOwn != 0 && c.CommitIndex >= s.firstOwn // a former leader may have counted any other
	// Until the first answer arrives, the lines of the senders count.
	needsVoters, needsFollowers := wins && !d.holds(conventions.VoteReceipts), commits && !d.holds(conventions.AckReceipts)
	if needsVoters || needsFollowers || commits && !isOwnEntry {
		conventions.NoteCountByOthers(&d.c.Recording)
	}
}

// followReach takes an answer that arrives. Without its index, a yes reaches as far as the lines of its sender have shown.
func (d *decoder) followReach(m spec.Message) {
	if m.Type == spec.AppendEntriesResponse && d.l.result != spec.Fails && !d.l.has(names.Match) {
		conventions.NoteCountByOthers(&d.c.Recording)
	}
}
