package spec

// Call is a remote procedure call: a request and the reply that came back. An [Action] of kind [Send] has one in
// [Action.Own] if its line shows the whole call and no state.
//
// The line is written after the reply has arrived, and before the caller acts on it. Nothing else is known about
// time: the request may have been built and handled long before.
//
// Indexes are as the implementation counts them. If its first entry has index 0, its empty log ends at -1, which is
// stored as uint64(-1).
type Call struct {
	// Request has the type NoMessage if the line shows only a reply, as in a Raft whose replies are messages of their own.
	Request Message

	// Reply has the type NoMessage if none arrived. The request may have been handled all the same. Its LogIndex is the
	// highest index that it mentions besides matchIndex; a leader may use that as the matchIndex.
	Reply Message

	Line []byte // the text of the line; valid until the next one is read
}
