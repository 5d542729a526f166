package record

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Link is the latest that a server says about one peer. A place is not known if no line has said that.
type Link struct {
	Missed   Series // its complaints since the peer last answered
	Broken   Series // those of them that are about a connection, since anything last came from the peer
	Repeats  bool   // of Broken; see [spec.Note.Repeats]
	TimesOut bool   // one of Broken is a time-out
	Cause    spec.Cause
	Refused  Place   // the last complaint that found no process
	Returned Place   // the last of those after which the peer has answered again
	GaveUp   Place   // it last lost the peer as its leader
	IsOfRaft bool    // a line of its Raft names the peer
	Heard    Place   // anything came from the peer
	Taught   Place   // it learned of a term or a leader from the peer
	Followed Place   // it heard the peer as its leader
	Reached  Place   // a line of contact, such as a vote request or an answer
	Answered Place   // a request got through to the peer
	Accepted Place   // the peer took entries
	Endings  []Crash // the recent times that its process seemed gone, until it answered again, the earliest first
	Changed  Change
	Repeated Change // a change that it applied again as it started, which does not say when that was made
}

// Change is a line that adds a member or removes it.
type Change struct {
	Place
	Removes bool
	Voters  uint64 // after it; 0 if the line does not say
}

// Series is lines that repeat one statement. The zero value has none.
type Series struct {
	First, Last Place
	Lines       uint64
	Pauses      [4]limit.Span // the last ones between its bursts, the latest first
}

// add counts a line. After a long pause, it begins a new series.
func (s *Series) add(at Place) {
	pause := Between(s.Last, at)
	if s.Lines == 0 || pause > limit.Joining {
		*s = Series{First: at, Last: at, Lines: 1}
		return
	}
	if pause >= limit.Burst {
		s.Pauses = [4]limit.Span{pause, s.Pauses[0], s.Pauses[1], s.Pauses[2]}
	}
	s.Last = Later(s.Last, at)
	s.Lines++
}

// Interval returns how soon the next line would follow, if the statement still held.
func (s *Series) Interval() limit.Span { return slices.Max(s.Pauses[:]) }

// Length returns the time from the first line to the last.
func (s *Series) Length() limit.Span { return Between(s.First, s.Last) }

// Between returns the time from one line to another. It is negative if the second is earlier.
func Between(from, to Place) limit.Span { return limit.Span(to.Time - from.Time) }

// Later returns the later of two lines, and the second if their times are equal. Either may be unknown.
func Later(a, b Place) Place {
	if a.Time > b.Time || !b.Known() {
		return a
	}
	return b
}

// see takes a line about the peer.
func (l *Link) see(o *Observation) {
	switch o.Kind {
	case LostPeer:
		l.miss(o)
	case ReachedPeer:
		l.Heard, l.Reached = o.Place, o.Place
		l.Broken, l.Repeats, l.TimesOut = Series{}, false, false
		if o.Note.Kind == spec.Replicates {
			l.Accepted = o.Place
		}
		if o.Note.Kind == spec.Replicates || o.Note.Kind == spec.Reaches {
			l.answers(o.Place)
		}
	case HeardOthers:
		l.Heard, l.Taught = o.Place, o.Place
	}
}

// answers takes a line in which a request has got through. If the last complaint was a closed or refused connection, the peer's process
// may have ended in between.
func (l *Link) answers(at Place) {
	if l.Cause == spec.Refused || l.Cause == spec.Closed {
		l.Endings = withCrash(l.Endings, Crash{Place: l.Missed.First, Ran: Between(l.Answered, l.Missed.First)})
	}
	l.Returned = l.Refused
	l.Answered, l.Missed, l.Cause = at, Series{}, spec.NoCause
}

func (l *Link) miss(o *Observation) {
	if o.Note.Kind == spec.LosesLeader && Between(l.Missed.Last, o.Place) > limit.Quiet {
		l.Missed, l.Cause = Series{}, spec.NoCause // to lose it as its leader, it must have heard it since
	}
	l.Missed.add(o.Place)
	l.IsOfRaft = l.IsOfRaft || o.Group != nil
	if o.Note.Kind == spec.LosesLeader {
		l.GaveUp = o.Place
	} else {
		l.Broken.add(o.Place)
		l.Repeats = l.Repeats || o.Note.Repeats
	}
	l.explain(o.Note.Cause, o.Place)
}

// explain takes the error of a complaint, which may stand in the line after it.
func (l *Link) explain(cause spec.Cause, at Place) {
	switch cause {
	case spec.NoCause:
		return
	case spec.Refused, spec.NoRoute:
		l.Refused = at
	case spec.TimedOut:
		l.TimesOut = true
	}
	l.Cause = cause
}

// Or returns the later of two changes.
func (c Change) Or(other Change) Change {
	if Later(c.Place, other.Place) == c.Place {
		return c
	}
	return other
}

// Join adds what the same server says about the peer under another name. The other's last complaint is not the earlier one.
func (l *Link) Join(other *Link) {
	l.Refused, l.GaveUp = Later(l.Refused, other.Refused), Later(l.GaveUp, other.GaveUp)
	l.Heard, l.Taught = Later(l.Heard, other.Heard), Later(l.Taught, other.Taught)
	l.Followed = Later(l.Followed, other.Followed)
	l.Reached, l.Answered = Later(l.Reached, other.Reached), Later(l.Answered, other.Answered)
	l.Accepted, l.Returned = Later(l.Accepted, other.Accepted), Later(l.Returned, other.Returned)
	l.Changed, l.Repeated = l.Changed.Or(other.Changed), l.Repeated.Or(other.Repeated)
	l.Repeats, l.TimesOut, l.IsOfRaft = l.Repeats || other.Repeats, l.TimesOut || other.TimesOut, l.IsOfRaft || other.IsOfRaft
	if len(other.Endings) > len(l.Endings) {
		l.Endings = other.Endings
	}
	l.Cause = cmp.Or(other.causeSince(l.Answered), l.causeSince(l.Answered))
	l.Missed = l.Missed.since(l.Answered).join(other.Missed.since(l.Answered))
	l.Broken = l.Broken.since(l.Reached).join(other.Broken.since(l.Reached))
}

// causeSince returns the cause of the complaints, unless it may be older than an answer of the peer under another name. Only a
// refusal has a time of its own.
func (l *Link) causeSince(answer Place) spec.Cause {
	notBefore := l.Missed.First
	if l.Cause == spec.Refused {
		notBefore = l.Refused
	}
	if notBefore.Time < answer.Time {
		return spec.NoCause
	}
	return l.Cause
}

// since returns a series, or none if it has ended before a line.
func (s Series) since(line Place) Series {
	if s.Last.Time < line.Time {
		return Series{}
	}
	return s
}

// join returns two series as one. It goes on at the pace of the one with more lines.
func (s Series) join(other Series) Series {
	if s.Lines < other.Lines {
		s, other = other, s
	}
	if other.Lines > 0 && other.First.Time < s.First.Time {
		s.First = other.First
	}
	s.Last, s.Lines = Later(s.Last, other.Last), s.Lines+other.Lines
	return s
}
