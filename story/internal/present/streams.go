package present

import (
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A log may end although its server comes back. `kubectl logs -f` does not attach to the next container, for one:
//
//	n1  12:00:00  received signal; shutting down     the last line of its stream
//	n2  12:00:00  peer n1 became inactive
//	n2  12:00:09  peer n1 became active
//
// From then on only the other logs say how that server stands. And where one log has ended so, an old stop in another may be over too.
// The prefix of kubectl says as much before any line does: without it, a rolling restart looks like a shutdown of all servers.

// goneSince returns the line by which the process that wrote a server's last line had ended. It is not known if no line shows that.
// A line without a time may be much later than the one before it, so then only the others show that.
func (s *server) goneSince() record.Place {
	if s.log == nil {
		return record.Place{}
	}
	if e := s.Ending; e != nil && (!e.Guessed || e.Kind == record.ShutDown) {
		return s.log.Last
	}
	var gone record.Place
	for _, l := range s.links {
		for _, refusal := range []record.Place{l.Returned, l.Refused} {
			if isAfter(refusal, s.log.Last) {
				gone = earlier(gone, refusal)
			}
		}
	}
	return gone
}

// isBack reports whether another log shows a server at work after its own log has ended with its process.
func (c *Cluster) isBack(s *server) bool {
	gone := s.goneSince()
	if !gone.Known() || s.isRemoved() {
		return false
	}
	for _, l := range c.leads {
		if l.leader == s && l.Term > 0 && record.Between(gone, l.Elected) > limit.Overlooked {
			return true
		}
	}
	// Clocks differ a little, and connections come and go during a shutdown.
	reached := s.reached()
	isClearlyLater := record.Between(s.log.Last, reached) > limit.ClockSlack
	staysReached := !isAfter(s.missed(), reached) && s.answer() == reached
	return reached.Time > gone.Time && (isClearlyLater || staysReached)
}

// isLogged reports whether a server has a log that would show how it stands now.
func (c *Cluster) isLogged(s *server) bool { return s.log != nil && !c.isBack(s) }

// runs reports whether a server has such a log, and nothing shows that its process has ended.
func (c *Cluster) runs(s *server) bool { return s.log != nil && !s.goneSince().Known() }

// hasEndedLog reports whether the log of a server does not show how it stands, because it has ended with a process.
func (c *Cluster) hasEndedLog(s *server) bool { return c.isBack(s) || c.mayBeBackUnseen(s) }

// mayBeBackUnseen reports whether a server's log has ended with its process, and no log would show its return.
func (c *Cluster) mayBeBackUnseen(s *server) bool {
	return s.goneSince().Known() && !c.any(c.watchesPeers) && (c.logsEndWithProcesses() || c.mayOutliveStream(s))
}

// logsEndWithProcesses reports whether the lines prove that a restart can be missing from them: one is, or a server has had company
// although most were gone by their own logs.
func (c *Cluster) logsEndWithProcesses() bool {
	hasUnseenCompany := func(w *server) bool {
		wasGone := func(s *server) bool {
			return s != w && s.goneSince().Known() && record.Between(s.goneSince(), w.Heard) > limit.Settling
		}
		return !w.isAlone() && c.majority(wasGone)
	}
	return c.any(c.isBack) || c.any(hasUnseenCompany)
}

// mayOutliveStream reports whether a server's log is known to end with its process, and the other logs go on for long enough for the
// next one to start.
func (c *Cluster) mayOutliveStream(s *server) bool {
	endsWithProcess := c.watch.EndsWithProcess
	if endsWithProcess == nil || !endsWithProcess(s.log.Name) {
		return false
	}
	for _, l := range s.links { // a server that runs and still misses it shows that none has
		if c.runs(l.from) && c.age(l.Missed.Last) <= limit.Backoff {
			return false
		}
	}
	return record.Between(s.log.Last, c.end) >= limit.MinRest
}

// watchesPeers reports whether a server runs, and its log would show whom it reaches. In most systems only a leader or a candidate
// talks to all others.
func (c *Cluster) watchesPeers(w *server) bool {
	talksToAll := w.Ending == nil && (w.Leads() || w.staysAlone())
	return c.runs(w) && (c.System.MissesPeers() || talksToAll)
}
