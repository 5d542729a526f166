package partitions

import "github.com/tracecheck/tracecheck/internal/hidden"

// Kind is what an [Event] is.
type Kind uint8

// The kinds of events.
const (
	_ Kind = iota

	// Starts: Broker begins Epoch, as the leader or as a follower of Leader. Its log ends at End, and its high watermark is High.
	Starts

	// StaysLeader: Broker still leads Epoch, its high watermark is High, and the brokers in InSync have all that is committed.
	StaysLeader

	// Cuts: Broker, a follower of Leader, cuts its log to End, because there the leader's log of Epoch ends.
	Cuts

	// Holds: the log on Broker's disk ends at To, and agrees with Leader's log up to End. The records after End have the
	// epochs Epoch to Last, while Leader's log continues with epoch Next. To equals End if the logs do not diverge.
	Holds

	// Elected: the controllers make Broker the leader of Epoch, whose records begin at End. InSync are the brokers that had all
	// that was committed then. Before has led until then.
	Elected

	// Unclean: unclean.leader.election.enable is Enabled, for the topic of Partition or, if that is empty, for all that do not
	// have a value of their own.
	Unclean

	// ElectedUnclean: the controllers make Broker the leader of Epoch, though it is not among InSync, the brokers that were in
	// sync last.
	ElectedUnclean

	// Recovers: Broker is about to lead an epoch that began with an unclean election.
	Recovers
)

// Event is what one line says about a partition. It is reused for each line. End offsets and high watermarks are
// exclusive.
type Event struct {
	Kind      Kind
	Partition string // "orders-3"; of Unclean: the topic
	Topic     string // the topic's id, which changes if the topic is created again; empty if unknown
	Broker    int
	Leader    int // -1: none
	Epoch     uint64
	End, High uint64
	To        uint64 // To, Next and Last are only set for Holds
	Next      uint64
	Last      uint64
	InSync    []int  // of a leader; nil if unknown
	Before    int    // of Starts: who led before, as far as the broker knows; -1: unknown
	Enabled   bool   // of Unclean
	Time      string // as the line prints it

	// Restarted says of Starts that this process has not had the partition before, and of Elected that Broker may have crashed since it was in sync.
	Restarted bool

	//lint:ignore U1000 package hidden reaches it through its promoted method
	createdTopic
}

type createdTopic = hidden.CreatedTopic

// Leads reports whether the broker begins to lead.
func (e *Event) Leads() bool { return e.Kind == Starts && e.Leader == e.Broker }
