package kraftmetadata

import (
	"bytes"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/internal/recordjson"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// recordTypes maps the type names of Kafka's tools to the records that the rules read.
var recordTypes = map[string]metadata.Type{
	"REGISTER_BROKER_RECORD": metadata.RegisterBroker, "UNREGISTER_BROKER_RECORD": metadata.UnregisterBroker,
	"TOPIC_RECORD": metadata.Topic, "PARTITION_RECORD": metadata.Partition, "PARTITION_CHANGE_RECORD": metadata.PartitionChange,
	"FENCE_BROKER_RECORD": metadata.FenceBroker, "UNFENCE_BROKER_RECORD": metadata.UnfenceBroker,
	"REMOVE_TOPIC_RECORD": metadata.RemoveTopic, "PRODUCER_IDS_RECORD": metadata.ProducerIDs,
	"BROKER_REGISTRATION_CHANGE_RECORD": metadata.BrokerRegistrationChange,
	"BEGIN_TRANSACTION_RECORD":          metadata.BeginTransaction, "END_TRANSACTION_RECORD": metadata.EndTransaction,
	"ABORT_TRANSACTION_RECORD": metadata.AbortTransaction, "CLEAR_ELR_RECORD": metadata.ClearElr, "FEATURE_LEVEL_RECORD": metadata.FeatureLevel,
	"CONFIG_RECORD": metadata.Config, "ACCESS_CONTROL_ENTRY_RECORD": metadata.ACL, "REMOVE_ACCESS_CONTROL_ENTRY_RECORD": metadata.RemoveACL,
	"USER_SCRAM_CREDENTIAL_RECORD": metadata.Credential, "REMOVE_USER_SCRAM_CREDENTIAL_RECORD": metadata.RemoveCredential,
	"ZK_MIGRATION_STATE_RECORD": metadata.ZkMigrationState, "CLIENT_QUOTA_RECORD": metadata.Quota,
	"DELEGATION_TOKEN_RECORD": metadata.Token, "REMOVE_DELEGATION_TOKEN_RECORD": metadata.RemoveToken,
	"REGISTER_CONTROLLER_RECORD": metadata.RegisterController, "UNREGISTER_CONTROLLER_RECORD": metadata.UnregisterController,
}

// ignoredTypes are the types that no rule needs. A type in neither list is newer than this code, and may change anything.
var ignoredTypes = []string{"ACCESS_CONTROL_RECORD", "NO_OP_RECORD"}

var payloadKey = []byte(" payload: ")

// payload reads the record of a line, where a tool has decoded it.
func (d *decoder) payload(rest []byte, kind kraft.Kind) adapters.Outcome {
	i := bytes.Index(rest, payloadKey)
	r := d.own.Record
	switch {
	case bytes.HasSuffix(rest, []byte(" cannot be read")):
		r.Reset()
		r.Type, d.own.Kind = metadata.Unreadable, kind
		r.Offset, _ = value(rest, "offset: ")
		return adapters.Outcome{}
	case bytes.HasSuffix(rest, []byte(" is not known")):
		r.Reset()
		r.Type, d.own.Kind = metadata.NotKnown, kind
		return adapters.Outcome{}
	case i < 0:
		if bytes.HasPrefix(rest, payloadKey[1:]) { // kafka-dump-log --skip-record-metadata
			i = -1
		} else {
			d.missed = d.missed || bytes.Contains(rest, []byte(" keySize: -1 ")) // a control record has a key
			return scan.Ignored("a control record, or one that is not decoded")
		}
	}
	text := bytes.TrimSpace(rest[i+len(payloadKey):])
	if bytes.HasPrefix(text, []byte("Error at ")) {
		return d.unread("kafka-dump-log could not decode a record; use the tool of the cluster's release, or check the directory itself")
	}
	if !jsonline.IsValid(text) {
		return d.unread("a metadata record cannot be read")
	}
	if d.dump && kind == kraft.RecordHeld {
		d.shown.Decoded++
	}
	all := gjson.ParseBytes(text)
	name := all.Get("type").String()
	t, known := recordTypes[name]
	if !known && slices.Contains(ignoredTypes, name) {
		d.afterNoOp = name == "NO_OP_RECORD"
		return scan.Ignored("a metadata record of another type")
	}
	if !known {
		t = metadata.NotKnown
	}
	r.Reset()
	r.Type = t
	d.place(r, rest[:max(i, 0)])
	if t != metadata.NotKnown && !recordjson.Read(r, all.Get("data")) {
		return d.unread("a metadata record cannot be read")
	}
	d.own.Kind = kind
	return adapters.Outcome{}
}

// place gives a record the offset and the time that its line shows before the payload. kafka-dump-log --skip-record-metadata prints
// neither, so they come from the line of its batch, unless somebody has filtered that out.
func (d *decoder) place(r *metadata.Record, head []byte) {
	offset, isShown := value(head, "offset: ")
	written, _ := value(head, "CreateTime: ")
	switch isInBatch := d.hasEnd && 0 < d.expect && d.expect <= d.end; {
	case r.Type == metadata.RegisterBroker && d.mayBeInSnapshot(): // a snapshot has its own offsets, which do not bound the broker epoch
		r.NoOffset, r.Time = true, int64(written)
	case isShown:
		r.Offset, r.Time = offset, int64(written)
	case isInBatch:
		r.Offset, r.Time = d.expect-1, d.written
	default:
		r.NoOffset = true
	}
}

// mayBeInSnapshot reports whether a dump is so filtered that nothing shows which kind of file a record is from.
func (d *decoder) mayBeInSnapshot() bool {
	hasHeadings := d.isArranged || d.folder != "" || d.hasEnd
	return d.dump && !hasHeadings && !d.afterNoOp
}

// snapshotRecord reads the line of a record in a snapshot.
func (d *decoder) snapshotRecord(rest []byte) adapters.Outcome {
	r := d.own.Record
	switch {
	case bytes.Contains(rest, []byte(" SnapshotHeader")), bytes.Contains(rest, []byte("SNAPSHOT_HEADER")):
		r.Reset()
		r.Type, d.own.Kind = metadata.SnapshotHeader, kraft.SnapshotRecordHeld
		return adapters.Outcome{}
	case bytes.Contains(rest, []byte(" SnapshotFooter")), bytes.Contains(rest, []byte("SNAPSHOT_FOOTER")):
		r.Reset()
		r.Type, d.own.Kind = metadata.SnapshotFooter, kraft.SnapshotRecordHeld
		return adapters.Outcome{}
	}
	return d.payload(rest, kraft.SnapshotRecordHeld)
}

// unread reports a damaged record. It may have changed anything, so the next action makes the image unknown.
func (d *decoder) unread(why string) adapters.Outcome {
	d.missed = true
	return scan.Damaged(why)
}
