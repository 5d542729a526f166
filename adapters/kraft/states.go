package kraft

import (
	"bytes"

	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// stateNames covers the spellings of all versions.
var stateNames = map[string]kraft.Name{
	"Unattached": kraft.Unattached, "UnattachedState": kraft.Unattached, "Voted": kraft.Voted, "VotedState": kraft.Voted,
	"ProspectiveState": kraft.Prospective, "Prospective": kraft.Prospective, "CandidateState": kraft.Candidate, "Candidate": kraft.Candidate,
	"Leader": kraft.Leader, "LeaderState": kraft.Leader, "FollowerState": kraft.Follower, "Follower": kraft.Follower,
	"ResignedState": kraft.Resigned, "Resigned": kraft.Resigned,
}

// state parses a state such as FollowerState(epoch=3, leader=1, …) and returns the text after it.
func (d *decoder) state(b []byte, s *kraft.State) (rest []byte, ok bool) {
	if bytes.HasPrefix(b, []byte("null")) {
		s.Name = kraft.Null
		return b[4:], true
	}
	name, in, rest, ok := body(b)
	if !ok {
		return b, false
	}
	if s.Name, ok = stateNames[string(name)]; !ok {
		return b, false
	}
	if v, ok := field(in, "epoch"); ok {
		s.Epoch, s.HasEpoch = scan.Number(v)
	}
	d.stateLeader(in, s)
	d.stateVote(in, s)
	d.stateVoters(in, s)
	if v, ok := field(in, "highWatermark"); ok {
		s.HasHigh = true
		s.High, s.KnowHigh = offset(v)
	}
	if v, ok := field(in, "epochStartOffset"); ok {
		s.Start, s.HasStart = scan.Number(v)
	}
	d.ballots(in, s)
	if s.Versions = versionsOf(string(name), s.Name, in); s.Versions == kraft.Before39 {
		s.Voters.Directories = spec.Fails
	}
	return rest, true
}

// versionsOf infers the possible Kafka versions from the keys of a state. The allowed transitions differ between versions.
func versionsOf(name string, n kraft.Name, in []byte) kraft.Versions {
	has := func(key string) bool { _, ok := field(in, key); return ok }
	switch n {
	case kraft.Voted:
		return kraft.Before39
	case kraft.Prospective:
		return kraft.Since40
	case kraft.Unattached:
		switch {
		case name == "UnattachedState":
			return kraft.Since40
		case has("votedKey"):
			return kraft.Kafka39
		}
		return kraft.Before39
	case kraft.Candidate:
		switch {
		case has("epochElection"):
			return kraft.Since40
		case !has("localDirectoryId"):
			return kraft.Before39
		}
		return kraft.Before39 | kraft.Kafka39
	case kraft.Follower:
		switch {
		case has("votedKey"):
			return kraft.Since40
		case has("leaderEndpoints"):
			return kraft.Kafka39 | kraft.Since40
		}
		return kraft.Before39
	case kraft.Leader:
		switch {
		case has("localVoterNode"):
			return kraft.Since40
		case has("localId"):
			return kraft.Before39
		}
		return kraft.Kafka39 | kraft.Since40
	}
	return 0
}

// stateLeader reads the leader. A leader's own state has no such key, so its local id is used.
func (d *decoder) stateLeader(in []byte, s *kraft.State) {
	for _, key := range [...]string{"leaderId", "leader"} {
		v, ok := field(in, key)
		if !ok {
			continue
		}
		s.HasLeader = true
		if node, found := after(in, key+"="+string(v)+" (id: "); found { // Kafka 3.8: leader=kafka2:9093 (id: 2 rack: null)
			v = valueAt(node)
		}
		if v, ok := present(v); ok {
			s.Leader = d.id(v)
		}
		return
	}
	if s.Name == kraft.Leader {
		for _, key := range [...]string{"localId", "localReplicaKey", "localVoterNode"} {
			if v, ok := field(in, key); ok {
				if key == "localVoterNode" {
					_, node, _, _ := body(v)
					v, _ = field(node, "voterKey")
				}
				s.HasLeader, s.Leader = true, d.key(v).ID
				d.hasUnreadID = d.hasUnreadID || s.Leader == spec.Nil
				return
			}
		}
	}
}

// stateVote reads votedKey, or votedId in older versions.
func (d *decoder) stateVote(in []byte, s *kraft.State) {
	if v, ok := field(in, "votedKey"); ok {
		s.HasVote = true
		if v, ok := present(v); ok {
			s.Vote = d.key(v)
			d.hasUnreadID = d.hasUnreadID || s.Vote.ID == spec.Nil
		}
	} else if v, ok := field(in, "votedId"); ok {
		s.HasVote = true
		s.Vote = kraft.Key{ID: d.id(v)}
	}
}

// stateVoters reads the key "voters", if the state has it.
func (d *decoder) stateVoters(in []byte, s *kraft.State) {
	v, ok := field(in, "voters")
	if !ok {
		return
	}
	s.Voters = d.voters(v)
}

// voters reads a set of voters: [1, 2, 3], [ReplicaKey(…), …] or VoterSet(voters={…}).
func (d *decoder) voters(v []byte) (set kraft.Voters) {
	name, in, _, ok := body(v)
	if !ok {
		return set
	}
	if len(name) > 0 {
		if v, ok = field(in, "voters"); !ok {
			return set
		}
		if _, in, _, ok = body(v); !ok {
			return set
		}
	}
	set.Known = true
	each(in, func(key, value []byte) {
		if key == nil {
			d.voter(&set, value, value)
			return
		}
		_, node, _, _ := body(value)
		value, _ = field(node, "voterKey")
		d.voter(&set, key, value)
	})
	return set
}

// voter adds a voter to a set. key is ReplicaKey(id=1, directoryId=…) if the line has it, and shows whether voters have
// directory ids.
func (d *decoder) voter(set *kraft.Voters, id, key []byte) {
	if k := d.key(id).ID; k != spec.Nil {
		set.Set.Add(k)
	}
	_, in, _, _ := body(key)
	if _, shown := field(in, "directoryId"); shown && set.Directories != spec.Holds {
		set.Directories = spec.Is(d.key(key).Directory != 0)
	}
}

// ballots reads who has granted a candidate its vote, where that is readable.
func (d *decoder) ballots(in []byte, s *kraft.State) {
	key := "voteStates"
	if v, ok := field(in, "epochElection"); ok {
		key = "voterStates"
		if _, in, _, ok = body(v); !ok {
			return
		}
	} else if s.Name == kraft.Leader {
		return
	}
	v, ok := field(in, key)
	if !ok {
		return
	}
	_, in, _, ok = body(v)
	if !ok {
		return
	}
	s.HasBallots, s.Voters = true, kraft.Voters{Known: true}
	each(in, func(key, value []byte) {
		_, vote, _, whole := body(value)
		who, _ := field(vote, "replicaKey")
		d.voter(&s.Voters, key, who)
		if whole {
			value, _ = field(vote, "state")
		}
		switch string(value) {
		case "GRANTED":
			s.Granted.Add(d.id(key))
		case "REJECTED", "UNRECORDED":
		default: // 3.9 prints the object's address instead of its state
			s.HasBallots = false
		}
	})
}

// id interns the id of a node, which is a number. A negative one, or a word for none, stands for nobody.
func (d *decoder) id(b []byte) spec.ID {
	if n, ok := scan.Number(b); !ok || n > 1<<31 {
		if _, isSomebody := present(b); isSomebody && b[0] != '-' {
			d.hasUnreadID = true
		}
		return spec.Nil
	}
	return d.group.Server(b)
}

// key reads a node's id, or ReplicaKey(id=1, directoryId=…).
func (d *decoder) key(b []byte) (k kraft.Key) {
	_, in, _, ok := body(b)
	if !ok {
		k.ID = d.id(b)
		return k
	}
	if v, ok := field(in, "id"); ok {
		k.ID = d.id(v)
	}
	if v, ok := field(in, "directoryId"); ok {
		k.Directory = d.directory(v)
	}
	return k
}

// directory interns a directory id; 0 is none.
func (d *decoder) directory(b []byte) uint32 {
	b, ok := present(b)
	if !ok || string(b) == "AAAAAAAAAAAAAAAAAAAAAA" { // the zero UUID
		return 0
	}
	n, ok := d.directories[string(b)]
	if !ok && len(d.directories) < 1<<16 {
		n = uint32(len(d.directories) + 1)
		d.directories[string(b)] = n
	}
	return n
}

// offset reads a number, LogOffsetMetadata(offset=…) or an Optional of either.
func offset(b []byte) (n uint64, ok bool) {
	b, ok = present(b)
	if !ok {
		return 0, false
	}
	if _, in, _, ok := body(b); ok {
		v, _ := field(in, "offset")
		return scan.Number(v)
	}
	return scan.Number(b)
}
