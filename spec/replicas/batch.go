package replicas

// Kind is what the records of a batch are.
type Kind uint8

// The kinds of batches.
const (
	Data   Kind = iota
	Abort       // the marker that ends a transaction
	Commit      // the same, if its records count
	Other       // a control record that is about no transaction
)

// Batch is the header of a record batch. For a marker it also has the outcome.
type Batch struct {
	Base, Last int64 // offsets of the first and the last record
	Epoch      int32 // of the leader that wrote it
	CRC        uint32
	Kind       Kind
	Count      int32 // of records; 0 if the log cleaner has removed them all

	Transactional bool
	Cleaned       bool // the log cleaner has processed it

	Producer      int64 // -1 if it is not idempotent
	ProducerEpoch int16
	Sequence      int32 // of the first record
	Time          int64 // the latest of its records, in milliseconds since 1970

	Coordinator int32 // of a marker: the epoch of the coordinator that decided
}

// lastSequence is the sequence of the last record. After the highest number comes 0.
func (b *Batch) lastSequence() int32 {
	return int32((int64(b.Sequence) + b.Last - b.Base) & (1<<31 - 1))
}

// follows returns the sequence after one.
func follows(sequence int32) int32 { return int32((int64(sequence) + 1) & (1<<31 - 1)) }
