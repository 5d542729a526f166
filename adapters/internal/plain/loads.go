package plain

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Without a line, a server may load a snapshot that it has received, or that it has had at a restart. Only its next Apply then shows that.

// loadable has the indexes to which the state machine of a server may jump.
type loadable struct {
	ends     []uint64 // the latest, oldest first
	isVague  bool     // it has received a snapshot whose line lacks the end, so that may be any which a server has taken
	mayBeAny bool     // and no line has shown one of its sender

	beforeCommit uint64 // the last one that it has loaded without raising its commit index

	hidesStart bool // its last restart has not shown lastApplied, and its state machine may have been on disk
}

func (l *loadable) add(end uint64) {
	const remembered = 8
	l.ends = slices.DeleteFunc(l.ends, func(earlier uint64) bool { return earlier == end }) // a leader may send one again and again
	l.ends = append(l.ends[max(len(l.ends)-remembered+1, 0):], end)
}

// noteOfferedSnapshot takes the arrival of a snapshot, unless its server must refuse that.
func (d *decoder) noteOfferedSnapshot() {
	l, s := d.l, d.s
	isStale := l.has(names.MessageTerm) && d.messageTerm() < s.term
	switch k := l.first(names.SnapshotIndex, names.Index); {
	case l.result == spec.Fails, isStale:
	case k != names.NoKey:
		s.loadable.add(d.position(k))
	default:
		s.loadable.isVague, s.loadable.mayBeAny = true, d.named(names.From).lastSnapshot == 0
	}
}

// noteShownSnapshot takes the snapshot in the state of a server, unless a line has taken that or the server has applied as much.
func (d *decoder) noteShownSnapshot() {
	l, s := d.l, d.s
	if l.number[names.SnapshotIndex] == 0 || !d.c.WholeRun || l.role == spec.Leader || l.mayOfferSnapshot(l.paths[names.SnapshotIndex]) {
		return
	}
	if end := d.position(names.SnapshotIndex); end > max(s.lastSnapshot, s.lastApply) {
		s.loadable.add(end)
	}
}

// addLateLoad adds the load of another server's snapshot up to an index, in a term without a leader. A transfer may outlast the term of its sender.
func (d *decoder) addLateLoad(term, index uint64) {
	_, exists := d.recall(subject{kind: snapshotAt, index: index})
	if exists && d.leaderOf(term) == nil && index <= d.shared().committed && index > d.s.commit {
		_, k := d.keysOfSnapshot()
		a := d.add(spec.InstallSnapshot)
		a.Index, a.Term = index, d.l.number[k]
	}
}

// loadBeforeApply adds that load, if the line applies entries up to an index, and the first of them lies beyond the snapshot.
func (d *decoder) loadBeforeApply(last uint64) {
	l, s := d.l, d.s
	first := last - min(last, max(l.countOfEntries(), 1)) + 1
	if l.has(names.FirstIndex) && !l.mayShowStartOfLog() {
		first = d.position(names.FirstIndex)
	}
	if first <= s.lastApply+1 || !d.c.WholeRun {
		return
	}
	d.noteShownSnapshot()
	end := d.lastLoadable(first - 1)
	mayHaveKeptMore := s.lastApply == 0 && s.loadable.hidesStart && end < first-1
	if end > s.lastApply && !mayHaveKeptMore {
		d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: end}
		s.lastApply, s.loadable.mayBeAny = end, false
	}
}

// lastLoadable returns the highest of those indexes up to a limit, or 0.
func (d *decoder) lastLoadable(limit uint64) (end uint64) {
	const mostNoOps = 16 // between a snapshot and the next command
	known := &d.s.loadable
	if known.mayBeAny {
		return limit
	}
	for below := range min(limit, mostNoOps) {
		if _, isTaken := d.recall(subject{kind: snapshotAt, index: limit - below}); isTaken && known.isVague {
			end = max(end, limit-below)
		}
	}
	for _, offered := range known.ends {
		if offered <= limit {
			end = max(end, offered)
		}
	}
	return end
}
