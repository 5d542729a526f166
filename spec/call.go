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
	// Such a reply has the ID of its request, if it names one.
	Request Message

	// Reply has the type NoMessage if none arrived. The request may have been handled all the same. Its LogIndex is the
	// highest index that it mentions besides matchIndex; a leader may use that as the matchIndex.
	Reply Message

	// FromStart: the request begins at the start of the log, or offers an empty one, and does not write that position: it
	// is null or left out. Request has a LogIndex only if its entries have indexes of their own.
	FromStart bool

	// LogEnd is where the sender of a refusal says that its log ends; 0 if it does not say.
	LogEnd uint64

	// OmitsZeros: no line so far has written a zero, so a key that is missing may just be 0.
	OmitsZeros bool

	// Omits are the fields of a request for which its line has no key. Either they are empty, or the trace never shows them.
	Omits MessageFields

	// VoterShowsLog: the reply to a vote request has the end of its sender's log, and no result.
	VoterShowsLog bool

	// ImpliedResult: the reply has no result. It counts as agreement because the header says that only those are sent.
	ImpliedResult bool

	// RanksLeaders: a leader is named by its term and its id together, as in openraft. One term may then have several.
	RanksLeaders bool

	// Restart: the line shows no message. It says that the server of its action has started again.
	Restart bool

	Line []byte // the text of the line; valid until the next one is read
}

// Guess is a meaning that an adapter has given to a key, although neither the header nor a line settles it. Each reading
// is written as in a header: `"success":"Err=1"`.
type Guess struct {
	Ours   string
	Others []string
}
