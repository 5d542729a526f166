package metadata

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// Image is the state after the records that were applied so far. [New] makes one.
type Image struct {
	whole   bool // false for a partial image
	topics  map[UUID]*topic
	names   map[string]UUID
	brokers map[int32]*broker

	nextProducerID int64
	producerRef    spec.Ref

	version int16 // metadata.version; 0: not known

	// detailed is set for a whole image that also has the entries, the state of each broker, and all fields of each partition.
	// A whole image lacks them only if an earlier release has saved it.
	detailed     bool
	entries      map[subject]map[string]entry
	lookalikes   map[string]string // topics with a period or an underscore, by their name in metrics
	migration    int16             // the ZkMigrationState
	hadZooKeeper bool              // a broker has registered that still used ZooKeeper
	hadOrphans   bool              // a topic with configurations was deleted; see [Image.mayKeep]

	duties []duty // what the current batch has yet to do
	busy   bool   // the current batch has changed a partition, or has begun a controlled shutdown

	transaction spec.Ref // the record that began the open transaction; 0 if none is open
	orphaned    bool     // a new leader has found it open, and has written no record since
	bounded     bool     // we know whether a transaction is open
	undo        []func() // reverts the open transaction when run backwards
	partly      bool     // undo is incomplete, so an abort makes the image unknown

	verdicts []Verdict
	current  transition `state:"-"` // kept here so that no record allocates one
	index    *index     `state:"-"` // nil until it is needed
	inLoad   bool       // a snapshot is being loaded
}

type topic struct {
	name       string
	named      bool // false if the name is unknown, and the id is used in its place
	created    bool // all of its partitions are known
	ref        spec.Ref
	partitions map[int32]*partition
}

// partition is what is known of a partition. A partial image has only the fields that records have shown.
type partition struct {
	replicas, isr, adding Ids
	elr, lastKnownElr     Ids
	removing, directories Ids
	// wasMoved says that its last change has moved a replica to another directory, and has emptied the ELR. If that directory is offline,
	// the controller makes the next change from the state before (ReplicationControlManager.handleAssignReplicasToDirs).
	wasMoved bool

	recovering     bool  // its leader has yet to recover from an unclean election
	leader         int32 // Same: not known
	hasEpochs      bool  // the two epochs below are known
	leaderEpoch    int32
	partitionEpoch int32
	ref            spec.Ref
	saved          spec.Ref    // the transaction whose undo log already has it
	unclean        []*Election // those with a holder that has not rejoined
	offline        *offline    // nil if it has a leader, or has had none since a snapshot
	emptied        []replica   // those whose broker has registered without their directory, until they catch up or lead
}

type broker struct {
	epoch          int64
	hasIncarnation bool
	incarnation    UUID
	ref            spec.Ref

	// Only a detailed image knows the rest.
	fenced, stopping bool
	stateRef         spec.Ref // the last record that has set one of the two
	directories      []int32  // those that are online
	features         []Feature
	digest           uint32

	left          mark     // the record with which it has last ceased to be active
	leftBy        dutyKind // what that record did
	lostDirectory mark     // the last record that has taken one of its directories away

	hasFailedDirectory bool // it has reported one since it registered
}

// New returns an empty image. whole means that no records came before.
func New(whole bool) *Image {
	return &Image{whole: whole, detailed: whole, bounded: whole, topics: make(map[UUID]*topic), names: make(map[string]UUID), brokers: make(map[int32]*broker)}
}

// Whole reports whether the image is complete, not partial.
func (m *Image) Whole() bool { return m.whole }

// Verdict is the result of one rule for one record.
type Verdict struct {
	Rule  int // in [Rules]
	Truth spec.Truth

	// Set if the rule fails: what is wrong, what is allowed, and the earlier record at Ref that proves it.
	Message, Allowed string
	Ref              spec.Ref
	Earlier          string

	// At is the record that breaks the rule, if that is not the current one. See [Image.EndBatch].
	At spec.Ref
}

// Apply applies the record at ref and returns the results of its rules. The next call reuses the slice. A record that
// does not fit is skipped.
func (m *Image) Apply(r *Record, ref spec.Ref) []Verdict {
	m.verdicts, r.Unclean = m.verdicts[:0], nil
	if r.Type == Unreadable || r.Type == NotKnown {
		m.Forget()
		// An unreadable record fails the rule. A record of a newer type leaves it unknown.
		if v := m.verdict(ruleReadable, spec.Unknown.And(spec.Is(r.Type == NotKnown))); v != nil {
			v.Message, v.Allowed = fmt.Sprintf("the record at offset %d cannot be read", r.Offset), "a record of a known frame that ends where its length says"
		}
		return m.verdicts
	}
	m.verdict(ruleReadable, spec.Holds)
	m.typeIsSupported(r)
	if m.orphaned {
		m.abortsOrphan(r)
	}
	switch r.Type {
	case SnapshotHeader:
		m.inLoad = true
	case SnapshotFooter:
		m.inLoad = false
	case Topic:
		m.addTopic(r, ref)
	case RemoveTopic:
		m.removeTopic(r, ref)
	case Partition:
		m.setPartition(r, ref)
	case PartitionChange:
		m.changePartition(r, ref)
	case ClearElr:
		m.clearElr(r, ref)
	case RegisterBroker:
		m.register(r, ref)
	case UnregisterBroker, FenceBroker, UnfenceBroker, BrokerRegistrationChange:
		m.ofBroker(r, ref)
	case ProducerIDs:
		m.handOut(r, ref)
	case FeatureLevel:
		m.setLevel(r, ref)
	case ZkMigrationState:
		was := m.migration
		m.migration = r.Level
		m.does(func() { m.migration = was })
	case Config, Quota, ACL, RemoveACL, Credential, RemoveCredential, Token, RemoveToken, RegisterController, UnregisterController:
		m.changeEntry(r, ref)
	case BeginTransaction, EndTransaction, AbortTransaction:
		m.bound(r, ref)
	}
	return m.verdicts
}

// Forget empties the image and makes it partial, because a skipped record may have changed anything.
func (m *Image) Forget() {
	was := *m
	*m = *New(false)
	m.verdicts, m.inLoad = was.verdicts, was.inLoad
}

// verdict records the result of a rule. If it fails, verdict returns it for the caller to explain; otherwise nil.
func (m *Image) verdict(rule int, t spec.Truth) *Verdict {
	m.verdicts = append(m.verdicts, Verdict{})
	v := &m.verdicts[len(m.verdicts)-1]
	v.Rule, v.Truth = rule, t
	if t != spec.Fails {
		return nil
	}
	return v
}

// missing is the result for something that the image lacks: Fails if it is complete, Unknown if it is partial.
func (m *Image) missing() spec.Truth {
	if m.whole {
		return spec.Fails
	}
	return spec.Unknown
}
