package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// accidents finds the starts of a server with less data than it had.
func (q *analysis) accidents(s *server) {
	all := s.split()
	var own *event    // an earlier line of its own log that shows its data
	var since instant // when it last started without data
	for k, l := range all {
		had := own
		empty, asMember := l.find(record.FoundNoData), l.find(record.FoundNoDataAsMember)
		if own == nil && l.start != nil && cmp.Or(empty, asMember) != nil {
			had = q.seenBefore(s, since, l.start)
			if had != nil && k == 1 && q.order(had, l.start) == Inferred && q.mayBeFirstStart(s, had, all[1:]) {
				had = nil
			}
		}
		if had != nil && l.start != nil && isLaterThan(had.Place, l.start.Place) { // the file has its lines in another order
			had = nil
		}
		if had != nil && empty != nil && isLaterThan(had.Place, empty.Place) { // the banner of the start has only the time of a collector
			had = nil
		}
		if q.groups > 1 { // an old copy also lacks the groups that were made after it
			asMember = nil
		}
		if q.concatenated && l.start != nil && l.start.Kind == record.ProcessStarted { // the process may be that of the next log
			had = nil
		}
		switch {
		case asMember != nil:
			q.relapse(s, l, q.wiped(s, asMember, had, Stated))
		case empty != nil && had != nil && l.start != nil && !q.joinsAnew(s, had, l, all[:k]):
			i := q.wiped(s, empty, had, q.order(had, l.start))
			if i.OtherMember = q.otherMemberRemoved(l.start); i.OtherMember != "" {
				i.assumed = assume.List{{Kind: assume.OwnNames}}
			}
			i.assumed = slices.Concat(i.assumed, q.stillMember(s, l.start), q.oneGroup(s, all[k-1], l))
			q.relapse(s, l, i)
		case empty == nil && l.start != nil && l.find(record.WasRestored) == nil:
			q.relapse(s, l, q.oldCopy(s, all[k-1], l))
		}
		if lost := cmp.Or(empty, asMember); lost != nil {
			own, since = nil, lost.at()
		}
		own = cmp.Or(own, l.find(record.HeldData), l.find(record.HeardOthers), l.tookPart())
	}
}

// oneGroup returns the guess that an empty start of a library's Raft is that of the same group as before. Unless a line names the
// program, or shows that its process had ended, it may only have started a second group.
func (q *analysis) oneGroup(s *server, before, l *incarnation) assume.List {
	hadEnded := before.events.any((*event).ends) || s.missed(timeOf(before.lastLine()), l.start.at()) != nil
	if q.system.IsEmbedded() && l.start.Kind == record.RaftStarted && !hadEnded {
		return assume.List{{Kind: assume.OneGroup}}
	}
	return nil
}

// isLaterThan reports whether the time of a line is after that of another, by more than a time with whole seconds explains.
func isLaterThan(p, other record.Place) bool {
	if timeOf(other)%instant(limit.Second) == 0 {
		return timeOf(p) > timeOf(other).plus(limit.ClockSlack)
	}
	return timeOf(p) > timeOf(other)
}

// seenBefore returns a line of another log, from an instant on, which shows that a server took part before a start. It
// prefers one that is proved to be earlier, and is nil if there is none.
func (q *analysis) seenBefore(s *server, since instant, start *event) *event {
	seen := s.reached.between(since, start.at().minus(limit.ClockSlack))
	k := slices.IndexFunc(seen, func(e *event) bool { return q.order(e, start) == Proved })
	if k < 0 {
		k = slices.IndexFunc(seen, func(e *event) bool { return !q.clocksExplain(e, start) })
	}
	if k < 0 {
		return nil
	}
	return seen[k]
}

// mayBeFirstStart reports whether a clock that is off explains why another log has a server take part before the empty start
// with which its own log begins. own are the incarnations in its own log. A server that loses its data is missed in between, while
// the other log goes on. And a log that has outlasted restarts would have the incarnation before too, if the other log reaches back
// to the founding of the cluster.
func (q *analysis) mayBeFirstStart(s *server, had *event, own []*incarnation) bool {
	start := own[0].start.at()
	if s.missed(had.at(), start.plus(limit.ClockSlack)) == nil || timeOf(had.Log.Last) < start {
		return true
	}
	witness := had.by.split()
	sawFounding := len(witness) > 1 && witness[1].find(record.FoundNoData) != nil && witness[1].start.at() <= had.at()
	return len(own) > 1 && sawFounding
}

// tookPart returns a line of an incarnation that only a server with a term or a leader writes, or nil.
func (l *incarnation) tookPart() *event {
	k := slices.IndexFunc(l.events, func(e *event) bool {
		return e.losesLeader() && e.peer != nil || e.Note.Kind == spec.Replicates || e.Note.Kind == spec.HearsLeader
	})
	if k < 0 {
		return nil
	}
	return l.events[k]
}

func (q *analysis) wiped(s *server, empty, had *event, ground Ground) *Incident {
	var i *Incident
	if q.onlyServer(s, empty) {
		i = q.lostOnlyServer(empty, ground)
	} else {
		i = q.open(Wiped, s, empty.Place, ground)
		i.Detail = EmptyStart{MayKeepVotes: q.system.StartsSealed() && empty.Group == nil} // Vault has them in a file that it has yet to open
		if q.replacedAfter(s, empty) {
			i.Next.Task = WhyDataWasGone
		} else {
			i.Next.Repair = spec.RepairMember
		}
	}
	if had != nil {
		i.cite(had.Place, TakesPart)
	}
	i.cite(empty.Place, StartsEmpty)
	return i
}

// oldCopy looks for a sign that an incarnation began with less than the server had made durable before it. It returns the
// incident, or nil.
func (q *analysis) oldCopy(s *server, before, l *incarnation) *Incident {
	found := cmp.Or(q.lowerTerm(s, before, l), q.shorterLog(s, l), q.lostOwnEntries(s, l))
	if found == nil {
		return nil
	}
	i := q.open(OldCopy, s, l.start.Place, found.ground)
	i.Detail, i.Next.Task = found.what, CopyAllNow
	i.Evidence = found.clues
	return i
}

// leaveCauseOpen reduces an accident to what was observed, unless the program is known to store its state correctly.
func (q *analysis) leaveCauseOpen(i *Incident) {
	switch i.Detail.(type) {
	case EmptyStart, LowerTerm, ShorterLog:
		if advice.IsUsersOwn(q.system) {
			i.Detail, i.Next = LostState{i.Detail}, Step{Task: CheckWhatIsStored}
		}
	}
}

// regression is a sign that a server has less than it had.
type regression struct {
	what   Detail
	clues  []Clue
	ground Ground
}

// lowerTerm says how an incarnation began in a lower term than the server's own log, or that of a leader, has shown for it.
func (q *analysis) lowerTerm(s *server, before, l *incarnation) *regression {
	now := l.find(record.TermFell)
	if n := len(before.events); now == nil && n > 0 && before.events[n-1].Kind == record.TermFell && l.start.Kind == record.RaftStarted {
		now = before.events[n-1] // some say which term they follow in before they say that they start
	}
	if stop := before.find(record.ShutDown); now != nil && stop != nil && stop.Ref < now.Proof.Ref && advice.IsUsersOwn(q.system) {
		return nil // a server that a test has killed may still print, and stores nothing
	}
	var had record.Place
	var term uint64
	ground := Proved
	if now != nil && !isLaterThan(now.Proof, l.start.Place) && (!now.Unsure || timeOf(l.start.Proof).since(timeOf(now.Proof)) >= limit.Second) {
		had = now.Proof
		term = now.Note.Of
	} else {
		now = l.find(record.ShowedTerm)
		accepted, o := s.lastAccepted(l.start.at())
		if now == nil || o == nil || s.mayHaveStarted(l.start, accepted) {
			return nil
		}
		isLower := o.group == now.Group && record.StoredTerm(now.Note.Term, now.Campaigns) < o.from.Note.Term
		if !isLower {
			return nil
		}
		had = accepted.Place
		term = o.from.Note.Term
		ground = q.order(accepted, l.start)
	}
	what := LowerTerm{Had: term, Has: now.Note.Term, Campaigns: now.Campaigns}
	clues := []Clue{{Place: had, Sign: ShowsTerm, Number: term}, {Place: now.Place, Sign: ShowsTerm, Number: now.Note.Term}}
	return &regression{what, clues, ground}
}

// mayHaveStarted reports whether a start may have come before the line of another log in which the server takes part, although its
// time is later. A host may come back with its clock ahead. Then the other log ends before the start, or has the server take part
// while its own log has it shut down.
func (s *server) mayHaveStarted(start, takesPart *event) bool {
	if takesPart.Log == start.Log {
		return false
	}
	stopped := false
	for _, e := range events(s.own).between(0, takesPart.at().minus(limit.ClockSlack)) {
		stopped = e.Kind == record.ShutDown || stopped && !e.starts()
	}
	startedSince := slices.ContainsFunc(events(s.own).between(takesPart.at().minus(limit.ClockSlack), takesPart.at().plus(limit.ClockSlack)), (*event).starts)
	return stopped && !startedSince || timeOf(takesPart.Log.Last) < start.at().minus(limit.ClockSlack)
}

// lastAccepted returns the last line before an instant which shows that the server took entries from a leader, and the
// leadership of that leader. Both are nil if there is none.
func (s *server) lastAccepted(t instant) (*event, *leadership) {
	if t == 0 { // the lines have no times
		return nil, nil
	}
	for _, e := range slices.Backward(s.reached.between(0, t)) {
		k := slices.IndexFunc(e.by.leaderships, func(o *leadership) bool { return o.heldAt(e.at()) })
		if e.Note.Kind == spec.Replicates && k >= 0 {
			return e, e.by.leaderships[k]
		}
	}
	return nil, nil
}

// shorterLog says how an incarnation began without entries that the server had acknowledged.
func (q *analysis) shorterLog(s *server, l *incarnation) *regression {
	if lost := l.find(record.LogLost); lost != nil && (l.start.Kind == record.RaftStarted || l.find(record.RaftStarted) != nil) {
		return &regression{ShorterLog{}, []Clue{{Place: l.start.Place, Sign: Starts}, {Place: lost.Place, Sign: SaysSo}}, Stated}
	}
	lacks := l.find(record.LackedEntry)
	accepted, o := s.lastAccepted(l.start.at())
	if lacks == nil || o == nil || s.mayHaveStarted(l.start, accepted) || lacks.Note.Has >= lacks.Note.Of {
		return nil
	}
	// A new leader, or one that has added the server anew, only guesses where its log ends.
	sameLeader := o.heldAt(lacks.at().plus(limit.ClockSlack)) && o.leader.runsAt(accepted.at(), lacks.at())
	if !sameLeader || len(s.members.between(accepted.at(), lacks.at().plus(limit.ClockSlack))) > 0 {
		return nil
	}
	what := ShorterLog{Had: lacks.Note.Of, Has: lacks.Note.Has}
	return &regression{what, []Clue{{Place: accepted.Place, Sign: AcceptsEntries}, {Place: lacks.Place, Sign: LacksEntries}}, q.order(accepted, l.start)}
}

// lostOwnEntries says how a former leader began an incarnation without entries that it had written itself. A leader stores an
// entry before it sends it, and its successor first asks for the last entry that it had when it was elected.
func (q *analysis) lostOwnEntries(s *server, l *incarnation) *regression {
	lacks := l.find(record.LackedEntry)
	if lacks == nil || lacks.Note.Has >= lacks.Note.Of {
		return nil
	}
	k := slices.IndexFunc(s.leaderships, func(o *leadership) bool {
		return o.from.at() < l.start.at() && o.next != nil && o.next.heldAt(lacks.at().plus(limit.ClockSlack))
	})
	if k < 0 {
		return nil
	}
	own, next := s.leaderships[k], s.leaderships[k].next
	passedOn, from := next.leader.lastAccepted(next.from.at())
	nobodyBetween := own.from.Note.Term > 0 && next.from.Note.Term == own.from.Note.Term+1
	if from != own || !nobodyBetween {
		return nil
	}
	// The successor's first success with the server must follow soon. Then it was the one who asked, for the first time.
	since := s.reached.after(next.from.at())
	k = slices.IndexFunc(since, func(e *event) bool { return e.Note.Kind == spec.Replicates })
	if k < 0 {
		return nil
	}
	mended := since[k]
	asked := mended.by == next.leader && next.heldAt(mended.at()) && mended.at() >= lacks.at() && mended.at().since(lacks.at()) <= limit.CatchingUp
	if !asked || len(s.members.between(own.from.at(), mended.at())) > 0 {
		return nil
	}
	what := ShorterLog{Had: lacks.Note.Of, Has: lacks.Note.Has, AsLeader: true}
	clues := []Clue{{Place: passedOn.Place, Sign: SendsToSuccessor}, {Place: lacks.Place, Sign: LacksEntries}}
	return &regression{what, clues, q.order(passedOn, lacks)}
}

// ranAt reports whether the log of a server shows that one process ran before an instant and after it.
func (s *server) ranAt(t instant) bool {
	k := slices.IndexFunc(s.own, func(e *event) bool { return e.at() > t })
	if k <= 0 || s.own[k].starts() {
		return false
	}
	return s.own[k-1].Kind != record.ShutDown && s.own[k-1].Kind != record.Died
}
