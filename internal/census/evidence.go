// Package census says how the partitions and brokers of a Kafka cluster stand, why partitions are offline, and what their replicas hold.
//
// The metadata log and the Metadata answer of a broker both describe what they show as a [Cluster]. [Take] alone draws the
// conclusions, so both get the same counts and causes.
package census

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// NoLeader is the leader of an offline partition.
const NoLeader = -1

// Named is how many partitions of a kind a report names.
const Named = 5

// Cluster is what some evidence shows of a Kafka cluster.
type Cluster struct {
	Brokers    map[int32]*Broker     // those that are registered
	Count      int                   // of its partitions
	Partitions iter.Seq[*Partitions] // each is valid until the next one

	// IsBrokersView says that it is a broker's answer. That leaves out the topics which the user may not see, and only counts the
	// partitions in full health.
	IsBrokersView bool

	unreadVoters []string // see [MayBeOld]
}

// Name is the name of a partition.
type Name struct {
	Topic  string `json:"topic"`
	Number int32  `json:"partition"`
}

// String returns the name as Kafka writes it: "orders-3".
func (n Name) String() string { return fmt.Sprintf("%s-%d", n.Topic, n.Number) }

func (n Name) compare(other Name) int {
	return cmp.Or(cmp.Compare(n.Topic, other.Topic), cmp.Compare(n.Number, other.Number))
}

// Some is a number of partitions, with the first few of their names.
type Some struct {
	Count int    `json:"count"`
	Names []Name `json:"names"` // sorted; at most [Named]
}

// Add adds one partition.
func (s *Some) Add(name Name) {
	s.Count++
	s.name(name)
}

func (s *Some) merge(other Some) {
	s.Count += other.Count
	for _, name := range other.Names {
		s.name(name)
	}
}

func (s *Some) name(name Name) {
	if len(s.Names) == Named && name.compare(s.Names[Named-1]) > 0 {
		return
	}
	at, _ := slices.BinarySearchFunc(s.Names, name, Name.compare)
	s.Names = slices.Insert(s.Names[:min(len(s.Names), Named-1)], at, name)
}

// Partitions is one partition, or several that are in the same state. The copy of a running cluster stores it as JSON.
type Partitions struct {
	Some
	Leader   int32   `json:"leader"`
	Replicas []int32 `json:"replicas"`
	Isr      []int32 `json:"isr,omitempty"`
	Adding   []int32 `json:"adding,omitempty"` // the replicas that a reassignment is adding
	Failed   []int32 `json:"failed,omitempty"` // the replicas whose log directory is offline

	// The eligible leader replicas (ELR) of KIP-966. HidesElr says that there may be some which the evidence does not show.
	Elr          []int32 `json:"elr,omitempty"`
	LastKnownElr []int32 `json:"lastKnownElr,omitempty"`
	HidesElr     bool    `json:"hidesElr,omitempty"`

	Settings
	History *History `json:"-"` // nil unless they are offline and the evidence is a metadata log

	// Only a metadata log shows these.
	Emptied []int32 `json:"-"` // the replicas whose broker has registered without their directory, and that have not caught up since
	TopicID string  `json:"-"`
}

// Settings are the two configurations of a topic that decide whether it takes writes, and who may lead it.
type Settings struct {
	MinIsr  int     `json:"minIsr,omitempty"` // min.insync.replicas; 0 if unknown
	Unclean Unclean `json:"unclean,omitempty"`
}

// Unclean is what the evidence shows of unclean.leader.election.enable for a topic.
type Unclean string

// The values.
const (
	UncleanUnknown   Unclean = ""        // the server.properties of the active controller decides
	UncleanOff       Unclean = "off"     // the topic or the cluster's default rules it out
	UncleanByDefault Unclean = "default" // the cluster's default allows it
	UncleanForTopic  Unclean = "topic"   // it is allowed, and only a setting of the topic can change that
)

func (u Unclean) isOn() bool { return u == UncleanByDefault || u == UncleanForTopic }

// History is what the metadata log shows of how a partition went offline.
type History struct {
	Since Mark

	Shrunk  Mark // the last record that has taken replicas off its ELR
	Cleared bool // that was a ClearElr
}

// Mark is where and when a record was written. The zero value stands for a record that was not read, such as one before a snapshot.
type Mark struct {
	Order  uint64 // rises with each record that is read
	Offset uint64 // 0 if unknown
	Time   int64  // in ms since 1970; 0 if unknown
}

// Broker is a registered broker.
type Broker struct {
	IsFenced, IsStopping bool
	Directories          int // how many log directories it has registered; 0 if unknown

	// Of a broker that is fenced or stopping.
	Left   string // what has happened to it, to follow "which": "shut down"
	LeftAt Mark

	HasFailedDirectory bool // whether or not a replica is in it
	DirectoryFailedAt  Mark
}

// isActive reports whether a broker may lead and join an ISR. b is nil if it is not registered.
func (b *Broker) isActive() bool { return b != nil && !b.IsFenced && !b.IsStopping }

// IsValid reports whether p may be given to [Take]. Stored JSON may be damaged.
func (p *Partitions) IsValid() bool {
	isNamed := len(p.Names) > 0 && len(p.Names) <= min(p.Count, Named)
	return isNamed && len(p.Replicas) > 0
}

// isUnderReplicated is Kafka's Partition.isUnderReplicated, for partitions with a leader.
func (p *Partitions) isUnderReplicated() bool { return len(p.Isr) < len(p.Replicas)-len(p.Adding) }

// isBelowMinimum reports whether partitions with a leader refuse writes with acks=all. Kafka caps the minimum too.
func (p *Partitions) isBelowMinimum() bool { return len(p.Isr) < min(p.MinIsr, len(p.Replicas)) }

// awaited returns the replicas that the controller elects as soon as one of them can lead (PartitionChangeBuilder.electAnyLeader).
func (p *Partitions) awaited() []int32 {
	brokers := slices.Concat(p.Isr, p.Elr)
	if p.awaitsLastKnownLeader() {
		brokers = p.LastKnownElr
	}
	return slices.Sorted(slices.Values(lists.Filter(p.Replicas, among(brokers))))
}

// awaitsLastKnownLeader reports whether Kafka would elect a replica that has crashed, and so is no longer known to have all records.
func (p *Partitions) awaitsLastKnownLeader() bool {
	return len(p.Isr)+len(p.Elr) == 0 && len(p.LastKnownElr) == 1
}

func among(brokers []int32) func(int32) bool {
	return func(id int32) bool { return slices.Contains(brokers, id) }
}

func without(brokers, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(brokers), among(others))
}
