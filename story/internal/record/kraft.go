package record

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// roles are KRaft's states in Raft's words.
var roles = map[kraft.Name]spec.Role{
	kraft.Unattached: spec.Follower, kraft.Voted: spec.Follower, kraft.Follower: spec.Follower, kraft.Resigned: spec.Follower,
	kraft.Prospective: spec.PreCandidate, kraft.Candidate: spec.Candidate, kraft.Leader: spec.Leader,
}

// kraft takes a line of a KRaft quorum.
func (w *Watch) kraft(l *Lane, a *kraft.Action) {
	switch a.Kind {
	case kraft.Transition:
		w.transition(l, a)
	case kraft.Attempt: // the line that completes it may be missing
		if a.To.Name == kraft.Candidate {
			w.campaign(l.ID, a.To.Epoch)
		}
	case kraft.VoteDecided:
		w.recordContact(l)
		if !a.Vote.Pre {
			w.vote(Vote{Of: l.ID, Granted: a.Vote.Granted}, a.Vote.Candidate.ID, a.Vote.Epoch)
		}
	case kraft.VotersChanged:
		w.votersChange(l, a)
		if a.Voters.Set.Len() == 0 {
			w.recordNote(l, &spec.Note{Kind: spec.Misconfigured, Cause: spec.WithoutVoters, Text: "has no voters, and is not seen to find a leader"})
		}
	case kraft.LinesMissing: // a new process reads the old records again
		l.voters = spec.Set{}
	case kraft.SnapshotLoaded:
		w.moment(&Moment{Kind: Snapshot, Server: l.ID, Index: a.Offset, Term: a.Epoch})
	case kraft.LeaderSeen, kraft.QuorumDescribed:
		if a.HasEpoch {
			w.leads(a.Leader, a.Epoch, false, false)
		}
	case kraft.LeaderChangeHeld:
		if a.Change.Known {
			w.leads(a.Change.Leader, a.Epoch, false, false)
		}
	}
}

func (w *Watch) listVoters(l *Lane, voters spec.Set) {
	l.voters = voters
	for _, id := range voters.Members() {
		if w.everVoted == nil {
			w.everVoted = map[string]bool{}
		}
		w.everVoted[w.group.Label(id)] = true
	}
}

// IsObserver reports whether lines list the voters of a KRaft quorum, and none has a node among them.
func (w *Watch) IsObserver(node string) bool { return w.everVoted != nil && !w.everVoted[node] }

// votersChange notes whom a record of voters adds and removes.
func (w *Watch) votersChange(l *Lane, a *kraft.Action) {
	was, now := l.voters, a.Voters.Set
	if w.listVoters(l, now); !a.HasOffset || was.Len() == 0 {
		return
	}
	note := func(kind spec.NoteKind, among, without spec.Set) {
		for _, id := range among.Members() {
			if !without.Has(id) {
				w.recordNote(l, &spec.Note{Kind: kind, Peer: id, Of: uint64(now.Len())})
			}
		}
	}
	note(spec.Removes, was, now)
	note(spec.Adds, now, was)
}

func (w *Watch) transition(l *Lane, a *kraft.Action) {
	to := &a.To
	if !to.HasEpoch {
		return
	}
	if to.Voters.Known {
		w.listVoters(l, to.Voters.Set)
	}
	if a.From.Name == kraft.Null {
		w.recordStart(l, &spec.State{}, to.Epoch == 0)
		w.starts(l, to.Epoch, 0)
	}
	w.recordTerm(l, to.Epoch, false)
	if from := &a.From; from.Name == kraft.Unattached && from.HasEpoch && from.Epoch == 0 && to.HasLeader && to.Leader != l.ID {
		w.record(l, Observation{Kind: HeardOthers}) // a new node has learned of its first leader
	}
	if a.From.Name == kraft.Follower && to.Name == kraft.Follower && a.From.Epoch == to.Epoch {
		w.record(l, Observation{Kind: HeardOthers}) // it has taken new endpoints from its leader
	}
	if from := &a.From; from.HasEpoch && from.HasLeader && from.Leader != l.ID {
		w.leads(from.Leader, from.Epoch, false, false)
	}
	if from := &a.From; from.Name == kraft.Leader && from.HasEpoch && w.reigns[from.Epoch] == nil { // the log begins within its reign
		w.leads(l.ID, from.Epoch, true, false)
		w.turns(l, spec.Leader, from.Epoch)
	}
	switch to.Name {
	case kraft.Candidate:
		w.campaign(l.ID, to.Epoch)
	case kraft.Leader:
		w.leads(l.ID, to.Epoch, true, a.From.Name == kraft.Candidate)
	default:
		if to.HasLeader && to.Leader != l.ID {
			w.leads(to.Leader, to.Epoch, false, false)
		}
	}
	if over := w.turns(l, roles[to.Name], to.Epoch); over != nil && over.End == SteppedDown && to.Name == kraft.Resigned {
		over.End = Resigned
	}
}
