package speck

import (
	"slices"
	"strings"
)

// steps are what a server of Raft does beside sending. A specification that has some of them needs
// all, or its servers stand still.
var steps = []string{
	"Timeout", "Restart", "ClientRequest", "AdvanceCommitIndex",
	"HandleRequestVoteRequest", "HandleRequestVoteResponse", "HandleAppendEntriesRequest", "HandleAppendEntriesResponse",
}

// absent are steps of Raft that a specification of it does not have.
func absent(f *File) []Remark {
	var without []string
	for _, name := range steps {
		if f.Action(name) == nil {
			without = append(without, name)
		}
	}
	if len(without) > len(steps)-2 { // it is about something else
		return nil
	}
	at := 1 + slices.IndexFunc(f.Lines, func(l string) bool { return strings.HasPrefix(strings.TrimSpace(l), "next:") })
	if len(without) == 0 || at == 0 {
		return nil
	}
	return []Remark{{at, "no action is called " + strings.Join(without, ", ") + ", although Raft needs these steps"}}
}

// writes are logs that change, or count as committed, at the wrong step.
func writes(f *File) (list []Remark) {
	f.statements(func(a *Action, s *Statement) {
		switch {
		case s.Kind != Assign:
		case s.Name == "log" && a.Name == "AppendEntries":
			list = append(list, Remark{s.Line, "a leader writes to its log when it sends entries, and not when a client asks for it"})
		case s.Name == "commitIndex" && a.Name == "BecomeLeader":
			list = append(list, Remark{s.Line, "a new leader commits entries that a majority may not have"})
		}
	})
	return list
}

// anybody are requests of a leader that are taken by whoever receives them, and change no role.
func anybody(f *File) []Remark {
	a := f.Action("HandleAppendEntriesRequest")
	if a == nil {
		return nil
	}
	asks := false
	a.Each(func(s *Statement) { asks = asks || s.Name == "state" || slices.Contains(read(s.Expr), "state") })
	if asks {
		return nil
	}
	return []Remark{{a.Line, "leaders and candidates accept entries without stepping down: the action neither checks nor changes state"}}
}
