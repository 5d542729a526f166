package mutate

import (
	"encoding/json"
	"strings"
)

// asNative translates a run from the documented names into the native format. Like those names, it promises that a restart
// which loses something has a line.
func asNative(run []step) []step {
	profile := step{"name": "raft", "sendsAfterStepDown": true, "selfVoteOnTimeout": true, "appliesCommandsOnly": true}
	lines := []step{{"tracecheck": 1, "profile": profile, "conventions": step{"restarts": true}}}
	for _, s := range run {
		lines = append(lines, nativeLines(s)...)
	}
	return lines
}

func nativeLines(s step) []step {
	after := s.pick("currentTerm", "currentTerm", "ownLastIndex", "lastLogIndex", "ownLastTerm", "lastLogTerm", "commitIndex", "commitIndex")
	if role := strings.ToLower(s.text("role")); role == "leader" || role == "follower" {
		after["role"] = strings.ToUpper(role[:1]) + role[1:]
	}
	line := s.pick("server", "server", "group", "group").with(step{"action": "Observe", "after": after})
	entry := s.pick("index", "index", "entryTerm", "term")
	if s.has("command") {
		command, _ := json.Marshal(s["command"])
		entry["hash"] = "of " + string(command)
	}
	switch action := s.text("action"); action {
	case "Restart", "Stop", "Timeout", "AdvanceCommitIndex":
		line["action"] = action
	case "BecomeFollower":
		line["action"], after["role"] = action, "Follower"
	case "BecomeLeader":
		line["action"], line["flags"], after["role"] = action, []string{"durable"}, "Leader"
	case "ClientRequest":
		line["action"], line["entry"], after["role"] = action, s.pick("currentTerm", "term").with(entry), "Leader"
	case "Apply":
		if s.has("index") {
			line["action"], line["entry"] = action, entry
		}
	case "Truncate":
		if s.has("fromIndex") {
			after["lastLogIndex"] = s.number("fromIndex") - 1
			delete(after, "lastLogTerm")
		}
	case "VoteAccepted":
		return nativeVote(s, line)
	case "HandleAppendEntries":
		return nativeAppend(s, line)
	}
	return []step{line}
}

// nativeVote returns the request and the answer for which a vote stands. line has the state of the voter.
func nativeVote(s, line step) []step {
	candidate := s.text("candidateId")
	if candidate == "" || candidate == s.text("server") || !s.has("currentTerm") {
		return []step{line}
	}
	request := s.pick("currentTerm", "term", "candidateId", "from", "candidateLastIndex", "lastLogIndex", "candidateLastTerm", "lastLogTerm")
	answer := step{"term": s["currentTerm"], "to": candidate, "voteGranted": true}
	stored := line["after"].(step).with(step{"votedFor": candidate})
	return []step{
		line.with(step{"action": "HandleRequestVoteRequest", "message": request, "after": step{}}),
		line.with(step{"action": "RespondRequestVote", "message": answer, "after": stored, "flags": []string{"durable"}}),
	}
}

// nativeAppend is likewise for an accepted request that shows its place in the log.
func nativeAppend(s, line step) []step {
	entries, isListed := s["entries"].([]any)
	if s["success"] != true || !isListed || !s.has("prevLogTerm") || !s.has("messageTerm") {
		return []step{line}
	}
	request := s.pick("messageTerm", "term", "from", "from", "prevLogIndex", "prevLogIndex", "prevLogTerm", "prevLogTerm", "leaderCommit", "leaderCommit")
	request["entries"] = len(entries)
	answer := step{"term": s["messageTerm"], "to": s["from"], "success": true, "matchIndex": s.number("prevLogIndex") + float64(len(entries))}
	return []step{
		line.with(step{"action": "HandleAppendEntriesRequest", "message": request, "after": step{}}),
		line.with(step{"action": "RespondAppendEntries", "message": answer}),
	}
}
