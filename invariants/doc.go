// Package invariants holds the safety properties of Raft, one per file. Users are not meant to call it.
//
// The machine in package spec produces facts. An invariant remembers earlier facts and checks that each new one
// agrees with them. It compares terms and indexes, not the order of lines, so clock skew cannot make it fail. Each
// check is O(1) amortised.
//
// 8@2 means entry 8, written in term 2. A [spec.Tip] is such an entry, and stands for the log that ends with it. The [spec.Lineage]
// is the tree of all logs, and compares two tips.
package invariants
