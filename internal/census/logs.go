package census

import "slices"

// This file compares the logs that the replicas of a partition have on their disks.

// Disks returns what was read of a broker's replica: nothing, one log, or several if there are several copies of its disk.
// directories is how many log directories the broker has registered, or 0 if that is unknown.
type Disks func(p *Partitions, broker int32, directories int) []Log

// Log is what a log directory holds of a partition.
type Log struct {
	Directory string
	Epochs    []Epoch // of its batches, in their order
	End       int64   // the offset after its last sound batch
	High      *int64  // the high watermark that the broker has last written down; nil if there is none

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

// isReplacedIn reports whether another log has a later epoch that begins before one of l's ends. Their records differ from there on.
func (l *Log) isReplacedIn(other *Log) bool {
	later := other.Epochs
	for _, own := range l.Epochs {
		for len(later) > 0 && later[0].Number <= own.Number {
			later = later[1:]
		}
		if len(later) > 0 && later[0].Start < own.End {
			return true
		}
	}
	return false
}

func (l *Log) divergesFrom(other *Log) bool { return l.isReplacedIn(other) || other.isReplacedIn(l) }

// isBehind reports whether another log has all that l has, and more.
func (l *Log) isBehind(other *Log) bool {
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
func (l *Log) compare(all []*Log) holding {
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
