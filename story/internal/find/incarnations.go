package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// incarnation is the time of one process, as far as its log shows it.
type incarnation struct {
	start  *event // nil if the log begins later
	events events // without the start
}

// find returns the first event of a kind, or nil.
func (l *incarnation) find(kind record.ObservationKind) *event {
	if i := slices.IndexFunc(l.events, func(e *event) bool { return e.Kind == kind }); i >= 0 {
		return l.events[i]
	}
	return nil
}

// showsProcess reports whether an incarnation has a line that is surely the server's own. A bare error, or a line without a time, may
// be from the shell that starts it.
func (l *incarnation) showsProcess() bool {
	return slices.ContainsFunc(l.events, func(e *event) bool {
		isDatedMessage := !e.Guessed && e.Kind != record.NamedError
		return isDatedMessage || e.Group != nil || e.ends()
	})
}

// split divides the events of a server into incarnations. A start of Raft begins one only if the log has no line for the start
// of a process, or after a shutdown message.
func (s *server) split() []*incarnation {
	declared := slices.ContainsFunc(s.own, func(e *event) bool { return e.Kind == record.ProcessStarted })
	now, ended := &incarnation{}, false
	all := []*incarnation{now}
	for _, e := range startsFirst(s.own) {
		ended = ended || e.ends()
		otherGroup := now.start != nil && now.start.Group != e.Group
		raftShowsProcess := ended || !declared && !otherGroup
		if e.Kind == record.ProcessStarted || e.Kind == record.RaftStarted && raftShowsProcess {
			now, ended = &incarnation{start: e}, false
			all = append(all, now)
			continue
		}
		now.events = append(now.events, e)
	}
	return all
}

// dropCopiedStarts takes a start without a time from the events of a server if the next one follows at once. A stream that broke
// before the first line of Raft has then been attached again.
func (s *server) dropCopiedStarts() {
	var copies events
	for k := 1; k < len(s.own); k++ {
		first, second := s.own[k-1], s.own[k]
		areStarts := first.Kind == record.ProcessStarted && second.Kind == record.ProcessStarted
		isAtOnce := first.at() == timeOf(first.Proof) || second.at().distanceTo(first.at()) < limit.MinRest
		if areStarts && second.Guessed && isAtOnce {
			copies = append(copies, first)
			second.Observation = new(*second.Observation)
			second.Proof = first.Proof
		}
	}
	s.own, s.starts = slices.DeleteFunc(s.own, copies.hasLineOf), slices.DeleteFunc(s.starts, copies.hasLineOf)
}

// incarnationsFrom returns the incarnation that has written a line, and all later ones. The line must not be a start or a death.
func (e *event) incarnationsFrom() []*incarnation {
	all := e.by.split()
	return all[slices.IndexFunc(all, func(l *incarnation) bool { return slices.Contains(l.events, e) }):]
}

// startsFirst returns the events with each failed start in the order in which it happened; see [spec.Note.BeforeStart].
func startsFirst(events []*event) []*event {
	events = slices.Clone(events)
	for i := 1; i < len(events); i++ {
		death, start := events[i-1], events[i]
		mayBeHeldBack := death.Kind == record.Died && death.Note.BeforeStart && start.Kind == record.ProcessStarted
		if !mayBeHeldBack || runsOn(events[i+1:]) { // a version may also drop the log of a failed start
			continue
		}
		dated := *death.Observation
		dated.Time = max(dated.Time, start.Time)
		events[i-1], events[i] = start, &event{Observation: &dated, by: death.by, peer: death.peer}
		i++ // a further start is that of the next process
	}
	return events
}

// runsOn reports whether the events after a start show that this process got to work, or was told to stop.
func runsOn(events []*event) bool {
	for _, e := range events {
		switch e.Kind {
		case record.ProcessStarted, record.Died:
			return false
		case record.RaftStarted, record.Resumed, record.ShutDown:
			return true
		}
	}
	return false
}

// endings finds how each process of a server ended.
func (q *analysis) endings(s *server) {
	all := s.split()
	for k, l := range all {
		var next *incarnation
		if k+1 < len(all) {
			next = all[k+1]
		}
		i := q.ending(s, l, next)
		if i != nil && i.Kind == Down {
			l.blameRemoval(i, q.taskOfRemoved(CompareID))
		}
		if i != nil && next != nil {
			i.close(next.start.Place)
			i.cite(next.start.Place, Starts)
			i.settled = next.ready().plus(limit.Settling)
		}
	}
	q.joins(s, all)
}

// blameRemoval gives the end of a process its reason, if it had just been told that it is no member. Its last error, if there is
// one, only follows from that.
func (l *incarnation) blameRemoval(i *Incident, next Task) {
	k := slices.IndexFunc(l.events, func(e *event) bool { return e.Kind == record.Removed && e.peer == nil })
	if k < 0 || i.Next.Repair != spec.NoRepair || timeOf(l.lastLine()).since(l.events[k].at()) > limit.Settling {
		return
	}
	i.Detail = Ending{How: AsNoMember}
	i.Next = Step{Task: next}
	i.cite(l.events[k].Place, IsToldSo)
}

// lastLine returns the last line of an incarnation that matters, if there is one. What some servers write just before they say that
// they start belongs to the next incarnation.
func (l *incarnation) lastLine() record.Place {
	for _, e := range slices.Backward(l.events) {
		if e.Kind != record.TermFell && e.Kind != record.StoppedLeading {
			return e.Last
		}
	}
	if l.start != nil {
		return l.start.Place
	}
	return record.Place{}
}

// ready is when the process could first answer its peers. Vault waits until it is unsealed.
func (l *incarnation) ready() instant {
	if raft := l.find(record.RaftStarted); raft != nil && l.start.Kind == record.ProcessStarted {
		return max(l.start.at(), raft.at())
	}
	return l.start.at()
}

// ending returns the incident with which an incarnation ended, or nil if it has not, or if the lines do not show it.
func (q *analysis) ending(s *server, l, next *incarnation) *Incident {
	shutdownLine, death := q.lastWords(l, record.ShutDown), q.lastWords(l, record.Died)
	empty := l.find(record.FoundNoDataAsMember)
	switch {
	case death != nil && (shutdownLine == nil || shutdownLine.resultsFrom(death)):
		return q.death(s, death, next)
	case empty != nil && shutdownLine != nil && shutdownLine.resultsFrom(empty) && shutdownLine.at().since(empty.at()) <= limit.Waking:
		i := q.open(Down, s, shutdownLine.Place, Stated)
		i.Detail = Ending{How: WithoutData}
		i.Next.Repair = spec.RepairMember
		i.cite(empty.Place, HasError)
		return i
	case shutdownLine != nil:
		i := q.open(Shutdown, s, shutdownLine.Place, Stated)
		i.Detail = Ending{How: OnRequest, Words: shutdownLine.Note.Text}
		i.Next.Task = WhoStoppedIt
		i.cite(shutdownLine.Place, ShutsDown)
		return i
	case l.find(record.Exited) != nil:
		return q.exit(s, l.find(record.Exited), next)
	case next == nil:
		return nil
	}
	return q.silentEnding(s, l, next)
}

// resultsFrom reports whether an error may have led to an orderly shutdown. Some programs print it only when that is done.
func (e *event) resultsFrom(failure *event) bool {
	bySignal := e.Note.Text != ""
	return failure.at() <= e.at() || !bySignal && failure.at().since(e.at()) <= limit.Waking
}

// silentEnding is [analysis.ending] for an incarnation without last words.
func (q *analysis) silentEnding(s *server, l, next *incarnation) *Incident {
	if l.start != nil && l.start.at() == 0 && next.start.at() == 0 && len(l.events) == 0 {
		return nil // without times, two lines of one start look like two starts
	}
	lastLine := next.start.Proof
	if !lastLine.Known() {
		lastLine = l.lastLine()
	}
	ranRaft := l.start != nil || slices.ContainsFunc(l.events, func(e *event) bool { return e.Group != nil })
	if next.start.Kind == record.RaftStarted && (!ranRaft || !lastLine.Known() || s.missed(timeOf(lastLine)+1, next.start.at()) == nil) {
		return nil // Raft may start twice in one process
	}
	longEnough := s.log != nil && timeOf(lastLine).since(timeOf(s.log.First)) >= limit.Shutdown
	watched := next.start.Kind == record.ProcessStarted && (l.start != nil && l.start.Kind == record.ProcessStarted || longEnough)
	crash, cleanStop := next.find(record.FoundCrash), next.find(record.FoundCleanStop)
	if !watched && !l.showsProcess() { // the lines before the start may be its own first ones
		if crash == nil {
			return nil
		}
		lastLine = record.Place{}
	}
	dropped := l.find(record.DroppedLines)
	var i *Incident
	how := InUnknownManner
	switch {
	case dropped != nil && crash == nil && cleanStop == nil:
		i = q.vanished(Unreachable, s, lastLine, next.start)
		i.Next.Task = AskSupervisor
		i.cite(dropped.Place, LacksLines)
	case watched && !next.start.Note.NoGoodbye && cleanStop == nil:
		i = q.vanished(Down, s, lastLine, next.start)
		how = WithoutWord
		i.Next.Task = WhyCrashed
	case crash != nil:
		i = q.vanished(Down, s, lastLine, next.start)
		how = CrashOnDisk
		i.Next.Task = WhyCrashed
		i.Ground = Stated
		i.cite(crash.Place, ShowsDisk)
	case cleanStop != nil:
		i = q.vanished(Shutdown, s, lastLine, next.start)
		how = OrderlyOnDisk
		i.Next.Task = WhoStoppedIt
		i.Ground = Stated
		i.cite(cleanStop.Place, ShowsDisk)
	default:
		i = q.vanished(Unreachable, s, lastLine, next.start)
		i.Next.Task = GetEarlierLog
		if next.start.Kind == record.RaftStarted || next.start.Note.NoGoodbye {
			i.Next.Task = WhyEnded
		}
	}
	i.Detail = i.endingAfter(lastLine, how)
	return i
}

// lastWords returns the first shutdown message or fatal error of an incarnation after which the process did not carry on.
func (q *analysis) lastWords(l *incarnation, kind record.ObservationKind) *event {
	for _, e := range l.events {
		ofOneGroup := e.Group != nil && q.groups > 1
		if e.Kind != kind || ofOneGroup {
			continue
		}
		if last := l.events[len(l.events)-1]; e.Guessed || last.Kind == kind || last.at().since(e.at()) <= 2*limit.Shutdown {
			return e
		}
	}
	return nil
}

// vanished opens an incident for a process that ended at some time after its last line. That is at the latest when
// another server lost it.
func (q *analysis) vanished(kind IncidentKind, s *server, lastLine record.Place, start *event) *Incident {
	var missed *event
	if lastLine.Known() {
		missed = s.missed(timeOf(lastLine)+1, start.at())
	}
	if missed == nil {
		from := lastLine
		if !from.Known() || start.at().since(timeOf(from)) > limit.StaleLine { // a quiet follower's last line may be days old
			from = start.Place
		}
		i := q.open(kind, s, from, Inferred)
		i.vague = true
		if start.at().since(timeOf(lastLine)) >= limit.MinRest || start.at() == 0 { // otherwise the line may be of the new process
			i.cite(lastLine, IsLastLine)
		}
		return i
	}
	i := q.open(kind, s, missed.Place, Inferred)
	i.add(missed.clue())
	return i
}

// endingAfter returns the ending of a process that has [analysis.vanished] after a line.
func (i *Incident) endingAfter(lastLine record.Place, how Manner) Ending {
	ending := Ending{How: how, BeforeLines: !lastLine.Known() && i.Kind == Down}
	if i.vague && len(i.Evidence) > 0 && i.Evidence[0].Ref == lastLine.Ref {
		ending.After = lastLine
	}
	return ending
}

// missed returns the first line in a stretch which shows that the others lack the server for good, or nil. Complaints after
// which it was reached, and lost again, are about an earlier fault.
func (s *server) missed(from, to instant) *event {
	lost := s.lost.between(from, to)
	if len(lost) > 0 {
		if reached := s.reached.between(from, lost[len(lost)-1].at()); len(reached) > 0 {
			from = reached[len(reached)-1].at()
		}
	}
	first := lost.after(from).first()
	if e := s.errors.between(from, to).first(); e != nil && e.Note.Cause == spec.Refused && (first == nil || e.at() < first.at()) {
		first = e
	}
	for _, o := range s.leaderships {
		replaced := o.next != nil && o.next.leader != s && o.next.from.at() >= from && o.next.from.at() <= to
		ledToTheEnd := o.left == nil || o.left.at() >= to.minus(limit.ClockSlack)
		if replaced && ledToTheEnd && (first == nil || o.next.from.at() < first.at()) {
			first = o.next.from
		}
	}
	return first
}

// death opens the incident of a process that says why it ends.
func (q *analysis) death(s *server, e *event, next *incarnation) *Incident {
	i := q.open(Down, s, s.dateEnding(e, next, e.at()), Stated)
	i.Detail = Ending{How: WithError, Words: e.Note.Text}
	i.Next = Step{Repair: e.Note.Repair, Stated: e.Note.Next, Task: MendError}
	if task, isSetting := settingTasks[e.Note.Cause]; isSetting {
		i.Kind = Misconfigured
		i.Next = Step{Task: task}
	}
	i.cite(e.Place, HasError)
	return i
}

// exit opens the incident of a process of whose end only its supervisor tells.
func (q *analysis) exit(s *server, e *event, next *incarnation) *Incident {
	unmissed := e.at()
	if next == nil { // any server that ran on would have missed it
		unmissed = q.end
	}
	kind, task := Down, WhyKilled
	if e.Note.Symptom {
		kind, task = Shutdown, WhoStoppedIt
	}
	i := q.open(kind, s, s.dateEnding(e, next, unmissed), Stated)
	i.Detail, i.Next.Task = Ending{How: BySupervisor, Words: e.Note.Text}, task
	i.cite(e.Place, SaysSo)
	return i
}

// dateEnding returns the line with which a process ends. A panic or an exit status has no time, and the line before it may be old.
// Such a line gets the time at which the others missed the server, or else the given one.
func (s *server) dateEnding(e *event, next *incarnation, unmissed instant) record.Place {
	line, until := e.Place, forever
	if !e.Guessed || line.Time == 0 {
		return line
	}
	if next != nil {
		until = next.start.at()
	}
	line.Time = int64(cmp.Or(s.missed(e.at(), until).time(), unmissed))
	return line
}

// joins finds when a server was new. Nobody reaches it then, and that is no incident.
func (q *analysis) joins(s *server, all []*incarnation) {
	for _, e := range s.members {
		if e.Kind == record.Added && !e.replayed() && !s.promoted(e) {
			until := e.at().plus(limit.Joining)
			if contact := s.reached.after(e.at()).first(); contact != nil {
				until = min(until, contact.at().plus(limit.Preamble))
			}
			s.joins = append(s.joins, stretch{e.at().minus(limit.ClockSlack), until})
		}
	}
	if len(all) < 2 || all[0].showsProcess() || all[1].find(record.FoundNoData) == nil {
		return
	}
	first := all[1]
	ready := first.ready().plus(limit.Preamble)
	if contact := s.contact(0); contact != nil && contact.at().since(ready) <= limit.Joining { // a program may be slow to listen
		ready = max(ready, contact.at())
	}
	s.joins = append(s.joins, stretch{0, ready})
	// The others are new too, whether their logs are here or not.
	for _, e := range s.complaints.between(0, ready.plus(limit.Joining)) {
		if len(e.peer.own) > 0 || len(e.peer.joins) > 0 {
			continue
		}
		until := ready.plus(limit.Joining)
		if contact := e.peer.reached.first(); contact != nil {
			until = min(until, contact.at().plus(limit.Preamble))
		}
		e.peer.joins = append(e.peer.joins, stretch{0, until})
	}
}

// promoted reports whether a server that is added has joined before, and now only gets a vote.
func (s *server) promoted(add *event) bool {
	var since instant
	for _, e := range s.members.between(0, add.at()) {
		if e.Kind == record.Removed {
			since = e.at().plus(limit.Settling)
		}
	}
	return s.reached.anyBetween(since, add.at().minus(limit.ClockSlack))
}

// replayed reports whether a change of members is old: a server that starts applies those in its log again, and a new
// member applies all that came before its own addition.
func (e *event) replayed() bool {
	starts := e.by.starts.between(e.at().minus(limit.Preamble), e.at().plus(limit.ClockSlack))
	return slices.ContainsFunc(starts, func(start *event) bool { return start.Kind == record.RaftStarted }) || e.beforeJoining()
}

// beforeJoining reports whether the writer of a line goes on to log its own addition, without a start in between. A leader may
// do that to change its address; any other server is catching up.
func (e *event) beforeJoining() bool {
	for _, later := range e.by.timed.between(e.at(), e.at().plus(limit.Joining)) {
		switch {
		case later.Ref <= e.Ref:
		case later.starts():
			return false
		case later.Kind == record.Added && later.peer == e.by:
			return !slices.ContainsFunc(e.by.leaderships, func(o *leadership) bool { return o.heldAt(later.at()) })
		}
	}
	return false
}
