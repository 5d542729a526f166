package recording

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
)

// This file has the signs by which nested.go tells an event from a native action, if both may have their state under "after".

// isNestedEvent reports whether a line has a state under "after", and a sign of an event.
func isNestedEvent(line gjson.Result) bool {
	return line.Get("after").IsObject() && hasSignOfEvent(line)
}

// hasSignOfEvent reports whether a line has an action or a message that only events have.
func hasSignOfEvent(line gjson.Result) bool {
	if line.Get("message.term").Exists() {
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

const pathOfNestedVoters = "after.config"

// nativePath returns the path of a value on a line that only the reader of native actions checks, or "".
func nativePath(line gjson.Result, haveVotersChanged bool) string {
	switch {
	case line.Get("entry.config").Exists():
		return "entry.config"
	case line.Get(pathOfNestedVoters).Exists() && haveVotersChanged:
		return pathOfNestedVoters
	case line.Get("stateHash").Exists() && strings.Contains(line.Get("action").Str, "Snapshot"):
		return "stateHash"
	}
	return ""
}

// castsNoVote reports whether a line is the Timeout of raft.tla. A native one votes for its server, unless a profile says otherwise.
func castsNoVote(line gjson.Result) bool {
	return line.Get("action").Str == "Timeout" && line.Get("after.role").Str == "Candidate" && line.Get("after.votedFor").Raw == "null"
}

// signs are what the first lines have shown of the two forms.
type signs uint16

const (
	ofNativeValue   signs = 1 << iota // see [nativePath]
	ofNativeMessage                   // which the reader of events takes too
	ofProfile                         // of which that reader takes only a part
	ofEventKey                        // which the native format refuses
	ofHiddenRequest
	ofUncastVote
	ofSharedValue // which the reader of events takes too, but is typical of native actions
	ofRefusedForm // an Append, or roles in lower case from the first; the native format has neither
	ofNativeRole
)

// wordsOfSigns are those of which a line needs one to matter after a native message. To parse all would slow short traces by a fifth.
var wordsOfSigns = []string{"stateHash", "config", `"log"`, "UpdateTerm", "VoteAccepted", "messageTerm", "mterm"}

// with adds the signs on a line.
func (s signs) with(text []byte) signs {
	mentions := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	isAppend := mentions(`"Append"`) && gjson.GetBytes(text, "action").Str == "Append"
	if s.areNative() || s.has(ofNativeMessage) && !slices.ContainsFunc(wordsOfSigns, mentions) {
		return s | ofRefusedForm.when(isAppend)
	}
	line := gjson.ParseBytes(text)
	s |= ofEventKey.when(isNestedEvent(line) || line.Get("after.log").Exists())
	hasHash := line.Get("stateHash").Exists()
	isHashRead := hasHash && line.Get("action").Str == "Apply" && !s.has(ofEventKey) // the other reader could not compare with it
	mayBeNative := s.has(ofNativeMessage) || line.Get("after").IsObject()
	hasOtherRole := names.HasRoleOfEvent(line)
	changesVoters := line.Get("action").Str == "ChangeConfiguration"
	return s | ofNativeValue.when(nativePath(line, changesVoters) != "" || isHashRead) |
		ofSharedValue.when(hasHash || line.Get(pathOfNestedVoters).Exists()) |
		ofNativeMessage.when(line.Get("message.term").Exists()) |
		ofProfile.when(line.Get("profile").Exists()) |
		ofHiddenRequest.when(hidesRequest(line)) |
		ofRefusedForm.when(mayBeNative && isAppend || hasOtherRole && !s.has(ofNativeRole)) |
		ofNativeRole.when(!hasOtherRole && line.Get("after.role").Exists()) |
		ofUncastVote.when(castsNoVote(line))
}

func (s signs) when(isShown bool) signs {
	if isShown {
		return s
	}
	return 0
}

func (s signs) has(all signs) bool { return s&all == all }

// areNative reports whether only an Append can still make events of these.
func (s signs) areNative() bool {
	fitsWell := s&(ofNativeValue|ofEventKey|ofHiddenRequest) == ofNativeValue || s.has(ofNativeMessage) && s&(ofNativeValue|ofProfile) != 0
	return fitsWell && !s.has(ofRefusedForm)
}

func (s signs) areEvents() bool {
	fitsBadly := s.has(ofHiddenRequest) || s.has(ofUncastVote) && !s.has(ofProfile) // as native actions, they would be accused
	isTypical := s.has(ofNativeMessage | ofSharedValue)                             // of native actions, so one stray line does not decide
	return s.has(ofRefusedForm) || !s.areNative() && !isTypical && (s.has(ofEventKey) || fitsBadly && !s.has(ofNativeMessage))
}
