// Package samples holds traces that real implementations wrote, with what
// tracecheck says about each in want.txt beside it: samples/<adapter>/<case>/.
// Those of rpc are recordings of a Raft in Python and of a solution of MIT 6.5840.
// A case with a truth.txt is a recording of the lab. Those named recorded-* are from real clusters of three servers that the lab
// does not run; TestRecordedHealth in story says what was done to each. The other cases of the mappings, those of etcd-server except
// kills-and-restarts, and hashicorp/older-log are synthetic, in the wording of the implementation. For a system that the
// lab runs, they show only what the lab cannot cause, such as a double vote. Where the trace
// alone does not say which server wrote what, arguments has those of the check.
// A test of cmd/tracecheck checks them all; some are built into the program. Users are not meant to call it.
package samples

import "embed"

// etcd-io/raft wrote these two traces: one as it
// is, one with a bug put into it, so that a voter forgets whom it has voted for.
var (
	//go:embed etcd-raft/replication/trace.ndjson
	Replication []byte
	//go:embed etcd-raft/mutant-double-vote/trace.ndjson
	DoubleVote []byte
)

// Demo holds the samples that `tracecheck demo` checks.
//
//go:embed json/two-leaders/trace.ndjson etcd-raft/replication/trace.ndjson all:kraft-metadata/4.4-lost-topic/trace
var Demo embed.FS
