package msgcheck

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file declares the rules that only a trace of RPCs can break, and lists the rules that this package checks. An alarm is a rule
// for a server that has crashed or is stuck, although its messages may be legal. The end of the file explains to the user why
// majorities could not be checked.

// StaleRequestRefused compares a reply with its request. Only this package checks it; the reference machines do not.
var StaleRequestRefused = &spec.Rule{
	ID: "V16", Name: "stale-request-refused",
	Place:     "Raft!RejectRequest",
	Statement: "a server accepts entries only in the term of their leader",
	Formula:   "i accepts AppendEntriesRequest m ⇒ m.mterm = currentTerm'[i]",
	Doc:       "A deposed leader must not change any log, or it could replace what its successor has committed. A follower that accepts entries of a later term must adopt that term, or it will still obey the earlier leader. One reply with the older term is allowed, because a handler may fill in its reply first. The rule is checked in traces of RPCs.",
	Breaks:    "a request of term 4 gets a reply with success and term 5",
	Allowed:   "a request of term 4 gets a reply with term 5 and no success",
	Causes:    "the request's term is not compared, or only before a lock is released; the follower does not adopt a later term",
	Cite:      "Raft Figure 2: AppendEntries RPC, step 1", Needs: spec.ShowsTerm, Faults: "F46",
}

// ServerCrashed is the alarm for a line in which a test says that a server has ended by itself.
var ServerCrashed = &spec.Rule{
	ID: "A07", Name: "server-crashed",
	Statement: "no server ends by itself during a test",
	Doc:       "Delayed, lost and repeated messages are ordinary for a Raft, and so are restarts. A server that they bring down has a bug, even if every message was legal.",
	Breaks:    `{"crash":"n1","how":"exit status 2","lastLines":["panic: index out of range [7] with length 5"]}`,
	Allowed:   "a server that the test kills",
	Causes:    "an index from a late message that is beyond the log or before the snapshot; a file that a kill has left half written",
	Cite:      "Raft §5.5, follower and candidate crashes",
}

// The alarms about a member that does not catch up. Its messages may all be legal, but the cluster has one replica less.
var (
	memberSilent = &spec.Rule{
		ID: "A08", Name: "member-silent",
		Statement: "on a healed network, every member answers the leader",
		Doc:       "A majority hides a member that runs and does nothing, until the next failure stops the cluster.",
		Breaks:    `{"stuck":"n2","how":"silent"}`,
		Allowed:   "a server that is paused, cut off, or no longer a member",
		Causes:    "a deadlock; a thread that has died; a leader that has stopped sending to it",
		Cite:      "Raft §5.5, follower and candidate crashes",
	}
	memberBehind = &spec.Rule{
		ID: "A09", Name: "member-behind",
		Statement: "on a healed network, every member catches up with the leader",
		Doc:       "A leader retries until each follower has all its entries. A member that stays behind counts for no commit.",
		Breaks:    `{"stuck":"n2","how":"behind"}`,
		Allowed:   "a follower that rejects requests until the leader has found where their logs agree",
		Causes:    "a nextIndex that does not fall after a rejection; a leader that waits for a lost reply for ever; a thread that has stopped applying entries",
		Cite:      "Raft §5.3, log replication",
	}
	snapshotRepeated = &spec.Rule{
		ID: "A10", Name: "snapshot-repeated",
		Statement: "a follower that has accepted a snapshot accepts the entries after it",
		Doc:       "Otherwise the leader sends the same snapshot again and again. The messages show that if replies name their requests.",
		Breaks:    "eight times, b accepts the snapshot at 5@2 and then rejects the entries after 5@2",
		Allowed:   "b rejects those entries while it loads the snapshot, and then accepts them",
		Causes:    "entries that conflict with the snapshot are kept; prevLogIndex is looked up only in the log",
		Cite:      "Raft §7, Figure 13",
	}
)

// Alarms are what a test can say about a server, beside its messages.
var Alarms = []*spec.Rule{ServerCrashed, memberSilent, memberBehind, snapshotRepeated}

// Stuck returns the alarm for a value of [spec.Call.Stuck].
func Stuck(how string) *spec.Rule {
	switch how {
	case "silent":
		return memberSilent
	case "snapshot":
		return snapshotRepeated
	}
	return memberBehind
}

func ruleOf(id string) *spec.Rule {
	return spec.Rules[slices.IndexFunc(spec.Rules, func(r *spec.Rule) bool { return r.ID == id })]
}

// Rules are the rules that messages and configurations can break.
var Rules = []*spec.Rule{
	spec.OneVotePerTerm, spec.UpToDate, spec.ElectionQuorum, spec.VoteInCurrentTerm, spec.CandidateOffersOwnLog, StaleRequestRefused,
	spec.PrevMatch, spec.LeaderEntryTerm, spec.EntryTermAtMostCurrent, spec.SendsOwnLog, spec.TruncateNeedsConflict, spec.CommitQuorum, spec.CommitCurrentTerm,
	electionSafety, logMatching, leaderCompleteness, spec.EntryOrigin, lateRequestFromOwnTerm, termMonotonicity, winnerHasOfferedLog,
	spec.OneChangeAtATime, spec.ChangeAfterOwnCommit, spec.SingleStepOrJoint, configFromLog, configOneBehind,
}

var sprintf = fmt.Sprintf

// NoMajorities says why majorities are not checked; it is empty if they are.
func (w *Checker) NoMajorities() string {
	switch unknown := w.unknownVoters(); {
	case w.named.Len() == 0: // the voters come with the first message
	case unknown != "":
		return unknown
	case w.lost:
		return "some lines could not be read" + soUnchecked
	case w.termless:
		return "some replies have neither a term nor their request" + soUnchecked
	case w.messages[spec.RequestVoteResponse]+w.messages[spec.AppendEntriesResponse] == 0:
		return "no call has a reply" + soUnchecked
	}
	return ""
}

const soUnchecked = ", so majorities were not checked"

func (w *Checker) unknownVoters() string {
	switch c := w.group.ConfigOf(w.voters); {
	case w.printConfigs():
	case c == nil || len(c.Quorums) == 0:
		return "the voters are not declared" + soUnchecked + `; list them in the header, as in {"tracecheck":1,"voters":["a","b","c"]}`
	case w.changes:
		return "an entry does not just repeat the declared voters" + soUnchecked + `; if the voters change, let every server write "config" lines or leave "voters" out of the header, ` +
			`and if they do not, write the members of such entries as the header does`
	case len(c.Quorums) > 1:
		return "the voters change" + soUnchecked
	case w.outsider() != spec.Nil:
		return sprintf("server %s is not one of the declared voters %s", w.name(w.outsider()), w.names(c.Quorums[0])) + soUnchecked
	}
	return ""
}

// ContradictsVoters reports whether the trace has other voters than the declared ones. at is the first line that changes
// them, or 0 if none does.
func (w *Checker) ContradictsVoters() (at spec.Ref, contradicts bool) {
	c := w.group.ConfigOf(w.voters)
	if c == nil || len(c.Quorums) == 0 || w.printConfigs() {
		return 0, false
	}
	return w.changesAt, w.changes || w.outsider() != spec.Nil
}
