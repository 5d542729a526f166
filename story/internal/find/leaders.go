package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Leaders is what the incidents did to the leadership.
type Leaders struct {
	Groups     int // how many have had a leader
	Lost       int // how often one was lost
	Leaderless int // in how many groups no later one is seen

	Last     string // the last leader seen; empty if there is none
	LastTerm uint64 // 0 if the lines show none
	Word     string // what the protocol calls a term

	LastOutage record.Place // where the last outage begins; not known if there is none
	End        int64        // the time of the last line

	AllStopped bool // the logs of several servers all end with a shutdown message

	// Unended says that the logs of the only group end in an outage. One server's log does not show that: the next leader may be
	// in another.
	Unended bool
}

// leaders sums up the leaderships.
func (q *analysis) leaders() Leaders {
	l := Leaders{Groups: q.groups, Word: q.word, End: int64(q.end), AllStopped: q.allStopped()}
	for _, o := range q.leaderships {
		l.Last, l.LastTerm = o.leader.name, o.from.Note.Term
		l.Unended = o.outage && q.groups == 1 && !q.excerpt && !q.untested && !l.AllStopped
		if l.AllStopped && o.lostTo != nil && !o.lostTo.To.Known() {
			continue
		}
		if (o.lostTo != nil || o.outage) && !o.endedAsPlanned() {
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

// allStopped reports whether the logs of several servers all end with a shutdown message.
func (q *analysis) allStopped() bool {
	stopped := 0
	for _, s := range q.servers {
		if len(s.own) == 0 {
			continue
		}
		if !slices.ContainsFunc(s.absences, func(i *Incident) bool { return i.Kind == Shutdown && !i.To.Known() }) {
			return false
		}
		stopped++
	}
	return stopped > 1
}
