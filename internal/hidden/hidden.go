// Package hidden has fields of public types that our packages share, and that users must not come to depend on. A type embeds such a
// field under an unexported alias, so only the functions here reach it.
package hidden

import (
	"cmp"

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

// CreatedTopic is the id of the topic for which a broker has just created a partition. The line of a follower does not have it.
type CreatedTopic struct{ id string }

func (t *CreatedTopic) created() *CreatedTopic { return t }

type event interface{ created() *CreatedTopic }

// SetCreatedTopic sets the [CreatedTopic] of an event.
func SetCreatedTopic(e event, id string) { e.created().id = id }

// CreatedTopicOf returns the [CreatedTopic] of an event. It is empty if no line shows it.
func CreatedTopicOf(e event) string { return e.created().id }

// LeadersLog is what a leader has logged, after a restart, of the records with which it begins its epoch. It is 0 if that decides nothing.
type LeadersLog uint8

// The values of a [LeadersLog].
const (
	KeptLog  LeadersLog = iota + 1 // it has some, among them all that are known to be committed
	ShortLog                       // it lacks committed ones
)

// KeptLogs has what an account knows of the leaders with a new log directory.
type KeptLogs[Election any] struct {
	logs  map[leadership]LeadersLog
	moves []Election // those that it leaves out, since the winner's disk has older records
}

type leadership struct {
	partition, topic string // topic is its id, or empty if no line shows that
	epoch            uint64
}

func (k *KeptLogs[Election]) kept() *KeptLogs[Election] { return k }

type account[Election any] interface{ kept() *KeptLogs[Election] }

// AddLeadersLog adds to the [KeptLogs] of an account.
func AddLeadersLog[Election any](a account[Election], partition, topic string, epoch uint64, log LeadersLog) {
	k := a.kept()
	k.logs = lists.With(k.logs, leadership{partition, topic, epoch}, log)
}

// LogOfWinner returns what an account has for the winner of an election. Another topic may have had the same name.
func LogOfWinner[Election any](a account[Election], e election, partition string, epoch uint64) LeadersLog {
	logs := a.kept().logs
	return cmp.Or(logs[leadership{partition, e.newDisk().topic, epoch}], logs[leadership{partition, "", epoch}])
}

// AddMove keeps an election that an account leaves out.
func AddMove[Election any](a account[Election], e Election) {
	a.kept().moves = append(a.kept().moves, e)
}

// Moves returns those elections.
func Moves[Election any](a account[Election]) []Election { return a.kept().moves }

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
