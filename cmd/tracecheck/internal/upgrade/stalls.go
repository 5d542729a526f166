package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// renumberStalls lets a watcher begin anew if its log counts from 0. It had stopped reading the states, so its waits may be untrue.
func renumberStalls(watcher *freeze.Node) {
	if isSet(watcher.Take("countsFromZero")) {
		clear(watcher.Fields)
	}
}

// joinShownFields turns the two flags of a watcher's server into bits of spec.StateFields.
func joinShownFields(server *freeze.Node) {
	var shows uint64
	for flag, bit := range map[string]uint64{"showsCommit": 1 << 5, "showsLastApplied": 1 << 6} {
		if isSet(server.Take(flag)) {
			shows |= bit
		}
	}
	server.Fields["shows"] = freeze.Number(shows)
}
