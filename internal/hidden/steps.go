package hidden

// Origin says how an action relates to its line.
type Origin struct {
	name  string
	basis Basis

	namesOffer bool // see [SetNamesOffer]
}

// Basis is what a line really says, if an adapter has put the nearest action in its place.
type Basis uint8

// The bases of an action. The machine keeps one in three bits.
const (
	Stated       Basis = iota
	KnownLeader        // a received heartbeat stands for a line that says who leads
	ResetCommit        // a restart is inferred from a commit index that has fallen to 0
	InitialState       // a change of role stands for the role in which a process starts
	LastOfBatch        // the index of an Apply may be the last of several
	Queued             // a leader's new entries may still wait, and the Index is where its log ends without them
	OpenVotes          // a win may have votes whose handlers have logged their states before they granted them
	WholeWrite         // the entries of a follower are all that it has written in this step
)

func (o *Origin) origin() *Origin { return o }

type action interface{ origin() *Origin }

// SetName records the action of the specification that a line names. One of the line's steps has it.
func SetName(a action, name string) { a.origin().name = name }

// NameOf returns that name, or "".
func NameOf(a action) string { return a.origin().name }

// SetBasis sets the [Basis] of an action.
func SetBasis(a action, b Basis) { a.origin().basis = b }

// BasisOf returns the [Basis] of an action.
func BasisOf(a action) Basis { return a.origin().basis }

// SetNamesOffer records that the log in a received request for a vote is surely its candidate's, and that no line has sent that request.
func SetNamesOffer(a action) { a.origin().namesOffer = true }

// NamesOffer reports whether [SetNamesOffer] has done so.
func NamesOffer(a action) bool { return a.origin().namesOffer }

// Server is what Raft's machine knows of a server.
type Server[State, Fields any] struct {
	Memory, Disk State
	Certain      Fields // the variables of Memory that can have no other value
}

// Replica is what KRaft's machine knows of the server of an action.
type Replica[State, Set any] struct {
	State      State
	LastEpoch  uint64 // of its log, as far as that is read
	LastBatch  uint64 // the first offset of its last batch
	Voters     Set    // by that log
	IsDisputed bool   // two servers have led LastEpoch
	Topic      string // the name of the topic in the action's record; empty if it is unknown
}

// These are unexported methods of the machines, which their packages put here. Their types would make a cycle of imports.
var (
	ServerOf  any // func(*spec.Machine, spec.ID) Server
	ReplicaOf any // func(*kraft.Machine, spec.ID, *kraft.Action) Replica
	NameStep  any // func(*spec.Machine, *spec.Action) string
)

// StatesOnly says that a line with a whole state is read as that state, whatever event it has.
type StatesOnly struct{ isSet bool }

func (s *StatesOnly) statesOnly() *StatesOnly { return s }

type groups interface{ statesOnly() *StatesOnly }

// SetStatesOnly sets the [StatesOnly] of a trace's groups.
func SetStatesOnly(g groups, isSet bool) { g.statesOnly().isSet = isSet }

// AreStatesOnly returns it.
func AreStatesOnly(g groups) bool { return g.statesOnly().isSet }
