package corecheck

import "github.com/tracecheck/tracecheck/spec"

// A vote in the core answers a request, and stays for ever. This file finds the votes in a recording that are not of that kind.
// Leaving them out is safe, since a candidate that counts one then lacks its majority.

// voidVotes marks a vote with which a server has started, and one that it drops in its new state s before it has stored it.
func (f *Follower) voidVotes(s *state) {
	f.hasElection = f.hasElection || s.role != spec.Follower
	own := &f.servers[s.server]
	last := own.read
	switch {
	case last == nil:
		s.isVoteVoid = !f.hasElection
	case s.memory.hasBallotOf(last.memory):
		s.isVoteVoid = last.isVoteVoid
	case s.memory.term == last.memory.term && !s.disk.hasBallotOf(last.memory):
		for _, earlier := range own.unstored {
			if !earlier.keepsVote && earlier.memory.hasBallotOf(last.memory) {
				earlier.isVoteVoid = true
			}
		}
	}
}

func (d durable) hasBallotOf(other durable) bool { return d.term == other.term && d.vote == other.vote }
