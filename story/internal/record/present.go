package record

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// This file, member.go and link.go keep the present: the latest that the lines say about each server, link and group. Each line
// overwrites what an earlier one has said, so the present grows only with the number of servers and groups, and nothing in it is ever
// forgotten. Package present reads the health from it.
//
// Servers are kept under the names that the lines use. A later line may show that two of those are one server.

// Present is what is not about one log. Each [Process] has the rest.
type Present struct {
	Leads map[*spec.Group]*Lead // the latest of each group
	Shown *Lead                 // the last server that was seen to lead before any election; may be nil
	Quota Quota

	Writers []*Writer // of a single stream, which several servers may share

	// IsPartial says that it was rebuilt from the state of an earlier release, which had forgotten its oldest lines.
	IsPartial bool
}

// Writer is one of the servers that name themselves in a single stream.
type Writer struct {
	Name ServerRef
	Member
}

// Lead is the latest election of a group.
type Lead struct {
	Group   *spec.Group
	Leader  ServerRef // zero if it is the writer of Log
	Log     *Process  // that has the line
	IsOwn   bool      // that is the log of the leader
	Term    uint64    // 0 if the lines show none
	Elected Place

	FirstTerm uint64 // of the first election in the group
	Previous  *Lead  // nil for the first. Its own Previous is always nil
}

// Quota is the alarm of a database that is full. It is one for all members.
type Quota struct {
	Raised, Last Place    // the first and the last line that refuse a write, since it was last cleared; not known if there is none
	Log          *Process // that has the last one
	Text         string   // of their note, which the line that clears the alarm repeats

	Cleared   Place // the last line that clears it, or may
	IsCleared bool  // no write was refused since
	MayGoOn   bool  // that line shows only a step of the repair
}

// Present returns the latest that the lines say about the cluster as a whole.
func (w *Watch) Present() *Present { return w.journal.present }

// update adds an observation to the present.
func (w *Watch) update(o *Observation) {
	now := w.journal.present
	isOfOneGroup := o.Group != nil && len(now.Leads) > 1
	if o.EndsProcess() && isOfOneGroup {
		return
	}
	if o.Note.Kind == spec.Leaderless && w.isOneOfSeveral(o.Group) { // that says nothing of the server's other groups
		m := &o.Log.Now
		m.NoQuorum, m.HasSpoken = lists.With(m.NoQuorum, o.Group, o.Place), true
		return
	}
	o.Log.Now.see(o)
	if !w.Merged && o.By.ID != spec.Nil { // the log may turn out to be shared
		now.writer(o.By).see(o)
	}
	switch {
	case o.Kind == BecameLeader:
		w.elect(o)
	case now.Leads == nil:
		w.showLeader(o)
	}
}

// isOneOfSeveral reports whether a group, which may be nil, has a name that tells it from others.
func (w *Watch) isOneOfSeveral(g *spec.Group) bool {
	return g != nil && g.BaseName() != "" && w.Groups != nil && len(w.Groups.List) > 1
}

func (p *Present) writer(name ServerRef) *Member {
	for _, w := range p.Writers {
		if w.Name == name {
			return &w.Member
		}
	}
	p.Writers = append(p.Writers, &Writer{Name: name})
	return p.writer(name)
}

// LeaderOf returns the label of the server that leads.
func (w *Watch) LeaderOf(l *Lead) string { return cmp.Or(w.Label(l.Leader), w.NameOfLog(l.Log)) }

// elect takes a line that names the leader of a group. Without terms, each server repeats that.
func (w *Watch) elect(o *Observation) {
	now := w.journal.present
	next := &Lead{Group: o.Group, Leader: cmp.Or(o.Peer, o.By), Log: o.Log, IsOwn: o.NamesItself(), Term: o.Note.Term, FirstTerm: o.Note.Term, Elected: o.Place}
	before := now.Leads[o.Group]
	if now.Leads == nil {
		now.Leads = make(map[*spec.Group]*Lead)
		next.Previous = now.Shown
	}
	if before != nil {
		if !w.replaces(next, before, o) {
			return
		}
		before.Previous, next.Previous, next.FirstTerm = nil, before, before.FirstTerm
	}
	now.Leads[o.Group] = next
}

// replaces reports whether the election in a line is news. A server that has lost its data may win a term that is over.
func (w *Watch) replaces(next, before *Lead, o *Observation) bool {
	isOwn, isOther := next.IsOwn, w.LeaderOf(next) != w.LeaderOf(before)
	switch {
	case next.Term > before.Term:
		return true
	case o.Time < before.Elected.Time:
		return false
	case next.Term > 0:
		return isOwn && (isOther || o.Log.Now.Started().Time > before.Elected.Time)
	}
	return isOther || isOwn && Between(before.Elected, o.Place) > limit.ClockSlack
}

// showLeader takes a line that may show a leader whose election lies before the logs.
func (w *Watch) showLeader(o *Observation) {
	shown := &Lead{Group: o.Group, Log: o.Log, Elected: o.Place}
	switch {
	case o.Note.Kind == spec.Replicates, o.Note.Kind == spec.QuorumLost:
		shown.Leader = o.By
	case o.Note.Kind == spec.LosesLeader && o.Peer != ServerRef{}:
		shown.Leader = o.Peer
	case o.Note.Leader != spec.Nil && o.Group != nil:
		shown.Leader = ServerRef{Group: o.Group, ID: o.Note.Leader}
	default:
		return
	}
	if shown.Leader != o.By { // it is missed only some time after its fault
		shown.Elected.Time -= int64(limit.Quiet)
	}
	now := w.journal.present
	if now.Shown == nil || w.LeaderOf(now.Shown) != w.LeaderOf(shown) {
		now.Shown = shown
	}
}

// seeTrouble takes a note that may be about a full database or disk.
func (p *Present) seeTrouble(n *spec.Note, at Place, log *Process) {
	q := &p.Quota
	switch {
	case n.Repair == spec.RepairQuota && at.Time >= q.Cleared.Time:
		if !q.Raised.Known() || q.IsCleared && !q.MayGoOn {
			q.Raised = at
		}
		q.IsCleared = false
		if at.Time > q.Last.Time || q.Log == nil {
			q.Last, q.Log, q.Text = at, log, WithoutNumbers(n.Text)
		}
	case n.Kind == spec.Overcomes && q.Last.Known() && WithoutNumbers(n.Text) == q.Text:
		q.Cleared, q.IsCleared, q.MayGoOn = at, at.Time >= q.Last.Time, n.Symptom
	case FailsToWrite(n):
		log.Now.Unwritten.add(at)
		log.Now.WriteError = n.Text
	}
}

// rebuild makes the present of a watch that an earlier release has saved, from the lines that it still had.
func (w *Watch) rebuild() {
	j := w.journal
	j.present = &Present{IsPartial: len(j.observations) >= MaxObservations/2}
	for _, o := range j.observations {
		w.update(o)
		if o.Last != o.Place { // it stands for a run of lines
			last := *o
			last.Place = o.Last
			w.update(&last)
		}
	}
	for _, p := range w.Logs() { // the journal does not have each line that names a leader
		p.Now.AwaitsLeader = false
	}
	for _, m := range w.Complaints() {
		if c := m.Complaint; c.writer != nil {
			j.present.seeTrouble(&c.Note, m.Place, c.writer)
			j.present.seeTrouble(&c.Note, c.Until, c.writer)
			if c.over.Known() {
				j.present.seeTrouble(&spec.Note{Kind: spec.Overcomes, Text: c.Text, Symptom: c.mayGoOn}, c.over, c.writer)
			}
		}
	}
}
