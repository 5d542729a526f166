package corecheck

import "github.com/tracecheck/tracecheck/spec"

// A state may show only the end of its log, or a tail that is shorter than the leader's last batch. The entries in between can
// only be of that leader's term. They are taken to leave the voters alone.

// unshown is what is known of such entries.
type unshown struct {
	shownLate  map[logID]uint64 // the commands that other states have shown for them
	room       uint64           // how many more there may be
	hasUnshown bool
	hasChanges bool // a state or an entry has other voters than the header
}

const (
	// unknownCommand is the command of an entry whose leader did not show it.
	unknownCommand = 1<<64 - 1
	// A group has room for mostUnshown entries, and each state of a leader adds to that. So a wrong index cannot fill the memory.
	mostUnshown, unshownOfState = 1 << 18, 1 << 10

	needsEntries = `it needs each entry with its term and its voters, and a leader has not shown them all`
	showEntries  = `write more entries under "log"`
)

// mayHideChange reports whether an unshown entry may have set the voters. A refusal would then rest on a guess.
func (u *unshown) mayHideChange() bool { return u.hasUnshown && u.hasChanges }

// withUnshown adds the entries that a leader has written without showing them.
func (l *logs) withUnshown(log logID, a *spec.Action) logID {
	l.room += unshownOfState
	end := l.index(a.After.LastIndex)
	if len(a.Entries) > 0 {
		end = l.index(a.Entries[0].Index - 1)
	}
	if end > log.length()+l.room || log == l.unwritten {
		return log
	}
	for ; log.length() < end; l.room-- {
		log, l.hasUnshown = l.write(log, entry{a.After.CurrentTerm, unknownCommand, empty}), true
	}
	return log
}

// command returns what stands for the command of an entry in the tree. The first that is shown for an unshown entry is its own.
func (l *logs) command(e spec.Entry) uint64 {
	known := l.upTo(emptyLog, e.Index, e.Term)
	if known == l.unwritten {
		return e.Hash
	}
	first := l.last(known).command
	if !e.HasHash {
		return first
	}
	if late, isShown := l.shownLate[known]; first == unknownCommand && (!isShown || late == e.Hash) {
		l.shownLate[known] = e.Hash
		return unknownCommand
	}
	return e.Hash
}
