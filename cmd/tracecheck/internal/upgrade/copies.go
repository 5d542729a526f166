package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// copiesOfForms converts what the reader of states knew of the latest entries. That was only the JSON type of each command, which
// still keeps a copy of another type from being accused.
func copiesOfForms(group *freeze.Node) {
	const prefix, slots = "internal/ownlog/recording.", 1 << 10
	copies := make([]*freeze.Node, slots)
	for i := range copies {
		copies[i] = freeze.Struct(prefix+"firstCopy", freeze.Fields{})
	}
	for _, form := range group.Take("forms").List() {
		if index := form.Get("index"); index != nil && index.N != 0 {
			contents := freeze.Struct(prefix+"contents", freeze.Fields{"kind": form.Get("kind"), "hasOnlyKind": freeze.Bool(true)})
			copies[index.N%slots].Fields = freeze.Fields{"index": index, "term": form.Get("term"), "contents": contents}
		}
	}
	group.Fields["copies"] = freeze.Slice(copies...)
}
