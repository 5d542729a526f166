package spec

// This file lists what a line may say beside the steps of Raft, such as "cannot reach n2". Package story builds its incidents from
// these notes. In this file, "log" also means the text that a process writes.

// NoteKind is what a [Note] says.
type NoteKind uint8

// The kinds of notes. Server is who acts in the line. Peer, Term, Text, Took, Has and Of are fields of [Note].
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

	// The kinds below are about a process, whatever groups it serves. So are ShutsDown, HasStopped and CannotReach. Such a
	// note needs no group and no Server: with Server Nil it is about the process that writes the log.

	// ProcessStarts is a line that a process writes once, as it starts. Text is the name of the program, such as "Nomad".
	// A start without a goodbye (ShutsDown) before it is a crash, unless the note has NoGoodbye.
	ProcessStarts
	Dies          // the process ends because of an error; Text is the error
	FindsNoData   // the process starts without data. Package story decides whether it is new or was wiped
	Recovers      // it starts with what its disk held of Text (a stream, say; may be empty): Term, and Has entries or the last index
	Forced        // an operator forces a new cluster or configuration on it; Text says how; Has is the last entry kept, if shown
	Removes       // Peer, or else the server itself, is taken out of the cluster
	Adds          // Peer, or else the server itself, is added to the cluster
	Reaches       // Peer answers again
	Leaderless    // the server says that it has no leader or no majority; Text may say so in other words
	SlowDisk      // a write to its disk took Took
	Overdue       // it did something Took too late, such as sending a heartbeat
	Misconfigured // a setting is wrong; Text continues a sentence that starts with the server's name
	Because       // the line continues the one before it with an error, as an exception does; Text is that error

	// Replicates: Peer has accepted entries from Server, which leads. So Peer has the term on its disk.
	Replicates
	// LacksEntry: the leader continues from entry Of, and Server's log ends at Has. It is only for a Raft whose leader goes back
	// to what a follower has acknowledged when their connection breaks.
	LacksEntry

	FindsCleanStop // a process that starts sees on its disk that the one before it shut down in order; Text may say how
	FindsCrash     // it sees that the one before it did not

	Restored     // the cluster's data is restored from a snapshot or a backup; Text may say how. With a Term: only this server's
	RollsBack    // the server undoes writes of clients; Has is how many, if shown. Entries without such a write do not count
	Suspends     // the process runs, and its Raft does not; Text is that state in one word, such as "sealed"
	Resumes      // that state has ended
	LinesDropped // a collector says that it dropped lines of this log; Has is how many, if shown

	HoldsRevision // the data that the server has just opened are at revision Has

	Overcomes // the [Trouble] that the server has reported with the same Text is over

	CountsVoters // the configuration that the server uses from now on has Of voters; 0 if the line does not say how many

	Exits // a supervisor says that the process has ended; Text says how, and Symptom that this was in order

	// TakesNewID: the server now has another id. Other is the previous one. With the cause OtherCluster, its cluster has changed too,
	// and Text is the id of the new cluster.
	TakesNewID
)

// Repair names a fault of a server's own data that only a change can mend. It is the key to the table of such advice,
// which words it for each system. Only a whole message of a known system may set one.
type Repair uint8

// The repairs.
const (
	NoRepair       Repair = iota
	RepairMember          // the server's own log or database is lost or damaged
	RepairGroup           // the same for one of the many groups that the server is in
	RepairDiverged        // the data of the replicas differ
	RepairQuota           // the database has reached its quota
	RepairStale           // the server is too far behind to catch up from the log of the others
	RepairVote            // the server has a new disk, and the voters still list its old one
)

// Cause classifies the error of a connection.
type Cause uint8

// The causes.
const (
	NoCause       Cause = iota
	Refused             // the host answers, and nothing listens on the port
	TimedOut            // no answer
	NoRoute             // the network or a firewall says that the host cannot be reached
	Closed              // the connection was closed or reset
	UnknownHost         // the name does not resolve
	BadTLS              // a certificate or a handshake was rejected
	PortInUse           // another process listens on the port
	OtherCluster        // the peer has another cluster id
	WithoutVoters       // the server knows no voters
	Unanswered          // the host accepted a new connection, and the process did not answer on it
	OtherMember         // a request that arrives was meant for another member
)

// Note is information that explains what happened but that no rule checks. A line with only a note counts as ignored.
type Note struct {
	Kind  NoteKind
	Cause Cause // of CannotReach, Misconfigured and Because. Adapters may leave it out: it is read from the line
	Peer  ID
	Term  uint64 // 0: not shown
	Text  string // of a HarnessRemark or Trouble: "waited {took} for its disk"; {peer} is the other server, {has} and {of} are the numbers
	Next  string // where to look for a problem, never what to change; empty if the kind or the cause says that

	// Symptom says that the problem may merely follow from the fault of another server, although it has a Next. Of
	// Overcomes it says that the trouble may still go on.
	Symptom bool

	Repair Repair // what would mend the problem; NoRepair if the line does not prove that anything must change

	Other string // the other server, if the group does not know that name; otherwise see Peer

	// Has and Of are two numbers that the line compares; 0 if it does not. For LogIsOlder they are the last terms of
	// Peer and of Server, or, if those are equal or not shown, the last indexes.
	Has, Of    uint64
	ByTerm     bool  // Has and Of are terms
	NoGoodbye  bool  // of ProcessStarts: the program writes nothing when it is told to stop
	Unaccepted bool  // of CannotReach: a new connection timed out. The kernel would have accepted it for a paused process
	Repeats    bool  // of CannotReach: the server logs this every few seconds, for as long as it holds
	Leader     ID    // of HearsLeader and CannotReach: who led; Nil if not shown
	Took       int64 // nanoseconds; 0: not shown

	// BeforeStart is set on Dies if the program holds its log back while it starts. The ProcessStarts that follows is then
	// about the process that has died, and not about a new one.
	BeforeStart bool

	// Within is set on CannotReach, LosesLeader and DropsLeader if Peer watches this server too: a Peer that is cut off but runs writes
	// a complaint of its own at most this many nanoseconds after this line. A longer silence shows that it stood still.
	// 0: it may stay silent. On Because, it says that the line continues an earlier one even if a collector has given it a
	// time, which is then at most that much later.
	Within int64
}
