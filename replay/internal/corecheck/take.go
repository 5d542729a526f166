package corecheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// take takes the actions that lead to a state.
func (f *Follower) take(s *state) *spec.Breach {
	if f.work > f.Budget.spareWork()+workOfStep*(f.Steps+f.logs.entries) {
		f.giveUp(s.ref, "it has reached its limit of work after allowing "+prose.Plural(f.Steps-f.Outside, "state")+", and the built-in machine went on alone")
		return nil
	}
	e := f.engines.of(f.variant, f.logs.tree)
	f.admit(e)
	assumed := f.variables[e.assumed]
	disabled, err := f.run(e, s)
	if disabled != "" && f.takeReplies(e, s) {
		disabled, err = f.run(e, s)
	}
	if disabled == "Restart" {
		f.takeImplied(e, s.hiddenByCrash(f.servers[s.server].taken))
		disabled, err = f.run(e, s)
	}
	switch {
	case err != nil:
		f.giveUp(s.ref, err.Error())
	case disabled == "":
		f.count(s, f.variables[e.assumed] != assumed)
	case f.logs.mayHideChange():
		f.giveUp(s.ref, f.advise(needsEntries, showEntries))
	case f.Budget != nil && f.group.Apart:
		f.giveUp(s.ref, "it needs the states of all servers in one order")
	case f.Budget != nil:
		return &spec.Breach{Group: f.group.Index, Server: s.server, Ref: s.ref}
	default:
		return f.refusal(s, disabled)
	}
	return nil
}

// run goes through the changes for a state. It returns the one that is not enabled, or "".
func (f *Follower) run(e *engine, s *state) (disabled string, err error) {
	changes := e.all
	if s.isSteadyAfter(f.servers[s.server].taken) {
		changes = e.steady
	}
	finished, work, err := e.script.Run(f.variables, changes, f.record(e, s))
	f.work += uint64(work)
	if finished < len(changes) {
		return e.changes[changes[finished]], err
	}
	f.servers[s.server].taken = s
	return "", err
}

// takeImplied takes a state that has no line, and may be nil. If the core forbids it, it counts for nothing.
func (f *Follower) takeImplied(e *engine, s *state) {
	if s == nil {
		return
	}
	before := slices.Clone(f.variables)
	if disabled, _ := f.run(e, s); disabled != "" {
		f.variables = before
	}
}

// hiddenByCrash returns the state in which a leader has written or committed what it restarts with, or nil if it has no last state.
// A process may be killed between its write to the disk and its line.
func (s *state) hiddenByCrash(last *state) *state {
	if last == nil {
		return nil
	}
	hidden := *s
	hidden.role, hidden.restarts, hidden.fallsBack, hidden.config = spec.Leader, false, false, empty
	hidden.commit, hidden.commitIndex = max(s.commit, last.commit), max(s.commitIndex, last.commitIndex)
	hidden.applied, hidden.hash = last.applied, last.hash
	return &hidden
}

func (f *Follower) count(s *state, isOutside bool) {
	f.Steps++
	if !isOutside {
		return
	}
	if f.Outside++; f.Outside == 1 {
		f.FirstOutside = s.ref
	}
}

// admit gives the functions on Server their first values for the servers so far. They leave out the others, since each step copies them.
func (f *Follower) admit(e *engine) {
	n := min(len(f.servers)-1, maxServers)
	if n == f.admitted {
		return
	}
	first, old := e.Initial()[0], int64(f.admitted)
	if f.variables == nil {
		f.variables = slices.Clone(first)
	}
	for _, name := range []string{"term", "log", "commit", "keptTerm", "highest"} {
		at := e.place(name)
		known, _ := value.Elements(f.variables[at])
		fresh, _ := value.Elements(first[at])
		f.variables[at] = value.Tuple(slices.Concat(known[:old], fresh[old:n])...)
	}
	f.admitted = n
}
