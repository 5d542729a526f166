package upgrade

import (
	"encoding/json"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// Up to 0bf4c177, the decoders of actions, calls and plain JSON each kept our header in a form of their own.

const (
	headerType = "internal/ownlog/header.Header"
	bookType   = "internal/ownlog/header.Book"
)

// headerOfCalls converts one that had its voters as a list, and only the flags of its profile.
func headerOfCalls(n *freeze.Node) {
	var voters []string
	for _, name := range n.Take("voters").List() {
		voters = append(voters, name.Text)
	}
	if voters != nil {
		list, _ := json.Marshal(voters) // strings cannot fail
		n.Fields["Voters"] = freeze.String(string(list))
	}
	n.Fields["Profile"] = freeze.Struct("spec.Profile", freeze.Fields{
		"Name": freeze.String("raft"), "SelfVoteOnTimeout": freeze.Bool(true), "SendsAfterStepDown": freeze.Bool(true),
	})
	n.Fields["Flags"] = n.Take("profile")
	exported("", "learners", "complete").Do(n)
}

// bookOfDecoder moves the headers of a decoder into a book.
func bookOfDecoder(n *freeze.Node) {
	book := freeze.Fields{"Common": n.Take("common"), "Own": n.Take("own"), "Lines": freeze.Number(1)}
	n.Fields["headers"] = freeze.Pointer(freeze.Struct(bookType, book))
}

// bookOfEvents gives the decoder of plain JSON a book, if its trace had our header. The calls that it has set aside are not in the
// state, so the book does not promise them.
func bookOfEvents(n *freeze.Node) {
	isKRaft, isOfRaft := n.Get("strict").N != 0, n.Get("besideCalls").N != 0
	if isKRaft || isOfRaft {
		common := freeze.Struct(headerType, freeze.Fields{"IsKRaft": freeze.Bool(isKRaft)})
		n.Fields["headers"] = freeze.Pointer(freeze.Struct(bookType, freeze.Fields{"Common": common, "Lines": freeze.Number(1)}))
	}
}
