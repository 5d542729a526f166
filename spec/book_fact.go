package spec

// This file defines the facts that the machine passes to package invariants, such as "a leads term 5".

// FactKind is the kind of a [Fact].
type FactKind uint8

// What can become a fact.
const (
	// Elected: Server leads Term. If Known, Tip is its log when it won. Index, unless 0, is the first index after that log.
	Elected FactKind = iota

	Voted      // Server's vote in Term went to Peer, and cannot be taken back
	Persisted  // Server handed its Term and its vote for Peer to stable storage
	TermMoved  // Server's currentTerm went from Old to Term, while it ran or across a restart
	LogMoved   // the log of Server, leader of Term, went from OldTip to Tip
	Diverged   // two lines disagree on the log up to the entry Index@Term
	Content    // this line and an older one of Peer show different contents for the entry at Tip
	Committed  // Server has committed everything up to Tip, in Term
	Applied    // Server applied the entry at Tip; Hash of its contents if Known
	Incarnated // Server restarted; if Known, as a new server that reuses the name
	// Sent: Server, as leader of Term, offers the entry at Tip to others. If Known, Server may be anybody, and shows that the leader of
	// Term has created entry Index.
	Sent
	Disowned   // Server shows that it never held the entry at Tip, which it has acknowledged in Term
	StateShown // the state machine of Server, after applying up to Index, hashes to Hash
	NumFacts
)

// Fact is something that stays true forever. The invariants check that each new fact agrees with the old ones,
// regardless of the order of lines.
type Fact struct {
	Kind    FactKind
	Server  ID
	Peer    ID
	Known   bool   // Elected: Tip is known; Applied: Hash is known
	Leader  bool   // Committed: by the leader itself
	Final   bool   // Committed: handed to the application
	Early   bool   // Voted: the voter's next lines may be older than the vote; Incarnated: the same for all its votes so far
	Quorum  Truth  // Committed by the leader: whether a quorum held it then, see [Book.Counted]
	Term    uint64 // Any if unknown, which puts no demand on later leaders
	Old     uint64 // TermMoved: the previous term
	Tip     Tip
	OldTip  Tip // LogMoved: the previous end of the log
	Index   uint64
	Hash    uint64
	Ref     Ref // the line that made it a fact
	Earlier Ref // Content: the older line; Diverged: where the logs diverged; Elected: Peer's line about the log; 0 for the current one
}

// leaderWithLength returns the fact that a server leads a term with a log of which only the last index is known. The fact has the
// index after that, so that an empty log differs from an unknown one.
func leaderWithLength(id ID, term, lastIndex uint64) *Fact {
	return &Fact{Kind: Elected, Server: id, Term: term, Index: lastIndex + 1}
}

// AddFact records what became a fact with the current action.
func (m *Book) AddFact(f *Fact) {
	f.Ref = m.ref
	m.Facts = append(m.Facts, *f)
}
