// Package dumps arranges what kafka-dump-log has printed of Kafka's metadata log as the disks that it came from.
//
// The tool prints one file after the other, in the order in which they were named. [Scan] finds those sections, [Replicas] says
// which of them are one disk, and a [Reader] delivers their lines in the order of their offsets.
package dumps

import (
	"bytes"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// Kind says what a section holds. It ends the key of each row, so that the adapter knows where a segment goes on after a snapshot.
type Kind string

// The kinds of sections.
const (
	Segment  Kind = "segment"
	Snapshot Kind = "snapshot"
	Foreign  Kind = "foreign" // a file of another partition
)

// Section is what the tool has printed of one file.
type Section struct {
	In   ingest.File
	Kind Kind
	Dir  string // of the dumped file; empty if its name is not shown

	from, to    uint64 // how many lines of In come before it, and before the next
	start, end  uint64 // the offsets of a segment; both are the end offset of a snapshot
	epoch       uint64 // of the last record; 0 if no batch is shown
	named       uint64 // the offset in the name of the file
	isAuxiliary bool   // the last file that it names has no metadata records, as an index
	hasOffsets  bool
	hasNoOps    bool            // in a batch of its own, since a filter of batches leaves the others
	inLongBatch bool            // the last batch has several records
	hasHoles    bool            // the segment skips offsets, which a metadata log never does
	ids         map[string]bool // the first ones; see [AddIDs]
	firstBatch  string          // that line of a segment, which has a time and a checksum
}

// Scan returns the sections of a file. It returns nil if the file must be read as it stands: it is damaged, shows no offsets, or has
// the output of kafka-metadata-quorum, whose order matters.
func Scan(in ingest.File) []*Section {
	src, err := in.Open(0)
	if err != nil {
		return nil // reading its lines reports that
	}
	defer src.Close()
	s := &Section{In: in, Kind: Segment, ids: map[string]bool{}}
	all := []*Section{s}
	for rec := new(ingest.Record); src.Next(rec); s.to++ {
		if IsAnswer(rec.Data) {
			return nil
		}
		path, isName := bytes.CutPrefix(rec.Data, []byte("Dumping "))
		// The name is hidden if the dump before it was cut off within a line. Lines without offsets go with the next file.
		if s.hasOffsets && (isName || heading.Match(rec.Data)) {
			s = &Section{In: in, Kind: Segment, Dir: s.Dir, ids: map[string]bool{}, from: s.to, to: s.to, start: s.end, end: s.end}
			all = append(all, s)
		}
		if isName {
			s.Kind, s.Dir = KindOf(string(path), s.Dir)
			s.named, _ = strconv.ParseUint(string(offsetInName.Find(path)), 10, 63)
			s.isAuxiliary = auxiliary.Match(path)
		} else {
			s.see(rec.Data)
		}
	}
	if src.Err() != nil || !all[0].hasOffsets {
		return nil
	}
	if last := len(all) - 1; !s.hasOffsets && s.isAuxiliary { // no file follows its lines
		all[last-1].to, all = s.to, all[:last]
	}
	return all
}

var offsetInName = regexp.MustCompile(`\d{20}`)

// auxiliary matches the other files in the folder of a metadata log. A file with an unknown name may be a snapshot.
var auxiliary = regexp.MustCompile(`(index|\d\.snapshot|quorum-state|leader-epoch-checkpoint|partition\.metadata)\s*$`)

// KindOf returns what a dumped file is, and the directory of the metadata log. before is that directory so far.
func KindOf(path, before string) (kind Kind, dir string) {
	const own = "__cluster_metadata-"
	path = strings.TrimSpace(path)
	switch dir = filepath.Dir(path); {
	case strings.Contains(before, own) && !strings.Contains(dir, own):
		return Foreign, before
	case strings.HasSuffix(path, ".checkpoint"):
		return Snapshot, dir
	}
	return Segment, dir
}

// IsAnswer reports whether a line begins the output of kafka-metadata-quorum.
func IsAnswer(line []byte) bool {
	return bytes.HasPrefix(line, []byte("LeaderId:")) || bytes.HasPrefix(line, []byte("NodeId")) || bytes.HasPrefix(line, []byte("ClusterId:"))
}

// searchedLines is how many lines of a section are searched for ids, which is slow.
const searchedLines = 10_000

var heading = regexp.MustCompile(`^(?:Log starting|Starting|Snapshot end) offset: `)

// see takes a line below the name of the file.
func (s *Section) see(line []byte) {
	if bytes.HasPrefix(line, []byte("Snapshot end offset: ")) && s.Kind == Segment { // its name is hidden
		s.Kind = Snapshot
	}
	base, isBatch := BaseOffset(line)
	if !s.hasOffsets && (isBatch || heading.Match(line)) {
		s.start = max(base, numberAfter(line, " offset: "))
		if isBatch && s.Kind == Snapshot { // its heading is filtered out, and its batches count from 0
			s.start = s.named
		}
		s.end, s.epoch, s.hasOffsets = s.start, numberAfter(line, " epoch: "), true
	}
	if isBatch && s.Kind == Segment {
		last := numberAfter(line, " lastOffset: ")
		s.extend(base, last)
		s.inLongBatch = last > base
		s.epoch = numberAfter(line, " partitionLeaderEpoch: ")
		if s.firstBatch == "" {
			s.firstBatch = string(line)
		}
	}
	if s.Kind == Segment && bytes.HasPrefix(line, []byte("| offset: ")) { // the lines of batches may have been filtered out
		offset := numberAfter(line, "offset: ")
		s.extend(offset, offset)
		s.hasNoOps = s.hasNoOps || !s.inLongBatch && bytes.Contains(line, []byte("NO_OP_RECORD"))
	}
	if at := bytes.Index(line, []byte(`Id":`)); at >= 0 && s.to-s.from < searchedLines {
		AddIDs(s.ids, line[at:])
	}
}

// extend adds the offsets from first to last to a segment.
func (s *Section) extend(first, last uint64) {
	s.hasHoles = s.hasHoles || first > s.end
	s.end = max(s.end, last+1)
}

// BaseOffset returns the first offset of the batch that a line shows.
func BaseOffset(line []byte) (offset uint64, isBatch bool) {
	const key = "baseOffset: "
	if !bytes.HasPrefix(line, []byte(key)) {
		return 0, false
	}
	return numberAfter(line, key), true
}

// numberAfter returns 0 for a number that is missing or bad. The adapter reports that.
func numberAfter(line []byte, key string) uint64 {
	_, rest, _ := bytes.Cut(line, []byte(key))
	digits, _, _ := bytes.Cut(rest, []byte(" "))
	n, _ := strconv.ParseUint(string(bytes.TrimSuffix(digits, []byte(","))), 10, 63)
	return n
}

// randomID matches the id of a topic, an incarnation or a directory, in JSON or in a row of describe --replication.
var randomID = regexp.MustCompile(`(?:(?:Id|logDirs)":[ \[]?"|^\d+\s+)([\w-]{22})["\s]`)

// AddIDs adds the ids in a text to a set. They are drawn at random, so two inputs that share one are of one cluster.
func AddIDs(ids map[string]bool, text []byte) {
	for _, match := range randomID.FindAllSubmatch(text, -1) {
		AddID(ids, string(match[1]))
	}
}

// AddID adds one id, unless it is one of the small ones that Kafka reserves.
func AddID(ids map[string]bool, id string) {
	if uuid, ok := metadata.ParseUUID(id); ok && [8]byte(uuid[:8]) != [8]byte{} {
		ids[id] = true
	}
}
