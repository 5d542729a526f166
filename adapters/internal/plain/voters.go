package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A whole run of events counts majorities of the declared voters, until a line says that they change. "config" can say so too.

// reconfigures reads a change of the voters. Programs do not log one fully enough to follow it, so no majority is judged after it.
func (d *decoder) reconfigures(c spec.State) {
	if d.c.elected || d.l.isStated() { // before the first election, such a line only sets up the initial cluster
		d.learn(conventions.FixedVoters, false)
	}
	if !d.isAction() {
		return
	}
	conventions.Settle(&d.c.Recording, d.l.aboutVotersOfEntry())
	leads := d.s.leads(cmp.Or(c.CurrentTerm, d.s.term))
	d.noteChangeEntry(leads)
	if leads {
		d.c.changes++
	}
	switch {
	case !leads:
	case d.precedesChange():
		entry := spec.Entry{Index: d.position(names.Index)}
		before := d.takeLogBeforeAppend(&c, entry.Index)
		d.excuse(&c, logEnd)
		d.creates(c, before, []spec.Entry{entry})
	case d.showsLogEnd():
		d.step(spec.Observe, c)
	default:
		d.appendChange(c)
	}
}

// testLoneWin doubts a win without another's vote after such changes, if they are too few to have removed all other voters one at a time.
func (d *decoder) testLoneWin() {
	s, declared := d.s, d.c.ConfigOf(d.c.Voters)
	hasOthers := declared != nil && d.c.changes > 0 && d.c.changes+1 < declared.Quorums[0].Len()
	if hasOthers && s.backed < s.term && d.holds(conventions.Votes) {
		d.raise(loneWin(s, s.term), fmt.Sprintf(`%s wins term %d without another's vote; if it is the only voter by now, add "config" to each state`, d.c.NameOf(s.id), s.term))
	}
}

// noteBacking takes another's vote for s in a term. Its line may follow the win.
func (d *decoder) noteBacking(s *server, term uint64) {
	if s.backed = max(s.backed, term); d.c.changes > 0 {
		conventions.Settle(&d.c.Recording, loneWin(s, term))
	}
}

// loneWin names that doubt.
func loneWin(s *server, term uint64) string {
	return fmt.Sprint("lone win of ", s.id, " in term ", term)
}

// precedesChange reports whether the log on the line of a change ends right before its entry, as that of a ClientRequest has.
func (d *decoder) precedesChange() bool {
	return d.c.requestsPrecede && d.showsLogEnd() && !d.l.isAfterStep && d.position(names.Index) == d.endOnLine()+1
}

// The values of a subject of the kind changeAt.
const (
	namedChange = iota
	nextEntry   // a leader's line has had no index, and may be about an earlier entry
	clientEntry // it was, since a ClientRequest has made this one
)

// noteChangeEntry notes that the state machine need not get the entry of a change, even if that has a command.
func (d *decoder) noteChangeEntry(leads bool) {
	l, s := d.l, d.s
	d.learn(conventions.AppliesEveryEntry, false)
	switch {
	case l.has(names.Index):
		index := d.position(names.Index)
		d.show(subject{kind: changeAt, index: index, term: cmp.Or(l.number[names.EntryTerm], s.term)}, namedChange)
		makesEntry := leads && index > max(s.end, d.shared().committed)
		if index == s.lastApply+1 && !makesEntry { // an earlier line may have called it a command
			s.loadable.add(index)
		}
	case !leads:
	case d.showsLogEnd() && d.endOnLine() > s.end && !d.c.logsEarly: // a no-op or a queued command may come before it
		d.show(subject{kind: changeAt, index: d.endOnLine(), term: s.term}, nextEntry)
	case !d.showsLogEnd(), d.c.logsEarly, d.actionsPrecede(): // otherwise its log shows that it has added none
		d.show(subject{kind: changeAt, index: s.end + 1, term: s.term}, nextEntry)
	}
}

// unmarkChanges keeps the steps of a line from calling such an entry a command.
func (d *decoder) unmarkChanges() {
	if !d.c.Conventions.Denies(conventions.FixedVoters) {
		return
	}
	if d.l.event.Step == names.ClientRequest {
		made := subject{kind: changeAt, index: d.position(names.Index), term: d.s.term}
		if change, _ := d.recall(made); change.value == nextEntry {
			d.show(made, clientEntry)
		}
	}
	for a := d.head; a != nil && d.last != nil; a = a.Then {
		for i, e := range a.Entries {
			change, isChange := d.recall(subject{kind: changeAt, index: e.Index, term: cmp.Or(e.Term, d.s.term)})
			if isChange && change.value != clientEntry {
				a.Entries[i].Kind = spec.UnknownEntry
			}
		}
	}
}

// setsVoters reports whether an item of a list has a configuration with voters. A struct that is no pointer stands in every entry.
func setsVoters(l *line, item string) bool {
	if l.configPath == "" {
		return false
	}
	members, _ := header.ReadMembers(gjson.Get(item, l.configPath))
	return len(members.Voters) > 0
}

// appendChange adds the entry of a leader's change, unless the line is about one that it has already. A command on that line may only
// describe the change.
func (d *decoder) appendChange(c spec.State) {
	l, s, index := d.l, d.s, d.position(names.Index)
	switch {
	case !l.has(names.Index):
		d.creates(c, spec.State{}, nil)
	case index > max(s.end, s.commit, s.lastApply) && cmp.Or(l.number[names.EntryTerm], s.term) == s.term:
		d.creates(c, spec.State{}, []spec.Entry{{Index: index}})
	}
}

// findConfig returns the path of the configuration that a server uses, or "".
func findConfig(line gjson.Result) string {
	for _, path := range [...]string{"config", "after.config"} {
		if line.Get(path).Type == gjson.JSON {
			return path
		}
	}
	return ""
}

func (l *line) isVotersOfChange(path string) bool {
	return path == l.configPath && l.event.Step == names.Reconfigure
}

// testConfig doubts an action that shows other voters than the declared ones, although no line has changed them.
func (d *decoder) testConfig() {
	l, declared := d.l, d.c.ConfigOf(d.c.Voters)
	mayChange := l.event.Step == names.Reconfigure || !d.holds(conventions.FixedVoters)
	if d.isAction() && !d.showsVotersAndEnd() {
		d.c.showsEnds = spec.Fails
	}
	if l.configPath == "" || !d.isAction() || declared == nil || mayChange {
		return
	}
	shown, _ := header.ReadMembers(gjson.Get(jsonline.View(d.rec.Data), l.configPath))
	if shown.CommitQuorum != 0 && int(shown.CommitQuorum) <= len(shown.Voters)/2 { // a larger one is a majority too
		d.learn(conventions.CommitQuorum, true)
	}
	isKnown := func(name string) bool { return d.c.Find(name) != spec.Nil } // otherwise it may list addresses, or settings
	if !slices.ContainsFunc(shown.Voters, isKnown) {
		return
	}
	if slices.Equal(d.c.ConfigOf(shown.In(d.c.Group)).Quorums, declared.Quorums) {
		if d.c.showsEnds == spec.Unknown {
			d.c.showsEnds = spec.Holds
			conventions.NoteMayTurnToStates(&d.c.Recording)
		}
		return
	}
	d.learn(conventions.FixedVoters, false)
	d.learn(conventions.AppliesEveryEntry, false) // their entry may have had a line under another name
	about := "other voters"
	if l.event.Step == names.ClientRequest && l.has(names.Index) {
		about = l.aboutVotersOfEntry()
	}
	d.raise(about, fmt.Sprintf("%s shows other voters than the declared ones; log each change as ChangeConfiguration", d.c.NameOf(d.s.id)))
}

// showsVotersAndEnd reports whether a line has a flat state with "config", and the end of its log.
func (d *decoder) showsVotersAndEnd() bool {
	l := d.l
	return l.configPath == "config" && l.role != spec.UnknownRole && l.showsCommit() && l.hasAny(names.OwnLastIndex, names.LastIndex)
}

// aboutVotersOfEntry names that doubt if the entry of the line may be a change. A ChangeConfiguration with the same index settles it.
func (l *line) aboutVotersOfEntry() string {
	return fmt.Sprint("voters of entry ", l.number[names.Index])
}

// noteLateVotes takes the first state of a leader, and notes if the states of its voters still lack their votes. Read as mere states,
// such lines would show a win by a minority.
func (d *decoder) noteLateVotes() {
	leader, voters := d.s, d.c.ConfigOf(d.c.Voters)
	mayBeLate := d.c.logsOnEntry || d.c.earlyHandler != "" || d.actionsPrecede() // otherwise the votes are missing
	if voters == nil || !mayBeLate || !d.l.has(names.Vote) || !d.knowsOrder() {
		return
	}
	var inTime spec.Set
	for _, s := range d.c.servers {
		if s == leader || s.recorded.isOutdated || s.recorded.term > leader.term || s.recorded.term == leader.term && s.recorded.vote == leader.id {
			inTime.Add(s.id)
		}
	}
	if !voters.Quorum(inTime) {
		conventions.NoteLateVotes(&d.c.Recording)
	}
}
