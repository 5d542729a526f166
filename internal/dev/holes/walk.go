package holes

import (
	"bytes"
	"math/rand/v2"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/spec"
)

// This file drives the search for holes, which are unsafe steps that the reference machine of package spec ("the machine") accepts.
// [Draw] makes a random script, [Run] plays it on a simulated cluster and keeps only the steps that the machine accepts, and [Shrink]
// minimises a script that has broken an invariant all the same.

// firstVoters are the settings with which a group may start. A walk with implied messages takes one of the first two.
var firstVoters = []Script{
	Parse("raft abc"), Parse("raft abcde"), Parse("raft abc"), Parse("raft abcd"), Parse("raft ab"), Parse("raft cde abc"), Parse("raft abc bcd cde"),
}

// Walk is a trace of which the machine has accepted every line.
type Walk struct {
	*cluster
	*judge
	Moves []Move

	// Broken is the breach of a proved invariant with which the walk has ended; nil if there is none.
	Broken *spec.Breach

	Wins, Commits, Changes, Late, Rejected int

	// referee decides in place of the machine whether the lines from an index on stay. breach is the first that they cause, or
	// nil. It is nil in a search.
	referee  func(from int, breach *spec.Breach) bool
	hasEnded bool
}

// Draw returns a random script for a profile, or for [Implied].
func Draw(name string, seed uint64) Script {
	r := rand.New(rand.NewPCG(seed, 91))
	setting := Setting{Name: name, Voters: firstVoters[r.IntN(2)].Voters}
	if name != Implied {
		setting.Voters = firstVoters[r.IntN(len(firstVoters))].Voters
		setting.HidesVoters = r.IntN(3) == 0 && !native.Presets[name].ConfigOnApply // only a line can say when a configuration is applied
		setting.ShowsWrites = r.IntN(10) == 0
	}
	return Script{setting, drawMoves(r)}
}

func newWalk(setting Setting) *Walk {
	c := newCluster(setting)
	return &Walk{cluster: c, judge: newJudge(c.group)}
}

// Rerun is [Run] in the memory of w, which must not be used afterwards. That saves a search a fifth of its time.
func (w *Walk) Rerun(s Script) *Walk {
	next := newWalk(s.Setting)
	next.lines, next.truths, next.sent, next.saved = w.lines[:0], w.truths[:0], w.sent[:0], w.saved
	next.save()
	next.run(s.Moves)
	return next
}

// Run takes the moves of a script, until one breaks a proved invariant.
func Run(s Script) *Walk {
	w := newWalk(s.Setting)
	w.run(s.Moves)
	return w
}

func (w *Walk) run(moves []Move) {
	for id := spec.ID(1); id <= numServers; id++ {
		if w.group.ConfigOf(w.group.Voters).IsVoter(id) {
			w.runs(&w.servers[id])
		}
	}
	w.save()
	for i := 0; i < len(moves) && !w.hasEnded; i++ {
		w.Moves = moves[:i+1]
		w.take(moves[i])
	}
}

// Script returns the setting of the walk, and the moves that it has taken.
func (w *Walk) Script() Script { return Script{w.Setting, w.Moves} }

// Excuse returns an assumption that the report of the walk names, and that the walk may have made false; "" if there is none.
// With such an excuse, a broken invariant is no hole in the machine.
func (w *Walk) Excuse() string {
	winsUnbootstrapped := func(a spec.Action) bool {
		return a.Kind == spec.BecomeLeader && (a.After.LastIndex == 0 || a.After.CurrentTerm <= w.profile.BootstrapTerm)
	}
	mayBeFalse := map[string]bool{
		"bootstrap":      slices.ContainsFunc(w.lines, winsUnbootstrapped), // otherwise the logs of all leaders begin alike
		"wiped-server":   w.Changes > 0,                                    // otherwise nobody was removed
		"joint-given-up": w.profile.ConfigOnApply,                          // otherwise the machine compares the ways out
	}
	for _, name := range w.book.Unproved {
		if mayBeFalse[name] {
			return name
		}
	}
	return ""
}

// Trace returns the lines of the walk in the native format.
func (w *Walk) Trace() []byte {
	var out bytes.Buffer
	e := native.NewEncoder(&out, &w.groups)
	for i := range w.lines {
		_ = e.Encode(&w.lines[i]) // a buffer cannot fail
	}
	return out.Bytes()
}

// try takes some steps, and reports whether the machine accepts their lines. If it does not, they are undone.
func (w *Walk) try(steps func()) bool {
	if w.hasEnded {
		return false
	}
	before := w.state
	steps()
	w.slipping, w.skipsWrites, w.miscounts = false, false, nil
	breach := w.replay(w.lines)
	stays := breach == nil || !isGuard(breach)
	if w.referee != nil {
		stays = w.referee(len(before.lines), breach)
	}
	if stays {
		w.Broken, w.hasEnded, w.lines = breach, breach != nil, w.lines[:w.replayed]
		return true
	}
	w.state = before
	w.rewind(w.lines)
	w.Rejected++
	return false
}

// Shrink leaves out the moves, the peers and the options that a script does not need to end as it does.
func Shrink(s Script, endsAlike func(Script) bool) Script {
	for hasShrunk := true; hasShrunk; {
		hasShrunk = false
		for i := len(s.Moves) - 1; i >= 0; i-- {
			simpler := s.simplerAt(i)
			if k := slices.IndexFunc(simpler, endsAlike); k >= 0 {
				s, hasShrunk = simpler[k], true
			}
		}
	}
	return s
}

// simplerAt returns the scripts that lack one of the moves of s, or a part of that move.
func (s Script) simplerAt(i int) []Script {
	all := []Script{{s.Setting, slices.Delete(slices.Clone(s.Moves), i, i+1)}}
	for bit := range len(optionNames) {
		m := s.Moves[i]
		fewerPeers, fewerSlow, fewerOptions := m, m, m
		fewerPeers.Peers &^= 1 << bit
		fewerSlow.Slow &^= 1 << bit
		fewerOptions.Options &^= 1 << bit
		for _, simpler := range []Move{fewerPeers, fewerSlow, fewerOptions} {
			if simpler != m {
				all = append(all, Script{s.Setting, slices.Replace(slices.Clone(s.Moves), i, i+1, simpler)})
			}
		}
	}
	return all
}
