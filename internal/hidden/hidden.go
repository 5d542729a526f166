// Package hidden has fields of public types that our packages share, and that users must not come to depend on. A type embeds such a
// field under an unexported alias, so only the functions here reach it.
package hidden

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// LossMark says that a breach proves a loss of data, for rules of which only some breaches do.
type LossMark struct{ provesLoss bool }

func (m *LossMark) mark() *LossMark { return m }

type breach interface{ mark() *LossMark }

// SetProvesLoss sets the [LossMark] of a breach.
func SetProvesLoss(b breach, proves bool) { b.mark().provesLoss = proves }

// ProvesLoss returns the [LossMark] of a breach.
func ProvesLoss(b breach) bool { return b.mark().provesLoss }

// ReplacedLog has the entries that a disk had committed before a leader's snapshot replaced its log. They are in order, with gaps.
type ReplacedLog[Entry any] struct{ entries []Entry }

func (l *ReplacedLog[Entry]) log() *ReplacedLog[Entry] { return l }

type disk[Entry any] interface{ log() *ReplacedLog[Entry] }

// AddReplaced appends to the [ReplacedLog] of a disk.
func AddReplaced[Entry any](d disk[Entry], entries []Entry) {
	d.log().entries = append(d.log().entries, entries...)
}

// Replaced returns the [ReplacedLog] of a disk.
func Replaced[Entry any](d disk[Entry]) []Entry { return d.log().entries }

// NewDiskMark says that the winner of an election has come back with a new log directory.
type NewDiskMark struct {
	hasNewDisk bool
	topic      string // its id
}

func (m *NewDiskMark) newDisk() *NewDiskMark { return m }

type election interface{ newDisk() *NewDiskMark }

// SetNewDisk sets the [NewDiskMark] of an election.
func SetNewDisk(e election, isNew bool, topic string) { *e.newDisk() = NewDiskMark{isNew, topic} }

// HasNewDisk returns the [NewDiskMark] of an election.
func HasNewDisk(e election) bool { return e.newDisk().hasNewDisk }

// KeptLogs has the leaders that have logged, after a restart, that they begin their epoch with records. Such a disk is not empty.
type KeptLogs struct{ epochs map[string][]uint64 } // by the partition, followed by the id of its topic

func (k *KeptLogs) kept() *KeptLogs { return k }

type account interface{ kept() *KeptLogs }

// AddKeptLog adds to the [KeptLogs] of an account. topic is empty if no line shows its id.
func AddKeptLog(a account, partition, topic string, epoch uint64) {
	k := a.kept()
	k.epochs = lists.With(k.epochs, partition+topic, append(k.epochs[partition+topic], epoch))
}

// HasKeptLog reports whether the winner of an election is among the [KeptLogs] of an account. Another topic may have had the same name.
func HasKeptLog(a account, e election, partition string, epoch uint64) bool {
	epochs := a.kept().epochs
	return slices.Contains(slices.Concat(epochs[partition+e.newDisk().topic], epochs[partition]), epoch)
}

// QuorumState is what Kafka's file of that name says of the latest epoch.
type QuorumState struct {
	leader string // empty if it names none
	epoch  uint64
}

func (s *QuorumState) stored() *QuorumState { return s }

type folder interface{ stored() *QuorumState }

// SetLeader sets the [QuorumState] of a folder.
func SetLeader(f folder, leader string, epoch uint64) { *f.stored() = QuorumState{leader, epoch} }

// Leader returns the [QuorumState] of a folder.
func Leader(f folder) (leader string, epoch uint64) { return f.stored().leader, f.stored().epoch }
