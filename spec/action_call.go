package spec

// This file defines the line of a recorded RPC. Such lines show no state, so package replay judges them without the machine.

// Call is a remote procedure call: a request and the reply that came back. An [Action] of kind [Send] has one in
// [Action.Own] if its line shows the whole call and no state.
//
// The line is written after the reply has arrived, and before the caller acts on it. Nothing else is known about
// time: the request may have been built and handled long before.
//
// The same traces also have lines without a message, such as a crash or the result of a test. These use a Call too, with one of
// Restart, Crash, Unfinished, Stuck, LockedAt, Unblocked, TestResult, Applies and Configures. The header is the line at the top
// of a trace that says how to read its JSON keys.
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

	// ImpliedResult: the reply has no result. It counts as agreement because the header says that refusals are not sent.
	ImpliedResult bool

	// RanksLeaders: a leader is named by its term and its id together, as in openraft. One term may then have several.
	RanksLeaders bool

	// Restart: the line shows no message. It says that the server of its action has started again.
	Restart bool

	// Undelivered: the line has one message, which was sent and has not arrived, unless a later line says so.
	// ArrivesLate: it is such a later line. The message was sent before, and now it or a copy of it arrives.
	// ShowsDelivery: the line says whether its message has arrived.
	Undelivered, ArrivesLate, ShowsDelivery bool

	// IndexKey is the field from which lastLogIndex or leaderCommit was read. Those two may count in another way than
	// prevLogIndex. IndexStated: the header says how that field counts, so nothing is left to guess.
	IndexKey    string
	IndexStated bool

	// BelowZero is the prevLogIndex of a request with entries, if it is lower than -1; otherwise 0. No log has such a
	// position, so Request has none.
	BelowZero int64

	// Crash is set if the line shows no message, and says that the server of its action has ended by itself. It says how,
	// as in "exit status 2". LastLines are what the server printed before.
	Crash     string
	LastLines []string

	// Unfinished is set if the line shows no message, and says why the test has not shown what it was meant to.
	Unfinished string

	// Stuck is set if the line shows no message, and says that the server of its action does not catch up on a healed
	// network: "silent", "behind" or "snapshot". StuckWhy says it in a sentence, or is empty.
	Stuck, StuckWhy string

	// LockedAt is set if the line says that the server of its action has held its lock for long. It is where the lock was taken,
	// as in "raft.go:52". Unblocked: the line says that it was released after all.
	LockedAt  string
	Unblocked bool

	// TestResult is set if the line says that the recorded test has "started", "passed" or "failed".
	TestResult string

	// Applies: the line shows no message, and its action has the Index, Entries and Hash of an [Apply].
	// Configures: its action has the configuration that its server uses from now on, and the Index and Term of that entry.
	Applies, Configures bool

	// GuessedKind: nothing states the type of Request, and it has only some of that type's keys.
	GuessedKind bool

	Line []byte // the text of the line; valid until the next one is read
}

// Guess is a meaning that an adapter has given to a key, although neither the header nor a line settles it. Each meaning
// is written as in a header: `"success":"Err=1"`.
type Guess struct {
	Ours   string   // the meaning that was chosen
	Others []string // the alternatives
}
