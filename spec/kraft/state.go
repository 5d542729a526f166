package kraft

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

var sprintf = fmt.Sprintf

// Name is the name of a server's state.
type Name uint8

// The states of Kafka's QuorumState. Voted exists up to 3.8, and Prospective since 4.0. Null is the state before the
// first.
const (
	Unknown Name = iota
	Null
	Unattached
	Voted
	Prospective
	Candidate
	Leader
	Follower
	Resigned
	numNames
)

func (n Name) String() string {
	return [numNames]string{"?", "null", "Unattached", "Voted", "Prospective", "Candidate", "Leader", "Follower", "Resigned"}[n]
}

// Versions is a set of Kafka versions that may have written a line. They differ in the transitions that they allow.
type Versions uint8

// The ranges of versions.
const (
	Before39 Versions = 1 << iota // 3.3 to 3.8
	Kafka39
	Since40
	AnyVersion = Before39 | Kafka39 | Since40
)

// State is a state as a line prints it. What the line does not print is not known.
type State struct {
	Name     Name
	Versions Versions // the versions that print this format; 0 is any
	HasEpoch bool
	Epoch    uint64

	HasLeader bool
	Leader    spec.ID // spec.Nil: none is known

	HasVote bool
	Vote    Key // ID spec.Nil: none was given

	Voters Voters

	HasHigh  bool // the line prints a high watermark
	KnowHigh bool // and it is not empty
	High     uint64

	HasStart bool
	Start    uint64 // of a Leader: the end offset of its log when it was elected

	HasBallots bool     // for a Candidate: Granted is known
	Granted    spec.Set // the voters that have granted their vote
	Directory  uint32   // the server's own; 0 is unknown
}

// same reports whether two printed states may be the same one.
func (s *State) same(t *State) bool {
	return s.Name == t.Name && (!s.HasEpoch || !t.HasEpoch || s.Epoch == t.Epoch)
}

// sameElection reports whether two printed states may have the same leader and the same vote.
func (s *State) sameElection(t *State) bool {
	return (!s.HasLeader || !t.HasLeader || s.Leader == t.Leader) && (!s.HasVote || !t.HasVote || s.Vote.ID == t.Vote.ID)
}

// vote returns the vote of the server self in this state. A candidate does not print its own.
func (s *State) vote(self spec.ID) (vote Key, known bool) {
	if s.Name == Candidate {
		return Key{ID: self}, true
	}
	return s.Vote, s.HasVote
}

// leader returns the leader that the server self knows in this state. Candidate and Resigned do not print it.
func (s *State) leader(self spec.ID) (leader spec.ID, known bool) {
	switch s.Name {
	case Candidate:
		return spec.Nil, true
	case Resigned:
		return self, true
	}
	return s.Leader, s.HasLeader
}

// text formats a state: "Follower epoch 3 leader 1".
func (m *Machine) text(s *State) string {
	t := s.Name.String()
	if s.HasEpoch {
		t += sprintf("  epoch %d", s.Epoch)
	}
	if s.HasLeader {
		t += "  leader " + m.base.Name(s.Leader)
	}
	if s.HasVote {
		t += "  votedKey " + m.base.Name(s.Vote.ID)
	}
	return t
}
