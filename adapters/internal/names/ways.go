package names

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

// An author may record both the states of the servers and their calls into one file. This file tells the two apart.

// WhyNoAction is the reason for which the reader of actions leaves a line to the others.
const WhyNoAction = "no action"

// RequestKeys are the keys under which the line of a call has its request.
var RequestKeys = []string{"request", "args", "req", "message", "body"}

// IsOfCalls reports whether a line belongs to a trace of calls: it is a call, or one of the lines that a test adds to those.
func IsOfCalls(line gjson.Result) bool {
	var hasReceiver, hasRequest, isAdded, isEvent bool
	for name, v := range line.ForEach {
		switch simple := Simple(name.Str); simple {
		case "to", "receiver", "dst", "dest":
			hasReceiver = true
		case "restart", "crash", "stuck", "unfinished", "blocked", "unblocked", "testresult":
			isAdded = isAdded || !v.IsBool()
		case "applied", "config":
			isAdded = isAdded || v.IsObject()
		case "event", "role":
			isEvent = true
		case "action", "tracecheck":
			return false
		default:
			hasRequest = hasRequest || v.IsObject() && slices.Contains(RequestKeys, simple)
		}
	}
	if isEvent && HasKeysOfState(line) { // a state may show the message that has caused it
		return false
	}
	isCall := hasReceiver && hasRequest
	return isCall || isAdded && !isEvent && !IsState(line) // an event or a state may have a key such as "config" too
}

// IsHeader reports whether a line has the key of our header, in any letter case.
func IsHeader(line gjson.Result) bool {
	for name := range line.ForEach {
		if strings.EqualFold(name.Str, "tracecheck") {
			return true
		}
	}
	return false
}

// HasKeysOfState reports whether a line has the documented keys for a server, its role, its term and its commit index.
func HasKeysOfState(line gjson.Result) bool {
	return CountKeys(line, "server", "role", "term", "commitindex") >= 4
}

// HasRoleOfEvent reports whether a line has a role under "after" in lower case, which the native format refuses.
func HasRoleOfEvent(line gjson.Result) bool {
	role := line.Get("after.role").Str
	return role == strings.ToLower(role) && RoleOf(role) != spec.UnknownRole
}

// ShowsDisk reports whether an object has a role, and what its server has stored. Only the reader of states knows that key.
func ShowsDisk(state gjson.Result) bool {
	return CountKeys(state.Get("stored"), "term", "currentterm", "lastlogindex") > 0 && CountKeys(state, "role", "state") > 0
}

// CountKeys returns how many keys of a line have one of some [Simple] names.
func CountKeys(line gjson.Result, simple ...string) (n int) {
	for name := range line.ForEach {
		if slices.Contains(simple, Simple(name.Str)) {
			n++
		}
	}
	return n
}

// IsState reports whether a line has a term together with another variable of a server. They may be in an object of their own.
func IsState(line gjson.Result) bool {
	hasVariables := func(object gjson.Result) bool {
		var hasTerm, hasOther bool
		for name := range object.ForEach {
			switch KeyOf(name.Str) {
			case Term, OwnTerm:
				hasTerm = true
			case Role, Vote, Commit, Log:
				hasOther = true
			}
		}
		return hasTerm && hasOther
	}
	for _, v := range line.ForEach {
		if v.IsObject() && hasVariables(v) {
			return true
		}
	}
	return hasVariables(line)
}
