package metadata

import (
	"hash/crc32"
	"strconv"
	"strings"
)

// Type is the type of a record: its apiKey in Kafka's message definitions.
type Type uint8

// The types of records.
const (
	RegisterBroker           Type = 0
	UnregisterBroker         Type = 1
	Topic                    Type = 2
	Partition                Type = 3
	Config                   Type = 4
	PartitionChange          Type = 5
	FenceBroker              Type = 7
	UnfenceBroker            Type = 8
	RemoveTopic              Type = 9
	Token                    Type = 10
	Credential               Type = 11
	FeatureLevel             Type = 12
	Quota                    Type = 14
	ProducerIDs              Type = 15
	BrokerRegistrationChange Type = 17
	ACL                      Type = 18
	RemoveACL                Type = 19
	NoOp                     Type = 20
	ZkMigrationState         Type = 21
	RemoveCredential         Type = 22
	BeginTransaction         Type = 23
	EndTransaction           Type = 24
	AbortTransaction         Type = 25
	RemoveToken              Type = 26
	RegisterController       Type = 27
	ClearElr                 Type = 28
	UnregisterController     Type = 29
	NotKnown                 Type = 252 // a record of a type or version that came later, or one that is not read
	Unreadable               Type = 253 // bytes that are no record
	SnapshotHeader           Type = 254 // a control record that starts a snapshot
	SnapshotFooter           Type = 255 // and here it ends
)

var typeNames = map[Type]string{
	RegisterBroker: "RegisterBroker", UnregisterBroker: "UnregisterBroker", Topic: "Topic", Partition: "Partition",
	PartitionChange: "PartitionChange", FenceBroker: "FenceBroker", UnfenceBroker: "UnfenceBroker", RemoveTopic: "RemoveTopic",
	FeatureLevel: "FeatureLevel", ProducerIDs: "ProducerIds", BrokerRegistrationChange: "BrokerRegistrationChange", NoOp: "NoOp", BeginTransaction: "BeginTransaction",
	EndTransaction: "EndTransaction", AbortTransaction: "AbortTransaction", ClearElr: "ClearElr", NotKnown: "a record that is not known", Unreadable: "unreadable record", SnapshotHeader: "SnapshotHeader", SnapshotFooter: "SnapshotFooter",
	Config: "Config", ACL: "AccessControlEntry", RemoveACL: "RemoveAccessControlEntry", ZkMigrationState: "ZkMigrationState",
	Credential: "UserScramCredential", RemoveCredential: "RemoveUserScramCredential",
	Token: "DelegationToken", RemoveToken: "RemoveDelegationToken", Quota: "ClientQuota",
	RegisterController: "RegisterController", UnregisterController: "UnregisterController",
}

// String is the name of a type in Kafka's message definitions, without "Record".
func (t Type) String() string { return typeNames[t] }

// UUID is a topic id or an incarnation id, 16 bytes.
type UUID [16]byte

// None is the leader of a partition without one; Same is a leader that a
// PartitionChange does not change.
const (
	None int32 = -1
	Same int32 = -2
)

// PreMigration is the ZkMigrationState in which the metadata is copied from ZooKeeper.
const PreMigration = 2

// Ids is a list of broker ids that a record may leave out.
type Ids struct {
	Known bool
	List  []int32
}

// Record holds the fields of a record that the rules need. It is reused, so the image keeps copies.
type Record struct {
	Type   Type
	Offset uint64 // in the log; of a snapshot's record the snapshot's end offset. 0 also if NoOffset is set
	Batch  uint64 // the first offset of its batch, where a segment was read
	Time   int64  // when it was written, in ms since 1970; 0 if unknown

	NoOffset bool // the input does not show its offset

	Broker      int32 // RegisterBroker, UnregisterBroker, FenceBroker, UnfenceBroker, BrokerRegistrationChange
	BrokerEpoch int64
	Incarnation UUID

	// RegisterBroker and BrokerRegistrationChange: 1 if the broker is fenced from now on, -1 if it is not, and 0 if the record
	// does not say. Stopping says the same of a controlled shutdown.
	Fenced, Stopping int8
	FromZooKeeper    bool      // RegisterBroker: the broker still uses ZooKeeper
	Features         []Feature // RegisterBroker, RegisterController

	// Directories are the log directories of a broker, or of each replica of a partition. See [Directory].
	Directories Ids

	Topic     UUID   // Topic, Partition, PartitionChange, RemoveTopic
	Name      string // Topic, ClearElr, FeatureLevel; empty in ClearElr: of all topics
	Partition int32

	Leader         int32 // Partition, PartitionChange
	LeaderEpoch    int32 // Partition
	PartitionEpoch int32 // Partition
	Replicas       Ids
	Isr            Ids
	Adding         Ids
	Removing       Ids
	Elr            Ids // eligible leader replicas, and the last that there were (KIP-966)
	LastKnownElr   Ids
	Recovering     bool // it sets the leader's recovery state to RECOVERING
	Recovered      bool // it sets that state to RECOVERED

	// Unclean is set by [Image.Apply]: the unclean election that the record holds, or those after which a broker rejoins.
	Unclean []*Election

	Level int16 // FeatureLevel, of the feature in Name; the state of a ZkMigrationState

	// What a Config, an ACL or a Quota is about. Name is the key of the configuration or quota, the principal of an ACL, the user
	// of a credential, or the owner of a token. The ResourceType of a credential is its SCRAM mechanism.
	ResourceType int8
	Resource     string
	ID           string // of an ACL or a token

	Deletes bool   // a Config or a Quota removes its key
	Setting int32  // of the two configurations that the controller's decisions depend on; see [Record.SetValue]
	Digest  uint32 // of the fields that are only compared with a snapshot; see [Record.Fold]

	NextProducerID int64 // ProducerIDs: the first that is not handed out
}

// Feature is the range of levels that a broker supports of a feature.
type Feature struct {
	Name     string
	Min, Max int16
}

// Directory shortens the id of a log directory to its last four bytes. The reserved ids keep their small numbers.
func Directory(id UUID) int32 {
	return int32(id[12])<<24 | int32(id[13])<<16 | int32(id[14])<<8 | int32(id[15])
}

// Fold adds a field to the digest. The order does not matter, because Kafka writes the lists of a snapshot from hash maps.
// Nor does the first letter of its name, which is a capital on disk. The value is as kafka-dump-log prints it, without quotes.
func (r *Record) Fold(field string, value []byte) {
	r.Digest += crc32.Update(uint32(len(field))<<8|uint32(field[1]), crc32.IEEETable, value)
}

const (
	minIsrConfig  = "min.insync.replicas"
	uncleanConfig = "unclean.leader.election.enable"
	forbidden     = -1 // the Setting of uncleanConfig if it is false
)

// SetValue takes the value of a Config whose Name is set. The value may be secret, so it is not kept.
func (r *Record) SetValue(value []byte) {
	r.Fold("value", value)
	switch {
	case r.Name == minIsrConfig:
		n, _ := strconv.ParseInt(strings.TrimSpace(string(value)), 10, 16) // 0 stands for unknown
		r.Setting = int32(n)
	case r.Name == uncleanConfig && strings.EqualFold(strings.TrimSpace(string(value)), "false"):
		r.Setting = forbidden
	}
}

// Reset empties a record for the next, and keeps the capacity of its lists.
func (r *Record) Reset() {
	replicas, isr, adding, elr, last := r.Replicas.List, r.Isr.List, r.Adding.List, r.Elr.List, r.LastKnownElr.List
	removing, directories := r.Removing.List, r.Directories.List
	*r = Record{Leader: Same}
	r.Replicas.List, r.Isr.List, r.Adding.List, r.Elr.List, r.LastKnownElr.List = replicas[:0], isr[:0], adding[:0], elr[:0], last[:0]
	r.Removing.List, r.Directories.List = removing[:0], directories[:0]
}
