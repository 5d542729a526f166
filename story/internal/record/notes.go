package record

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// near is how many lines of its server a note may come before what it explains.
const near = 3

// explains takes the reason for a step-down from the server's last note.
func (w *Watch) explains(l *Lane, over *Reign) {
	if l.heard.Kind == spec.NoNote || l.lines > l.heard.line+near {
		return
	}
	over.End, over.By = ends[l.heard.Kind], l.heard.Peer
	over.noted = l.heard.Kind == spec.QuorumLost || l.heard.Kind == spec.HearsNewer
}

// ends are how a leadership ends, by the notes that say so.
var ends = map[spec.NoteKind]End{spec.QuorumLost: NoQuorum, spec.HandsOver: HandedOver, spec.HearsNewer: Deposed, spec.HearsLater: Deposed, spec.ShutsDown: Stopped}

// note records a note from a line of l.
func (w *Watch) note(l *Lane, n *spec.Note) {
	if w.recordNote(l, n) {
		return
	}
	switch n.Kind {
	case spec.Refuses, spec.LogIsOlder, spec.HearsLeader:
		if n.Kind == spec.HearsLeader || n.Term == 0 {
			w.refused(l.ID, n)
		} else {
			w.vote(Vote{Of: l.ID, Reason: n.Kind, Ends: Ends{n.Has, n.Of, n.ByTerm}}, n.Peer, n.Term)
		}
		return
	case spec.DropsLeader:
		w.dropsLeader(l, n.Peer)
		return
	case spec.LeadsTerm:
		if n.Term == 0 {
			w.leadsWithoutTerm(l, cmp.Or(n.Peer, l.ID))
			return
		}
		if n.Peer != spec.Nil && n.Peer != l.ID {
			w.leads(n.Peer, n.Term, false, false)
			return
		}
		w.leads(l.ID, n.Term, true, false)
		w.turns(l, spec.Leader, n.Term)
		return
	case spec.HasStopped:
		w.stops(l)
		return
	case spec.HearsLater:
		if l.heard.Kind != spec.NoNote && l.lines <= l.heard.line+near { // keep the earlier, more specific note
			return
		}
	case spec.Campaigns:
		if n.Term == 0 {
			w.complains(l.ID, &spec.Note{Kind: spec.AsksFirst})
			return
		}
		candidate := n.Peer
		if candidate == spec.Nil {
			candidate, l.proposes = l.ID, true
		}
		w.campaign(candidate, n.Term)
		return
	case spec.AskedToLead:
		if n.Peer == spec.Nil {
			return
		}
		l.heard = note{*n, l.lines}
		l, n = w.lane(n.Peer), &spec.Note{Kind: spec.HandsOver, Peer: l.ID}
	case spec.ShutsDown, spec.HandsOver:
	case spec.QuorumLost, spec.HearsNewer:
		if l.heard.Kind != n.Kind || l.lines > l.heard.line+near { // it may log this once for each follower
			w.moment(&Moment{Kind: Over, Server: l.ID, End: ends[n.Kind], By: n.Peer})
		}
	default:
		if troubles[n.Kind] {
			w.complains(l.ID, n)
		}
		return
	}
	l.heard = note{*n, l.lines}
	if r := l.led; r != nil && r.End == SteppedDown && l.lines <= l.ended+1 { // the reason comes after the change
		w.explains(l, r)
	}
}

// leadsWithoutTerm records a leader that a line of l names without its term. Each server may repeat that.
func (w *Watch) leadsWithoutTerm(l *Lane, leader spec.ID) {
	if leader == w.termless || len(w.reigns) > 0 {
		return
	}
	if w.termless != spec.Nil {
		w.lane(w.termless).turn(w.here(), spec.Follower)
	}
	if l.role == spec.UnknownRole {
		l.turn(w.here(), spec.Follower)
	}
	w.termless = leader
	w.lane(leader).turn(w.here(), spec.Leader)
	w.moment(&Moment{Kind: Leads, Server: leader})
}

func (l *Lane) turn(at Place, role spec.Role) {
	l.role = role
	l.add(Turn{at, role, l.term})
}

// dropsLeader records that a server has given up a leader. That is news only in an excerpt
// which begins too late to show who led.
func (w *Watch) dropsLeader(l *Lane, leader spec.ID) {
	why := l.heard
	if l.lines > why.line+near {
		why = note{}
	}
	switch {
	case len(w.reigns) > 0 || why.Kind == spec.QuorumLost: // which has its own moment
	case leader != l.ID:
		w.complains(l.ID, &spec.Note{Kind: spec.DropsLeader, Peer: leader})
	case why.Kind == spec.HearsLater:
		w.moment(&Moment{Kind: Over, Server: l.ID, End: Deposed, By: why.Peer})
	default:
		w.complains(l.ID, &spec.Note{Kind: spec.DropsLeader, Text: "stopped leading"})
	}
}
