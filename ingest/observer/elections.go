package observer

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
	"github.com/tracecheck/tracecheck/spec/metadata"
	"github.com/tracecheck/tracecheck/spec/partitions"
)

// elections finds the unclean elections in the records that a mirror copies. The check of the copy finds them too, but by
// then the broker with the only copy of some records may have started.
type elections struct {
	image  *metadata.Image // nil before the first record, and after a break in the log
	ledger partitions.Ledger
	ref    spec.Ref // counts the records
	told   spec.Ref // the elections up to this one were passed on
	seen   uint64   // what the ledger had seen by then
}

// read takes the batches of the log or of a snapshot.
func (e *elections) read(batches []byte) {
	if e.image == nil {
		e.image = metadata.New(false)
	}
	metadatalog.Records(bytes.NewReader(batches), func(r *metadata.Record) {
		e.ref++
		e.image.Apply(r, e.ref)
		e.ledger.Record(r, e.ref)
	}, func([]byte) {})
}

// tell passes on the new elections. Of those in the past, only the ones matter whose records can still be saved.
func (e *elections) tell(to func(text string), past bool) {
	if e.ledger.Seen() == e.seen {
		return
	}
	for _, election := range e.ledger.Account().Elections {
		if next := loss.Rescue(election); election.Ref > e.told && next != "" {
			to(election.Message + "; next: " + next)
		} else if election.Ref > e.told && !past {
			to(election.Message)
		}
	}
	e.told, e.seen = e.ref, e.ledger.Seen()
}
