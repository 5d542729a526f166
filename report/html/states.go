package html

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// known returns the states of the servers as far as they hold at a place. The machine has them in the order of the replay,
// which follows the messages, so a server may be ahead of the time of that place. It also keeps the last state of a server
// that is down, and takes 0 for a commit index that no line has shown.
func (p *page) known(all []spec.State, at story.Place) []spec.State {
	all = slices.Clone(all)
	for id := range all {
		s := &all[id]
		if s.CommitIndex == 0 {
			s.Has &^= spec.HasCommit
		}
		if s.AppliedIndex == 0 {
			s.Has &^= spec.HasApplied
		}
		if !p.story.Clocked || at.Time == 0 || s.Has == 0 {
			continue
		}
		switch now := p.story.At(spec.ID(id), at); {
		case now.Role == spec.UnknownRole || p.isDown(spec.ID(id), at):
			*s = spec.State{}
		case now.Term != s.CurrentTerm || now.Role != s.Role:
			*s = spec.State{Has: spec.HasRole | spec.HasTerm, Role: now.Role, CurrentTerm: now.Term}
		}
	}
	return all
}

// isDown reports whether a server's process has ended by some time, and has not started again.
func (p *page) isDown(id spec.ID, at story.Place) bool {
	name := p.story.Group.Label(id)
	return slices.ContainsFunc(p.story.Incidents, func(i *story.Incident) bool {
		ended := i.Kind == story.Down || i.Kind == story.Shutdown
		return ended && i.From.Time < at.Time && (!i.To.Known() || at.Time < i.To.Time) && i.Server == name
	})
}

// states formats the state of each server; nil if it is unknown.
func (p *page) states(all []spec.State, servers []spec.ID) []*[6]string {
	rows := []*[6]string{}
	for _, id := range servers {
		if int(id) >= len(all) || all[id].Has == 0 {
			rows = append(rows, nil)
			continue
		}
		s := &all[id]
		cells := [6]string{}
		set := func(k int, has spec.StateFields, value string) {
			if s.Has&has != 0 {
				cells[k] = value
			}
		}
		vote, log := "none", fmt.Sprint(s.LastIndex)
		if s.VotedFor != spec.Nil {
			vote = p.story.Group.Label(s.VotedFor)
		}
		if s.Has&spec.HasLastTerm != 0 && s.LastIndex > 0 {
			log += fmt.Sprintf("@%d", s.LastTerm)
		}
		set(0, spec.HasRole, s.Role.String())
		set(1, spec.HasTerm, fmt.Sprint(s.CurrentTerm))
		set(2, spec.HasVote, vote)
		set(3, spec.HasLastIndex, log)
		set(4, spec.HasCommit, fmt.Sprint(s.CommitIndex))
		set(5, spec.HasApplied, fmt.Sprint(s.AppliedIndex))
		rows = append(rows, &cells)
	}
	return rows
}
