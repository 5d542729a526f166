package metadatalog

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/message"
	"github.com/tracecheck/tracecheck/ingest/recordbatch"
	"github.com/tracecheck/tracecheck/internal/recordjson"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// Entry is a batch or a metadata record. Nearly all rows are one of these, so they become text only if a report quotes them.
type Entry struct {
	Node     []byte
	Batch    *Batch // nil for a record
	Record   metadata.Record
	Snapshot bool // the record is in a snapshot

	value  []byte          // of the record
	head   Batch           // what Batch points to, once the entry is in a chunk
	fields []message.Value // of the value; kept for its capacity
}

// AppendText writes the entry as kafka-dump-log does, but without secrets.
func (e *Entry) AppendText(line []byte) []byte {
	line = append(append(append(line, "node "...), e.Node...), ": "...)
	if e.Batch != nil {
		return appendBatch(line, e.Batch)
	}
	if e.Snapshot {
		line = append(line, "snapshot "...)
	}
	line = strconv.AppendUint(append(line, "| offset: "...), e.Record.Offset, 10)
	if e.Record.Time > 0 {
		line = strconv.AppendInt(append(line, " CreateTime: "...), e.Record.Time, 10)
	}
	line, _, _ = appendPayload(append(line, " payload: "...), e.value, anyType) // read has accepted it
	return recordjson.Hide(line)
}

// Copy returns an entry that outlives the next row. It returns nil for a batch, whose text says everything.
func (e *Entry) Copy() ingest.Decoded {
	if e.Batch != nil {
		return nil
	}
	c := &Entry{Node: e.Node, Snapshot: e.Snapshot}
	_, _ = c.read(int64(e.Record.Offset), bytes.Clone(e.value)) // it has been read before
	c.Record.Time = e.Record.Time
	return c
}

// Size returns the size of a batch. Its records do not count again.
func (e *Entry) Size() int {
	if e.Batch == nil {
		return 0
	}
	return e.Batch.Size
}

// read decodes a record's value into e. It returns the same results as [appendPayload].
func (e *Entry) read(offset int64, value []byte) (known bool, err error) {
	c := message.Cursor{B: value}
	d, version, err := frame(&c)
	if err != nil {
		return true, err
	}
	if e.fields = d.Scan(e.fields[:0], &c, version); c.Failed || c.Left() > 0 {
		return true, recordbatch.ErrRecord
	}
	if metadata.Type(d.Key) == metadata.NoOp {
		return false, nil
	}
	e.Record.Reset()
	e.Batch, e.value, e.Record.Type, e.Record.Offset = nil, value, metadata.Type(d.Key), uint64(offset)
	if isReadAsText(e.Record.Type) {
		text, _, _ := appendPayload(nil, value, anyType)
		recordjson.Read(&e.Record, gjson.GetBytes(text, "data"))
		return true, nil
	}
	e.Record.Deletes = e.Record.Type == metadata.Config // unless it has a value
	for _, f := range e.fields {
		e.field(f.Name, f.Bytes)
	}
	return true, nil
}

// field keeps a field of the record if a rule needs it.
func (e *Entry) field(name string, b []byte) {
	switch r := &e.Record; name {
	case "BrokerId", "ControllerId", "Id":
		if len(b) == len(metadata.UUID{}) { // the id of an ACL
			r.ID = metadata.UUID(b).String()
		} else {
			r.Broker = int32Of(b)
		}
	case "TokenId":
		r.ID = string(b)
	case "Value":
		r.Deletes = false
		r.SetValue(b)
	case "Host":
		r.Fold(name, b)
	case "PatternType", "Operation", "PermissionType":
		r.Fold(name, []byte(strconv.Itoa(int(int8(b[0])))))
	case "Fenced":
		r.Fenced = int8(b[0])
	case "InControlledShutdown":
		r.Stopping = int8(b[0])
	case "Directories", "LogDirs":
		for r.Directories.Known = true; len(b) > 0; b = b[len(metadata.UUID{}):] {
			r.Directories.List = append(r.Directories.List, metadata.Directory(metadata.UUID(b)))
		}
	case "ResourceType", "Mechanism":
		r.ResourceType = int8(b[0])
	case "ResourceName":
		r.Resource = string(b)
	case "ZkMigrationState":
		r.Level = int16(b[0])
	case "BrokerEpoch", "Epoch":
		r.BrokerEpoch = int64(binary.BigEndian.Uint64(b))
	case "TopicId":
		r.Topic = metadata.UUID(b)
	case "Name", "TopicName", "Principal":
		r.Name = string(b)
	case "PartitionId":
		r.Partition = int32Of(b)
	case "Leader":
		r.Leader = int32Of(b)
	case "LeaderRecoveryState":
		r.Recovering, r.Recovered = b[0] == 1, b[0] == 0
	case "LeaderEpoch":
		r.LeaderEpoch = int32Of(b)
	case "PartitionEpoch":
		r.PartitionEpoch = int32Of(b)
	case "Replicas":
		readIDs(&r.Replicas, b)
	case "Isr":
		readIDs(&r.Isr, b)
	case "AddingReplicas":
		readIDs(&r.Adding, b)
	case "RemovingReplicas":
		readIDs(&r.Removing, b)
	case "LastKnownElr":
		readIDs(&r.LastKnownElr, b)
	case "EligibleLeaderReplicas":
		readIDs(&r.Elr, b)
	case "FeatureLevel":
		r.Level = int16(binary.BigEndian.Uint16(b))
	case "NextProducerId":
		r.NextProducerID = int64(binary.BigEndian.Uint64(b))
	}
}

func int32Of(b []byte) int32 { return int32(binary.BigEndian.Uint32(b)) }

func readIDs(ids *metadata.Ids, b []byte) {
	for ids.Known = true; len(b) > 0; b = b[4:] {
		ids.List = append(ids.List, int32Of(b))
	}
}
