package speck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Remark is a mistake that can be seen without a trace.
type Remark struct {
	Line int
	Text string
}

// read returns the names in an expression, each only once.
func read(e *syntax.Expr) (names []string) {
	syntax.Walk(e, func(x *syntax.Expr) bool {
		if x.Kind == syntax.Call && len(x.Args) == 0 && !slices.Contains(names, x.Name) {
			names = append(names, x.Name)
		}
		return true
	})
	return names
}

// alternatives are the names in Follower | Candidate | Leader.
func alternatives(typ string) (names []string) {
	if strings.Contains(typ, "|") {
		names = strings.Split(typ, " | ")
	}
	return names
}

// Remarks returns what is wrong with a file whatever a trace says.
func (f *File) Remarks() (list []Remark) {
	for _, find := range []func(*File) []Remark{empty, unset, never, unused, literals, votes, terms, late, falling, uncut, absent, writes, anybody} {
		list = append(list, find(f)...)
	}
	slices.SortStableFunc(list, func(a, b Remark) int { return a.Line - b.Line })
	return list
}

// statements calls do for every statement with its action.
func (f *File) statements(do func(*Action, *Statement)) {
	for _, a := range f.Actions {
		a.Each(func(s *Statement) { do(a, s) })
	}
}

// empty are invariants that are true whatever happens.
func empty(f *File) (list []Remark) {
	for _, i := range f.Invariants {
		if i.Body.Kind == syntax.Literal && i.Body.Value == value.True {
			list = append(list, Remark{i.Line, i.Name + " is always true, so it checks nothing"})
		}
	}
	return list
}

// unset are variables that no action changes.
func unset(f *File) (list []Remark) {
	set := make(map[string]bool)
	f.statements(func(_ *Action, s *Statement) { set[s.Name] = set[s.Name] || s.Kind == Assign })
	for _, v := range f.Variables {
		if !set[v.Name] {
			list = append(list, Remark{v.Line, "no action changes " + v.Name})
		}
	}
	return list
}

// never are actions that need a value which nothing ever gives to a variable.
func never(f *File) (list []Remark) {
	has := make(map[string]bool) // "state = Follower"
	for _, e := range f.Init {
		if e.Name == "=" && len(e.Args) == 2 {
			has[e.Args[0].Name+" = "+e.Args[1].Name] = true
		}
	}
	why := make(map[*Action]Remark)
	for more := true; more; {
		more = false
		for _, a := range f.Actions {
			blocked := f.blocked(a, has)
			why[a] = blocked
			if blocked.Line > 0 {
				continue
			}
			a.Each(func(s *Statement) {
				if key := s.Name + " = " + s.Expr.Name; s.Kind == Assign && !has[key] {
					has[key], more = true, true
				}
			})
		}
	}
	for _, a := range f.Actions {
		if why[a].Line > 0 {
			list = append(list, why[a])
		}
	}
	return list
}

// blocked says which condition of an action can never be true.
func (f *File) blocked(a *Action, has map[string]bool) (r Remark) {
	for _, s := range a.Body {
		e := s.Expr
		if s.Kind != Require || e.Name != "=" || len(e.Args) != 2 || !slices.Contains(roles(f), e.Args[1].Name) {
			continue
		}
		if key := e.Args[0].Name + " = " + e.Args[1].Name; !has[key] {
			return Remark{s.Line, fmt.Sprintf("%s can never happen: no action that can happen leads to %s", a.Name, key)}
		}
	}
	return r
}

// unused are parameters without a use.
func unused(f *File) (list []Remark) {
	for _, a := range f.Actions {
		used := make(map[string]bool)
		a.Each(func(s *Statement) {
			for _, n := range read(s.Expr) {
				used[n] = true
			}
		})
		for _, p := range a.Params {
			if !used[p] {
				list = append(list, Remark{a.Line, a.Name + " does not use " + p})
			}
		}
	}
	return list
}

// compares calls do for every comparison in a statement.
func compares(s *Statement, do func(op string, left, right *syntax.Expr)) {
	syntax.Walk(s.Expr, func(e *syntax.Expr) bool {
		if e.Kind == syntax.Call && len(e.Args) == 2 && strings.Contains("= # < > <= >=", e.Name) {
			do(e.Name, e.Args[0], e.Args[1])
		}
		return true
	})
}

// literals are numbers where a majority belongs.
func literals(f *File) (list []Remark) {
	f.statements(func(_ *Action, s *Statement) {
		compares(s, func(_ string, left, right *syntax.Expr) {
			if n, ok := right.Value.AsInt(); right.Kind == syntax.Literal && ok && n > 1 && left.Name == "size of" {
				list = append(list, Remark{s.Line, fmt.Sprintf("%d is a majority of %d to %d servers, and of no others", n, 2*n-2, 2*n-1)})
			}
		})
	})
	return list
}

// votes are what may go wrong with them: they are counted when they are asked for, or never given
// back.
func votes(f *File) (list []Remark) {
	resets := false
	f.statements(func(a *Action, s *Statement) {
		if s.Kind == Assign && s.Name == "votesGranted" && !strings.HasPrefix(a.Name, "Handle") && slices.Contains(read(s.Expr), s.Name) {
			list = append(list, Remark{s.Line, "a vote counts when it is asked for, and not when it arrives"})
		}
		resets = resets || s.Kind == Assign && s.Name == "votedFor" && s.Expr.Name == "None"
	})
	f.statements(func(_ *Action, s *Statement) {
		compares(s, func(op string, left, right *syntax.Expr) {
			if op == "=" && left.Name == "votedFor" && right.Name == "None" && !resets {
				list = append(list, Remark{s.Line, "a server votes only once ever: nothing resets votedFor, and a candidate that asks twice is rejected"})
			}
		})
	})
	return list
}

// terms are terms of log entries that are compared with currentTerm.
func terms(f *File) (list []Remark) {
	f.statements(func(_ *Action, s *Statement) {
		wrong := false
		compares(s, func(_ string, left, right *syntax.Expr) {
			wrong = wrong || strings.HasSuffix(left.Name, "LogTerm") && right.Name == "currentTerm" || strings.HasSuffix(right.Name, "LogTerm") && left.Name == "currentTerm"
		})
		if wrong && s.Kind == Let {
			list = append(list, Remark{s.Line, "the term of a log entry is compared with currentTerm, and not with that of the last entry"})
		}
	})
	return list
}

// late are requests of an earlier term that pass.
func late(f *File) (list []Remark) {
	for _, a := range f.Actions {
		at, term, exact := 0, "", false
		a.Each(func(s *Statement) {
			compares(s, func(op string, left, right *syntax.Expr) {
				if left.Name != "currentTerm" || !slices.Contains(a.Params, right.Name) || strings.HasSuffix(right.Name, "LogTerm") {
					return
				}
				if op == ">=" {
					at, term = s.Line, right.Name
				}
				exact = exact || op == "=" || op == "<="
			})
		})
		if at > 0 && !exact {
			list = append(list, Remark{at, "a request from an earlier term is accepted: nothing compares " + term + " for equality"})
		}
	}
	return list
}

// falling are commit indexes that do not depend on what they were.
func falling(f *File) (list []Remark) {
	f.statements(func(_ *Action, s *Statement) {
		if s.Kind == Assign && s.Name == "commitIndex" && !slices.Contains(read(s.Expr), "commitIndex") {
			text := "commitIndex may decrease, because its old value is ignored"
			if s.Expr.Name == "min of" && !slices.Contains(read(s.Expr), "prevLogIndex") {
				text += "; it may also pass what the message has verified"
			}
			list = append(list, Remark{s.Line, text})
		}
	})
	return list
}

// uncut are logs that only ever grow.
func uncut(f *File) (list []Remark) {
	f.statements(func(a *Action, s *Statement) {
		if s.Kind == Assign && s.Name == "log" && s.Expr.Name == "append of" && strings.HasPrefix(a.Name, "Handle") {
			list = append(list, Remark{s.Line, "entries are always appended at the end: conflicting ones are not removed, and a repeated request is appended twice"})
		}
	})
	return list
}
