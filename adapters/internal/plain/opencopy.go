package plain

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file is openvote.go for entries. A handler that logs its state on entry shows its copy only on the next line of its server, and the
// leader may commit before that. So unless the handlers are known to follow their steps, a commit that needs such a copy is marked.

// openCopy is the last request of a leader that a server has handled, and not refused.
type openCopy struct {
	term, reach uint64 // the highest term and index that the request can have
	isLast      bool   // no later line shows its effect
	isUnshown   bool   // its handler is known to log on entry, and no later line has had the log
	isHidden    bool   // nor need one, since its line has neither an answer nor a log
}

// followOpenCopy takes each line of a whole run once its steps are made. commit is the index of its server before the line.
func (d *decoder) followOpenCopy(commit uint64) {
	l, s, e := d.l, d.s, &d.l.event
	mayPrecedeSteps := d.c.earlyHandler != "" || !d.c.showsVotesInTime
	lacksCopies := !d.holds(conventions.FollowerLogs) && !d.holds(conventions.Acks)
	if !mayPrecedeSteps && !lacksCopies || !d.isAction() || conventions.LogsFollowWrites(&d.c.Recording) {
		return
	}
	mayTakeEntries := e.Step == names.AppendEntries && e.Receives && !e.Response && l.result != spec.Fails
	switch {
	case mayTakeEntries && lacksCopies && l.result == spec.Unknown && !d.showsLogEnd():
		if l.hasAny(names.Entries, names.Count) && d.countOfRequest() == 0 { // a heartbeat brings no copy
			break
		}
		d.noteOpenCopy()
		s.openCopy.isHidden = true
		conventions.NoteHiddenCopy(&d.c.Recording)
	case mayTakeEntries && mayPrecedeSteps && !d.use.followsWrite() && !l.isAfterStep:
		d.noteOpenCopy()
		s.openCopy.isUnshown = !l.has(names.PrevIndex) && (d.c.logsOnEntry || d.c.logsEarly || d.c.earlyHandler != "")
	case !l.stepsDown(): // a handler may log that before it writes
		s.openCopy.isLast = false
	}
	votesByHiddenLog := lacksCopies && d.c.serverOf(s.vote).openCopy.isHidden && !l.has(names.OfferedIndex)
	if votesByHiddenLog || s.commit > commit && s.leads(s.term) && d.mayHaveCopies(lacksCopies) {
		conventions.NoteOpenCommit(&d.c.Recording, uint64(d.rec.Ref))
	}
}

// noteOpenCopy takes the line of such a handler. If that hides the sender, it may be any leader that the server can follow.
func (d *decoder) noteOpenCopy() {
	open, sender := &d.s.openCopy, d.named(names.From).id
	open.isLast = false
	var latest *server
	for _, leader := range d.c.servers {
		if leader.led >= max(d.s.term, open.term, 1) && cmp.Or(sender, leader.id) == leader.id {
			*open, latest = openCopy{term: leader.led, isLast: true}, leader
		}
	}
	switch {
	case d.l.has(names.PrevIndex) && d.l.hasAny(names.Entries, names.Count):
		open.reach = d.position(names.PrevIndex) + d.countOfRequest()
	case latest != nil:
		open.reach = d.highestOffer(latest)
	}
}

// mayHaveCopies reports whether a majority may have taken what the current server has committed. lacksCopies says that no line has shown a follower's.
func (d *decoder) mayHaveCopies(lacksCopies bool) bool {
	leader, config := d.s, d.c.ConfigOf(d.c.Voters)
	possible := spec.SetOf(leader.id)
	for _, s := range d.c.servers {
		open := s.openCopy
		if open.term >= leader.term && (open.isLast && open.reach >= leader.commit || open.isHidden && lacksCopies || s.end >= leader.commit) {
			possible.Add(s.id)
		}
	}
	return config != nil && config.Quorum(possible)
}

// takeUnshownCopy adds the write of such a handler, before a message that may hide the log ends the term of its request.
func (d *decoder) takeUnshownCopy() {
	l, s := d.l, d.s
	mayHideLog := l.event.Receives && !d.listsLog() && !l.has(names.OwnLastIndex)
	if s.openCopy.isUnshown && mayHideLog && max(l.number[names.OwnTerm], l.number[names.MessageTerm]) > s.term {
		d.takesEntries(inTerm(s.term), nil)
		s.openCopy.isUnshown = false
	}
}
