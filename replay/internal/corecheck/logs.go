package corecheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// logs puts together the whole log of each state. An action has only the entries that have changed, and a snapshot or the first
// entry of a tail stands for the log in which that entry was first shown.
type logs struct {
	group        *spec.Group
	ending       map[position]value.Value // the first log that ended with each entry
	last         map[spec.ID]value.Value  // of each server that has had entries
	committed    value.Value              // the longest commit
	bootstrapped uint64                   // how many entries stand before those of the core
	hasLeader    bool
}

// position names an entry. Its index does not count the bootstrapped ones.
type position struct{ index, term uint64 }

var (
	empty = value.Tuple()
	// unwritten stands for a log with entries that no leader has shown. The core has no step to it.
	unwritten = extend(empty, number(0), number(0), empty)
)

func newLogs(g *spec.Group) logs {
	return logs{group: g, ending: make(map[position]value.Value), last: make(map[spec.ID]value.Value), committed: empty}
}

// read returns the log of a state. It is not whole if a leader has written entries without showing them.
func (l *logs) read(a *spec.Action) (log value.Value, isWhole bool) {
	c := &a.After
	l.hasLeader = l.hasLeader || c.Role == spec.Leader
	if c.LastIndex == 0 {
		delete(l.last, a.Server)
		return empty, true
	}
	log, hadEntries := l.last[a.Server]
	if !hadEntries {
		log = empty
		l.noteBootstrap(c)
	}
	log = l.withSnapshot(log, c)
	first := slices.IndexFunc(a.Entries, func(e spec.Entry) bool { return e.Index > max(c.SnapshotIndex, l.bootstrapped) })
	if first >= 0 {
		log = l.withEntries(log, a.Entries[first:], c.SnapshotIndex)
	} else {
		log = l.upTo(log, c.LastIndex, c.LastTerm)
	}
	l.last[a.Server] = log
	if n := l.index(c.CommitIndex); n > length(l.committed) {
		l.committed = prefix(log, n)
	}
	return log, log != unwritten || c.Role != spec.Leader
}

// noteBootstrap takes the first entries of a server for bootstrapped ones, if there has been no leader.
func (l *logs) noteBootstrap(c *spec.State) {
	if term := l.group.Profile.BootstrapTerm; !l.hasLeader && term >= max(c.LastTerm, 1) {
		l.bootstrapped = max(l.bootstrapped, c.LastIndex)
	}
}

// index returns an index of the recording as the core counts.
func (l *logs) index(n uint64) uint64 { return n - min(n, l.bootstrapped) }

// upTo returns the log that ends with an entry: a prefix of own, if that has it. Without a term, the entry is a committed one.
func (l *logs) upTo(own value.Value, index, term uint64) value.Value {
	n := l.index(index)
	if n == 0 || term == 0 {
		return prefix(l.committed, n)
	}
	if field(own, n, "term") == number(term) {
		return prefix(own, n)
	}
	if log, isKnown := l.ending[position{n, term}]; isKnown {
		return log
	}
	return unwritten
}

// withSnapshot replaces the part of a log that a snapshot covers. The entries after it stay, until the state says otherwise.
func (l *logs) withSnapshot(own value.Value, c *spec.State) value.Value {
	log := l.upTo(own, c.SnapshotIndex, c.SnapshotTerm)
	if value.IsPrefix(log, own) == value.Yes {
		return own
	}
	for n := length(log) + 1; n <= length(own) && log != unwritten; n++ {
		log = extend(log, field(own, n, "term"), field(own, n, "command"), field(own, n, "config"))
	}
	return log
}

// withEntries replaces the end of a log. Unless the entries follow the snapshot directly, the first says what stands before it.
func (l *logs) withEntries(own value.Value, entries []spec.Entry, snapshot uint64) value.Value {
	first := entries[0]
	if known := l.upTo(own, first.Index, first.Term); known != unwritten && first.Index > snapshot+1 {
		own = known
	}
	log := prefix(own, l.index(first.Index)-1)
	for _, e := range entries {
		at := position{l.index(e.Index), e.Term}
		if log == unwritten || at.term == 0 || at.index != length(log)+1 {
			return unwritten
		}
		known, isKnown := l.ending[at]
		command := number(e.Hash)
		if isKnown && !e.HasHash {
			command = field(known, at.index, "command")
		}
		log = extend(log, number(e.Term), command, config(l.group, e.Config))
		if !isKnown {
			l.ending[at] = log
		} else if value.Identical(known, log) {
			log = known // logs that share their memory compare at once
		}
	}
	return log
}

// extend appends an entry.
func extend(log, term, command, voters value.Value) value.Value {
	n, lastConfig := length(log), number(0)
	if length(voters) > 0 {
		lastConfig = number(n + 1)
	} else if n > 0 {
		lastConfig = field(log, n, "lastConfig")
	}
	return value.Append(log, value.Record([]string{"term", "command", "config", "lastConfig"}, []value.Value{term, command, voters, lastConfig}))
}

// prefix returns the first n entries of a log, or [unwritten] if it has fewer.
func prefix(log value.Value, n uint64) value.Value {
	if n > length(log) {
		return unwritten
	}
	return value.SubSeq(log, 1, int64(n))
}

// field returns a field of entry n. It is unknown if there is no such entry.
func field(log value.Value, n uint64, name string) value.Value {
	return value.Apply(value.Apply(log, number(n)), value.String(name))
}

func length(log value.Value) uint64 {
	n, _ := value.Len(log).AsInt()
	return uint64(n)
}
