package msgcheck

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// unread is what the calls have left open, beside the keys that no message had.
type unread struct {
	entries, entryTerms bool // a request has listed entries; one of those had a term

	// A request of each type would have had a position: it is not at the start of the log, where that may be left out.
	placed [spec.NumMessageTypes]bool

	unbound    bool // a reply on a line of its own has agreed without a matchIndex or its request
	unmeasured bool // nor did it say where its sender's log ends
	loneGrant  bool // a reply on a line of its own has granted a vote, and its request is not known

	filled     spec.MessageFields // the keys that some line has had a value for: the entries, their position, or MsgMatch
	omitsZeros bool               // [spec.Call.OmitsZeros] of the last line
	blankReply bool               // a reply on a line of its own has agreed, and may have left out an index of 0

	preVotesShowLogs bool // a pre-vote has had a log that is not empty
	votersShowLogs   bool // see [spec.Call.VoterShowsLog]

	elections, commits uint64 // how many have a majority only with replies that were not read in full
}

// knows reports whether the trace shows some keys wherever they are not empty.
func (u *unread) knows(keys spec.MessageFields) bool { return keys&^u.filled == 0 }

// seeLine takes every call.
func (u *unread) seeLine(c *spec.Call) {
	u.omitsZeros = c.OmitsZeros
	u.votersShowLogs = u.votersShowLogs || c.VoterShowsLog
	u.preVotesShowLogs = u.preVotesShowLogs || c.Request.Type == spec.PreVoteRequest && c.Request.LogTerm > 0
	if c.Request.Entries > 0 {
		u.filled |= spec.MsgEntries
	}
	if c.Request.Type == spec.AppendEntriesRequest && !c.FromStart {
		u.filled |= c.Request.Has & spec.MsgLogIndex
	}
	if c.Reply.Type == spec.AppendEntriesResponse && c.Reply.Success && c.Reply.Has&(spec.MsgMatch|spec.MsgLogIndex) != 0 {
		u.filled |= spec.MsgMatch
	}
}

// see takes a request.
func (u *unread) see(c *spec.Call, entries []spec.Entry) {
	mayBeEmpty := c.Request.Type == spec.RequestVoteRequest && c.OmitsZeros && !u.entries
	u.placed[c.Request.Type] = u.placed[c.Request.Type] || !c.FromStart && !mayBeEmpty
	isOfTermZero := c.Request.Has&spec.MsgTerm != 0 && c.Request.Term == 0 // then an entry's term 0 is no sign of a missing key
	u.entries = u.entries || len(entries) > 0 && !isOfTermZero
	u.entryTerms = u.entryTerms || slices.ContainsFunc(entries, func(e spec.Entry) bool { return e.Term != 0 })
}

// Gap is a key of Figure 2 that was not read.
type Gap struct {
	Key string
	unchecked

	Partly bool // the rules had something to check all the same
	Seldom bool // it was found, but some replies did not show what they agree to
	Blind  bool // it is the result of a reply, without which hardly anything is checked
}

// unchecked is what is not checked without a key: in one word, and in a phrase.
type unchecked struct{ Topic, Cost string }

var (
	votes        = unchecked{"votes", "votes"}
	votesForLogs = unchecked{"candidates", "whether votes go to logs that are up to date"}
	logsMatch    = unchecked{"logs", "whether the logs match"}
	majorities   = unchecked{"commits", "whether commits have a majority"}
	snapshots    = unchecked{"snapshots", "snapshots"}
	keptEntries  = unchecked{"acknowledgements", "whether followers keep what they have acknowledged"}
)

// figure2 lists the keys that the rules need of each message.
var figure2 = []struct {
	message spec.MessageType
	field   spec.MessageFields
	key     string
	cost    unchecked
}{
	{spec.RequestVoteRequest, spec.MsgLogIndex, "lastLogIndex", votesForLogs},
	{spec.RequestVoteRequest, spec.MsgLogTerm, "lastLogTerm", votesForLogs},
	{spec.RequestVoteResponse, result, "voteGranted", votes},
	{spec.AppendEntriesRequest, spec.MsgLogIndex, "prevLogIndex", logsMatch},
	{spec.AppendEntriesRequest, spec.MsgLogTerm, "prevLogTerm", logsMatch},
	{spec.AppendEntriesRequest, spec.MsgEntries, "entries", majorities},
	{spec.AppendEntriesRequest, spec.MsgCommit, "leaderCommit", majorities},
	{spec.AppendEntriesResponse, result, "success", majorities},
	{spec.InstallSnapshotRequest, spec.MsgLogIndex, "lastIncludedIndex", snapshots},
	{spec.InstallSnapshotRequest, spec.MsgLogTerm, "lastIncludedTerm", snapshots},
}

// Gaps lists the keys that no message had although there were messages of their type, and those that were read too seldom.
func (w *Checker) Gaps() (gaps []Gap) {
	for _, k := range figure2 {
		read := func(reading string) bool { return strings.HasPrefix(reading, k.key+" ") } // from later lines on
		if w.needs(k.message, k.field) && w.shown[k.message]&k.field == 0 && !slices.ContainsFunc(w.group.Keys, read) {
			gaps = append(gaps, Gap{Key: k.key, unchecked: k.cost, Blind: k.field == result, Partly: k.message == spec.InstallSnapshotRequest})
		}
	}
	u := &w.unread
	if u.entries && !u.entryTerms {
		gaps = append(gaps, Gap{Key: "entryTerm", unchecked: logsMatch})
	}
	unmeasured := u.unmeasured || u.blankReply && !u.knows(spec.MsgMatch)
	switch {
	case unmeasured && w.mayHaveEntries:
		gaps = append(gaps, Gap{Key: "matchIndex", unchecked: majorities})
	case u.unbound && w.mayHaveEntries:
		gaps = append(gaps, Gap{Key: "matchIndex", unchecked: keptEntries, Partly: true})
	}
	missing := func(cost unchecked) bool {
		return slices.ContainsFunc(gaps, func(g Gap) bool { return g.unchecked == cost })
	}
	if u.elections > 0 && !missing(votes) {
		gaps = append(gaps, Gap{Key: "voteGranted", unchecked: unchecked{votes.Topic, "the majority in some elections"}, Partly: true, Seldom: true})
	}
	if u.commits > 0 && !missing(majorities) && !missing(logsMatch) {
		verified := w.Tally(spec.CommitQuorum).Verified > 0
		gaps = append(gaps, Gap{Key: "success", unchecked: unchecked{majorities.Topic, "the majority for some commits"}, Partly: verified, Seldom: true})
	}
	return gaps
}

// needs reports whether the rules have needed a field of a type of message.
func (w *Checker) needs(message spec.MessageType, field spec.MessageFields) bool {
	switch {
	case field&position != 0:
		return w.unread.placed[message]
	case message == spec.AppendEntriesResponse:
		return w.messages[message] > 0 && w.mayHaveEntries
	}
	return w.messages[message] > 0
}

// Shows reports whether some message of a type has had one of some fields.
func (w *Checker) Shows(message spec.MessageType, fields spec.MessageFields) bool {
	return w.shown[message]&fields != 0
}
