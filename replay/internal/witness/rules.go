package witness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// StaleRequestRefused needs a request and its reply on one line, so no machine has it.
var StaleRequestRefused = &spec.Rule{
	ID: "V16", Name: "stale-request-refused",
	Statement: "a server refuses entries from the leader of an earlier term",
	Formula:   "i accepts AppendEntriesRequest m ⇒ m.mterm = currentTerm'[i]",
	Doc:       "A deposed leader must not change any log, or it could replace what its successor has committed. The rule is checked in traces of calls, where a request and its reply are on one line.",
	Breaks:    "a request of term 4 gets a reply with success and term 5",
	Allowed:   "a request of term 4 gets a reply with term 5 and no success",
	Causes:    "the request's term is not compared, or only before a lock is released",
	Cite:      "Raft Figure 2: AppendEntries RPC, step 1", Needs: spec.ShowsTerm, Faults: "F46",
}

// Rules are the rules that messages alone can break.
var Rules = []*spec.Rule{
	spec.OneVotePerTerm, spec.UpToDate, spec.ElectionQuorum, spec.VoteInCurrentTerm, spec.CandidateOffersOwnLog, StaleRequestRefused,
	spec.LeaderEntryTerm, spec.EntryTermAtMostCurrent, spec.SendsOwnLog, spec.CommitQuorum, spec.CommitCurrentTerm,
	electionSafety, logMatching, leaderCompleteness, spec.EntryOrigin,
}

var sprintf = fmt.Sprintf

// NoMajorities says why majorities are not checked; it is empty if they are.
func (w *Witness) NoMajorities() string {
	const so = ", so majorities were not checked"
	switch c := w.group.ConfigOf(w.voters); {
	case c == nil || len(c.Quorums) == 0:
		return "the voters are not declared" + so + `; list them in the header, as in {"tracecheck":1,"voters":["a","b","c"]}`
	case w.changes || len(c.Quorums) > 1:
		return "the voters change" + so
	case w.outsider() != spec.Nil:
		return sprintf("server %s is not one of the declared voters %s", w.name(w.outsider()), w.names(c.Quorums[0])) + so
	case w.lost:
		return "some lines could not be read" + so
	case w.termless:
		return "some replies have neither a term nor their request" + so
	case w.messages[spec.RequestVoteResponse]+w.messages[spec.AppendEntriesResponse] == 0:
		return "no call has a reply" + so
	}
	return ""
}

// figure2 lists the keys that the rules need of each message.
var figure2 = []struct {
	message spec.MessageType
	field   spec.MessageFields
	key     string
}{
	{spec.RequestVoteRequest, spec.MsgLogIndex, "lastLogIndex"},
	{spec.RequestVoteRequest, spec.MsgLogTerm, "lastLogTerm"},
	{spec.RequestVoteResponse, result, "voteGranted"},
	{spec.AppendEntriesRequest, spec.MsgLogIndex, "prevLogIndex"},
	{spec.AppendEntriesRequest, spec.MsgLogTerm, "prevLogTerm"},
	{spec.AppendEntriesRequest, spec.MsgEntries, "entries"},
	{spec.AppendEntriesRequest, spec.MsgCommit, "leaderCommit"},
	{spec.AppendEntriesResponse, result, "success"},
}

// Unfound lists the keys of Figure 2 that no message had, although there were messages of their type. blind is set if
// one of them is the result of a reply, without which hardly anything is checked.
func (w *Witness) Unfound() (keys string, blind bool) {
	var list []string
	for _, k := range figure2 {
		read := func(reading string) bool { return strings.HasPrefix(reading, k.key+" ") } // from later lines on
		needed := w.messages[k.message] > 0 && (k.message != spec.AppendEntriesResponse || w.mayHaveEntries)
		if needed && w.shown[k.message]&k.field == 0 && !slices.ContainsFunc(w.group.Keys, read) {
			list = append(list, k.key)
			blind = blind || k.field == result
		}
	}
	return strings.Join(list, ", "), blind
}
