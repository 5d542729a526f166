package spec

// NoteKind is what a [Note] says.
type NoteKind uint8

// The kinds of notes. Server is who acts in the line.
const (
	NoNote        NoteKind = iota
	Refuses                // Server refuses Peer its vote of Term; the line does not tell why
	LogIsOlder             // the same, because the log of Peer is behind its own; Term may be 0
	HearsLeader            // Server does not consider the vote that Peer asks for: it still hears a leader, of Term
	QuorumLost             // Server stops leading, because it heard from no majority
	HandsOver              // Server begins to hand its leadership over to Peer
	AskedToLead            // Peer, the leader, asks Server to take over
	HearsNewer             // Server stops leading, because it learned of a later term from Peer
	HearsLater             // Server learned of a later term from Peer, whether it leads or not
	LeadsTerm              // Peer, or else Server, leads Term; nothing more can be read from the line
	ShutsDown              // Server begins to stop in good order
	HasStopped             // Server has stopped in good order
	HarnessRemark          // not of any server: Text is what the test did, such as "partition [n5]"
	Campaigns              // Peer wants to lead Term, as Server hears; without a Peer it is Server itself
	CannotReach            // Server gets no answer from Peer, or has lost the connection to it; Took is for how long
	LosesLeader            // Server hears nothing more of its leader, which is Peer if that is told
	AsksFirst              // Server finds out whether it could win an election, and does not campaign yet
	NoMajority             // Server asked for votes, and a majority did not answer or refused
	Lags                   // Server has applied the entries up to Has, and those up to Of are committed
	StartsEmpty            // Server starts without a log, although it is a member of the group
	Says                   // Server says something that is no trouble, in Text as well
	Trouble                // Server says something else of its trouble: Text, which goes on behind its name
	DropsLeader            // Server no longer regards Peer as the leader, for whatever reason; Peer may be Server itself
)

// Note is what a line says that no rule looks at, and that still explains what happened.
// The line may say more, which is checked, or nothing else. Then it counts as ignored.
type Note struct {
	Kind NoteKind
	Peer ID
	Term uint64 // 0: not told
	Text string // of a HarnessRemark or Trouble: "waited {took} for its disk"; {peer} is the other server, {has} and {of} are the numbers

	Other string // the other server, if it is called in a way that the group does not know; else see Peer

	// Has and Of are two numbers that the line compares; 0 if it does not. Of LogIsOlder they are
	// the last terms of Peer and of Server, or, if those are equal or not told, the last indexes.
	Has, Of uint64
	ByTerm  bool  // Has and Of are terms
	Leader  ID    // of HearsLeader: who led; Nil if not told
	Took    int64 // nanoseconds; 0: not told
}
