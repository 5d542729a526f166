package metadatalog

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
)

// Stream makes the same rows of what is fetched from a running quorum as a [Feed] would of its copy. Give it one piece at a time,
// and take all its rows before the next.
type Stream struct {
	Feed
	lines int64
}

// NewStream returns a stream for the quorum at an address.
func NewStream(address string) *Stream {
	return &Stream{Feed: Feed{nodes: []*node{newNode(&Folder{Node: Mirrored, Address: address}, 0)}}}
}

// Batches adds whole batches. anew says that they do not continue the ones before.
func (s *Stream) Batches(first int64, batches []byte, anew bool) {
	n := s.nodes[0]
	n.continueWith(&Folder{segments: []file{{path: "a Fetch response", offset: first, fetched: batches}}})
	n.started = !anew
}

// Snapshot adds a snapshot. The log begins anew at its end, unless the batches before have led up to it.
func (s *Stream) Snapshot(end int64, epoch int32, content []byte) {
	snapshot := file{path: fmt.Sprintf("%020d-%010d.checkpoint", end, epoch), offset: end, epoch: int64(epoch), fetched: content}
	if content == nil {
		snapshot.fetched = []byte{}
	}
	n := s.nodes[0]
	isReached := n.batch.Base < end && end <= n.end && n.epoch == epoch // Kafka 3 may end a snapshot within a batch
	if isReached {
		end = n.end
	}
	n.continueWith(&Folder{segments: []file{{offset: end, fetched: []byte{}}}, snapshots: []file{snapshot}})
	n.started = isReached
}

// Answers adds lines of [AnswersFile].
func (s *Stream) Answers(text string) {
	for line := range strings.Lines(text) {
		s.lines++
		s.nodes[0].put(firstLine+s.lines, line)
	}
}

// Next returns the next row, or io.EOF if another piece is needed.
func (s *Stream) Next() (*ingest.Row, error) {
	n := s.nodes[0]
	row, err := n.peek()
	n.hasRow = false
	return row, err
}
