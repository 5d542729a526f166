package recording

import (
	"bytes"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
)

// This file has the signs by which nested.go tells an event from a native action, if both may have their state under "after".

// isNestedEvent reports whether a line has a state under "after", and an action or a message that only events have.
func isNestedEvent(line gjson.Result) bool {
	if !line.Get("after").IsObject() || line.Get("message.term").Exists() {
		return false
	}
	hasTerm := func(object gjson.Result) bool { return names.CountKeys(object, "messageterm", "mterm") > 0 }
	action := line.Get("action").Str
	hasEnds := line.Get("from").Exists() && line.Get("to").Exists() && namesMessage(action)
	hasOtherMessage := hasTerm(line) || hasTerm(line.Get("message")) || hasEnds // a native one stands under "message", with "term"
	isOtherAction := action == "VoteAccepted" || action == "UpdateTerm"         // the native format has neither
	return hasOtherMessage || isOtherAction
}

// hidesRequest reports whether a line is a handler without its message, which a native whole run would show.
func hidesRequest(line gjson.Result) bool {
	return line.Get("action").Str == "HandleRequestVoteRequest" && line.Get("after").IsObject() && !line.Get("message").Exists()
}

// nativePaths have the values that only the reader of native actions checks.
var nativePaths = []string{"stateHash", "after.config", "entry.config"}

// nativePath returns the first of those that a line has, or "".
func nativePath(line gjson.Result) string {
	if i := slices.IndexFunc(nativePaths, func(path string) bool { return line.Get(path).Exists() }); i >= 0 {
		return nativePaths[i]
	}
	return ""
}

// castsNoVote reports whether a line is the Timeout of raft.tla. A native one votes for its server, unless a profile says otherwise.
func castsNoVote(line gjson.Result) bool {
	return line.Get("action").Str == "Timeout" && line.Get("after.role").Str == "Candidate" && line.Get("after.votedFor").Raw == "null"
}

// signs are what the first lines have shown of the two forms.
type signs uint8

const (
	ofNativeValue   signs = 1 << iota // see [nativePaths]
	ofNativeMessage                   // which the reader of events takes too
	ofProfile                         // of which that reader takes only a part
	ofEventKey                        // which the native format refuses
	ofHiddenRequest
	ofUncastVote
)

// wordsOfSigns are those of which a line needs one to matter after a native message. To parse all would slow short traces by a fifth.
var wordsOfSigns = []string{"stateHash", "config", `"log"`, "UpdateTerm", "VoteAccepted", "messageTerm", "mterm"}

// with adds the signs on a line.
func (s signs) with(text []byte) signs {
	mentions := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	if s.has(ofNativeMessage) && !slices.ContainsFunc(wordsOfSigns, mentions) {
		return s
	}
	line := gjson.ParseBytes(text)
	return s | ofNativeValue.when(nativePath(line) != "") |
		ofNativeMessage.when(line.Get("message.term").Exists()) |
		ofProfile.when(line.Get("profile").Exists()) |
		ofEventKey.when(isNestedEvent(line) || line.Get("after.log").Exists()) |
		ofHiddenRequest.when(hidesRequest(line)) |
		ofUncastVote.when(castsNoVote(line))
}

func (s signs) when(isShown bool) signs {
	if isShown {
		return s
	}
	return 0
}

func (s signs) has(all signs) bool { return s&all == all }

// areNative reports whether no further line can make events of these.
func (s signs) areNative() bool { return s.has(ofNativeValue) || s.has(ofNativeMessage|ofProfile) }

func (s signs) areEvents() bool {
	fitsBadly := s.has(ofHiddenRequest) || s.has(ofUncastVote) && !s.has(ofProfile) // as native actions, they would be accused
	return !s.areNative() && (s.has(ofEventKey) || fitsBadly && !s.has(ofNativeMessage))
}
