package dumps

// Shown counts what some dumps hold, so that a report can say what they lack.
type Shown struct {
	Batches   uint64 // of segments
	Records   uint64 // in those, without control records
	Decoded   uint64 // how many of the records are printed with their contents
	Snapshots uint64 // without the one at offset 0, which no log comes before
}
