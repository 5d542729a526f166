package present

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file puts together the latest that all logs say about one server.

// reached returns the last line in which another server is in contact with it.
func (s *server) reached() record.Place {
	return latest(s.links, func(l *link) record.Place { return l.Reached })
}

// missed returns the last complaint about it that the same server has not taken back.
func (s *server) missed() record.Place {
	return latest(s.links, func(l *link) record.Place { return l.Missed.Last })
}

// contact returns the last line which shows that the server and another one hear each other.
func (s *server) contact() record.Place { return record.Later(s.Heard, s.reached()) }

// answer returns the last contact in which something has got through to the server. That its requests arrive does not show that.
func (s *server) answer() record.Place {
	return record.Later(s.Heard, latest(s.links, func(l *link) record.Place { return l.Answered }))
}

// accepted returns the last line in which a leader replicates to it.
func (s *server) accepted() record.Place {
	return latest(s.links, func(l *link) record.Place { return l.Accepted })
}

// isAlone reports whether it has had no contact since it last said that it has no leader.
func (s *server) isAlone() bool { return s.LastAlone.Known() && !isAfter(s.contact(), s.LastAlone) }

// logsRecovery reports whether its log has a start or an election. One that has only warnings shows each fault, and not its end.
func (s *server) logsRecovery() bool {
	return record.Later(s.Started(), s.Followed).Known() || s.Leader != nil
}

// lastLine returns the last line that it has written. It is not known if there is none.
func (s *server) lastLine() record.Place {
	if s.log != nil {
		return s.log.Last
	}
	last := record.Later(record.Later(s.Heard, s.LastAlone), s.Started())
	return record.Later(last, latest(s.own, func(l *link) record.Place { return l.Missed.Last }))
}

// isSilentSince reports whether it has written nothing after a line of another log.
func (s *server) isSilentSince(line record.Place) bool {
	return record.Between(line, s.lastLine()) <= limit.ClockSlack
}

// change returns the last line that adds or removes it. A server that starts applies the old changes again, and may be read before it
// is done. So those count only for a member that no log shows at work.
func (s *server) change() record.Change {
	last, repeated := s.Changed, record.Change{}
	for _, l := range s.links {
		last, repeated = last.Or(l.Changed), repeated.Or(l.Repeated)
	}
	if s.log == nil {
		return last.Or(repeated)
	}
	return last
}

func (s *server) isRemoved() bool { return s.change().Removes }

// isNameless reports whether it has a log, and no line of Raft in another one is known to be about it.
func (s *server) isNameless() bool {
	isMentioned := s.change().Known() || s.reached().Known() || slices.ContainsFunc(s.links, func(l *link) bool { return l.IsOfRaft })
	return s.log != nil && !s.hasID && !isMentioned
}

// mayBe reports whether the writer of a nameless log may be a member that has no log.
func (s *server) mayBe(member *server) bool {
	return s.isNameless() && member.log == nil && s.linkTo(member).from == nil
}
