// Package roster says which logs are one server, which servers are one cluster, and how their clocks differ.
//
// A [Log] is what the lines of one file say about who is who. [Read] makes it from a finished file, and [Follow] from
// lines that are still arriving. [Group] then answers for both, in five steps:
//
//	rotation.go    makes one log of its rotated pieces
//	signs.go       joins the logs of each server, and drops copies
//	names.go       names the servers whose lines do not
//	clusters.go    links the servers that name each other, and divisions.go separates those that cannot be one cluster
//	clock.go       measures the clocks of each cluster against each other
//
// Signs, names and links go by hints, so they may be wrong. pieces.go, evidence.go and apart.go then say which of their results are
// guesses, and answers.go how the user can settle each. stated.go takes what the user has settled. Last, identify.go
// finds the members that wrote the logs which are empty, or never name their server.
//
// Before that, [Sections] finds the logs in a file that has one after the other.
package roster
