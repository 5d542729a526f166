package find

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Detail is what a finder has found out about an incident, beyond its kind, its server and its time. It is one of the types in
// the three lists below. Their strings are names of servers, or the words of a line.
type Detail any

// The details of what happened to a server's data.
type (
	// EmptyStart is a start without the data that the server had.
	EmptyStart struct{ MayKeepVotes bool }

	// OnlyServerLost is an empty start of the only server.
	OnlyServerLost struct{}

	// Replacement is an empty cluster in the place of the old one.
	Replacement struct{ OldEnd record.Place }

	// LostState is a start of the user's own program with less than it had. It may never have stored that, so no disk is blamed.
	LostState struct{ Sign Detail } // an EmptyStart, a LowerTerm or a ShorterLog

	// LowerTerm is a start in a term that the server had left.
	LowerTerm struct {
		Had, Has  uint64
		Campaigns bool
	}

	// ShorterLog is a start without entries that the server had stored. A power cut does that too, if the disk does not keep what
	// it has confirmed.
	ShorterLog struct {
		Had, Has uint64 // last indexes; 0 if the server only says that it lacks entries
		AsLeader bool   // it had written them itself
	}

	// Forcing is a cluster that an operator has forced.
	Forcing struct {
		Means     string // as the line names it; may be empty
		OldLeader string // who still led the old cluster; may be empty
		OfAll     bool   // all servers were forced
	}

	// Restore is data that was put back from a snapshot.
	Restore struct {
		RanOn   string // a server that went on in the old cluster; may be empty
		Unequal bool   // the servers got different snapshots
	}

	// Rollback is writes of clients that were undone. Their number is 0 if it is not known.
	Rollback struct{ Writes uint64 }

	// Merger is the addition of a server that leads others.
	Merger struct {
		AddedBy    string
		LedEarlier bool // it has become one of their followers since
	}

	// ForeignLog is the addition of a server that then drops entries which it has brought along.
	ForeignLog struct {
		AddedBy string
		record.Entries
	}

	// OtherID is a start under another id, or in another cluster.
	OtherID struct {
		Former  string // its id before; empty if it has kept that
		Cluster string // the id of its new cluster; empty if it has stayed in the old one
	}

	// OwnCluster is a cluster of one, whose server was added to this one later.
	OwnCluster struct {
		AddedBy string
		Added   record.Place
	}
)

// The details of what happened to a server's process.
type (
	// Ending is the end of a process. The incident ends with the next start.
	Ending struct {
		How   Manner
		Words string // the signal or the error; may be empty

		// If no other server shows when it ended, at most one of these says what is known.
		After       record.Place
		BeforeLines bool
	}

	// SecondStart is processes that failed beside one that ran on.
	SecondStart struct {
		Times int
		Error string
	}

	// Pause is a process that stood still.
	Pause struct{ AtLeast limit.Span }

	// LateRaft is a process whose Raft started only at the end of the incident, or never.
	LateRaft struct{}

	// Suspension is a state in which a server says that it takes no part. Its name may be empty.
	Suspension struct{ Name string }

	// DiskWait is one slow write or several. Longest is 0 if no line says how long they took.
	DiskWait struct{ Longest limit.Span }

	// WrongSetting is an error that names a setting. Peer may be empty.
	WrongSetting struct {
		Note *spec.Note
		Peer string
	}
)

// The details of what happened between a server and the others.
type (
	// Removal takes a server out of the cluster. The incident ends if it is added again.
	Removal struct {
		// Addresses are those of its id, if that is added again, has several, and no log shows one server to move. Otherwise it is nil.
		Addresses []string
	}

	// NeverAnswered is a member that was added, and never seen.
	NeverAnswered struct{}

	// Unreached is a server that others miss.
	Unreached struct {
		By        []string // nil if only the election of its successor shows that
		Error     string   // may be empty
		Running   bool     // its process ran meanwhile
		Restarted bool     // the incident ends with a start
	}

	// Isolation is a server that ran, and lost others as they lost it. If neither field is set, no line says whom.
	Isolation struct {
		FromLeader string
		FromAll    bool
	}

	// NoConnection is an isolation whose error names a setting.
	NoConnection struct{ Error string }

	// DeadLink is a link to [Incident.With] that carries nothing. Both ends still reached Third, if a line shows that.
	DeadLink struct{ Third string }

	// OneWayLink is a link over which only the requests of the server arrive.
	OneWayLink struct{}

	// NoLinks is a cluster in which nobody reaches anybody.
	NoLinks struct{}
)

// Manner is how a process ended.
type Manner uint8

// The manners.
const (
	InUnknownManner Manner = iota
	OnRequest
	WithError
	WithoutData   // it refused to run
	AsNoMember    // it was told that its id had been removed
	WithoutWord   // it would have logged a shutdown
	CrashOnDisk   // the next process found that
	OrderlyOnDisk // the same
	BySupervisor  // only the supervisor says that it has ended
)

// Relapse is the winning of a term that was already over.
type Relapse struct {
	Winner string
	Term   uint64
}
