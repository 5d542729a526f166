package spec

// NoteKind is what a [Note] says.
type NoteKind uint8

// The kinds of notes. Server is who acts in the line.
const (
	NoNote        NoteKind = iota
	Refuses                // Server refuses to vote for Peer in Term; no reason is given
	LogIsOlder             // the same, because the log of Peer is behind its own; Term may be 0
	HearsLeader            // Server ignores Peer's vote request because it still hears the leader of Term
	QuorumLost             // Server stops leading, because it heard from no majority
	HandsOver              // Server begins to hand its leadership over to Peer
	AskedToLead            // Peer, the leader, asks Server to take over
	HearsNewer             // Server stops leading, because it learned of a later term from Peer
	HearsLater             // Server learned of a later term from Peer, whether it leads or not
	LeadsTerm              // Peer, or else Server, leads Term; nothing more can be read from the line
	ShutsDown              // Server begins a clean shutdown
	HasStopped             // Server has shut down cleanly
	HarnessRemark          // not of any server: Text is what the test did, such as "partition [n5]"
	Campaigns              // Server hears that Peer campaigns for Term; without a Peer, Server campaigns itself
	CannotReach            // Server gets no answer from Peer, or has lost the connection to it; Took is for how long
	LosesLeader            // Server no longer hears its leader; Peer is that leader, if shown
	AsksFirst              // Server starts a pre-vote
	NoMajority             // Server asked for votes, and a majority did not answer or refused
	Lags                   // Server has applied the entries up to Has, and those up to Of are committed
	StartsEmpty            // Server starts without a log, although it is a member of the group
	Says                   // Server reports something harmless, in Text
	Trouble                // Server reports any other problem; Text continues a sentence that starts with its name
	DropsLeader            // Server no longer regards Peer as the leader, for whatever reason; Peer may be Server itself
)

// Note is information that explains what happened but that no rule checks. A line with only a note counts as ignored.
type Note struct {
	Kind NoteKind
	Peer ID
	Term uint64 // 0: not shown
	Text string // of a HarnessRemark or Trouble: "waited {took} for its disk"; {peer} is the other server, {has} and {of} are the numbers

	Other string // the other server, if the group does not know that name; otherwise see Peer

	// Has and Of are two numbers that the line compares; 0 if it does not. For LogIsOlder they are the last terms of
	// Peer and of Server, or, if those are equal or not shown, the last indexes.
	Has, Of uint64
	ByTerm  bool  // Has and Of are terms
	Leader  ID    // of HearsLeader: who led; Nil if not shown
	Took    int64 // nanoseconds; 0: not shown
}
