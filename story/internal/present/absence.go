package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file says which servers are away. Either their own log says so, or others complain and go on doing that.

// Absence is a server that takes no part.
type Absence struct {
	Server string
	Reason Reason
	Since  record.Place
}

// Reason says why. Its values are also those of the story's kinds of incidents.
type Reason string

// The reasons.
const (
	Down        Reason = "down"
	Stopped     Reason = "stopped"
	Suspended   Reason = "suspended"
	Unreachable Reason = "unreachable"
)

// absenceOf returns why a server takes no part, or nil.
func (c *Cluster) absenceOf(s *server) *Absence {
	if c.mayBeBackUnseen(s) {
		return nil
	}
	if a := c.statedAbsence(s); a != nil && !c.isBack(s) {
		return a
	}
	if l := c.lastingComplaint(s); l != nil && !c.mayWriteNamelessLog(s, l) {
		return &Absence{s.name, Unreachable, c.missedSince(l)}
	}
	return nil
}

// statedAbsence returns what a server's own log says, or nil.
func (c *Cluster) statedAbsence(s *server) *Absence {
	switch e := s.Ending; {
	case e != nil && e.IsOrderly() && !s.FoundEmpty.Known():
		return &Absence{s.name, Stopped, c.dateOfEnding(s)}
	case e != nil:
		return &Absence{s.name, Down, c.dateOfEnding(s)}
	case s.Suspended != nil && !isAfter(s.answer(), shifted(s.Suspended.Place, limit.Settling)):
		return &Absence{s.name, Suspended, s.Suspended.Place}
	case c.waitsToBeUnsealed(s):
		return &Absence{s.name, Suspended, s.Start.Place}
	case s.refusesToRun():
		return &Absence{s.name, Down, s.FoundEmpty}
	}
	return nil
}

// dateOfEnding returns the line with which a process ends. A panic or an exit status has no time, and the line before it may be old.
func (c *Cluster) dateOfEnding(s *server) record.Place {
	line := s.Ending.Place
	if !s.Ending.Guessed || s.Ending.Kind == record.ShutDown {
		return line
	}
	for _, l := range s.links {
		if isAfter(l.Missed.First, line) {
			return shifted(line, record.Between(line, l.Missed.First))
		}
	}
	return line
}

// waitsToBeUnsealed reports whether a process has started on its old data, in a system whose Raft then waits for an operator.
func (c *Cluster) waitsToBeUnsealed(s *server) bool {
	if !c.System.StartsSealed() || s.Start == nil {
		return false
	}
	isAtWork := s.RaftStarted.Known() || s.Resumed.Known() || isAfter(s.contact(), s.Start.Place)
	return !isAtWork && s.Emptied.Ref < s.Start.Ref
}

// refusesToRun reports whether the log of a member ends with the line in which it finds its data gone.
func (s *server) refusesToRun() bool {
	isLast := s.FoundEmpty.Known() && s.log != nil && record.Between(s.FoundEmpty, s.log.Last) <= limit.Waking
	return isLast && !isAfter(s.contact(), s.FoundEmpty)
}

// lastingComplaint returns the link over which a server has been missed for longest, if that shows it to be away; or nil.
func (c *Cluster) lastingComplaint(s *server) (first *link) {
	for _, l := range s.links {
		isOlder := first == nil || l.Missed.First.Time < first.Missed.First.Time
		if isOlder && c.isOpen(l) && c.goesOn(l) && c.showsAway(l) {
			first = l
		}
	}
	return first
}

// isOpen reports whether the latest word about a link is a complaint.
func (c *Cluster) isOpen(l *link) bool {
	return l.Missed.Last.Known() && l.from != l.to && !l.from.isRemoved() && c.backAt(l).Time <= l.Missed.Last.Time
}

// backAt returns the last line that outdates the complaints over a link before it: a start of the peer, a contact, or the return of
// their writer. But a peer that keeps looking for a leader may hear all others, and not the one that leads.
func (c *Cluster) backAt(l *link) record.Place {
	s := l.to
	if c.Skewed {
		return l.Reached
	}
	if l.isOutlivedByPeer() {
		return s.lastLine()
	}
	at := record.Later(record.Later(l.Answered, s.Started()), record.Later(l.Followed, l.writerRejoined()))
	if !c.isLogGiven(s) { // no line could show its start
		at = record.Later(at, l.voted)          // so its answer in an election must do
		at = record.Later(at, l.from.Started()) // and it may have come back while the witness was down
	}
	lacksThisLeader := slices.ContainsFunc(c.leads, func(led *lead) bool {
		return led.leader == l.from && record.Between(led.Elected, s.LastAlone) > limit.Settling
	})
	if lacksThisLeader && c.age(l.Missed.Last) < limit.Overlooked && record.Between(s.LastAlone, l.Missed.Last) <= limit.Settling {
		return at
	}
	return record.Later(at, record.Later(s.answer(), s.linkTo(l.from).Heard))
}

// writerRejoined returns the line in which a server that complained while it was alone follows a leader again. It may itself have
// been cut off. The result is not known if there is no such line.
func (l *link) writerRejoined() record.Place {
	w := l.from
	wasAlone := isAfter(w.LastAlone, shifted(l.Missed.First, -limit.Quiet)) // a request takes that long to time out
	follows := w.Alone.Lines == 0 && !w.Leads() && isAfter(w.Followed, w.LastAlone)
	if wasAlone && follows {
		return w.Followed
	}
	return record.Place{}
}

// isOutlivedByPeer reports whether a peer has written after the last complaint about it, and neither log would show its return.
func (l *link) isOutlivedByPeer() bool {
	margin := limit.Quiet // a peer that is cut off writes between two time-outs
	if l.Cause == spec.Refused {
		margin = limit.ClockSlack
	}
	return !l.from.logsRecovery() && !l.to.logsRecovery() && record.Between(l.Missed.Last, l.to.lastLine()) > margin
}

// missedSince returns since when the complaints over a link hold.
func (c *Cluster) missedSince(l *link) record.Place {
	back := c.backAt(l)
	if back.Time < l.Missed.First.Time {
		return l.Missed.First
	}
	return shifted(l.Missed.Last, record.Between(l.Missed.Last, back))
}

// intervalsMissed is how many complaints in a row must fail to come, for them to have stopped.
const intervalsMissed = 3

// goesOn reports whether the complaints over a link have not stopped. Some systems complain only once. That holds for as long as
// the log of the peer shows no sign of life.
func (c *Cluster) goesOn(l *link) bool {
	missed, s := &l.Missed, l.to
	if c.Skewed {
		return record.Between(missed.Last, l.from.lastLine()) <= limit.Quiet
	}
	getsNoAnswer := l.from.logsRecovery() && l.from.isAlone() && c.age(l.from.LastAlone) <= limit.Quiet
	if getsNoAnswer && s.isSilentSince(missed.Last) {
		return true
	}
	// A message gets through a one-way cut too, so it counts only once the next complaint is overdue.
	if isAfter(l.Heard, missed.Last) && c.age(missed.Last) > max(limit.Retrying, 3*missed.Interval()/2) {
		return false
	}
	isSilent := s.isSilentSince(missed.First)
	mayBeOfTwoFaults := !c.isLogGiven(s) && missed.Interval() > limit.Probing // it may have been back in between
	if missed.Length() < limit.Overlooked || missed.Lines < intervalsMissed || mayBeOfTwoFaults {
		mayNotRepeat := l.Cause == spec.Refused || !c.System.MissesFollowers()
		hasLogEnded := isSilent && s.log != nil
		return c.age(missed.Last) <= c.timeToRepeat(s) || hasLogEnded && mayNotRepeat
	}
	patience := limit.Settling
	switch {
	case !c.isLogGiven(s):
		patience = limit.Overlooked // the end of the complaints may be the only sign of its return
	case isSilent:
		patience = limit.Backoff // a leader waits longer each time, and the logs may have been copied one after the other
	}
	return c.age(missed.Last) <= max(patience, min(intervalsMissed*missed.Interval(), limit.Probing), 3*missed.Interval()/2)
}

// timeToRepeat returns for how long complaints about a server hold, if they show no pace.
func (c *Cluster) timeToRepeat(s *server) limit.Span {
	wouldShowReturn := c.isLogGiven(s) || c.System.MissesPeers()
	if wouldShowReturn {
		return limit.Probing
	}
	return limit.Quiet
}

// showsAway reports whether the complaints over a link are enough to blame the peer. A server that writes on and says nothing of
// trouble may only have lost one link, so then it takes the leader's complaint.
func (c *Cluster) showsAway(l *link) bool {
	s, witness := l.to, l.from
	since := c.missedSince(l)
	lasted := record.Between(since, l.Missed.Last)
	if c.Skewed {
		return c.leadsNow(witness) && lasted >= limit.Settling
	}
	isHeardOf := !c.isLogGiven(s) && record.Between(since, s.reached()) > limit.ClockSlack // its requests stand for its lines
	isSilent := s.isSilentSince(since) && !isHeardOf && !c.hasLostOnlyOneLink(l)
	isRefused := l.Cause == spec.Refused && isAfter(l.Refused, since) // an older refusal is that of another fault
	switch {
	case c.logsOnlyFailures(l) && !c.isPeerLogGiven(witness): // it ends in a complaint either way, and no other log shows how old that is
		return false
	case c.isLogGiven(s) && c.isReplacedSilently(s) && isAfter(l.Missed.Last, s.lastLine()): // had it run, it would have said that it steps down
		return true
	case isSilent && witness.staysAlone(): // a candidate need not log each failure. A firewall may close a connection too
		hasClosed := l.Cause == spec.Closed && !c.any(func(other *server) bool { return other.IsBound && other != s })
		return isRefused || hasClosed || s.log == nil && lasted >= limit.Settling && c.isLeaderAmongSilent(witness)
	case isRefused && lasted >= limit.Overlooked:
		return true
	case c.leadsNow(witness), isSilent:
		return lasted >= c.timeToBlame(l) && !witness.isAlone() && !c.mayBeCutOff(witness)
	}
	return false
}

// logsOnlyFailures reports whether a leader has missed a peer since before it is seen to lead, and has not logged its election.
func (c *Cluster) logsOnlyFailures(l *link) bool {
	return !l.from.logsRecovery() && slices.ContainsFunc(c.leads, func(led *lead) bool {
		return led.leader == l.from && l.Missed.First.Time < led.Elected.Time
	})
}

// isLeaderAmongSilent reports whether a former leader alone writes, and each other member has an empty log. Had they only lost their
// leader, they would have logged an election.
func (c *Cluster) isLeaderAmongSilent(witness *server) bool {
	withoutLog := c.where(func(s *server) bool { return s.log == nil && !s.isRemoved() })
	othersWrite := c.any(func(s *server) bool { return s != witness && s.log != nil })
	return len(witness.StepsDown) > 0 && !othersWrite && len(c.emptyLogs()) >= len(withoutLog)
}

// mayBeCutOff reports whether a server misses most of its peers, and their logs are not here. They may work on without it.
func (c *Cluster) mayBeCutOff(witness *server) bool {
	missed := c.where(func(s *server) bool { return s.log == nil && c.isOpen(witness.linkTo(s)) })
	peers := c.where(func(s *server) bool { return s != witness && !s.isRemoved() && !s.isNameless() })
	return len(missed) > 1 && 2*len(missed) > len(peers)
}

// timeToBlame returns for how long a witness must miss a peer. One that misses a second peer may itself be at fault.
func (c *Cluster) timeToBlame(l *link) limit.Span {
	missesAnother := func(other *link) bool {
		return other.to != nil && other.to != l.to && isAfter(other.Missed.Last, shifted(l.Missed.First, -limit.Settling))
	}
	mayBeOfOldRequest := isAfter(c.backAt(l), shifted(l.Missed.First, -limit.Overlooked))
	if mayBeOfOldRequest || slices.ContainsFunc(l.from.own, missesAnother) {
		return limit.Settling
	}
	return limit.Overlooked
}

// hasLostOnlyOneLink reports whether a single peer misses a server, which times out on that peer too. So the server still ran then,
// and its other peers would complain as well if it had ended.
func (c *Cluster) hasLostOnlyOneLink(l *link) bool {
	isOtherWitness := func(other *link) bool { return other.from != l.from && c.isOpen(other) }
	back := l.to.linkTo(l.from)
	timesOut := back.TimesOut && isAfter(back.Missed.Last, shifted(l.Missed.First, -limit.ClockSlack))
	return c.System.MissesPeers() && timesOut && !slices.ContainsFunc(l.to.links, isOtherWitness)
}

// mayWriteNamelessLog reports whether a member without a log may be back as the writer of one that does not name its server. Each
// log that may be its own has gone on without trouble since it was missed. And either one of them must be its own, or one has
// started or written when the complaints were over.
func (c *Cluster) mayWriteNamelessLog(s *server, l *link) bool {
	writers := c.where(func(writer *server) bool { return writer.mayBe(s) })
	isInTrouble := func(writer *server) bool {
		return writer.isSilentSince(l.Missed.First) || writer.Ending != nil || writer.isAlone() || slices.ContainsFunc(writer.own, c.stillMisses)
	}
	isBack := func(writer *server) bool {
		return isAfter(writer.Started(), l.Missed.First) || record.Between(l.Missed.Last, writer.log.Last) > 2*l.Missed.Interval()
	}
	if writers == nil || slices.ContainsFunc(writers, isInTrouble) {
		return false
	}
	withoutLog := c.where(func(member *server) bool { return member.log == nil && !member.isRemoved() })
	return len(c.where((*server).isNameless)) >= len(withoutLog) || slices.ContainsFunc(writers, isBack)
}

// stillMisses reports whether complaints over a link have come lately.
func (c *Cluster) stillMisses(l *link) bool {
	return l.Missed.Last.Known() && c.age(l.Missed.Last) <= limit.Quiet
}
