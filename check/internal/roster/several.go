package roster

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// MayHaveTwoWriters reports whether a log calls several addresses its own, and has no one name that shows them to be those of
// one server. ties are those of all its lines.
func MayHaveTwoWriters(ties []spec.Names) bool {
	own := selfOf(ties)
	return len(own.addresses) > 1 && len(own.names) != 1
}

// TwoWriters returns the addresses of two servers that both speak of themselves in what was read as one log, or two empty
// strings.
//
// A server may move to another address, or get another name, but it hardly does both:
//
//	n1 at 10.0.0.1, later n1 at 10.0.0.7       one server
//	n1 at 10.0.0.1, later n2 at 10.0.0.2       two
//
// Where the lines have no names, the ids that the cluster lists for the two addresses must differ.
func TwoWriters(ties []spec.Names) (first, second string) {
	if !MayHaveTwoWriters(ties) {
		return "", ""
	}
	own := selfOf(ties)
	if len(own.names) > 1 {
		return own.addresses[0], own.addresses[1]
	}
	idsAt := map[string][]string{}
	for _, tie := range ties {
		if tie.ID != "" && slices.Contains(own.addresses, tie.Address) {
			idsAt[tie.Address] = append(idsAt[tie.Address], tie.ID)
		}
	}
	for i, a := range own.addresses {
		for _, b := range own.addresses[:i] {
			if differ(idsAt[a], idsAt[b]) {
				return b, a
			}
		}
	}
	return "", ""
}
