package metadatalog

import (
	"bytes"
	"cmp"
	"io"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dumps"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file reads the metadata log from text instead of segment files: the output of kafka-dump-log, or the "answers" about the state of
// the quorum that kafka-metadata-quorum prints. It passes each line on as a row, and the adapter kraftmetadata parses it.

// Printed returns a folder that stands for the output of kafka-dump-log or kafka-metadata-quorum. Its lines become rows whose key
// begins with KeyPrefix and the name of the node.
func Printed(in ingest.File, node string) *Folder {
	return &Folder{Path: in.Path, Node: node, Cluster: clusterIn(in), text: &in, sections: dumps.Scan(in)}
}

// KeyPrefix begins the key of a row that holds a line of text, so that it cannot be mistaken for the key of a record.
const KeyPrefix = "\x00node "

// textLines reads the text of a folder.
type textLines struct {
	source   *ingest.Source // nil before the first line and after the last
	key      []byte
	ended    bool
	isAnswer bool   // it is from kafka-metadata-quorum
	offset   uint64 // how far in the log the dump has come
}

// nextLine makes a row of the next line, or returns io.EOF.
func (n *node) nextLine() (err error) {
	if n.folder.dump != nil {
		return n.nextDumped()
	}
	l := &n.lines
	if n.folder.text == nil || l.ended {
		return io.EOF
	}
	if l.source == nil {
		l.key = []byte(KeyPrefix + n.folder.Node)
		if l.source, err = n.folder.text.Open(0); err != nil {
			return err
		}
	}
	var rec ingest.Record
	if l.ended = !l.source.Next(&rec); l.ended {
		err = cmp.Or(l.source.Err(), l.source.Close(), io.EOF)
		l.source = nil
		return err
	}
	if base, isBatch := dumps.BaseOffset(rec.Data); isBatch {
		l.offset = base
	}
	l.isAnswer = l.isAnswer || dumps.IsAnswer(rec.Data)
	_, line := ingest.SplitRef(rec.Ref)
	n.row, n.hasRow = ingest.Row{Offset: firstLine + line, Value: bytes.Clone(rec.Data), Key: l.key}, true
	return nil
}

// rank returns the sort key by which the next rows of all nodes are merged. A row of a log sorts by its offset, and a line of a dump by
// the offset of its batch. Answers come last, one file after the other.
func (n *node) rank() uint64 {
	switch {
	case n.row.Offset < firstLine:
		return n.row.Offset
	case n.lines.isAnswer:
		return firstLine
	}
	return n.lines.offset
}

var clusterKey = []byte("ClusterId:")

// clusterIn returns the cluster id in the first answers of a file, or "".
func clusterIn(in ingest.File) string {
	source, err := in.Open(0)
	if err != nil {
		return "" // reading its lines reports that
	}
	defer source.Close()
	for _, line := range source.Head(100) {
		if id, found := bytes.CutPrefix(line, clusterKey); found {
			return string(bytes.TrimSpace(id))
		}
	}
	return ""
}

// IDs returns the ids of topics, incarnations and directories in a folder. They are drawn at random, so two folders that share one
// are of one cluster. isLog is false if the folder has only answers.
func (f *Folder) IDs() (ids map[string]bool, isLog bool) {
	ids = map[string]bool{}
	dumps.AddID(ids, f.directory)
	f.Walk(func(r *metadata.Record) {
		if r.Type == metadata.Topic || r.Type == metadata.RegisterBroker {
			dumps.AddID(ids, cmp.Or(r.Topic, r.Incarnation).String())
		}
	}, func([]byte) {})
	n := newNode(f, 0)
	for n.nextLine() == nil { // the check reports an error
		line := n.row.Value
		if at := bytes.Index(line, []byte(`Id":`)); at >= 0 || n.lines.isAnswer {
			dumps.AddIDs(ids, line[max(at, 0):])
		}
	}
	return ids, len(f.segments) > 0 || !n.lines.isAnswer
}
