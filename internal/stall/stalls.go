package stall

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// patience is how many rounds of answered calls a wait must outlast.
const patience = 10

// Stall is a wait that is still open at the end of a recording, or a reason for which it wastes many terms.
type Stall struct {
	Group, Server string
	Stage         Stage
	First, Last   spec.Ref
	Seen          string // what the lines show, as a clause
	Advice        string // whole sentences about its usual causes
	Reason        string // why terms are wasted, as a short clause; empty for a wait
}

// Stalls returns at most one stall for each server, and then one for the elections.
func (w *Watcher) Stalls(v *View) (all []Stall) {
	g := v.Group
	for id := 1; id < len(w.servers); id++ {
		if stall, ok := w.stallOf(v, spec.ID(id)); ok {
			all = append(all, stall)
		}
	}
	if stall, ok := w.wastedTerms(g); ok {
		return append(all, stall)
	}
	if r := &w.reign; r.campaigns.calls >= patience {
		name := g.NameOf(r.candidate)
		all = append(all, Stall{
			Group: g.Name, Server: name, Stage: Leader, First: r.campaigns.first, Last: r.campaigns.last,
			Seen:   fmt.Sprintf("server %s is the last candidate of %s in which voters answered and no leader appeared", name, prose.Plural(r.campaigns.calls, "term")),
			Advice: "Look at " + CauseOfLostElections(r.voteGranted) + ". Cut links that leave no majority would look the same.",
		})
	}
	return all
}

func (w *Watcher) stallOf(v *View, id spec.ID) (Stall, bool) {
	g := v.Group
	s := w.servers[id] // a copy
	if s.heard == 0 || w.isRemoved(g, id) {
		return Stall{}, false
	}
	s.waits[SendsNothing] = wait{s.heard, w.lastAnswer, w.answers - s.answersBefore}
	s.Newest = w.reign.newest
	mustCommit, mustApply := w.backlog(v, id, &s.Progress)
	if !mustCommit {
		s.end(DoesNotCommit)
	}
	if !mustApply {
		s.end(DoesNotApply)
	}
	if w.hasLeadersLog(v, id) {
		s.end(Lags)
	}
	if s.Newest > 0 && s.Committed >= s.Newest { // no entry waits for it, so those replies were late
		s.end(Rejects, RepeatsSnapshot, Lags)
	}
	for symptom := range numSymptoms {
		round := 1
		if s.Leads || symptom == SendsNothing { // the answers of all others were counted
			round = g.Servers()
		}
		s.Overdue[symptom] = s.waits[symptom].calls >= patience*round
	}
	for _, index := range [...]*int64{&s.Newest, &s.Offered, &s.Matched, &s.Committable, &s.Committed, &s.Applied, &s.Snapshot} {
		*index = v.written(*index)
	}
	d, isStalled := s.Diagnose()
	if d.Symptom == DoesNotApply && w.deliversNothing() { // its lastApplied may have risen all the same
		d.Seen = fmt.Sprintf("has handed no entry to its service, although it has committed entry %d", s.Committed)
	}
	lasted, name := s.waits[d.Symptom], g.NameOf(id)
	seen := fmt.Sprintf("server %s %s; ", name, d.Seen)
	if leader := w.reign.leader; leader != spec.Nil && leader != id {
		seen += fmt.Sprintf("the last leader is %s, and ", g.NameOf(leader))
	}
	seen += fmt.Sprintf("the wait has lasted %s and their replies", prose.Plural(lasted.calls, "RPC"))
	return Stall{
		Group: g.Name, Server: name, Stage: d.Stage, First: lasted.first, Last: lasted.last,
		Seen:   seen,
		Advice: "Look at " + d.LookAt + "." + w.otherExplanation(d),
	}, isStalled
}

// hasLeadersLog reports whether the last states of a server and of the leader end with the same entry.
func (w *Watcher) hasLeadersLog(v *View, id spec.ID) bool {
	own, leader := w.lastState(v, id), w.lastState(v, w.reign.leader)
	isShown := own.Has&leader.Has&spec.HasLastIndex != 0
	return isShown && own.LastIndex == leader.LastIndex && own.LastTerm == leader.LastTerm
}

func (w *Watcher) isRemoved(g *spec.Group, id spec.ID) bool {
	return w.config != 0 && !g.ConfigOf(w.config).IsVoter(id) && !g.ConfigOf(w.config).Learners.Has(id)
}

// otherExplanation says how a correct Raft could write the same lines, other than by being slow.
func (w *Watcher) otherExplanation(d Diagnosis) string {
	switch {
	case d.Stage == Silent:
		return " A cut link would look the same, and so would a server that the test has stopped."
	case d.Stage == Apply:
		return ""
	case w.separateReplies:
		return " A cut link that loses the replies would look the same."
	case d.Symptom == Lags:
		return " A link that loses or delays the requests with entries would look the same."
	}
	return ""
}

// HeldLock returns the stall of a server whose recorder has said that its lock is not released. takenAt is a place in its code.
func HeldLock(g *spec.Group, id spec.ID, takenAt string, at spec.Ref) Stall {
	name := g.NameOf(id)
	return Stall{
		Group: g.Name, Server: name, Stage: Lock, First: at, Last: at,
		Seen:   fmt.Sprintf("server %s has not released the lock that it took at %s", name, takenAt),
		Advice: "Look there for a deadlock: a send on a channel, a call or a second Lock under the lock, or a return without Unlock.",
	}
}
