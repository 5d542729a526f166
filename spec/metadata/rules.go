package metadata

import (
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/spec"
)

// The places of the rules in [Rules].
const (
	ruleTransactions = iota
	ruleTopicNew
	ruleTopicExists
	rulePartitionExists
	ruleBrokerRegistered
	ruleBrokerEpochs
	ruleProducerIDs
	ruleIsrWithinReplicas
	ruleLeaderInSync
	ruleElrApart
	rulePartitionEpochs
	ruleReadable
	ruleSnapshot
	ruleOnlyActiveJoin
	ruleStepsDown
	ruleElection
	ruleIsrChange
	ruleElrChange
	ruleEpochBump
	ruleReassignment
	ruleNewTopic
	ruleBrokerStates
	ruleFeatures
	ruleEntries
)

// needs is what these rules need: the contents of the records.
const needs = spec.ShowsContents

// Rules are the rules for metadata records. A record that breaks D01 to D07 or D12 makes some or all of Kafka's servers
// fail. They do not notice most of the others. D14 to D24 are the guards with which the active controller decides.
var Rules = []*spec.Rule{
	ruleTransactions: {
		ID: "D01", Name: "metadata-transactions-do-not-nest",
		Statement: "metadata transactions do not nest, end exactly once, do not outlive their leader, and never appear in a snapshot",
		Formula:   "Begin ⇒ ¬open; End ∨ Abort ⇒ open; open at a LeaderChange ⇒ the next record is Abort",
		Doc:       "The records of a transaction take effect together or not at all. Kafka's servers fail on one that begins within another. A new leader aborts the open transaction first, or its own records would stay invisible, or complete half a decision.",
		Breaks:    "BEGIN_TRANSACTION_RECORD at offset 20; another at 24, and no end between",
		Allowed:   "BEGIN_TRANSACTION_RECORD at 20, END_TRANSACTION_RECORD at 23, BEGIN_TRANSACTION_RECORD at 24",
		Causes:    "a controller that took over without aborting what its predecessor had begun",
		Cite:      "KIP-868 · MetadataBatchLoader",
		Needs:     needs,
	},
	ruleTopicNew: {
		ID: "D02", Name: "metadata-topic-is-new",
		Statement: "a topic is created with a name and an id that no topic has",
		Formula:   "Topic(n, id) ⇒ n ∉ names ∧ id ∉ ids",
		Doc:       "A controller fails when it applies a second topic with the same name. Brokers do not notice, and then disagree about which of the two it is.",
		Breaks:    "TOPIC_RECORD of orders at offset 10; another of orders at 30, and no REMOVE_TOPIC_RECORD between",
		Allowed:   "the same with REMOVE_TOPIC_RECORD between",
		Causes:    "a controller that decides on an image which lags behind its log",
		Cite:      "KIP-746, TopicRecord · ReplicationControlManager.replay",
		Needs:     needs,
	},
	ruleTopicExists: {
		ID: "D03", Name: "metadata-topic-exists",
		Statement: "a record refers only to a topic that exists",
		Formula:   "Partition ∨ PartitionChange ∨ RemoveTopic of id ⇒ id ∈ ids",
		Doc:       "Kafka's servers fail on a record about a topic that they do not know.",
		Breaks:    "REMOVE_TOPIC_RECORD of a topic at offset 10; PARTITION_CHANGE_RECORD of it at 12",
		Allowed:   "PARTITION_CHANGE_RECORD of a topic whose TOPIC_RECORD came before",
		Causes:    "records in the wrong order, a log that lost records",
		Cite:      "KIP-746 · TopicsDelta.replay",
		Needs:     needs,
	},
	rulePartitionExists: {
		ID: "D04", Name: "metadata-partition-exists",
		Statement: "a partition is changed only after it was created",
		Formula:   "PartitionChange of (id, p) ⇒ p ∈ partitions[id]",
		Doc:       "Kafka's servers fail on a change of a partition that they do not know.",
		Breaks:    "PARTITION_CHANGE_RECORD of partition 3 of a topic with partitions 0 to 2",
		Allowed:   "PARTITION_RECORD of partition 3, then its PARTITION_CHANGE_RECORD",
		Causes:    "records in the wrong order, a log that lost records",
		Cite:      "KIP-746, PartitionChangeRecord · TopicDelta.replay",
		Needs:     needs,
	},
	ruleBrokerRegistered: {
		ID: "D05", Name: "metadata-broker-registered",
		Statement: "a record refers only to a registered broker, with the epoch of its registration",
		Formula:   "Fence ∨ Unfence ∨ Unregister ∨ BrokerRegistrationChange of (b, e) ⇒ brokers[b].epoch = e",
		Doc:       "The epoch identifies one run of a broker. Kafka's servers fail on a record with another epoch.",
		Breaks:    "REGISTER_BROKER_RECORD of broker 4 with epoch 90; FENCE_BROKER_RECORD of 4 with epoch 71",
		Allowed:   "REGISTER_BROKER_RECORD of broker 4 with epoch 90; FENCE_BROKER_RECORD of 4 with epoch 90",
		Causes:    "a decision about a broker that has meanwhile registered again",
		Cite:      "KIP-631 · ClusterDelta, ClusterControlManager.replay",
		Needs:     needs,
	},
	ruleBrokerEpochs: {
		ID: "D06", Name: "metadata-broker-epochs-rise",
		Statement: "each new incarnation of a broker has a higher broker epoch, of at most the offset of its registration",
		Formula:   "Register(b, i, e) at o ⇒ e ≤ o ∧ (i ≠ brokers[b].incarnation ⇒ e > brokers[b].epoch) ∧ (i = brokers[b].incarnation ⇒ e ≥ brokers[b].epoch)",
		Doc:       "The controller takes the offset that it is about to write as the epoch, so that no two registrations have the same one. A broker that registers again without having been restarted keeps its epoch, or is given a new one by older versions.",
		Breaks:    "REGISTER_BROKER_RECORD of broker 4 with epoch 90; at offset 130 one of another incarnation with epoch 90",
		Allowed:   "REGISTER_BROKER_RECORD of broker 4 with epoch 90; at offset 130 one of another incarnation with epoch 130",
		Causes:    "a controller with a wrong log end offset, an epoch copied from an older registration",
		Cite:      "KIP-631 · ClusterControlManager.registerBroker",
		Needs:     needs,
	},
	ruleProducerIDs: {
		ID: "D07", Name: "metadata-producer-ids-grow",
		Statement: "the next producer id grows with every block that is handed out",
		Formula:   "ProducerIds(n) ⇒ n > nextProducerId",
		Doc:       "Two producers with the same id would have their transactions mixed. Controllers fail on a block that does not come after the last one.",
		Breaks:    "nextProducerId 2000; then nextProducerId 2000",
		Allowed:   "nextProducerId 2000; then nextProducerId 3000",
		Causes:    "a controller that hands out ids from an older image",
		Cite:      "KIP-730 · ProducerIdControlManager.replay",
		Needs:     needs,
	},
	ruleIsrWithinReplicas: {
		ID: "D08", Name: "metadata-isr-within-replicas",
		Statement: "the members of the ISR, and those that are being added, are replicas of the partition",
		Formula:   "isr ⊆ replicas ∧ addingReplicas ⊆ replicas",
		Doc:       "No server checks this when it applies the record; controllers make their records so that it holds.",
		Breaks:    "replicas [1 2 3]; then isr [1 2 4]",
		Allowed:   "replicas [1 2 3]; then isr [1 2]",
		Causes:    "a reassignment that finished halfway, a request that was decided on an older image",
		Cite:      "KIP-746, PartitionRecord · PartitionRegistration",
		Needs:     needs,
	},
	ruleLeaderInSync: {
		ID: "D09", Name: "metadata-leader-in-sync",
		Statement: "the leader of a partition is in the ISR, or it has none",
		Formula:   "leader = -1 ∨ leader ∈ isr",
		Doc:       "An unclean election makes the new leader the only member of the ISR, so this holds for it too. No server checks it when it applies the record.",
		Breaks:    "leader 1, isr [1 2]; then isr [2]",
		Allowed:   "leader 1, isr [1 2]; then leader 2, isr [2]",
		Causes:    "a replica that was taken out of sync without another leader",
		Cite:      "KIP-631 · PartitionChangeBuilder",
		Needs:     needs,
	},
	ruleElrApart: {
		ID: "D10", Name: "metadata-elr-apart-from-isr",
		Statement: "the eligible leader replicas of a partition are not in the ISR",
		Formula:   "elr ∩ isr = ∅",
		Doc:       "Eligible leader replicas have left the ISR, but still have everything up to the high watermark. One that a reassignment has removed may stay on the list.",
		Breaks:    "isr [1], eligibleLeaderReplicas [1 2]",
		Allowed:   "isr [1], eligibleLeaderReplicas [2]",
		Causes:    "a replica that rejoined the ISR and was not taken off the list",
		Cite:      "KIP-966 · PartitionRegistration",
		Needs:     needs,
	},
	rulePartitionEpochs: {
		ID: "D11", Name: "metadata-partition-epochs-never-fall",
		Statement: "a record that replaces a partition lowers neither its leader epoch nor its partition epoch",
		Formula:   "Partition(id, p, le, pe) ∧ p ∈ partitions[id] ⇒ le ≥ leaderEpoch ∧ pe ≥ partitionEpoch",
		Doc:       "Each change raises the partition epoch by one, and a change of leader also raises the leader epoch. Brokers ignore a leader with an older epoch, so a falling epoch can leave a partition with two leaders, or none.",
		Breaks:    "leaderEpoch 4, partitionEpoch 9; then PARTITION_RECORD with leaderEpoch 3",
		Allowed:   "leaderEpoch 4, partitionEpoch 9; then PARTITION_RECORD with leaderEpoch 4, partitionEpoch 10, during a migration from ZooKeeper",
		Causes:    "a partition that was written from an older image",
		Cite:      "KIP-746, PartitionRecord · KIP-320",
		Needs:     needs,
	},
	ruleReadable: {
		ID: "D12", Name: "metadata-record-readable", Topics: ruletopic.Records,
		Statement: "every record of a batch whose checksum is right can be read",
		Formula:   "b.crc = crc(b) ∧ r ∈ b ⇒ r = (frame 1, type, version, fields) and nothing behind",
		Doc:       "The checksum rules out damage, so the leader wrote a bad record. Every server that applies it fails. Types and versions of later releases are not checked.",
		Breaks:    "a PARTITION_CHANGE_RECORD with bytes behind its last field",
		Allowed:   "a record of a type that is not known here",
		Causes:    "a controller that writes in a format that it has not negotiated, memory that has changed",
		Cite:      "KIP-746 · MetadataRecordSerde",
		Needs:     needs,
	},
	ruleSnapshot: {
		ID: "D13", Name: "metadata-snapshot-equals-log",
		Statement: "a snapshot has the same contents as the log at its end offset",
		Formula:   "snapshot (e, p) of i ⇒ image(snapshot) = image(log[i][0..e-1])",
		Doc:       "A server that loads the snapshot must reach the same state as one that reads the whole log. The check covers topics, partitions, brokers, controllers, feature levels, configurations, quotas, ACLs, credentials, delegation tokens and the next producer id. Values and credentials are compared by checksum, and never printed.",
		Breaks:    "by the log the leader epoch of orders-0 is 4; the snapshot has 3",
		Allowed:   "by the log the leader epoch of orders-0 is 4; the snapshot has 4",
		Causes:    "a record that the image does not take over, a snapshot of another offset than it is named for",
		Cite:      "KIP-630 · KAFKA-14618 · KAFKA-15860",
		Needs:     needs | spec.ShowsSnapshots,
	},
	ruleOnlyActiveJoin: {
		ID: "D14", Name: "metadata-only-active-brokers-join",
		Statement: "only a broker that is registered, unfenced and not shutting down joins an ISR or becomes a leader",
		Formula:   "b ∈ isr' \\ isr ∨ b = leader' ≠ leader ⇒ active(b)",
		Doc:       "A fenced broker may be dead, so writes with acks=all would wait for it, and a partition that it leads is unavailable. The rule holds from metadata.version 7 (3.3-IV3) on. One exception is Kafka's own: a reassignment that is cancelled while only new replicas are in sync puts the first old replica into the ISR.",
		Breaks:    "broker 3 is fenced; then isr [1 2] becomes [1 2 3]",
		Allowed:   "broker 3 is unfenced; then isr [1 2] becomes [1 2 3]",
		Causes:    "a controller that trusts the leader's request, or elects the last known leader while that is down",
		Cite:      "KIP-841 · ReplicationControlManager.ineligibleReplicasForIsr · PartitionChangeBuilder.isValidNewLeader",
		Needs:     needs,
	},
	ruleStepsDown: {
		ID: "D15", Name: "metadata-inactive-broker-steps-down",
		Statement: "a broker that is fenced, unregistered, restarted or shutting down gives up its partitions",
		Formula:   "active(b) ∧ ¬active'(b) ⇒ ∀ p: leader'[p] ≠ b ∧ (b ∈ isr'[p] ⇒ isr'[p] = {b})",
		Doc:       "The controller writes the changes of the partitions together with the change of the broker, so the rule is checked at the end of the batch. A controlled shutdown may take several batches. The last member of an ISR may stay in it. A restarted broker that stays in an ISR may have lost the end of its log. The rule holds from metadata.version 4 (3.3-IV0) on.",
		Breaks:    "broker 1 leads orders-0; a batch fences it, and changes no partition",
		Allowed:   "broker 1 leads orders-0; a batch makes broker 2 the leader with isr [2 3], and fences broker 1",
		Causes:    "several brokers that are fenced from one image, a new incarnation that registers before the old one is fenced, a running broker that is registered again as fenced",
		Cite:      "KIP-631 · ReplicationControlManager.handleBrokerFenced, handleBrokerShutdown",
		Needs:     needs,
	},
	ruleElection: {
		ID: "D16", Name: "metadata-election-prefers-isr",
		Statement: "a leader comes from the ISR, or else from the ELR; any other election is marked as unclean, and is the last resort",
		Formula:   "leader' ∉ isr ∪ elr ⇒ recovering' ∧ isr' = {leader'} ∧ ∄ b ∈ isr ∪ elr: active(b)",
		Doc:       "An unclean election may lose committed records, so the controller takes any replica that has them first. For the same reason it leaves no partition without a leader while such a replica is active. If a topic forbids unclean elections, only an administrator can start one, and only while the partition has no leader. The rule holds from metadata.version 4 (3.3-IV0) on.",
		Breaks:    "leader 1, isr [1 2], both active; then leader 3, isr [3]",
		Allowed:   "leader -1, isr [1], broker 1 fenced; then leader 3, isr [3], leaderRecoveryState 1",
		Causes:    "a controller that decides on an older ISR",
		Cite:      "KIP-704 · KIP-966 · PartitionChangeBuilder.electAnyLeader, tryElection",
		Needs:     needs,
	},
	ruleIsrChange: {
		ID: "D17", Name: "metadata-isr-change-is-valid",
		Statement: "an ISR grows only under a leader that has recovered, and is empty only with ELR; no list names a broker twice",
		Formula:   "(isr' ⊈ isr ⇒ leader ≠ -1 ∨ leader' ≠ -1) ∧ (recovering' ⇒ |isr'| ≤ 1) ∧ (isr' = ∅ ⇒ ELR is on)",
		Doc:       "Only the leader knows which replicas have caught up. Without eligible leader replicas, the last member of an ISR stays in it, so that the controller knows whom to wait for. The rule holds from metadata.version 4 (3.3-IV0) on.",
		Breaks:    "leader -1, isr [1]; then isr [1 2]",
		Allowed:   "leader 1, isr [1]; then isr [1 2]",
		Causes:    "a request of a former leader that was accepted",
		Cite:      "KIP-497 · KIP-704 · ReplicationControlManager.validateAlterPartitionData · PartitionChangeBuilder.build",
		Needs:     needs,
	},
	ruleElrChange: {
		ID: "D18", Name: "metadata-elr-comes-from-isr",
		Statement: "a replica becomes eligible only by leaving an ISR that is below its minimum, and only while the feature is on",
		Formula:   "elr' ⊆ isr ∪ elr ∧ (elr' ≠ ∅ ⇒ ELR is on ∧ |isr'| < min.insync.replicas)",
		Doc:       "The high watermark stands still while the ISR is below its minimum. Only for that reason does a replica that has left it still have every committed record. The minimum is known if the topic or the cluster sets it dynamically. The feature needs metadata.version 23 (4.0-IV1).",
		Breaks:    "isr [1 2], no ELR; then isr [1], eligibleLeaderReplicas [3]",
		Allowed:   "isr [1 2], no ELR; then isr [1], eligibleLeaderReplicas [2]",
		Causes:    "an ELR that was not cleared when the ISR recovered",
		Cite:      "KIP-966 · PartitionChangeBuilder.maybePopulateTargetElr",
		Needs:     needs,
	},
	ruleEpochBump: {
		ID: "D19", Name: "metadata-removal-raises-leader-epoch",
		Statement: "a change that removes a replica raises the leader epoch",
		Formula:   "replicas ⊈ replicas' ⇒ leaderEpoch' > leaderEpoch",
		Doc:       "A record raises the epoch by naming the leader, even the same one. Brokers act on a removal only with a new epoch. Below metadata.version 12 (3.6-IV0), and during a migration from ZooKeeper, the same holds for a removal from the ISR. The rule holds from metadata.version 4 (3.3-IV0) on.",
		Breaks:    "replicas [1 2 3]; then a record with replicas [1 2] and no leader",
		Allowed:   "replicas [1 2 3]; then a record with replicas [1 2] and leader 1",
		Causes:    "a controller that skips the new epoch although old brokers need it",
		Cite:      "KAFKA-15021 · PartitionChangeBuilder.triggerLeaderEpochBumpForReplicaReassignmentIfNeeded",
		Needs:     needs,
	},
	ruleReassignment: {
		ID: "D20", Name: "metadata-reassignment-waits-for-isr",
		Statement: "replicas change only through a reassignment, which ends when the new replicas are in sync",
		Formula:   "replicas' \\ replicas ⊆ adding' ∧ (adding' = ∅ ⇒ adding ∩ replicas' ⊆ isr')",
		Doc:       "A reassignment first adds the new replicas, which must be registered. It removes the old ones when the new ones have caught up, and does not leave fewer replicas in sync than before unless all remaining ones are. Releases from 3.8 to 4.2 wait for all replicas; the rule asks only for what the later ones keep. It holds from metadata.version 4 (3.3-IV0) on.",
		Breaks:    "replicas [1 2 3], isr [1 2]; then replicas [2 3], isr [2]",
		Allowed:   "replicas [1 2 3], isr [1 2 3]; then replicas [2 3], isr [2 3]",
		Causes:    "a release before 3.8, which ends a reassignment without looking at the replicas that stay",
		Cite:      "KIP-455 · PartitionReassignmentReplicas.maybeCompleteReassignment",
		Needs:     needs,
	},
	ruleNewTopic: {
		ID: "D21", Name: "metadata-new-topic-is-valid",
		Statement: "a new topic has a valid name and partitions from 0 on without a gap, and each is created once, in epoch 0 and with a leader",
		Formula:   "Partition(id, p) ⇒ p ∉ partitions[id] ∧ leader ≠ -1 ∧ epochs = 0 ∧ replicas ⊆ brokers; partitions'[id] = 0..n",
		Doc:       "Clients choose a partition by its number modulo the count, so a gap makes them write to one that does not exist. Names and gaps are checked in every version, and the rest from metadata.version 4 (3.3-IV0) on. Topics that come from ZooKeeper are not checked.",
		Breaks:    "TOPIC_RECORD of orders, with partitions 0 and 2",
		Allowed:   "TOPIC_RECORD of orders, with partitions 0 and 1",
		Causes:    "a manual assignment that the controller did not validate",
		Cite:      "ReplicationControlManager.createTopic, validateNewTopicNames, validateManualPartitionAssignment",
		Needs:     needs,
	},
	ruleBrokerStates: {
		ID: "D22", Name: "metadata-broker-starts-fenced",
		Statement: "a new incarnation of a broker starts fenced, and only an unfenced broker begins a controlled shutdown",
		Formula:   "Register(b, i) ∧ i ≠ brokers[b].incarnation ⇒ fenced'(b); stopping'(b) ∧ ¬stopping(b) ⇒ ¬fenced(b)",
		Doc:       "A broker is unfenced once it has read the log up to its own registration. Before that it would serve clients from old metadata. The rule holds from metadata.version 4 (3.3-IV0) on, and for shutdowns from 7.",
		Breaks:    "REGISTER_BROKER_RECORD of a new incarnation with fenced false",
		Allowed:   "the same with fenced true, and later a record that unfences it",
		Causes:    "a registration that has copied the state of the previous incarnation",
		Cite:      "KIP-631 · ClusterControlManager.registerBroker · BrokerHeartbeatManager.calculateNextBrokerState",
		Needs:     needs,
	},
	ruleFeatures: {
		ID: "D23", Name: "metadata-features-are-supported",
		Statement: "every registered broker supports the level of each feature, and metadata.version supports every record",
		Formula:   "∀ b, f: min[b][f] ≤ level[f] ≤ max[b][f]",
		Doc:       "A broker fails on records that it cannot read. For the same reason metadata.version never falls below a level that has changed the records. kraft.version is kept in control records, so a FeatureLevelRecord only misreports it. The rule holds from metadata.version 4 (3.3-IV0) on.",
		Breaks:    "broker 1 supports metadata.version 7 to 21; then its level becomes 25",
		Allowed:   "broker 1 registers again with 7 to 25; then the level becomes 25",
		Causes:    "a controller that has not asked every broker",
		Cite:      "KIP-584 · KIP-778 · FeatureControlManager.updateFeature · ClusterControlManager.processRegistrationFeature",
		Needs:     needs,
	},
	ruleEntries: {
		ID: "D24", Name: "metadata-entry-is-valid",
		Statement: "an ACL is new, only an existing ACL or credential is removed, and only an existing topic is configured",
		Formula:   "Acl(id) ⇒ id ∉ acls; RemoveAcl(id) ⇒ id ∈ acls; RemoveCredential(u, m) ⇒ (u, m) ∈ credentials; Config(topic t) ⇒ t ∈ names'",
		Doc:       "Every controller fails on the removal of an ACL or a credential that it does not have, and again at each restart. A configuration without its topic applies to the next topic of that name. The rule holds in every version.",
		Breaks:    "REMOVE_ACCESS_CONTROL_ENTRY_RECORD twice with the same id",
		Allowed:   "ACCESS_CONTROL_ENTRY_RECORD, then one REMOVE_ACCESS_CONTROL_ENTRY_RECORD with its id",
		Causes:    "two filters of one request that match the same ACL, a topic whose creation failed halfway",
		Cite:      "KIP-801 · AclControlManager.replay · ScramControlManager.replay · QuorumController.ConfigResourceExistenceChecker",
		Needs:     needs,
	},
}
