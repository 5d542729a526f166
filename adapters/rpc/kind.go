package rpc

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// unnamed is the kind of a call whose name says nothing.
const unnamed = spec.NoMessage

// kindNamed returns the request that a name in plain spelling stands for.
func kindNamed(name string) spec.MessageType {
	switch {
	case contains(name, "prevote", "precampaign", "preelect"):
		return spec.PreVoteRequest
	case contains(name, "timeoutnow", "transfer"):
		return spec.TimeoutNow
	case contains(name, "vote", "campaign"):
		return spec.RequestVoteRequest
	case contains(name, "snapshot"):
		return spec.InstallSnapshotRequest
	case contains(name, "heartbeat"):
		return spec.HeartbeatRequest
	case contains(name, "append") && !contains(name, "put"): // PutAppend is a client's
		return spec.AppendEntriesRequest
	}
	return unnamed
}

// kindOf returns the kind of a request by its name, or else by its keys and those of its reply; unnamed if neither says.
func (d *decoder) kindOf(request, reply *structure) spec.MessageType {
	kind := kindNamed(request.name)
	if kind == unnamed {
		kind = d.kindByKeys(request, reply)
	}
	if f := d.find(request, preVote); kind == spec.RequestVoteRequest && f.field != nil && f.isTrue() {
		return spec.PreVoteRequest
	}
	return kind
}

func (d *decoder) kindByKeys(request, reply *structure) spec.MessageType {
	appends := d.has(request, prevLogIndex, prevLogTerm, entries)
	offers := d.has(request, lastLogIndex, lastLogTerm)
	fromLeader := d.has(request, leaderID)
	campaigns := d.has(request, candidateID) || d.grants(reply) || offers && !fromLeader && !appends && !d.has(request, leaderCommit)
	switch {
	case appends && campaigns: // one struct for all messages, and a number says which it is
		return unnamed
	case appends:
		return spec.AppendEntriesRequest
	case request.mentions("include", "snapshot") || d.namings[lastIncludedIndex.name].spelling != "" && d.has(request, lastIncludedIndex) && !offers:
		return spec.InstallSnapshotRequest
	case campaigns:
		return spec.RequestVoteRequest
	case fromLeader && offers && request.mentions("data", "offset", "size", "done"):
		return spec.InstallSnapshotRequest
	case d.has(request, leaderCommit), fromLeader && request.name == "" && onlyNames(request):
		return spec.HeartbeatRequest
	}
	return unnamed
}

// grants reports whether a structure has a key that only the answer to a vote request has.
func (d *decoder) grants(s *structure) bool {
	f := d.find(s, voteGranted)
	return f.field != nil && f.field != d.find(s, success).field
}

// onlyNames reports whether a request has nothing but its term and the names of servers.
func onlyNames(request *structure) bool {
	return !slices.ContainsFunc(request.fields, func(f field) bool {
		return !slices.Contains(harmless, f.name) && !slices.ContainsFunc(term.spellings, f.spelled)
	})
}

// harmless are the fields of a request that say nothing about a log.
var harmless = words("leaderid leader leadername from to id sender receiver addr protocolversion")

// replyKind returns the kind of a message that is a reply, although it has a line of its own; unnamed if it is a request.
func (d *decoder) replyKind(message *structure) spec.MessageType {
	request := kindNamed(message.name)
	saysReply := contains(message.name, "resp", "reply", "result") || strings.HasSuffix(message.name, "ack")
	isRequest := d.has(message, prevLogIndex, entries, leaderCommit, candidateID, leaderID) && !saysReply
	switch {
	case isRequest, contains(message.name, "args") || request != unnamed && d.has(message, lastLogTerm) && !saysReply:
		return unnamed
	case request == spec.TimeoutNow:
		return unnamed
	case request != unnamed && (saysReply || d.has(message, voteGranted, success)):
		return replyTo(request)
	case d.grants(message):
		return spec.RequestVoteResponse
	case d.has(message, success, matchIndex):
		return spec.AppendEntriesResponse
	}
	return unnamed
}

// replyTo returns the kind of the reply to a request.
func replyTo(request spec.MessageType) spec.MessageType { return request + 1 }
