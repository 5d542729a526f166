package stall

import (
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// View is what the checker knows about a group. Every index that a [Watcher] gets counts from 1, as in the paper.
type View struct {
	*spec.Book // its machine has the last state of each server

	EmptyLog        int64 // where an empty log ends, as the calls are written
	IsCommitGuessed bool  // a commit index may be one higher than it was read

	// Time returns the time of the current line in any unit, or 0 if it has none. It may be nil.
	Time func() float64
}

func (v *View) now() float64 {
	if v.Time == nil {
		return 0
	}
	return v.Time()
}

// written returns an index as the states count it, or else as the calls do.
func (v *View) written(index int64) int64 {
	if !v.Group.OfStates {
		return index + v.EmptyLog
	}
	if shifted, isShifted := conventions.Written(v.Group.Conventions, uint64(index)).(int64); isShifted {
		return shifted
	}
	return index
}

// lastState returns the state of a server. It is empty if none was recorded since its last start.
func (w *Watcher) lastState(v *View, id spec.ID) spec.State {
	shows := w.servers[id].shows
	if shows == 0 {
		return spec.State{}
	}
	state := v.State(id)
	state.Has &= shows
	return state
}

func (w *Watcher) isMajority(v *View, servers spec.Set) bool {
	return w.config != 0 && v.Group.ConfigOf(w.config).Quorum(servers)
}
