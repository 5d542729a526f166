package checkpoint

import "context"

// Record is one saved value. A name is never reused for another value.
type Record struct {
	Name  string // letters, digits and . _ - /
	Value []byte
}

// Store holds records for each partition of the topic that is checked. It is safe for
// concurrent use.
type Store interface {
	// All returns the records of a partition.
	All(ctx context.Context, partition int) ([]Record, error)

	// Put saves records. Once it returns nil, they survive a power failure. Until then,
	// any subset of them may be saved.
	Put(ctx context.Context, partition int, records []Record) error

	// Has reports whether any process has saved a record with that name.
	Has(ctx context.Context, partition int, name string) (bool, error)

	// Remove deletes records. A record that does not exist is not an error.
	Remove(ctx context.Context, partition int, names []string) error

	Close() error
}
