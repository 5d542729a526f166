package order

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// window is how many lines to search ahead when all streams are blocked.
const window = 512

// Why a stream is blocked. The later a reason is listed, the safer it is to ignore.
const (
	sentSoon   = iota // the message that it receives is sent within the window
	sentNever         // it is not
	entersTerm        // it waits for a term to begin, which need not be shown
)

// force picks a stream to continue when all are blocked, or returns -1 if all have ended. It prefers one that waits
// for a term to begin. Next is the oldest one whose message is not sent within the window. Otherwise some log is out
// of order, and it picks the stream that is furthest behind.
func (m *Merge) force() int {
	best, sure := -1, 0
	for i := range m.streams {
		s := &m.streams[i]
		if s.line == nil {
			continue
		}
		how := sentNever
		switch {
		case s.enters != 0:
			how = entersTerm
		case m.sendsSoon(int(s.sender), s.waits, s.line.Action.Message.Type):
			how = sentSoon
		}
		switch o := &m.streams[max(best, 0)]; {
		case best < 0, how > sure:
			best, sure = i, how
		case how < sure:
		case how == sentSoon && s.behind(o), how != sentSoon && m.before(s, o):
			best = i
		}
	}
	if best < 0 {
		return best
	}
	m.Forced++
	s := &m.streams[best]
	// The line that begins the term may still come. Tell the replay that this line may be early.
	if a := s.line.Action; sure == entersTerm && m.beginsSoon(best, a.Group, s.enters) != spec.Fails {
		a.Flags |= spec.Unplaced
	}
	return best
}

// behind compares two streams by term, last index and time.
func (s *stream) behind(o *stream) bool {
	return cmp.Or(cmp.Compare(s.term, o.term), cmp.Compare(s.index, o.index), cmp.Compare(s.at, o.at)) < 0
}

// sendsSoon reports whether a stream sends a message within the window. If the stream has never logged that type of
// message, nobody waits for that type again.
func (m *Merge) sendsSoon(sender int, key uint64, t spec.MessageType) bool {
	s := &m.streams[sender]
	for k := 1; k < window; k++ {
		l := s.lines.Ahead(k)
		if l == nil || l.Afresh {
			break
		}
		if a := l.Action; a != nil && a.Kind == spec.Send {
			s.sends |= 1 << a.Message.Type
			if at, _ := m.key(a); at == key {
				return true
			}
		}
	}
	if s.sends&(1<<t) == 0 {
		s.mute |= 1 << t
	}
	return false
}
