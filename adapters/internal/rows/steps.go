package rows

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// step is what the name of a row means. The names are the documented ones of plain JSON, and no synonym counts.
type step struct {
	act   func(*translation) // adds its actions; nil for BeginRun and ignore
	kind  spec.Kind
	role  spec.Role // that the server has after it; unknown if the step does not say
	reads holes     // beside those of the server's state
	needs holes     // without one of these it can check nothing; empty if the step alone says something
	shows topics

	// For a message.
	request spec.MessageType
	place   place
	result  spec.Truth
}

// place is where on its way a message is logged.
type place uint8

const (
	requestSent place = iota + 1
	requestHandled
	answerSent
	answerReceived
)

// grantsVote reports whether the step is that of a voter which says yes.
func (s *step) grantsVote() bool {
	return s.request == spec.RequestVoteRequest && s.result == spec.Holds && s.place != answerReceived
}

var actAt = [...]func(*translation){
	requestSent: (*translation).sendsRequest, requestHandled: (*translation).handlesRequest,
	answerSent: (*translation).sendsAnswer, answerReceived: (*translation).receivesAnswer,
}

// The rows that are no steps of a server.
const (
	beginRun = "BeginRun"
	ignore   = "ignore"
)

var (
	anyValue = allHoles &^ ofWriter
	ofLeader = setOf(leaderID)
)

var localSteps = map[string]step{
	beginRun: {},
	ignore:   {reads: allHoles},

	"Observe":    {act: (*translation).observes, reads: ofLeader, needs: anyValue},
	"Persist":    {act: (*translation).observes, reads: ofLeader, needs: anyValue},
	"ChangeRole": {act: (*translation).observes, reads: ofLeader, needs: setOf(role)},
	"UpdateTerm": {act: (*translation).observes, reads: ofLeader, needs: anyValue},

	"Restart": {act: (*translation).changes, kind: spec.Restart, shows: ofRestarts},
	"Recover": {act: (*translation).recovers, kind: spec.Restart, shows: ofRestarts},
	"Stop":    {act: (*translation).changes, kind: spec.Stop},

	"Timeout":            {act: (*translation).campaigns, kind: spec.Timeout, role: spec.Candidate, reads: ofOffer, shows: ofCampaigns},
	"BecomePreCandidate": {act: (*translation).campaigns, kind: spec.BecomePreCandidate, reads: ofOffer},
	"BecomeLeader":       {act: (*translation).changes, kind: spec.BecomeLeader, role: spec.Leader, shows: ofWins},
	"BecomeFollower":     {act: (*translation).observes, kind: spec.BecomeFollower, role: spec.Follower, reads: ofLeader},
	"Resign":             {act: (*translation).observes, kind: spec.BecomeFollower, role: spec.Follower, reads: ofLeader},

	"ClientRequest":      {act: (*translation).creates, kind: spec.ClientRequest, role: spec.Leader, reads: ofWrite},
	"Append":             {act: (*translation).appends, reads: ofWrite},
	"Truncate":           {act: (*translation).truncates, reads: setOf(fromIndex)},
	"AdvanceCommitIndex": {act: (*translation).commits, kind: spec.AdvanceCommitIndex, reads: setOf(index, entryTerm), needs: setOf(commitIndex, index)},
	"Apply":              {act: (*translation).applies, kind: spec.Apply, reads: ofEntry, needs: setOf(index, lastApplied)},
	"Acknowledge":        {act: (*translation).refersToEntry, kind: spec.Acknowledge, reads: setOf(index, entryTerm), needs: setOf(index)},
	"Read":               {act: (*translation).refersToEntry, kind: spec.Read, reads: setOf(index), needs: setOf(index)},
	"Snapshot":           {act: (*translation).refersToEntry, kind: spec.TakeSnapshot, reads: setOf(index, entryTerm), shows: ofSnapshots},

	"ChangeConfiguration": {act: (*translation).reconfigures},
}

var (
	ofOffer   = setOf(candidateLastIndex, candidateLastTerm)
	ofWrite   = ofEntry | setOf(entries, fromIndex, prevLogIndex)
	ofRequest = setOf(prevLogIndex, prevLogTerm, entries, leaderCommit, matchIndex)
)

// steps has the local steps, and those of the messages.
var steps = sync.OnceValue(func() map[string]step {
	all := maps.Clone(localSteps)
	vote := step{request: spec.RequestVoteRequest, reads: ofPeer | ofTerms | ofResult | ofOffer, needs: anyValue}
	replication := step{request: spec.AppendEntriesRequest, reads: ofPeer | ofTerms | ofResult | ofRequest, needs: anyValue}
	for name, message := range map[string]step{"RequestVote": vote, "Vote": vote, "AppendEntries": replication, "Heartbeat": replication} {
		add := func(name string, at place, result spec.Truth) {
			message.act, message.place, message.result = actAt[at], at, result
			all[name] = message
		}
		add(name, requestSent, spec.Unknown) // as in raft.tla
		add("Send"+name, requestSent, spec.Unknown)
		add("Handle"+name+"Request", requestHandled, spec.Unknown)
		for suffix, result := range map[string]spec.Truth{"": spec.Unknown, "Accepted": spec.Holds, "Rejected": spec.Fails} {
			add("Handle"+name+suffix, requestHandled, result)
			add("Handle"+name+"Response"+suffix, answerReceived, result)
			add("Send"+name+"Response"+suffix, answerSent, result)
			add("Respond"+name+suffix, answerSent, result)
			if suffix != "" {
				add(name+suffix, requestHandled, result)
				add("Send"+name+suffix, answerSent, result)
			}
		}
	}
	delete(all, "Vote") // it would be taken for a vote that is granted
	return all
})

func stepNamed(name string) (step, error) {
	if s, ok := steps()[name]; ok {
		return s, nil
	}
	local := slices.Sorted(maps.Keys(localSteps))
	known := append(slices.Clone(local), slices.Sorted(maps.Keys(steps()))...)
	if _, lacksDirection := steps()["Handle"+name]; lacksDirection {
		return step{}, fmt.Errorf("%s does not say which end of the message the line shows; write Send%[1]s or Handle%[1]s", name)
	}
	if near := adapters.Nearest(strings.Replace(name, "Granted", "Accepted", 1), known); near != "" {
		return step{}, fmt.Errorf("unknown step %q; did you mean %s?", name, near)
	}
	return step{}, fmt.Errorf("unknown step %q; expected one of %s, or a message such as SendRequestVote, VoteAccepted or HandleAppendEntriesResponse",
		name, strings.Join(local, ", "))
}

// CanCheck reports whether a row with some holes is valid, and has all that its step needs.
func CanCheck(stepName string, holeNames []string) bool {
	r := &row{name: stepName, step: steps()[stepName]}
	for _, name := range holeNames {
		h, _ := holeNamed(name)
		r.own |= setOf(h)
	}
	_, isStep := steps()[stepName]
	return isStep && (r.needs == 0 || r.own.hasAny(r.needs)) && new(Table).remarkOn(r) == ""
}
