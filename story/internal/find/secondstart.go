package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A start usually shows that the process before it has ended. It does not if the new process finds its port taken, because
// two processes can write one log:
//
//	12:00:00  became leader
//	12:05:00  starts                             a supervisor, beside the process that somebody started by hand
//	12:05:01  bind: address already in use
//	12:07:00  sent heartbeats too late           the first process, which has led all the time

// secondStarts takes such failed starts out of the events of a server, and opens an incident for each series of them.
func (q *analysis) secondStarts(s *server) {
	own := events(startsFirst(s.own))
	var kept events
	running := false // the last process has shown its Raft, and has not said that it ends
	for k := 0; k < len(own); k++ {
		e := own[k]
		if running && e.Kind == record.ProcessStarted {
			if failed, rest := blockedStarts(own[k:]); len(failed) > 0 && s.outlived(kept.last(), failed, rest) {
				q.secondStart(s, failed)
				own, k = rest, -1
				s.timed = slices.DeleteFunc(s.timed, failed.hasLineOf)
				s.starts = slices.DeleteFunc(s.starts, failed.hasLineOf)
				s.own = slices.Concat(kept, rest)
				continue
			}
		}
		switch {
		case e.Kind == record.ProcessStarted || e.ends():
			running = false
		case e.Group != nil && e.Kind != record.StoppedLeading:
			running = true
		}
		kept = append(kept, e)
	}
}

func (all events) hasLineOf(e *event) bool {
	return slices.ContainsFunc(all, func(other *event) bool { return other.Ref == e.Ref })
}

// blockedStarts splits events that begin with a start. failed are those of the first processes, as long as each ends because
// its port is in use. rest are all others.
func blockedStarts(all events) (failed, rest events) {
	for len(all) > 0 {
		n := 1 + slices.IndexFunc(all[1:], func(e *event) bool { return e.Kind == record.ProcessStarted })
		if n == 0 {
			n = len(all)
		}
		end := slices.IndexFunc(all[:n], func(e *event) bool { return e.Kind == record.Died || e.Kind == record.RaftStarted })
		if end < 0 || all[end].Note.Cause != spec.PortInUse {
			break
		}
		for k, e := range all[:n] {
			cleansUp := e.Kind == record.ShutDown && e.Note.Text == "" && e.at().since(all[end].at()) <= limit.Waking
			if k == 0 || k == end || cleansUp || e.Note.Cause == spec.PortInUse {
				failed = append(failed, e)
			} else {
				rest = append(rest, e)
			}
		}
		all = all[n:]
	}
	return failed, append(rest, all...)
}

// outlived reports whether a process may have run on beside some failed starts. before is its last line until then, and rest
// is what else the log has from then on.
func (s *server) outlived(before record.Place, failed, rest events) bool {
	if len(rest) > 0 {
		return !rest[0].starts()
	}
	return s.missed(timeOf(before)+1, timeOf(failed.last()).plus(limit.ClockSlack)) == nil
}

func (q *analysis) secondStart(s *server, failed events) {
	deaths := slices.DeleteFunc(slices.Clone(failed), func(e *event) bool { return e.Kind != record.Died })
	i := q.open(Misconfigured, s, failed[0].Place, Stated)
	i.Detail = SecondStart{Times: len(deaths), Error: deaths[0].Note.Text}
	i.Next.Task = FindListener
	i.settled = timeOf(failed.last()).plus(limit.Settling)
	i.cite(failed[0].Place, Starts)
	i.cite(deaths[0].Place, HasError)
}
