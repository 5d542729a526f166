package stall

import (
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file says whether a server has an entry to commit or to apply. Its last state decides; other lines only fill in for that.

// backlog sets how far a server has committed and applied the log, and reports whether either is behind.
func (w *Watcher) backlog(v *View, id spec.ID, p *Progress) (mustCommit, mustApply bool) {
	state := w.lastState(v, id)
	knowsCommit := w.sendsCommit
	if state.Has&spec.HasCommit != 0 {
		knowsCommit, p.Committed = true, int64(state.CommitIndex)
	}
	if state.Has&spec.HasLastIndex != 0 {
		p.Committable = min(p.Committable, int64(state.LastIndex))
	}
	uncommitted := p.Committable - p.Committed
	if v.IsCommitGuessed {
		uncommitted--
	}
	mustCommit = knowsCommit && uncommitted > 0

	switch {
	case p.Applied >= p.Committed:
	case w.deliversNothing() && p.Committed > w.possibleNoOps:
		mustApply = true
	case state.Has&spec.HasApplied != 0:
		p.Applied = int64(state.AppliedIndex)
		mustApply = p.Applied < p.Committed
	case w.showsApplied && !w.skipsApplied: // a service may number only its commands
		isBehindOthers := p.Applied < w.mostApplied && p.Committed >= w.reign.newest
		mustApply = isBehindOthers || p.Applied+w.possibleNoOps < p.Committed
	}
	return mustCommit, mustApply
}

// deliversNothing reports whether the recorder has announced a line for each applied entry, and no service has got one.
func (w *Watcher) deliversNothing() bool { return w.showsApplied && w.mostApplied == 0 }

// applies takes the line of a service about an entry.
func (w *Watcher) applies(a *spec.Action) {
	s, index := &w.servers[a.Server], int64(a.Index)
	if index == 0 && len(a.Entries) > 0 {
		w.firstAppliedIsZero = true
	}
	if w.firstAppliedIsZero {
		index++
	}
	w.showsApplied = true
	w.skipsApplied = w.skipsApplied || index > s.Applied+1
	w.mostApplied = max(w.mostApplied, index)
	s.apply(index)
	s.end(DoesNotApply) // after a restart, it applies old entries again
}

// holds notes an entry of the leader's log.
func (w *Watcher) holds(index int64, term uint64) {
	r := &w.reign
	r.newest = max(r.newest, index)
	if term != r.term || index <= 0 {
		return
	}
	if r.ownFrom == 0 && !r.isAnswered {
		w.possibleNoOps++
	}
	if r.ownFrom == 0 || index < r.ownFrom {
		r.ownFrom = index
	}
}

// matches raises the matchIndex of a follower. The copies are counted only once enough followers have moved on, so that a round of
// replies costs one count.
func (w *Watcher) matches(g *spec.Group, follower *server, index int64) {
	r, leader := &w.reign, &w.servers[w.reign.leader]
	if follower.Matched <= r.replicated && index > r.replicated {
		r.copiesNeeded--
	}
	follower.Matched = index
	if !leader.Leads || w.config == 0 || g.Profile.SignedCommits {
		return
	}
	if r.copiesNeeded <= 0 {
		w.countCopies(g.ConfigOf(w.config))
	}
	if held := min(r.replicated, r.newest); r.ownFrom != 0 && held >= r.ownFrom {
		leader.Committable = held
	}
}

// countCopies finds the highest entry that a majority holds, and how many copies the next one lacks.
func (w *Watcher) countCopies(config *spec.Config) {
	r := &w.reign
	for i, voters := range config.Quorums {
		matched := make([]int64, 0, 8)
		for id := range w.servers {
			switch {
			case !voters.Has(spec.ID(id)):
			case spec.ID(id) == r.leader:
				matched = append(matched, math.MaxInt64-1)
			default:
				matched = append(matched, w.servers[id].Matched)
			}
		}
		if len(matched) == 0 {
			continue
		}
		slices.Sort(matched)
		median := (len(matched) - 1) / 2
		if i == 0 || matched[median] < r.replicated {
			firstAhead, _ := slices.BinarySearch(matched, matched[median]+1)
			r.replicated, r.copiesNeeded = matched[median], firstAhead-median
		}
	}
}
