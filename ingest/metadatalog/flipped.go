package metadatalog

import (
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// This file tells damage on a disk from a bug in Kafka. The checksum of a record batch covers neither its base offset nor its epoch,
// so a flipped bit there looks like a broken rule. We blame the disk if exactly one bit is wrong, and the batches before and after agree
// with each other. A wrong value that Kafka itself had written would carry on into the following batches.

var errFlipped = errors.New("one bit of the offset or the epoch of the batch is wrong")

// hasFlippedBit reports whether the batch that was just read has one wrong bit in its base offset or its epoch.
func (n *node) hasFlippedBit() bool {
	b := &n.batch
	switch {
	case n.afterDamage: // a batch was skipped, so we do not know which offset to expect
		return false
	case b.Base != n.end:
		next, found := n.headAfter(b)
		return differInOneBit(b.Base, n.end) && (!found || next.Base == n.end+b.Last+1-b.Base)
	case b.Epoch == n.epoch:
		return false
	}
	next, found := n.headAfter(b)
	if !b.Control && n.epoch > 0 { // only a control batch begins an epoch, so b should have that of the previous batch
		return differInOneBit(b.Epoch, n.epoch) && (!found || next.Epoch != b.Epoch)
	}
	// It may begin an epoch. The next two batches show which, unless one of them begins another.
	third, foundThird := n.headAfter(&next)
	agree := foundThird && !next.Control && !third.Control && next.Epoch == third.Epoch
	return found && agree && differInOneBit(b.Epoch, next.Epoch)
}

func differInOneBit[T int32 | int64](a, b T) bool { return bits.OnesCount64(uint64(a^b)) == 1 }

// headAfter reads the unverified head of the batch that follows another in the current segment.
func (n *node) headAfter(b *Batch) (next Batch, found bool) {
	const epochAt, formatAt, flagsAt, controlFlag = 12, 16, 22, 0x20
	var head [recordbatch.HeadSize]byte
	next.Position = b.Position + int64(b.Size)
	file, canSeek := n.open.(io.ReaderAt)
	if !canSeek {
		return next, false
	}
	_, err := file.ReadAt(head[:], next.Position)
	next.Base, next.Epoch = int64(binary.BigEndian.Uint64(head[:])), int32Of(head[epochAt:])
	next.Size, next.Control = recordbatch.LengthAt+4+int(int32Of(head[recordbatch.LengthAt:])), head[flagsAt]&controlFlag != 0
	return next, err == nil && head[formatAt] == 2
}
