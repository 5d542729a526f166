package logdir

import (
	"bytes"
	"errors"
	"path"
	"sort"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// Dump rebuilds partitions from the output of kafka-dump-log. It keeps the headers of the batches, the markers, and the
// decoded records of the coordinators, but no payloads.
//
// People cut and filter such text. So a batch continues a segment only if it begins at the byte where the last one ended.
// Otherwise it begins a new segment, and no rule looks across the gap.
type Dump struct {
	Path       string
	Node       string // the broker's id if the user gave it, or else a name for it
	Partitions []*Partition

	folder  string       // of the segment that is being printed
	skip    bool         // the current file is not a partition segment
	part    *Partition   // nil before the first batch of folder
	batch   printedBatch // the last one, while its records follow; line is 0 if there is none
	records int32        // how many of them were kept
	end     int64        // the byte at which the last batch of the segment ends; 0 after a gap
}

type printedBatch struct {
	recordbatch.Batch
	line uint64
}

// IsDump reports whether some first lines are output of kafka-dump-log with batches in it.
func IsDump(lines [][]byte) bool {
	for _, line := range lines {
		if bytes.HasPrefix(line, []byte("baseOffset: ")) && bytes.Contains(line, []byte(" partitionLeaderEpoch: ")) {
			return true
		}
	}
	return false
}

// Line reads the next line. If it is not needed, ignored says why. An error means that it is damaged.
func (d *Dump) Line(line string, number uint64) (ignored string, err error) {
	switch {
	case strings.HasPrefix(line, "Dumping "):
		d.Flush()
		file := strings.ReplaceAll(strings.TrimSpace(line[len("Dumping "):]), `\`, "/")
		if path.Dir(file) != d.folder {
			d.folder, d.part = path.Dir(file), nil
		}
		d.skip, d.end = !strings.HasSuffix(file, ".log") || strings.HasPrefix(path.Base(d.folder), "__cluster_metadata-"), 0
		return "the name of a file", nil
	case d.skip:
		return "not from the segment of a partition", nil
	case strings.HasPrefix(line, "baseOffset: "):
		d.Flush()
		if d.batch.Batch, err = parseBatch(line); err == nil {
			d.batch.line = number
		}
		return "", err
	case !strings.HasPrefix(line, "| offset: "):
		return "neither a batch nor a record", nil
	case !d.record(line):
		return "a record that is neither a marker nor decoded", nil
	}
	return "", nil
}

// word returns the value of "key: value" in a line; empty if there is none.
func word(line, key string) string {
	_, rest, _ := strings.Cut(line, key)
	value, _, _ := strings.Cut(rest, " ")
	return value
}

func parseBatch(line string) (b recordbatch.Batch, err error) {
	number := func(key string) int64 {
		n, failed := strconv.ParseInt(word(line, key), 10, 64)
		if failed != nil {
			err = errors.New("the line of a batch is cut off")
		}
		return n
	}
	b = recordbatch.Batch{
		Base: number("baseOffset: "), Last: number(" lastOffset: "), Count: int32(number(" count: ")),
		Sequence: int32(number(" baseSequence: ")), ProducerID: number(" producerId: "), ProducerEpoch: int16(number(" producerEpoch: ")),
		Epoch: int32(number(" partitionLeaderEpoch: ")), Position: number(" position: "), Size: int(number(" size: ")),
		MaxTime: number("Time: "), CRC: uint32(number(" crc: ")),
		Transactional: word(line, " isTransactional: ") == "true", Control: word(line, " isControl: ") == "true",
		Cleaned: strings.HasPrefix(word(line, " deleteHorizonMs: "), "OptionalLong["),
	}
	if err == nil && (word(line, " isvalid: ") != "true" || b.Base < 0 || b.Last < b.Base) {
		err = errors.New("the batch is not marked as valid")
	}
	return b, err
}

// record adds a marker or a decoded record to the last batch. It returns false for any other record.
func (d *Dump) record(line string) bool {
	b := &d.batch
	offset, err := strconv.ParseInt(word(line, "| offset: "), 10, 64)
	if err != nil || b.line == 0 || offset < b.Base || offset > b.Last {
		return false
	}
	_, rest, _ := strings.Cut(line, "] key: ")
	key, value, decoded := strings.Cut(rest, " payload: ")
	switch marker := word(line, " endTxnMarker: "); {
	case b.Control && (marker == "COMMIT" || marker == "ABORT"):
		epoch, _ := strconv.ParseInt(word(line, " coordinatorEpoch: "), 10, 32)
		b.SetMarker(marker == "COMMIT", int32(epoch))
	case b.Control || !decoded || !strings.HasPrefix(key, `{"type":`) && !strings.HasPrefix(key, "transaction_metadata::"):
		return false
	default:
		b.Append(offset, []byte(key), []byte(value))
	}
	d.records++
	return true
}

// Flush adds the last batch to its partition. Call it after the last line.
func (d *Dump) Flush() {
	b := d.batch
	if d.records != b.Count { // the records of a batch only make sense together
		b.Records = nil
	}
	d.batch, d.records = printedBatch{}, 0
	if b.line == 0 || b.Control && b.Records == nil { // a marker of unknown type is a gap
		return
	}
	continues := d.end > 0 && b.Position == d.end
	if !continues {
		d.beginSegment(b.Base)
	}
	segment := &d.part.Segments[len(d.part.Segments)-1]
	segment.printed, d.end = append(segment.printed, b), b.Position+int64(b.Size)
	if b.Records != nil { // a broker wrote it, so its time is not a producer's
		d.part.Dir.Until = max(d.part.Dir.Until, b.MaxTime)
	}
}

// beginSegment begins a segment. If its offsets were printed before, it belongs to another copy.
func (d *Dump) beginSegment(base int64) {
	if d.part == nil || base <= d.part.lastPrinted() {
		name := path.Base(d.folder)
		if !partitionName.MatchString(name) { // then it must not be compared with any other
			name = "part " + strconv.Itoa(len(d.Partitions)+1) + " of " + d.Path
		}
		d.part = &Partition{Path: d.Path, Name: name, Printed: true, Dir: &Dir{Path: d.Path, Node: d.Node}}
		d.Partitions = append(d.Partitions, d.part)
	}
	d.part.Segments = append(d.part.Segments, File{Path: d.Path, Offset: base})
}

func (p *Partition) lastPrinted() int64 {
	batches := p.Segments[len(p.Segments)-1].printed
	return batches[len(batches)-1].Last
}

// Line returns the line of a dump that shows the batch with an offset.
func (p *Partition) Line(offset int64) uint64 {
	i := sort.Search(len(p.Segments), func(i int) bool { return p.Segments[i].Offset > offset })
	batches := p.Segments[max(0, i-1)].printed
	i = sort.Search(len(batches), func(i int) bool { return batches[i].Base > offset })
	return batches[max(0, i-1)].line
}
