// Package ruletopic names what a rule checks. Each rule declares its topics. From the rules that a trace has decided, the
// summary derives what was checked, and whether that is enough for a pass.
package ruletopic

// Set is a set of topics. Most rules have none: they check a detail, and a pass never rests on that alone.
type Set uint32

// The topics.
const (
	// The topics of elections.

	Leaders     Set = 1 << iota // who led each term
	Votes                       // how votes were granted and counted
	SingleVote                  // that a server votes at most once in a term
	Grants                      // that a server may grant each request that it does
	KeptVotes                   // that no vote is withdrawn within its term
	Terms                       // that a server never goes back to an earlier term
	Campaigns                   // that each election has a new term
	Roles                       // that a server acts as its role allows
	Following                   // that a server takes up the terms of others only as the protocol allows
	Transitions                 // how a server got from one term or role to the next
	Restarts                    // what a server kept across a restart

	// The topics of the replicated log.

	Replication  // that entries were sent, stored, committed and applied in step with other servers
	Commits      // that the commit index follows the logs of the servers
	CommitQuorum // that a majority has each entry which a leader commits
	CommitBounds // that no commit index passes the end of its log
	Contents     // that entries with the same index and term are the same
	Batches      // that several of Kafka's metadata logs have the same batches
	Overwrites   // that no entry is replaced which must stay

	// The topics beyond the log.

	Data             // that the state machines of the servers are equal
	Acknowledgements // what clients were told about their writes
	Reads            // what clients have read
	Records          // the replay of Kafka's metadata records
)

// HasAny reports whether s has at least one of some topics.
func (s Set) HasAny(topics Set) bool { return s&topics != 0 }

// Hazards are the names that --skip takes beside those of the rules. Package replay knows what each means.
var Hazards = []string{
	"forgotten-term", "outdated-configuration", "commit-past-request", "candidate-again", "missed-voters", "commit-before-flush",
	"two-pending-changes",
}
