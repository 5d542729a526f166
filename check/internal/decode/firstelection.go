package decode

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"
)

// A Timeout that lacks its effect either precedes its step or begins a pre-vote, and only the rest of that election tells which. A file
// shows it before any line is read. This file says how long a live input must wait, so that it gets the same verdict.

// electionLines is how far the reader of a whole run looks ahead for that.
const electionLines = 64

// awaitsElection reports whether the first lines of a whole run end before its first step, or within such an election.
func awaitsElection(head [][]byte) bool {
	if len(head) >= electionLines || !gjson.GetBytes(head[0], "wholeRun").Bool() {
		return false
	}
	isOpen, terms := false, map[string]uint64{}
	for _, text := range head[1:] {
		s := firstStepOf(gjson.ParseBytes(text))
		switch {
		case s.showsLeader():
			return false
		case s.isOpenTimeout():
			isOpen = true
		case !isOpen && (s.term < terms[s.server] || !s.isInitial()):
			return false
		}
		terms[s.server] = s.term
	}
	return true
}

// firstStep is what one of those lines says, under the documented keys.
type firstStep struct {
	server, action, role          string
	term                          uint64
	isPreVote, hasVote, hasCommit bool
}

func firstStepOf(line gjson.Result) firstStep {
	state := line
	if after := line.Get("after"); after.IsObject() {
		state = after
	}
	return firstStep{
		server:    line.Get("server").Raw,
		action:    cmp.Or(line.Get("action").Str, line.Get("event").Str),
		role:      strings.ToLower(state.Get("role").Str),
		term:      max(state.Get("currentTerm").Uint(), state.Get("term").Uint()),
		isPreVote: line.Get("preVote").Bool(),
		hasVote:   state.Get("votedFor").Type != gjson.Null,
		hasCommit: state.Get("commitIndex").Uint() > 0,
	}
}

func (s firstStep) isOpenTimeout() bool {
	lacksEffect := s.role == "follower" || s.role == "candidate" && s.term == 0
	return s.action == "Timeout" && lacksEffect && !s.isPreVote
}

// showsLeader reports whether an election has ended. The file of a follower shows that only by what it gets.
func (s firstStep) showsLeader() bool {
	isFromLeader := strings.Contains(s.action, "AppendEntries") || strings.Contains(s.action, "Heartbeat")
	return s.action == "BecomeLeader" || s.role == "leader" || isFromLeader || s.hasCommit
}

// isInitial reports whether a cluster may start in that state.
func (s firstStep) isInitial() bool {
	return s.role == "follower" && s.term <= 1 && !s.hasVote
}
