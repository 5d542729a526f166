package census

import "slices"

// This file compares the logs that the replicas of a partition have on their disks.

// Disks returns all logs of a partition that were read. A broker has none, one, or several if there are several copies of its disk.
// brokers has those that are registered, and may be nil.
type Disks func(p *Partitions, brokers map[int32]*Broker) []Log

// Log is what a log directory holds of a partition.
type Log struct {
	Broker    int32
	Directory string
	Aside     string // "future" or "stray" if the name of its folder ends so; usually empty

	Listed []Epoch // leader-epoch-checkpoint, which has no ends
	Epochs []Epoch // of its batches, in their order
	End    int64   // the offset after its last sound batch
	High   *int64  // the high watermark that the broker has last written down; nil if there is none

	StoppedCleanly bool
	IsDamaged      bool // a batch cannot be read, so the broker may cut the log there
	IsMissing      bool // the broker has no directory for the partition
}

// Epoch is the offsets that a log has of one leader epoch. End is exclusive.
type Epoch struct {
	Number     int32
	Start, End int64
}

// Append adds a batch.
func (l *Log) Append(batch Epoch) {
	l.End = batch.End
	if last := len(l.Epochs) - 1; last >= 0 && l.Epochs[last].Number == batch.Number {
		l.Epochs[last].End = batch.End
		return
	}
	l.Epochs = append(l.Epochs, batch)
}

// EpochAfter returns the first epoch after one that a log knows. Compaction may remove its first batches, but not its listed start.
func (l *Log) EpochAfter(epoch int32) (next Epoch, found bool) {
	for _, list := range [][]Epoch{l.Listed, l.Epochs} {
		for _, e := range list {
			if e.Number > epoch && (!found || e.Number < next.Number || e.Number == next.Number && e.Start < next.Start) {
				next, found = e, true
			}
		}
	}
	return next, found
}

// DepartureFrom compares l with a leader's log, as a follower does when it asks where an epoch ends (KIP-101). If its own epoch 4 ends
// at 100 and the leader's next one starts at 90, l departs at 90. Both the losses and the table of replicas come from this.
func (l *Log) DepartureFrom(leader *Log) (own, next Epoch, departs bool) {
	for _, own := range l.Epochs {
		next, found := leader.EpochAfter(own.Number)
		if found && next.Start < own.End && own.Number >= 0 { // the old message formats have no epoch
			return own, next, true
		}
	}
	return own, next, false
}

// isReplacedIn reports whether another log has different records at some of l's offsets.
func (l *Log) isReplacedIn(other *Log) bool {
	_, next, departs := l.DepartureFrom(other)
	return departs && next.Start < other.End
}

func (l *Log) divergesFrom(other Log) bool { return l.isReplacedIn(&other) || other.isReplacedIn(l) }

// isBehind reports whether another log has all that l has, and more.
func (l *Log) isBehind(other Log) bool {
	return l.End < other.End && !other.IsDamaged && !l.divergesFrom(other)
}

// A holding is how the log of a replica compares with the others that were read. JSON has these values.
type holding string

const (
	unread   holding = unknown
	most     holding = "most"
	less     holding = "less"
	diverged holding = "diverged"
	damaged  holding = "damaged"
	nothing  holding = "nothing"
)

// compare returns what l holds beside all logs of its partition.
func (l *Log) compare(all []Log) holding {
	switch {
	case l.IsMissing:
		return nothing
	case l.IsDamaged:
		return damaged
	case slices.ContainsFunc(all, l.isBehind):
		return less
	case slices.ContainsFunc(all, l.divergesFrom):
		return diverged
	}
	return most
}
