package metadatalog

import (
	"errors"
	"io"
	"os"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// Walk reads the records of a folder once: the snapshot that the log starts from, if it needs one, and then the log.
// It calls each for the records that the rules need, and config for the settings, which it prints as Kafka's tools do.
// It skips what cannot be read.
//
// It returns the time of the last batch, in milliseconds since 1970. Controllers write two batches a second, so the node
// was running until then.
func (f *Folder) Walk(each func(*metadata.Record), config func(record []byte)) (last int64) {
	read := func(path string) {
		in, err := os.Open(path)
		if err != nil {
			return
		}
		defer in.Close()
		last = max(last, Records(in, each, config))
	}
	if !f.FromStart() {
		for _, s := range f.snapshots {
			if len(f.segments) == 0 || s.offset >= f.segments[0].offset {
				read(s.path)
				break
			}
		}
	}
	for _, s := range f.segments {
		read(s.path)
	}
	return last
}

// FromStart reports whether the log begins with the first metadata record of the cluster. The copy of a running quorum may lack
// offset 0, which is a LeaderChange.
func (f *Folder) FromStart() bool {
	if len(f.segments) == 0 {
		return false
	}
	return f.segments[0].offset == 0 || f.segments[0].offset == 1 && f.Address != ""
}

// Records is [Folder.Walk] for the batches of one segment or snapshot.
func Records(in io.Reader, each func(*metadata.Record), config func(record []byte)) (last int64) {
	const configRecord = 4
	var e Entry
	all := newBatches(in)
	var b Batch
	for err := all.Next(&b); err != io.EOF; err = all.Next(&b) {
		if errors.Is(err, recordbatch.ErrCRC) {
			continue
		}
		if err != nil {
			break
		}
		last = max(last, b.MaxTime)
		if b.Control {
			continue
		}
		for records := b.All(); ; {
			offset, _, value, ok, err := records.Next()
			if !ok || err != nil {
				break
			}
			if known, err := e.read(offset, value); known && err == nil && e.Record.Type != metadata.Config {
				e.Record.Batch = uint64(b.Base)
				each(&e.Record)
			} else if text, known, err := appendPayload(nil, value, func(key uint64) bool { return key == configRecord }); known && err == nil {
				config(text)
			}
		}
	}
	return last
}
