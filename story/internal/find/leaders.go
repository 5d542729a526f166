package find

import (
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Leaders is what the incidents did to the leadership.
type Leaders struct {
	Groups     int // how many have had a leader
	Lost       int // how often one was lost
	Planned    int // how often one left as planned, which is no loss
	Leaderless int // in how many groups no later one is seen

	Last     string // the last leader seen; empty if there is none
	LastTerm uint64 // 0 if the lines show none
	Word     string // what the protocol calls a term

	LastOutage record.Place // where the last outage begins; not known if there is none
	End        int64        // the time of the last line

	IsShutDown bool // see [State.Stopped]

	// Unended says that the logs of the only group end in an outage. One server's log does not show that: the next leader may be
	// in another.
	Unended bool
}

// leaders sums up the leaderships.
func (q *analysis) leaders() Leaders {
	l := Leaders{Groups: q.groups, Word: q.word, End: int64(q.end), IsShutDown: q.now().IsShutDown()}
	showsEnd := q.groups == 1 && !q.untested
	for _, o := range q.leaderships {
		l.Last, l.LastTerm = o.leader.name, o.from.Note.Term
		l.Unended = o.outage && showsEnd && !l.IsShutDown
		if l.IsShutDown && o.lostTo != nil && !o.lostTo.To.Known() {
			continue
		}
		if o.endedAsPlanned() {
			l.Planned++
		} else if o.lostTo != nil || o.outage {
			l.Lost++
		}
		if o.outage && o.next == nil {
			l.Leaderless++
		}
	}
	if n := len(q.outages); n > 0 {
		l.LastOutage = q.outages[n-1].From
	}
	return l
}
