package metadatalog

import (
	"io"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// Batch is the head of a batch, with its records.
type Batch = recordbatch.Batch

// maxOffset is more than a metadata log reaches in a thousand years.
const maxOffset = 1 << 40

// batches reads the batches of a segment or a snapshot.
type batches struct{ *recordbatch.Reader }

func newBatches(r io.Reader) *batches { return &batches{recordbatch.NewReader(r)} }

// Next is [recordbatch.Reader.Next], but treats an impossible offset as a bad checksum. The checksum does not cover the
// base offset.
func (s *batches) Next(b *Batch) error {
	err := s.Reader.Next(b)
	if err == nil && b.Last >= maxOffset {
		return recordbatch.ErrCRC
	}
	return err
}
