package kraft

import (
	"bytes"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file reads the lines in which Kafka's controllers and brokers log a topic that they have learned of. Such a line shows that the
// server has seen the topic's record in the metadata log. Lines about configurations are not read, because they contain the values.

// strayTag begins the line of a broker that has the directory of a partition which it should not have. It names no node.
const strayTag = "Found stray log dir "

// replayed returns the parser for the rest of a line such as "Replayed TopicRecord for topic NAME with topic ID ID.". between is the
// text between the name and the id.
func replayed(record metadata.Type, between string) func(*decoder, []byte, *kraft.Action) bool {
	return func(_ *decoder, b []byte, a *kraft.Action) bool {
		name, id, _ := bytes.Cut(b, []byte(between))
		a.Kind, a.Record = kraft.TopicReplayed, topicRecord(record, name, id)
		return a.Record != nil
	}
}

// topicRecord returns nil unless id begins with a topic id.
func topicRecord(record metadata.Type, name, id []byte) *metadata.Record {
	const idLength = 22
	topic, ok := metadata.ParseUUID(string(id[:min(len(id), idLength)]))
	if !ok {
		return nil
	}
	return &metadata.Record{Type: record, Name: string(name), Topic: topic}
}

// snapshotReplayed reads a snapshot's name, END-EPOCH, and a full stop.
func (d *decoder) snapshotReplayed(b []byte, a *kraft.Action) bool {
	ok := d.snapshotTaken(bytes.Replace(b, []byte("."), []byte(" "), 1), a)
	a.Kind = kraft.SnapshotReplayed
	return ok
}

// brokerTopic reads a line in which a broker creates a partition, or finds one of an unknown topic. Other threads than the
// quorum's write these, so their times are not passed on.
func (d *decoder) brokerTopic(line []byte, a *spec.Action) bool {
	kind, server := kraft.StrayFound, d.writer
	var name, id []byte
	if rest, found := after(line, brokerTag); found {
		broker, rest, creates := bytes.Cut(rest, []byte("] Creating new partition "))
		if !creates {
			return false
		}
		name, id, _ = bytes.Cut(rest, []byte(" with topic id "))
		kind, server, name = kraft.TopicApplied, d.id(broker), name[:max(0, bytes.LastIndexByte(name, '-'))]
	} else if rest, found := after(line, strayTag); found && bytes.Contains(rest, []byte("does not exist in the metadata image")) {
		id, _ = after(rest, "topicId=")
		name, _ = after(rest, " topic=")
	} else {
		return false
	}
	record := topicRecord(metadata.Topic, valueAt(name), id)
	if record == nil || server == spec.Nil {
		return false
	}
	d.own.Reset()
	d.own.Kind, d.own.Record = kind, record
	a.Server, a.Own = server, &d.own
	return true
}
